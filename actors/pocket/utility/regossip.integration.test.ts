import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { genesisText, send, testKey } from './testing/fixtures.ts';
import { World } from './testing/world.ts';

const [alice, bob, leader] = [testKey(1), testKey(2), testKey(3)];
const GENESIS = genesisText([leader], [[alice, 10n ** 12n]], { tx_window_blocks: 1_000, max_block_bytes: 4_000_000 });
const PEER = new Uint8Array(20).fill(1);
const OTHER_PEER = new Uint8Array(20).fill(2);

/** By hex hash. */
const signed = new Map<string, Uint8Array>();

function transfers(count: number, validUntilHeight = 900n, prefix = ''): Uint8Array[] {
  return Array.from({ length: count }, (_, n) => {
    const bytes = send(alice, bob.address, 1n, `${prefix}${n}`, { validUntilHeight });
    signed.set(toHex(transactionHash(bytes)), bytes);
    return bytes;
  });
}

/** A line of utility actors. Each receives its predecessor's gossip, and the last one proposes. */
class Line {
  readonly nodes: readonly World[];
  /** The nodes whose gossip is lost. */
  readonly cut = new Set<World>();
  /** For each node, the height of the chain at each transaction that it gossiped. */
  readonly sent: number[][];

  private constructor(nodes: readonly World[]) {
    this.nodes = nodes;
    this.sent = nodes.map(() => []);
  }

  /** @param settings of each node's utility */
  static async start(t: TestContext, ...settings: object[]): Promise<Line> {
    const nodes = settings.map((one) => new World(GENESIS, one));
    for (const { host } of nodes) {
      await host.start();
      t.after(() => host.stop());
    }
    return new Line(nodes);
  }

  get validator(): World {
    return this.nodes.at(-1)!;
  }

  get committed(): number {
    return Number(this.validator.balance(bob.hex));
  }

  async deliver(): Promise<void> {
    for (const [index, node] of this.nodes.entries()) {
      const transactions = node.gossiped.splice(0).map((hash) => signed.get(hash)!);
      this.sent[index]!.push(...transactions.map(() => Number(node.store.tip.height)));
      const next = this.nodes[index + 1];
      if (next === undefined || transactions.length === 0 || this.cut.has(node)) continue;
      next.emitGossip(transactions, 'full node');
      await next.host.advance(100);
    }
  }

  async blocks(count: number): Promise<void> {
    for (let block = 0; block < count; block++) {
      await this.deliver();
      const { block: bytes, blockHash } = await this.validator.propose(leader.address);
      for (const node of this.nodes.slice(0, -1)) await node.execute(bytes);
      for (const node of this.nodes) await node.commit(blockHash);
    }
    await this.deliver();
  }
}

function deliveryOf(node: World) {
  return node.settle(node.utility.ask('delivery', {}));
}

test('what a full validator mempool refuses is offered again, also by a hop that has it already', async (t) => {
  const line = await Line.start(t, {}, {}, { max_transactions: 11 });
  await line.nodes[0]!.submit(...transfers(50));
  await line.blocks(1);
  assert.equal(line.committed, 10);
  // An origin that never repeats, like one of release 0.5.0.
  line.cut.add(line.nodes[0]!);
  await line.blocks(13);
  assert.equal(line.committed, 50, 'a repeat that was taken in part does not back off');
});

test('a hop that restarts gets the transaction again from the node that journaled it', async (t) => {
  const line = await Line.start(t, {}, {}, {});
  const [origin, hop] = line.nodes as [World, World];
  line.cut.add(hop);
  await origin.submit(...transfers(1));
  await line.blocks(1);
  assert.deepEqual(await hop.restored(), []);
  line.cut.clear();
  await line.blocks(3);
  assert.equal(line.committed, 1);
});

test('repeats back off, a resubmission shortens the wait, and a hop does not forward them', async (t) => {
  const line = await Line.start(t, {}, {}, {});
  const [origin, hop] = line.nodes as [World, World];
  const [transfer] = transfers(1) as [Uint8Array];
  line.cut.add(hop);
  await origin.submit(transfer);
  await line.blocks(72);
  assert.deepEqual(line.sent[0], [0, 3, 9, 21, 45, 69]);
  for (let again = 0; again < 3; again++) assert.deepEqual(await origin.submit(transfer), [35]);
  await line.blocks(1);
  assert.deepEqual(line.sent[0]!.slice(6), [73]);
  assert.deepEqual(line.sent[1], [0, 3, 9, 21, 45, 69]);
});

