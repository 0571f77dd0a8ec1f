import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { latin1 } from '#actors/byron/chain/hashes.ts';
import { makeTransaction } from '#actors/byron/chain/make-transaction.ts';
import { slotStartMs } from '#actors/byron/chain/slots.ts';
import {
  addressOf,
  boundaryBlock,
  delegateOf,
  K,
  MAGIC,
  pay,
  RICH,
  RICH_INPUT,
  signer,
} from '#actors/byron/chain/testing/fixtures.ts';
import { saveState } from '#actors/byron/ledger/core/state-json.ts';
import { systemClock } from '#runtime/clock.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { toHex } from '#wasm/bytes.ts';
import { littleEndian, signWithTorsion, Y8 } from '#wasm/testing/ed25519-cases.ts';
import type { ChainDb } from './chain-db.ts';
import { HashIndex } from './hash-index.ts';
import { ImmutableDb } from './io/immutable-db.ts';
import { ORIGIN, type Point } from './protocol.ts';
import { ChainReader } from './reader.ts';
import { boundary, bytesOf, FIRST, type Grown, genesis, grow, headersOf, lineOf, openChain } from './testing/chains.ts';

const pointOf = ({ slot, hash }: Grown): Point => ({ slot, hash });
const namesOf = (points: readonly { hash: Uint8Array }[]): string[] => points.map(({ hash }) => toHex(hash));

function assertTip(chain: ChainDb, expected: Grown): void {
  assert.equal(toHex(chain.tip?.hash ?? new Uint8Array()), toHex(expected.hash));
}

async function chainOf(t: TestContext, blocks: readonly Grown[]): Promise<ChainDb> {
  const chain = await openChain(temporaryDirectory());
  t.after(() => chain.close());
  const { refused } = await chain.add(bytesOf(blocks));
  assert.equal(refused, null);
  return chain;
}

test('the longest chain is selected; on a tie the first wins, unless one of them ends its epoch', async (t) => {
  const trunk = grow(FIRST, 10);
  const chain = await chainOf(t, [FIRST, ...trunk]);
  const one = grow(trunk[9]!, 3);
  const other = grow(trunk[9]!, 3, 1);
  await chain.add(bytesOf(one));
  await chain.add(bytesOf(other));
  assertTip(chain, one[2]!);
  const [longer] = grow(other[2]!, 1) as [Grown];
  await chain.add([longer.bytes]);
  assertTip(chain, longer);
  const [equal] = grow(one[2]!, 1) as [Grown];
  await chain.add([equal.bytes]);
  assertTip(chain, longer);
  await chain.add([boundary(equal).bytes]);
  assertTip(chain, boundary(equal));
});

test('a fork rolls back at most k blocks', async (t) => {
  const trunk = grow(FIRST, K + 5);
  const chain = await chainOf(t, [FIRST, ...trunk]);
  const [final, deepest] = trunk.slice(3, 5) as [Grown, Grown];
  const tooDeep = grow(final, 1, 1);
  assert.equal((await chain.add(bytesOf(tooDeep))).refused?.code, 'BYRON_PREVIOUS');
  assert.equal(chain.precheck.wanted(pointOf(final), headersOf(tooDeep)).refused?.code, 'BYRON_FORK_TOO_DEEP');
  const fork = grow(deepest, K + 1, 1);
  assert.deepEqual(chain.precheck.wanted(pointOf(deepest), headersOf(fork)).wanted, Array(K + 1).fill(true));
  assert.deepEqual(await chain.add(bytesOf(fork)), { added: K + 1, refused: null });
  assert.deepEqual(chain.precheck.wanted(pointOf(deepest), headersOf(fork)).wanted, Array(K + 1).fill(false));
  assertTip(chain, fork[K]!);
});

test('a fork with an invalid block is abandoned, and the ledger is restored', async (t) => {
  const trunk = grow(FIRST, 20);
  const chain = await chainOf(t, [FIRST, ...trunk]);
  const before = saveState({ genesis, state: chain.state });
  const good = grow(trunk[9]!, 5, 1);
  const nothing = { inputs: [{ transaction: genesis.hash, index: 0 }], signers: [RICH] };
  const transactions = [pay({ ...nothing, outputs: [{ address: addressOf(RICH), lovelace: 1n }] })];
  const bad = grow(good[4]!, 1, 0, { transactions });
  const rest = grow(bad[0]!, 10);
  const { added, refused } = await chain.add(bytesOf([...good, ...bad, ...rest]));
  assert.deepEqual([added, refused?.index, refused?.code], [5, 5, 'BYRON_TX_INPUT']);
  assertTip(chain, trunk[19]!);
  assert(saveState({ genesis, state: chain.state }) === before);
  await chain.add(bytesOf(grow(good[4]!, 6)));
  assert.equal(chain.tip?.number, 21n);
});

