import assert from 'node:assert/strict';
import { createServer, type Server } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, it } from 'node:test';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { decodeTransaction, signedBytes, transactionHash } from '#chain/transactions/transaction.ts';
import { until } from '#test/support/command.ts';
import { listenLocally } from '#test/support/http.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';
import { LoadDriver } from './driver.ts';
import { isSettled, TransactionTracker } from './transaction-tracker.ts';
import { TransactionSource } from './transactions.ts';

const SEED = new Uint8Array(32).fill(7);
const NETWORK = { seed: SEED, networkId: 'test', txWindowBlocks: 1_000 };

describe('load statistics', () => {
  it('count a transaction once, from its first submission to the receiver’s block', () => {
    const tracker = new TransactionTracker({ remember: true });
    tracker.sending('a', 1_000);
    tracker.accepted('a', 1);
    tracker.accepted('a', 2);
    tracker.seen('a', 2, 1_200);
    assert.equal(tracker.figures().committed, 0);
    tracker.seen('a', 1, 1_500);
    tracker.seen('a', 1, 1_900);
    const { submitted, committed, unanswered, latency_ms } = tracker.figures();
    assert.deepEqual({ submitted, committed, unanswered }, { submitted: 1, committed: 1, unanswered: 0 });
    assert.ok(Math.abs(latency_ms.p50 - 500) < 2);
    assert.deepEqual(tracker.acceptedHashes(), ['a']);
    assert.equal(tracker.open, 0);
  });

  it('handle a block that arrives before the response', () => {
    const tracker = new TransactionTracker({ remember: false });
    tracker.sending('a', 0);
    tracker.seen('a', 0, 400);
    tracker.accepted('a', 0);
    assert.equal(tracker.figures().committed, 1);
    assert.equal(tracker.figures().lastCommitMs, 400);
    assert.deepEqual(tracker.acceptedHashes(), []);
  });

  it('do not count rejected transactions, and never lose accepted ones', () => {
    const tracker = new TransactionTracker({ remember: true });
    tracker.sending('a', 0);
    tracker.sending('b', 0);
    tracker.refused('a', 'TX_EXPIRED');
    tracker.accepted('b', 0);
    tracker.refused('b', 'TX_EXPIRED');
    const { submitted, unanswered, refused } = tracker.figures();
    assert.deepEqual({ submitted, unanswered, refused }, { submitted: 1, unanswered: 0, refused: { TX_EXPIRED: 1 } });
  });
});

describe('load transactions', () => {
  it('are valid, bound, and all different', () => {
    const source = new TransactionSource(NETWORK);
    const made = Array.from({ length: 50 }, () => source.next(10n));
    assert.equal(new Set(made.map(({ hash }) => hash)).size, 50);
    for (const { bytes, hash } of made) {
      const transaction = decodeTransaction(fromHex(bytes));
      assert.equal(transaction.networkId, 'test');
      assert.ok(transaction.validUntilHeight > 500n && transaction.validUntilHeight <= 1_010n);
      assert.ok(verify(transaction.publicKey, signedBytes(transaction), transaction.signature));
      assert.equal(toHex(transactionHash(fromHex(bytes))), hash);
    }
  });
});

