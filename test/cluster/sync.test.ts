import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { fromHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { parseGenesis } from '../../actors/pocket/chain/genesis/parse-genesis.ts';
import { loadKey } from '../../actors/pocket/keys/keystore.ts';
import { sumMetric } from '../../local-network/node-observer.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { eventually } from '../support/eventually.ts';
import { LyingPeer } from '../support/faults/lying-peer.ts';
import { InProcessNetwork } from '../support/in-process-network.ts';

/** A node that has lost all its blocks catches up with a network under load, even with a dishonest peer. */

const LIMIT_MS = 600_000;
const LOAD_TPS = 20;
/** Almost no block interval, which gives hundreds of blocks in seconds. */
const GENESIS = { block_interval_ms: 20, empty_block_interval_ms: 20 };
/** How far the node is behind. Set the variable for a longer run. */
const BLOCKS = Number(process.env.POTOROO_SYNC_BLOCKS ?? 25);
/** The blocks to wait for at once. On a busy machine, all of them would exceed the time limit. */
const STRIDE = 20;
const LATE = 4;
const LIAR = 3;

let network: InProcessNetwork;
before(async () => {
  network = await InProcessNetwork.start(LOAD_TPS, undefined, { genesis: GENESIS, loaded: 2 });
});
after(() => network?.stop());

interface SyncState {
  height: number;
  sync: { state: string; target: number; rate_blocks_per_s: number; eta_s: number | null };
}

async function stateOf(number: number): Promise<SyncState> {
  return (await network.clients[number - 1]!.getJson('/v1/consensus/state')) as unknown as SyncState;
}

async function metrics(number: number): Promise<string> {
  return (await fetch(`${network.entries[number - 1]!.metrics_url}/metrics`)).text();
}

/** Values of a counter that are above zero, by one of its labels. */
function counts(text: string, name: string, label: string): Map<string, number> {
  const found = new Map<string, number>();
  for (const line of text.split('\n')) {
    const value = Number(line.split(' ').at(-1));
    const is = new RegExp(`[{,]${label}="([^"]*)"`).exec(line)?.[1];
    if (line.startsWith(`${name}{`) && is !== undefined && value > 0) found.set(is, value);
  }
  return found;
}

/** Resolves when the late node votes again, at the height of the others. */
function inSync(others: readonly number[]): Promise<void> {
  return network.until('the late node is in sync', async () => {
    const { sync, height } = await stateOf(LATE);
    const heights = await Promise.all(others.map(async (number) => (await stateOf(number)).height));
    return sync.state === 'pacemaker' && height >= Math.max(...heights) - 3;
  });
}

/** The log of the late node since it was wiped. */
function log(): string {
  return readFileSync(network.entries[LATE - 1]!.log, 'utf8');
}

describe('catching up', { timeout: LIMIT_MS }, () => {
  it('syncs from genesis while the network advances, and then votes again', async () => {
    // Keep all four running, because an absent leader would cost a timeout every fourth block.
    for (let height = STRIDE; height < BLOCKS; height += STRIDE) await network.reaches(height);
    await network.reaches(BLOCKS);
    await network.stopNode(LATE);
    network.wipe(LATE);
    await network.waitForBlocks(1);
    await network.startNode(LATE);
    await inSync([1, 2, 3]);
    // Metrics are cached, and blocks this quick may leave the node behind once more.
    await eventually(network, 'its metrics say so', async () => {
      const states = counts(await metrics(LATE), 'potoroo_consensus_sync_state', 'state');
      assert.deepEqual([...states.keys()], ['pacemaker']);
    });
    const text = await metrics(LATE);
    // The first peer to connect may have served all blocks, so the sum is over all peers.
    assert.ok(sumMetric(text, 'potoroo_consensus_sync_blocks_fetched_total') >= BLOCKS);
    assert.equal(sumMetric(text, 'potoroo_consensus_bad_peers_total'), 0);
    assert.match(log(), /writing the genesis state/);
    assert.match(log(), /"to":"sync_mode".*behind the network: syncing/);
    assert.match(log(), /"to":"pacemaker".*synced with the network/);
    await network.waitForBlocks(1);
    await network.assertAgreement([]);
  });

  it('a validator that serves forged blocks and certificates is detected, and the other peers suffice', async () => {
    await network.stopNode(LATE);
    await network.stopNode(LIAR);
    network.wipe(LATE);
    const { home, p2p_address: listen } = network.entries[LIAR - 1]!;
    const { seed } = await loadKey(homeLayout(home).validatorKey);
    const liar = await LyingPeer.start({
      genesis: parseGenesis(readFileSync(homeLayout(home).genesis, 'utf8')),
      seed,
      listen,
      peers: network.entries.map(({ p2p_address }) => p2p_address),
      source: fromHex(network.entries[0]!.address),
    });
    try {
      await network.until('the liar is in the network', () => liar.isReady);
      await network.startNode(LATE);
      await inSync([1, 2]);
      await network.until('the late node has found a lie, and has accused the liar', async () => {
        const text = await metrics(LATE);
        const reasons = counts(text, 'potoroo_consensus_bad_peers_total', 'reason');
        const isFound = reasons.has('qc_invalid') || reasons.has('wrong_block');
        return isFound && counts(text, 'potoroo_p2p_violations_total', 'reason').has('sync_lie');
      });
      await network.until('the liar is shut out', async () => {
        const texts = await Promise.all([1, 2, LATE].map(metrics));
        return texts.some((text) => sumMetric(text, 'potoroo_p2p_bans_total') > 0);
      });
      const text = await metrics(LATE);
      const outcomes = text.split('\n').filter((line) => line.includes('outcome="lie"'));
      assert.ok(outcomes.every((line) => line.includes(network.entries[LIAR - 1]!.address)));
      // Three of four are a quorum: the late one votes again.
      await network.reaches((await network.top()) + 3, [network.clients[0]!, network.clients[LATE - 1]!]);
    } finally {
      await liar.stop();
    }
  });
});