test('a block that cannot be valid on any chain is not stored', async (t) => {
  const chain = await chainOf(t, [FIRST, ...grow(FIRST, 3)]);
  const [unsigned] = grow(FIRST, 1, 1) as [Grown];
  const forged = unsigned.bytes.slice();
  forged[forged.length - 30] = (forged[forged.length - 30] as number) ^ 1;
  assert.equal((await chain.add([forged])).refused?.code, 'BYRON_SIGNATURE');
  const foreign = grow(FIRST, 1, 1, { maker: signer(99) });
  assert.equal((await chain.add(bytesOf(foreign))).refused?.code, 'BYRON_DELEGATE');
  assert.equal((await chain.add([unsigned.bytes.subarray(0, -1)])).refused?.code, 'BYRON_MALFORMED');
  const slots = (BigInt(Date.now()) / 1000n - BigInt(genesis.startTimeSeconds)) * 1n;
  const early = grow(FIRST, 1, Number(slots) + 60);
  assert.equal((await chain.add(bytesOf(early))).refused?.code, 'BYRON_FUTURE');
  assert.equal(chain.blocks.branches.size, 4);
});

test('a new block at the tip needs a signature that other nodes also accept', async (t) => {
  const withTorsion = (message: Uint8Array): Uint8Array =>
    signWithTorsion(message, littleEndian(1n), littleEndian(Y8), delegateOf(1).seed).signature;
  const [first] = grow(FIRST, 1) as [Grown];
  const [second] = grow(first, 1, 0, { sign: withTorsion }) as [Grown];
  const old = await chainOf(t, [FIRST, first]);
  assert.equal((await old.add([second.bytes])).refused, null);
  const clock = { ...systemClock, now: () => slotStartMs(genesis, second.slot) };
  const fresh = await openChain(temporaryDirectory(), { clock });
  t.after(() => fresh.close());
  const { added, refused } = await fresh.add(bytesOf([FIRST, first, second]));
  assert.deepEqual([added, refused?.code], [2, 'BYRON_SIGNATURE']);
});

test('a stored block has the same rule for witnesses as a new one', async (t) => {
  const sign = (message: Uint8Array): Uint8Array =>
    signWithTorsion(message, littleEndian(1n), littleEndian(Y8), RICH.seed).signature;
  const outputs = [{ address: addressOf(RICH), lovelace: 1_000_000n }];
  const payment = makeTransaction({ inputs: [RICH_INPUT], outputs, spenders: [{ key: RICH.key, sign }] }, MAGIC);
  const [first, honest] = grow(FIRST, 2) as [Grown, Grown];
  const [doubtful] = grow(first, 1, 1, { transactions: [payment] }) as [Grown];
  const [child] = grow(doubtful, 1) as [Grown];
  const recent = { ...systemClock, now: () => slotStartMs(genesis, child.slot) };
  for (const [clock, tip] of [
    [systemClock, child],
    [recent, honest],
  ] as const) {
    const directory = temporaryDirectory();
    const chain = await openChain(directory, { clock });
    for (const { bytes } of [FIRST, first, honest, doubtful, child]) await chain.add([bytes]);
    await chain.close();
    assertTip(chain, tip);
    const reopened = await openChain(directory, { clock });
    t.after(() => reopened.close());
    assertTip(reopened, tip);
  }
});

test('a follower receives each block once, and is notified of the fork point', async (t) => {
  const trunk = grow(FIRST, 2 * K);
  const chain = await chainOf(t, [FIRST, ...trunk]);
  const reader = new ChainReader(chain.blocks);
  const line = [FIRST, ...trunk];
  const followed: Uint8Array[] = [];
  for (let after = ORIGIN; ;) {
    const { headers, rollback } = reader.headersAfter(after, 7);
    assert.equal(rollback, null);
    if (headers.length === 0) break;
    followed.push(...headers.map(({ point }) => point.hash));
    after = headers.at(-1)!.point;
  }
  assert.deepEqual(followed.map(toHex), namesOf(line));

  const fork = grow(trunk.at(-10)!, 12, 1);
  await chain.add(bytesOf(fork));
  const { rollback, blocks } = reader.blocksAfter(pointOf(trunk.at(-1)!), 3);
  assert.equal(toHex(rollback!.hash), toHex(trunk.at(-10)!.hash));
  assert.deepEqual(namesOf(blocks.map(({ point }) => point)), namesOf(fork.slice(0, 3)));
  assert.throws(() => reader.headersAfter({ slot: 3n, hash: genesis.hash }, 1), { code: 'BYRON_POINT_UNKNOWN' });

  // The follower reads nothing until the chain has forgotten the branch.
  await chain.add(bytesOf(grow(fork.at(-1)!, 2 * K)));
  assert.equal(chain.blocks.branches.get(latin1(trunk.at(-1)!.hash)), undefined);
  assert.deepEqual(reader.headersAfter(pointOf(trunk.at(-1)!), 1).rollback, rollback);
  assert.equal(reader.intersect([pointOf(trunk.at(-1)!), pointOf(trunk[5]!)])?.slot, trunk[5]!.slot);
  const checkpoints = reader.checkpoints();
  assert.deepEqual(reader.intersect(checkpoints), checkpoints[0]);
  assert.deepEqual(checkpoints.at(-1), reader.immutable().point);
});

