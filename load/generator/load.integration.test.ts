import assert from 'node:assert/strict';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { decodeTransaction, signedBytes, transactionHash } from '#chain/transactions/transaction.ts';
import { until } from '#test/support/command.ts';
import { listenLocally } from '#test/support/http.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';
import { decodeHistograms, percentileMs } from '../record/histogram.ts';
import { Load } from './load.ts';
import { countRequests } from './mix.ts';
import type { Plan } from './plan.ts';
import { RATE_PER_THREAD, Signer } from './signer.ts';

const WORKLOAD = {
  seed: new Uint8Array(32).fill(7),
  networkId: 'test',
  txWindowBlocks: 1_000,
  accounts: 7,
  mix: { transfer: 6, batch: 1, delegation: 1, vote: 1, read: 1 },
  maxFees: { transfer: 1n, batch: 2n, delegation: 3n, vote: 4n },
  delegation: { validators: [new Uint8Array(20)], amount: 5n },
  referendum: 1n,
};
const COUNTS = countRequests(WORKLOAD.mix, 0, 300);

it('signs valid and distinct transactions on every thread, with the stated number for each account', async (t) => {
  const signer = new Signer(WORKLOAD);
  t.after(() => signer.close());
  const signed = await signer.sign({ first: 0, count: 100, height: 10n });
  await signer.scaleTo(2 * RATE_PER_THREAD);
  for (const first of [100, 200]) signed.push(...(await signer.sign({ first, count: 100, height: 10n })));
  const senders = signed.map(({ bytes, hash }) => {
    const transaction = decodeTransaction(fromHex(bytes));
    assert.deepEqual([transaction.networkId, transaction.validUntilHeight], ['test', 960n]);
    assert.ok(verify(transaction.publicKey, signedBytes(transaction), transaction.signature));
    assert.equal(toHex(transactionHash(fromHex(bytes))), hash);
    return `${transaction.maxFee} ${toHex(transaction.publicKey)}`;
  });
  assert.equal(new Set(signed.map(({ hash }) => hash)).size, 300 - COUNTS.read);
  for (const kind of ['transfer', 'batch', 'delegation', 'vote'] as const) {
    const own = senders.filter((one) => one.startsWith(`${WORKLOAD.maxFees[kind]} `));
    const most = Math.max(...own.map((one) => own.filter((other) => other === one).length));
    assert.deepEqual([own.length, most], [COUNTS[kind], Math.ceil(COUNTS[kind] / WORKLOAD.accounts)]);
  }
});

/** Two nodes of one chain, behind a path. They are sometimes busy or full, or lose a response. */
class StandInChain {
  readonly servers = [0, 1].map(() => createServer((request, response) => void this.#serve(request, response)));
  readonly blocks: string[][] = [[]];
  readonly timer = setInterval(() => this.isProducing && this.blocks.push(this.mempool.splice(0)), 20);
  readonly mempool: string[] = [];
  isProducing = true;
  /** Responses wait for it. */
  thaw: Promise<unknown> | undefined;
  resultCode = 0;
  readonly #known = new Set<string>();
  #requests = 0;

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request).catch(() => '');
    await this.thaw;
    const [status, answer] = this.#answer(new URL(request.url!, 'http://x'), JSON.parse(body || '{}'));
    if (status === 0) response.destroy();
    else response.writeHead(status).end(JSON.stringify(answer));
  }

  #answer({ pathname, searchParams }: URL, body: { raw_hex_bytes: string | string[] }): [number, unknown] {
    const from = Number(searchParams.get('from'));
    const queries: Record<string, unknown> = {
      '/rpc/v1/query/height': { height: this.blocks.length - 1 },
      '/rpc/v1/query/tx_hashes': this.blocks.slice(from).map((hashes, at) => ({ height: from + at, hashes })),
      '/rpc/v1/query/tx': { result_code: this.resultCode, error: 'closed' },
      '/rpc/v1/query/unconfirmed_txs': { transactions: this.mempool.map((hash) => ({ hash })), total_txs: 1 },
      '/rpc/v1/query/balance': { balance: '1' },
    };
    if (pathname in queries) return [200, queries[pathname]];
    const fault = this.#requests++ % 11;
    if (fault === 1) return [503, { code: 'RPC_BUSY', message: 'busy' }];
    const results = [body.raw_hex_bytes].flat().map((bytes, at) => this.#admit(bytes, fault === 3 && at === 0));
    return fault === 2 ? [0, null] : [200, Array.isArray(body.raw_hex_bytes) ? { results } : results[0]];
  }

