import assert from 'node:assert/strict';
import { test } from 'node:test';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { joinHashes } from '#chain/encoding/hash-list.ts';
import type { Message } from '#chain/transactions/messages.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { doubleSign } from '../../testing/chain.ts';
import { send, signMessage, testKey } from '../../testing/fixtures.ts';
import { batchOf } from '../../testing/ledger.ts';
import { TestMempool } from '../../testing/mempool.ts';
import type { BlockLimits } from '../ledger/block-space.ts';
import { type PreparedTransaction, prepareTransaction } from '../ledger/prepared-transaction.ts';

const keys = [1, 2, 3].map(testKey);
const cache = new Map<string, PreparedTransaction>();
function tx(from: number, nonce: number, validUntilHeight = 10n): PreparedTransaction {
  const id = `${from}/${nonce}/${validUntilHeight}`;
  const known =
    cache.get(id) ?? prepareTransaction(send(keys[from]!, keys[0]!.address, 1n, `${nonce}`, { validUntilHeight }));
  cache.set(id, known);
  return known;
}
function limitsOf(bytes: number, transactions: number, overheadBytes: number, claims = 0): BlockLimits {
  return { bytes, transactions, overheadBytes, claims, proofs: claims, reports: claims, ibcBytes: 0 };
}

test('a full mempool rejects transactions, by count, byte and per-sender limits', () => {
  const one = tx(0, 0);
  const byCount = new TestMempool({ max_transactions: 1, max_bytes: 10_000, max_per_sender: 9 });
  byCount.add(one, 5n, 100n, true);
  assert.throws(() => byCount.checkRoom(tx(1, 0)), { code: 'MEMPOOL_FULL' });
  const byBytes = new TestMempool({ max_transactions: 9, max_bytes: one.bytes.length * 2 - 1, max_per_sender: 9 });
  byBytes.checkRoom(one);
  byBytes.add(one, 5n, 100n, true);
  assert.throws(() => byBytes.checkRoom(tx(1, 0)), { code: 'MEMPOOL_FULL' });
  const bySender = new TestMempool({ max_transactions: 9, max_bytes: 10_000, max_per_sender: 1 });
  bySender.add(one, 5n, 100n, true);
  assert.throws(() => bySender.checkRoom(tx(0, 1)), { code: 'SENDER_LIMIT' });
  bySender.checkRoom(tx(1, 0));
});

test('candidates come in order of arrival and stop at the first that does not fit', () => {
  const mempool = new TestMempool({ max_transactions: 9, max_bytes: 10_000, max_per_sender: 9 });
  const all = [tx(2, 0), tx(0, 0), tx(1, 0)];
  for (const one of all) mempool.add(one, 1n, 100n, true);
  const size = all[0]!.bytes.length + 4;
  assert.deepEqual(mempool.candidates(limitsOf(size * 2, 9, 4)), all.slice(0, 2));
  assert.deepEqual(mempool.candidates(limitsOf(size * 2 - 1, 9, 4)), all.slice(0, 1));
  assert.deepEqual(mempool.candidates(limitsOf(size * 9, 2, 4)), all.slice(0, 2));
  assert.deepEqual(mempool.page(1, 1), [all[1]]);
});

test('an unfunded transaction is not a candidate, and is evicted when its sender cannot even pay the fees', () => {
  const mempool = new TestMempool({ max_transactions: 99, max_bytes: 100_000, max_per_sender: 99 });
  const own = [0, 1, 2, 3].map((nonce) => tx(0, nonce));
  const other = tx(1, 0);
  for (const one of own) mempool.add(one, 30n, 120n, true);
  mempool.add(other, 30n, 30n, true);
  assert.deepEqual(mempool.candidates(limitsOf(10_000, 3, 0)), [...own.slice(0, 2), other]);
  const balances: [bigint, PreparedTransaction[], number][] = [
    [45n, [own[0]!, other], 0],
    [29n, [other], 2],
    [60n, [...own.slice(0, 2), other], 0],
  ];
  for (const [balance, expected, dropped] of balances) {
    assert.equal(
      mempool.dropUnpayable(keys[0]!.hex, balance, () => 10n),
      dropped,
      `${balance}`,
    );
    assert.deepEqual(mempool.candidates(limitsOf(10_000, 3, 0)), expected, `${balance}`);
  }
});