test('a block range is served in chunks, including from an unselected branch', async (t) => {
  const trunk = grow(FIRST, 2 * K);
  const chain = await chainOf(t, [FIRST, ...trunk]);
  const side = grow(trunk.at(-10)!, 5, 1);
  await chain.add(bytesOf(side));
  const reader = new ChainReader(chain.blocks);
  const line = lineOf(side.at(-1)!).slice(3);
  const [from, to] = [pointOf(line[0]!), pointOf(line.at(-1)!)];
  const served: Uint8Array[] = [];
  for (let after: Point | null = null, isEnd = false; !isEnd;) {
    const answer = reader.range(from, to, after, 9);
    assert(answer.blocks && answer.blocks.length > 0);
    served.push(...answer.blocks.map(({ bytes }) => bytes));
    after = answer.blocks.at(-1)!.point;
    isEnd = answer.isEnd;
  }
  assert.deepEqual(served.map(toHex), bytesOf(line).map(toHex));
  assert.equal(reader.range(to, from, null, 9).blocks, null);
  assert.equal(reader.range(pointOf(trunk.at(-1)!), to, null, 9).blocks, null);
});

test('boundary blocks, which need no key, cannot take the room of signed blocks', async (t) => {
  const trunk = grow(FIRST, 3);
  const chain = await chainOf(t, [FIRST, ...trunk]);
  const misplaced = boundaryBlock(trunk[2]!.hash, 1n, 0n);
  assert.equal((await chain.add([misplaced.bytes])).refused?.code, 'BYRON_BLOCK_NUMBER');

  const flood = Array.from({ length: 1_100 }, (_, i) => boundaryBlock(trunk[0]!.hash, BigInt(i + 1), 1n));
  const { added, refused } = await chain.add(bytesOf(flood));
  assert.deepEqual([added, refused?.code], [65, 'BYRON_BRANCHES_FULL']);
  assert.equal((await chain.add(bytesOf(flood.slice(-1)))).added, 0);

  await chain.add([boundary(trunk[2]!).bytes]);
  assertTip(chain, boundary(trunk[2]!));
  const fork = [boundary(trunk[1]!), ...grow(boundary(trunk[1]!), 2)];
  await chain.add(bytesOf(fork));
  assertTip(chain, fork[2]!);
});

test('a search for unknown hashes reads few indexes, even if they start like real ones', async (t) => {
  const blocks = [FIRST];
  for (let epoch = 1; epoch <= 10; epoch++) blocks.push(boundary(blocks.at(-1)!));
  const chain = await chainOf(t, [...blocks, ...grow(blocks.at(-1)!, K + 1)]);
  const index = new HashIndex(chain.blocks);
  const altered = blocks.map(({ hash }) => hash.with(31, hash[31]! ^ 1));
  assert.equal(await index.newest(altered), null);
  const { mock } = t.mock.method(chain.blocks.immutable, 'indexOf');
  assert.equal(await index.newest(altered), null);
  assert.equal(mock.callCount(), 5);
  assert.equal((await index.newest([blocks[1]!.hash, blocks[2]!.hash, altered[7]!]))?.slot, blocks[2]!.slot);
});

test('copied chunks are replayed at the first start only', async (t) => {
  const directory = temporaryDirectory();
  const blocks = [FIRST, ...grow(FIRST, 2_000)];
  mkdirSync(join(directory, 'immutable'));
  for (const { slot, bytes } of blocks)
    appendFileSync(join(directory, 'immutable', `0000${slot / BigInt(10 * K)}.chunk`), bytes);
  await (await openChain(directory)).close();
  const { mock } = t.mock.method(ImmutableDb.prototype, 'read');
  const chain = await openChain(directory);
  t.after(() => chain.close());
  assertTip(chain, blocks.at(-1)!);
  assert.equal(mock.callCount(), 0);
});