  #admit(bytes: string, isFull: boolean) {
    const hash = toHex(transactionHash(fromHex(bytes)));
    if (isFull) return { code: 212, message: 'MEMPOOL_FULL: later' };
    if (this.#known.has(hash)) return { code: 35, message: '' };
    this.#known.add(hash);
    this.mempool.push(hash);
    return { code: 0, message: '' };
  }
}

async function openLoad(t: TestContext, plan: Partial<Plan> = {}, isLate = false): Promise<[Load, StandInChain]> {
  const chain = new StandInChain();
  const urls = await Promise.all(chain.servers.map(async (server) => `${await listenLocally(server)}/rpc`));
  for (const [at, server] of isLate ? chain.servers.entries() : []) {
    setTimeout(() => server.listen(Number(new URL(urls[at]!).port), '127.0.0.1'), 100);
    server.close();
  }
  const load = await Load.open({ ...WORKLOAD, urls, intervalSeconds: 0.1, ...plan });
  t.after(async () => {
    await load.close();
    clearInterval(chain.timer);
    for (const server of chain.servers) server.close().closeAllConnections();
  });
  return [load, chain];
}

for (const send of ['bulk', 'wallets'] as const) {
  it(`in ${send}, counts what is in the blocks, although nodes fail`, async (t) => {
    const [load, chain] = await openLoad(t, { send });
    await load.run({ rate: 400, seconds: 0.25, isWarmUp: true });
    await load.run({ rate: 800, seconds: 0.25 });
    await load.settle();
    const [first, second] = load.results().steps;
    assert.deepEqual([second!.from_s, first!.reads.answered + second!.reads.answered], [0.25, COUNTS.read]);
    assert.deepEqual([load.progress.offered, load.progress.unsent], [300 - COUNTS.read, 0]);
    const closedLoop = load.run({ rate: 'max', seconds: Infinity, pending: 20 });
    await until('more transactions', () => load.progress.committed > 320);
    load.halt();
    await closedLoop;
    await load.settle();
    const { committed, accepted, unanswered, refused } = load.progress;
    assert.deepEqual([committed, accepted, unanswered], [chain.blocks.flat().length, committed, 0]);
    assert.deepEqual(
      Object.keys(refused).filter((code) => code !== 'MEMPOOL_FULL'),
      [],
    );
  });
}

it('counts a stall in the latency of the requests that were due in it, even without a free connection', async (t) => {
  const [load, chain] = await openLoad(t, { connections: 2 });
  const running = load.run({ rate: 200, seconds: 1 });
  chain.thaw = running.then(() => sleep(100));
  await running;
  await load.settle();
  const { steps, intervals } = load.results();
  assert.ok(percentileMs(decodeHistograms(steps[0]!.latency), 50)! >= 500);
  assert.ok(intervals.slice(0, 10).every(({ offered, committed }) => offered > 0 && committed === 0));
});

it('withholds what is due beyond its limit, and counts it', async (t) => {
  const [load, chain] = await openLoad(t, { mix: { transfer: 1 } });
  chain.thaw = load
    .run({ rate: 500, seconds: 0.2, pending: 30 })
    .then(() => until('all', () => load.progress.unsent === 70));
  await chain.thaw;
  await load.settle();
  const { offered, unsent } = load.results().steps[0]!.transactions;
  assert.deepEqual([offered, unsent], [100, 70]);
});

it('tells lost transactions from pending ones, and counts both if they are committed after all', async (t) => {
  const [load, chain] = await openLoad(t, { mix: { transfer: 1 } });
  chain.isProducing = false;
  await load.run({ rate: 100, seconds: 0.2 });
  await until('all answers', () => load.progress.offered === 20 && load.progress.unanswered === 0);
  const dropped = chain.mempool.splice(0, 3);
  await load.settle(0);
  assert.deepEqual([load.progress.lost, load.progress.pending], [3, chain.mempool.length]);
  chain.mempool.push(...dropped);
  chain.isProducing = true;
  await load.settle();
  await until('all commits', () => load.progress.committed === load.progress.accepted);
  assert.equal(load.progress.lost, 0);
});

it('waits for nodes that are down as it begins', async (t) => {
  const [load] = await openLoad(t, {}, true);
  await load.run({ rate: 100, seconds: 0.1 });
  await load.settle();
  assert.ok(load.progress.committed > 0);
});

it('stops if a transaction fails in its block', async (t) => {
  const [load, chain] = await openLoad(t);
  chain.resultCode = 7;
  await load.run({ rate: 100, seconds: 0.1 });
  await assert.rejects(load.settle(), { code: 'LOAD_TRANSACTION_FAILED', message: /closed/ });
});
