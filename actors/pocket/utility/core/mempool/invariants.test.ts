import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { packAmounts } from '#chain/state/balance-list.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { doubleSign } from '../../testing/chain.ts';
import { NETWORK, send } from '../../testing/fixtures.ts';
import { A, ALICE, B, HolderChain, submitOf } from '../../testing/holders.ts';
import { batchOf, hashedBatch } from '../../testing/ledger.ts';
import { TestMempool } from '../../testing/mempool.ts';
import { RecentTransfers } from '../ledger/batch/recent-transfers.ts';
import { groupOverlay } from '../ledger/overlays/group-view.ts';
import { prepareTransaction } from '../ledger/prepared-transaction.ts';
import { slotsFilledBy } from '../ledger/slots.ts';
import { Admission, type Source, type TipView } from './admission.ts';
import { GossipQueue, MAX_PEER_BYTES } from './gossip-queue.ts';

const RUNS = { numRuns: 15 };
const LIMITS = { max_transactions: 4, max_bytes: 1e6, max_per_sender: 2 };

const chain = new HolderChain();
chain.run(submitOf(ALICE));
const { validators, stakes } = chain.execute({}).view;
const transfers = [1n, 2n, 3n, MAX_AMOUNT].flatMap((amount, at) =>
  [A, ALICE].map((key) =>
    prepareTransaction(send(key, B.address, amount, `${at}`, { validUntilHeight: BigInt(2 + at) })),
  ),
);
/** They prove the same offence. */
const rivals = [0, 1].map((variant) => prepareTransaction(doubleSign(A, 1n, chain.rules.maxEvidenceAge, variant)));
const anyValid = fc.constantFrom(...transfers, ...rivals, chain.signed(submitOf(A)), chain.signed(submitOf(ALICE)));
const anyBytes = fc.oneof(
  { weight: 4, arbitrary: anyValid.map(({ bytes }) => bytes) },
  fc.tuple(anyValid, fc.nat(250)).map(([{ bytes }, at]) => bytes.map((byte, i) => (i === at ? byte ^ 1 : byte))),
  fc.uint8Array({ minLength: 1 }),
);

function tipOf(count: number, balance: bigint): TipView {
  const balances = packAmounts(Array(count).fill(balance));
  const rest = { replayed: new Set<number>(), relays: null, daoBalance: 0n, vouchers: new Map() };
  return { height: 1n, validators, stakes, balances, groups: groupOverlay(), ...rest };
}

test('overlapping batches of repeated, rival, damaged and unaffordable transactions break no invariant', async () => {
  const step = fc.record({
    source: fc.constantFrom<Source>('submit', 'gossip', 'journal'),
    batches: fc.array(fc.array(anyBytes, { minLength: 1, maxLength: 6 }), { maxLength: 3 }),
    committed: fc.array(anyValid, { maxLength: 3 }),
    balance: fc.constantFrom(0n, 20_005n, MAX_AMOUNT),
    height: fc.bigInt(2n, 5n),
  });
  const seen = new Set<string>();
  const property = fc.property(fc.array(step, { minLength: 5 }), (steps) => {
    const mempool = new TestMempool(LIMITS);
    const { real } = mempool;
    for (const { source, batches, committed, balance, height } of steps) {
      const admissions = batches.map((batch) => new Admission(hashedBatch(batch, NETWORK), source, real));
      for (const admission of admissions) admission.precheck(chain.rules, 2n);
      for (const admission of admissions) {
        admission.admit(tipOf(admission.batch.count, balance), chain.rules);
        for (const { message } of admission.reply.refusals) seen.add(message.split(':')[0]!);
      }
      if (real.hasSlotted) seen.add('evidence');
      real.checkInvariants();
      for (const { replayKey } of committed) real.removeCommitted(replayKey, 0);
      real.dropFilled(slotsFilledBy(committed));
      real.expire(height);
      for (const entry of real.page(0, 1)) real.setCost(entry, 2n * balance);
      mempool.dropUnpayable(ALICE.hex, balance, () => 10_000n);
      real.dropUnfunded();
      real.checkInvariants();
    }
    real.drop(real.page(0, real.size));
  });
  await fc.assert(property, RUNS);
  const expected = ['evidence', 'TX_DUPLICATE', 'TX_MALFORMED', 'SENDER_LIMIT', 'MEMPOOL_FULL', 'INSUFFICIENT_FUNDS'];
  for (const outcome of expected) assert.ok(seen.has(outcome), `no run had ${outcome}`);
});

test('peers that repeat each other or flood the gossip queue break no invariant', async () => {
  const flood = joinByteList(Array(MAX_PEER_BYTES / 256).fill(Uint8Array.of(1)));
  const anyTransfers = fc.array(fc.constantFrom(...transfers), { maxLength: 4 });
  const step = fc.record({
    peerId: fc.constantFrom(...'abcdefg'),
    isForwarded: fc.boolean(),
    transactions: fc.oneof(
      anyTransfers.map((list) => joinByteList(list.map(({ bytes }) => bytes))),
      fc.array(anyBytes).map(joinByteList),
      fc.constant(flood),
    ),
    committed: anyTransfers,
    taken: fc.constantFrom(0, 0, 0, 2),
  });
  const property = fc.property(fc.array(step, { minLength: 15 }), (steps) => {
    const queue = new GossipQueue(NETWORK, new RecentTransfers());
    for (const { committed, taken, ...gossip } of steps) {
      queue.add(gossip, 0);
      queue.committed(batchOf(committed).hashes);
      queue.takeDeferred(taken, 0);
      queue.checkInvariants();
    }
    queue.takeDue(Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);
    assert.ok(queue.isEmpty);
    queue.checkInvariants();
  });
  await fc.assert(property, { ...RUNS, numRuns: 5 });
});

test('a caller that skips admission, or keeps an entry after its removal, is stopped', () => {
  const mempool = new TestMempool(LIMITS);
  mempool.admit(transfers[0]!);
  assert.throws(() => mempool.admit(transfers[0]!), /pending at most once/);
  assert.throws(() => mempool.real.drop([0, 0]), /only a pending entry/);
  mempool.admit(rivals[0]!);
  assert.throws(() => mempool.add(rivals[1]!, 0n, 0n, false), /one pending piece of evidence/);
});