test('unfunded transactions are evicted when the mempool is nearly full, starting with the sender that has the most', () => {
  const mempool = new TestMempool({ max_transactions: 22, max_bytes: 100_000, max_per_sender: 99 });
  const many = Array.from({ length: 12 }, (_, nonce) => tx(0, nonce));
  const few = [0, 1, 2].map((nonce) => tx(1, nonce));
  const rich = [0, 1, 2].map((nonce) => tx(2, nonce));
  for (const one of [...many, ...few, ...rich]) mempool.add(one, 10n, 1_000n, true);
  mempool.dropUnpayable(keys[0]!.hex, 25n, () => 1n);
  mempool.dropUnpayable(keys[1]!.hex, 5n, () => 1n);
  assert.deepEqual(mempool.real.dropUnfunded().count, 0, 'there is room');
  const last = tx(2, 3);
  mempool.add(last, 10n, 1_000n, true);
  const evicted = many.slice(9).toReversed();
  assert.deepEqual(mempool.real.dropUnfunded().journaled, joinHashes(evicted.map(({ hash }) => hash)));
  assert.deepEqual(mempool.page(0, 99), [...many.slice(0, 9), ...few, ...rich, last]);
});

const anyStep = fc.oneof(
  fc.record({
    do: fc.constant('add' as const),
    from: fc.nat(2),
    nonce: fc.nat(9),
    last: fc.bigInt({ min: 1n, max: 6n }),
  }),
  fc.record({ do: fc.constant('commit' as const), pick: fc.nat(20) }),
  fc.record({ do: fc.constant('height' as const) }),
  fc.record({ do: fc.constant('poor' as const), from: fc.nat(2), balance: fc.constantFrom(0n, 10_000n, 20_005n) }),
);

test("the mempool's accounting matches a plain list for any sequence of operations", async () => {
  const limits = { max_transactions: 12, max_bytes: 2_500, max_per_sender: 5 };
  const fee = 10_000n;
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 60 }), (steps) => {
      const mempool = new TestMempool(limits);
      let list: { one: PreparedTransaction; cost: bigint }[] = [];
      let next = 1n;
      for (const step of steps) {
        if (step.do === 'add') {
          const one = tx(step.from, step.nonce, step.last);
          const size = list.reduce((sum, { one: { bytes } }) => sum + bytes.length, 0);
          const share = list.some(({ one: { sender } }) => sender === one.sender) ? 0.9 : 1;
          const full =
            list.length >= share * limits.max_transactions || size + one.bytes.length > share * limits.max_bytes;
          const many = list.filter(({ one: { sender } }) => sender === one.sender).length >= limits.max_per_sender;
          const known = list.some(({ one: { hashHex } }) => hashHex === one.hashHex);
          assert.equal(mempool.sameAs(one), known ? one.hashHex : undefined);
          if (known || one.transaction.validUntilHeight < next) continue;
          if (full || many) {
            assert.throws(() => mempool.checkRoom(one), { code: full ? 'MEMPOOL_FULL' : 'SENDER_LIMIT' });
            continue;
          }
          mempool.checkRoom(one);
          const cost = fee + BigInt(step.nonce);
          mempool.add(one, cost, 1_000_000n, false);
          list.push({ one, cost });
        } else if (step.do === 'commit') {
          const gone = list[step.pick];
          mempool.real.removeCommitted(new Uint8Array(32), 0);
          if (gone) mempool.real.removeCommitted(gone.one.replayKey, 0);
          list = list.filter((entry) => entry !== gone);
        } else if (step.do === 'height') {
          next += 1n;
          const expired = list.filter(({ one }) => one.transaction.validUntilHeight < next);
          assert.equal(mempool.real.expire(next).count, expired.length);
          list = list.filter((entry) => !expired.includes(entry));
        } else {
          const { hex } = keys[step.from]!;
          mempool.dropUnpayable(hex, step.balance, () => fee);
          const paid = list.filter(({ one }) => one.sender === hex).slice(0, Number(step.balance / fee));
          list = list.filter((entry) => entry.one.sender !== hex || paid.includes(entry));
        }
        mempool.real.checkInvariants();
        assert.deepEqual(
          mempool.page(0, 99),
          list.map(({ one }) => one),
        );
        assert.equal(
          mempool.real.bytes,
          list.reduce((sum, { one }) => sum + one.bytes.length, 0),
        );
        for (const [from, { hex }] of keys.entries()) {
          const own = list.filter(({ one }) => one.sender === hex);
          assert.equal(
            mempool.real.pendingOf(batchOf([tx(from, 0)]), 0),
            own.reduce((sum, { cost }) => sum + cost, 0n),
          );
        }
      }
    }),
    { numRuns: 100 },
  );
});

