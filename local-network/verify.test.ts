import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { BlockHashes } from '#api/routes/blocks.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { findShortfall } from './load.ts';
import { brokenGuarantees, buildReport, percentile, type RunResults } from './report.ts';
import { verifyChain, verifyNodes } from './verify.ts';

/** A client of a node with this chain that answers three heights at a time. */
function clientOf(chain: BlockHashes[]): NodeClient {
  const call = async (_route: unknown, { from, to }: { from: number; to: number }) =>
    chain.filter(({ height }) => height >= from && height <= to).slice(0, 3);
  return { url: 'http://node.test', call } as unknown as NodeClient;
}

function chainOf(bodies: string[][]): BlockHashes[] {
  return bodies.map((hashes, height) => ({
    height,
    block_hash: `b${height}`,
    state_hash: `s${height}`,
    timestamp_ms: 1_000 * height,
    hashes,
  }));
}

describe('the final check', () => {
  const bodies = [[], ['a'], ['b', 'c'], [], ['d'], ['x']];

  it('accepts equal chains with every transaction once', async () => {
    const clients = [clientOf(chainOf(bodies)), clientOf(chainOf(bodies))];
    const verdict = await verifyChain(clients, { from: 1, to: 5 }, ['a', 'b', 'c', 'd']);
    assert.deepEqual(verdict, {
      equal: true,
      height: 5,
      difference: '',
      committed: 4,
      repeated: 0,
      intervalsMs: [1_000, 1_000, 1_000],
    });
  });

  it('compares a pruned node at its last heights, and counts transactions on the others', async () => {
    const chain = chainOf([...bodies, ...Array.from({ length: 10 }, () => [])]);
    const forked = chain.map((row) => ({ ...row, block_hash: 'other' }));
    const verdict = async (...chains: BlockHashes[][]) => {
      const { equal, committed } = await verifyNodes(
        chains.map(clientOf),
        { from: 0, to: 15 },
        { accepted: ['a', 'lost'], seen: 2 },
      );
      return [equal, committed];
    };
    assert.deepEqual(await verdict(chain, chain.slice(6)), [true, 1]);
    assert.deepEqual(await verdict(chain.slice(5), chain.slice(6)), [true, 2]);
    assert.equal((await verdict(chain, forked.slice(6)))[0], false);
  });

  it('detects a different block, a different state and a missing block', async () => {
    const good = chainOf(bodies);
    const differing = (change: Partial<BlockHashes>): BlockHashes[] =>
      good.map((row) => (row.height === 3 ? { ...row, ...change } : row));
    const against = (other: BlockHashes[]) => verifyChain([clientOf(good), clientOf(other)], { from: 0, to: 5 }, []);
    assert.match((await against(differing({ block_hash: 'z' }))).difference, /a different block 3/);
    assert.match((await against(differing({ state_hash: 'z' }))).difference, /a different state after block 3/);
    assert.match((await against(good.slice(0, 3))).difference, /no block 3/);
    assert.match((await against([])).difference, /no block 0/);
    assert.equal((await verifyChain([clientOf(good)], { from: 0, to: 9 }, [])).equal, false);
  });

  it('counts lost and duplicated transactions', async () => {
    const clients = [clientOf(chainOf([[], ['a', 'b'], ['a']])), clientOf(chainOf([[], ['a', 'b'], ['a']]))];
    const verdict = await verifyChain(clients, { from: 0, to: 2 }, ['a', 'b', 'c']);
    assert.equal(verdict.committed, 1);
    assert.equal(verdict.repeated, 1);
  });
});

const RESULTS: RunResults = {
  validators: 4,
  verdict: { equal: true, height: 30, difference: '', committed: 90, repeated: 0, intervalsMs: [500, 510, 900] },
  load: { activeSeconds: 9, latency_ms: { p50: 412.34, p99: 999.99 } },
  accepted: 91,
  actorRestarts: 1,
  nodeRestarts: 2,
  rss_mb: 201.26,
};

describe('the report', () => {
  it('has exactly the documented keys, all numbers', () => {
    assert.equal(
      JSON.stringify(buildReport(RESULTS)),
      '{"validators":4,"height":30,"state_hashes_equal":true,"txs_submitted":91,"txs_committed":90,"lost_txs":1,"tps":10,' +
        '"block_interval_ms":{"p50":510,"p99":900},"commit_latency_ms":{"p50":412.3,"p99":1000},' +
        '"actor_restarts":1,"node_restarts":2,"rss_mb":201.3}',
    );
  });

  it('names every broken guarantee', () => {
    assert.equal(brokenGuarantees(RESULTS).length, 1);
    assert.deepEqual(brokenGuarantees({ ...RESULTS, accepted: 90 }), []);
    const verdict = { ...RESULTS.verdict, equal: false, difference: 'fork', repeated: 1 };
    assert.equal(brokenGuarantees({ ...RESULTS, verdict }).length, 3);
  });

  it('says that a load missed its rate, unless it only waited for its last block', () => {
    const all = {
      offered: 500,
      unsent: 0,
      refused: {},
      unanswered: 0,
      accepted: 500,
      committed: 500,
      lost: 0,
      pending: 0,
    };
    assert.equal(findShortfall(50, all, 10, 10.9), null);
    assert.match(findShortfall(50, all, 10, 13.9)!, /missed its rate of 50 .* 500 were committed in 13\.9 s/);
    assert.match(findShortfall(50, { ...all, unsent: 140, committed: 360 }, 10, 10.2)!, /140 were not sent/);
  });

  it('computes percentiles by nearest rank', () => {
    const hundred = Array.from({ length: 100 }, (_, index) => index + 1);
    assert.deepEqual(
      [percentile([], 50), percentile([7], 99), percentile(hundred, 50), percentile(hundred, 99)],
      [0, 7, 50, 99],
    );
  });
});