test('nothing is repeated while a backlog drains through small blocks', async (t) => {
  const line = await Line.start(t, {}, { max_proposed_transactions: 2 });
  await line.nodes[0]!.submit(...transfers(24));
  await line.blocks(12);
  assert.equal(line.committed, 24);
  assert.deepEqual(line.sent[0], Array(24).fill(0));
});

test('blocks that are full of other transactions cause no repeat, even when a peer connects', async (t) => {
  const small = { max_proposed_transactions: 2 };
  const line = await Line.start(t, small, small);
  const [origin] = line.nodes as [World];
  await line.validator.submit(...transfers(20, 900n, 'other'));
  await origin.submit(...transfers(1));
  await line.blocks(5);
  origin.emitConnected(PEER);
  await line.blocks(6);
  assert.equal(line.committed, 21);
  assert.deepEqual(line.sent[0], [0]);
});

test('a node that catches up repeats nothing until it follows new blocks', async (t) => {
  const line = await Line.start(t, {}, {});
  const [origin] = line.nodes as [World];
  const missed = [];
  for (let height = 1; height <= 60; height++) {
    missed.push(await line.validator.propose(leader.address));
    await line.validator.commit(missed.at(-1)!.blockHash);
  }
  for (const { block } of missed) await origin.execute(block);
  await origin.submit(...transfers(1));
  await origin.commit(...missed.map(({ blockHash }) => blockHash));
  assert.equal(origin.gossiped.splice(0).length, 2, 'once at admission, and once before the rate of blocks shows');
  await line.blocks(7);
  assert.equal(line.committed, 1);
});

test('a new peer is offered a backlog of several steps, and reconnecting does not repeat it at once', async (t) => {
  const [origin] = (await Line.start(t, {})).nodes as [World];
  const backlog = transfers(3_000);
  await origin.submit(...backlog);
  const first = origin.gossiped.splice(0);
  origin.emitConnected(PEER);
  await origin.host.advance(2_100);
  assert.ok(origin.gossiped.length > 0 && origin.gossiped.length < backlog.length);
  await origin.host.advance(1_000);
  assert.deepEqual(origin.gossiped.splice(0), first);
  for (let second = 0; second < 10; second++) {
    origin.emitConnected(second % 2 === 0 ? OTHER_PEER : PEER);
    await origin.host.advance(1_000);
  }
  assert.equal(origin.gossiped.length, 0);
  await origin.host.advance(10_000);
  assert.equal(origin.gossiped.splice(0).length, backlog.length);
  origin.emitConnected();
  await origin.host.advance(20_000);
  assert.equal(origin.gossiped.length, 0, 'a peer that leaves is no reason');
});

test('on an idle chain, a transaction is repeated ever more rarely until a block comes', async (t) => {
  const origin = new World(genesisText([leader], [[alice, 10n ** 12n]], { empty_block_interval_ms: 600_000 }));
  await origin.host.start();
  t.after(() => origin.host.stop());
  const commit = async () => origin.commit((await origin.propose(leader.address)).blockHash);
  const repeatsIn = async (durationMs: number) => {
    origin.gossiped.length = 0;
    await origin.host.advance(durationMs);
    return origin.gossiped.length;
  };
  // A block with an earlier transfer makes the next one look queued.
  await origin.submit(...transfers(1, 15n, 'earlier'));
  await commit();
  await origin.submit(...transfers(1, 15n));
  assert.deepEqual([await repeatsIn(5_000), await repeatsIn(7_000), await repeatsIn(100_000)], [0, 1, 3]);
  await commit();
  assert.equal(await repeatsIn(100_000), 0);
});

test('only the node that accepted a transaction reports that it stays pending, and then that it expired', async (t) => {
  const line = await Line.start(t, {}, {}, {});
  const [origin, hop] = line.nodes as [World, World];
  const well = { overdue: null, dropped: [] };
  line.cut.add(hop);
  await origin.submit(...transfers(2, 20n));
  await line.blocks(10);
  assert.deepEqual(await deliveryOf(origin), well);
  await line.blocks(8);
  assert.deepEqual((await deliveryOf(origin)).overdue, { transactions: 2, seconds: 60, cause: 'not_proposed' });
  assert.deepEqual(await deliveryOf(hop), well);
  await origin.host.advance(40_000);
  assert.equal((await deliveryOf(origin)).overdue?.cause, 'no_blocks');
  await line.blocks(4);
  assert.deepEqual(await deliveryOf(origin), { overdue: null, dropped: [['expired', 2]] });
  assert.deepEqual(await deliveryOf(hop), well);
  await origin.host.advance(600_000);
  assert.deepEqual(await deliveryOf(origin), well);
});