/** Two "nodes" of one chain that misbehave: they are busy, are full, or lose a response. */
class StandInChain {
  readonly received = new Map<string, number>();
  readonly blocks: string[][] = [[]];
  readonly #servers = [this.#serve(), this.#serve()];
  #pending: string[] = [];
  #requests = 0;
  #heights = 0;
  readonly #timer = setInterval(() => {
    this.blocks.push(this.#pending.splice(0));
  }, 50);

  start(): Promise<string[]> {
    return Promise.all(this.#servers.map(listenLocally));
  }

  close(): void {
    clearInterval(this.#timer);
    for (const server of this.#servers) server.close().closeAllConnections();
  }

  #serve(): Server {
    return createServer(async (request, response) => {
      const received = await text(request).catch(() => null);
      if (received === null) return;
      const [status, body] = this.#answer(new URL(request.url ?? '/', 'http://x'), received);
      if (status === 0) response.destroy();
      else response.writeHead(status).end(JSON.stringify(body));
    });
  }

  #answer(url: URL, body: string): [number, unknown] {
    // A node that is killed as the load begins is away for a moment.
    if (url.pathname === '/v1/query/height' && this.#heights++ < 3) return [0, null];
    if (url.pathname === '/v1/query/height') return [200, { height: this.blocks.length - 1 }];
    if (url.pathname === '/v1/query/tx_hashes') {
      const from = Number(url.searchParams.get('from'));
      const rows = this.blocks.slice(from).map((hashes, index) => ({ height: from + index, hashes }));
      return [200, rows.map((row) => ({ ...row, block_hash: '', state_hash: '', timestamp_ms: 0 }))];
    }
    const { raw_hex_bytes } = JSON.parse(body) as { raw_hex_bytes: string[] };
    const request = this.#requests++;
    if (request % 5 === 1) return [503, { code: 'RPC_BUSY', message: 'busy' }];
    const results = raw_hex_bytes.map((bytes, index) => this.#admit(bytes, request % 5 === 3 && index === 0));
    // Admitted, but the answer never arrives.
    return request % 5 === 2 ? [0, null] : [200, { results }];
  }

  #admit(bytes: string, full: boolean) {
    const hash = toHex(transactionHash(fromHex(bytes)));
    if (full) return { code: 212, hash, message: 'MEMPOOL_FULL: later' };
    const before = this.received.get(hash) ?? 0;
    this.received.set(hash, before + 1);
    if (before === 0) this.#pending.push(hash);
    return { code: before === 0 ? 0 : 35, hash, message: '' };
  }
}

describe('a load driver', () => {
  for (const rate of [400, 'max'] as const) {
    it(`at ${rate} resends unanswered transactions unchanged until all are committed`, async (t) => {
      const chain = new StandInChain();
      t.after(() => chain.close());
      const driver = new LoadDriver({ ...NETWORK, urls: await chain.start(), rate, remember: true });
      t.after(() => driver.close());
      await driver.start();
      const began = performance.now();
      await until('enough payments', () => driver.figures().submitted >= (rate === 'max' ? 4_000 : rate));
      driver.halt();
      const elapsedSeconds = (performance.now() - began) / 1_000;
      await until('all are committed', () => isSettled(driver.figures()));
      const { submitted, refused, latency_ms } = driver.figures();
      if (rate !== 'max') assert.ok(submitted <= 2 * rate * elapsedSeconds, `${submitted} submitted`);
      assert.ok(latency_ms.p50 > 0);
      assert.deepEqual(
        Object.keys(refused).filter((reason) => reason !== 'MEMPOOL_FULL'),
        [],
      );
      assert.ok(driver.retried.RPC_BUSY! > 0);
      const inBlocks = chain.blocks.flat();
      for (const hash of driver.acceptedHashes()) assert.equal(inBlocks.filter((one) => one === hash).length, 1);
    });
  }

  it('sends all its pending transactions without waiting for a response, if it is unthrottled', async (t) => {
    let requests = 0;
    const server = createServer(({ url = '' }, response) => {
      if (url.startsWith('/v1/client/')) requests++;
      else response.end(url === '/v1/query/height' ? '{"height":0}' : '[]');
    });
    t.after(() => server.close().closeAllConnections());
    const options = { ...NETWORK, urls: [await listenLocally(server)], rate: 'max', remember: false } as const;
    const driver = new LoadDriver(options, { open: 1_000, isUnthrottled: true });
    t.after(() => driver.close());
    await driver.start();
    await until('four requests', () => requests === 4);
    assert.equal(driver.uncommitted, 1_000);
  });
});