test("claims and proofs have reserved capacity, one per seat, and precede transfers up to the block's limit", () => {
  const claim = (servicer: number, type: 'Claim' | 'Proof', nonce = '1'): PreparedTransaction => {
    const { address } = keys[servicer]!;
    const claimId = { servicer: address, application: address, service: '0001', sessionHeight: 0n, signer: address };
    const path = { sideNodes: [], bitMask: new Uint8Array(), numSideNodes: 0 };
    const message: Message =
      type === 'Claim'
        ? { type: 'utility.MessageClaim', ...claimId, root: new Uint8Array(48) }
        : { type: 'utility.MessageProof', ...claimId, record: Uint8Array.of(1), path };
    return prepareTransaction(signMessage(message, keys[servicer]!, { nonce }));
  };
  const payment = tx(0, 0);
  const mempool = new TestMempool({ max_transactions: 1, max_bytes: payment.bytes.length, max_per_sender: 1 });
  mempool.add(payment, 1n, 100n, true);
  const claims = [claim(0, 'Claim'), claim(1, 'Claim'), claim(0, 'Proof')];
  for (const one of claims) mempool.admit(one);
  assert.throws(() => mempool.checkRoom(claim(0, 'Claim', '2')), { code: 'SENDER_LIMIT' });
  assert.throws(() => mempool.checkRoom(tx(1, 0)), { code: 'MEMPOOL_FULL' });
  assert.deepEqual(mempool.candidates(limitsOf(100_000, 9, 0, 9)), [claims[2], claims[0], claims[1], payment]);
  assert.deepEqual(mempool.candidates(limitsOf(100_000, 9, 0, 1)), [claims[2], claims[0], payment]);
  const noClaims = { ...limitsOf(100_000, 9, 0, 2), claims: 0 };
  assert.deepEqual(mempool.candidates(noClaims), [claims[2], payment], 'proofs have their own limit');
  mempool.dropUnpayable(keys[0]!.hex, 0n, () => 0n);
  assert.deepEqual(mempool.candidates(limitsOf(100_000, 9, 0, 1)), [claims[1]], 'an unfunded claim uses no quota');
  for (const { replayKey } of [claims[0]!, payment]) mempool.real.removeCommitted(replayKey, 0);
  mempool.checkRoom(claim(0, 'Claim', '2'));
  mempool.checkRoom(tx(1, 0));
  mempool.real.checkInvariants();
  assert.throws(() => mempool.add(claim(1, 'Claim', '2'), 1n, 9n, false), /a slot has one pending/);
});

test('a transaction that is too large for any proposal does not hold up the queue', () => {
  const mempool = new TestMempool({ max_transactions: 9, max_bytes: 10_000, max_per_sender: 9 });
  const [large, small] = [tx(0, 1_000_000), tx(1, 0)];
  for (const one of [large, small]) mempool.add(one, 1n, 100n, true);
  assert.deepEqual(mempool.candidates(limitsOf(small.bytes.length, 9, 0)), [small]);
});

test('gossiped transactions are not among the journaled ones', () => {
  const mempool = new TestMempool({ max_transactions: 9, max_bytes: 10_000, max_per_sender: 9 });
  for (const nonce of [0, 1, 2, 3, 4]) mempool.add(tx(0, nonce), 1n, 100n, nonce >= 2);
  assert.deepEqual(mempool.real.journaled(), joinByteList([2, 3, 4].map((nonce) => tx(0, nonce).bytes)));
});

test('pending evidence is limited per offender', () => {
  const mempool = new TestMempool({ max_transactions: 1, max_bytes: 1, max_per_sender: 1 });
  const evidence = (offender: number, height: number) =>
    prepareTransaction(doubleSign(keys[offender]!, BigInt(height), 100n));
  for (let height = 1; height <= 16; height++) mempool.admit(evidence(0, height));
  assert.throws(() => mempool.checkRoom(evidence(0, 17)), { code: 'SENDER_LIMIT' });
  mempool.checkRoom(evidence(1, 17));
});

test('transactions keep their bytes and order while the store grows and is compacted', () => {
  const mempool = new TestMempool({ max_transactions: 999, max_bytes: 1_000_000, max_per_sender: 999 });
  const all = Array.from({ length: 150 }, (_, nonce) => tx(nonce % 3, nonce));
  let pending: PreparedTransaction[] = [];
  for (let round = 2; round < 9; round++) {
    const added = all.filter((one) => !pending.includes(one));
    for (const one of added) mempool.add(one, 1n, 1_000n, true);
    pending = [...pending, ...added];
    for (const { replayKey } of pending.filter((_, i) => i % round !== 0)) mempool.real.removeCommitted(replayKey, 0);
    pending = pending.filter((_, i) => i % round === 0);
    assert.deepEqual(mempool.real.journaled(), joinByteList(pending.map(({ bytes }) => bytes)));
    assert.equal(mempool.real.journaledCount, pending.length);
  }
});
