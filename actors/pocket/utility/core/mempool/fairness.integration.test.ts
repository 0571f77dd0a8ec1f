import assert from 'node:assert/strict';
import { test } from 'node:test';
import { packAmounts } from '#chain/state/balance-list.ts';
import type { Message } from '#chain/transactions/messages.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { actorMessageOf } from '../../testing/chain.ts';
import { sendOf, type TestKey, testKey } from '../../testing/fixtures.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  batchMessageOf,
  delegateOf,
  HolderChain,
  OWNER,
  POKT,
  profileOf,
  submitOf,
  undelegateOf,
  voteOf,
  withdrawOf,
} from '../../testing/holders.ts';
import { batchOf } from '../../testing/ledger.ts';
import { blockLimits, TestMempool } from '../../testing/mempool.ts';
import { BlockSpace } from '../ledger/block-space.ts';
import { groupOverlay } from '../ledger/overlays/group-view.ts';
import type { PreparedTransaction } from '../ledger/prepared-transaction.ts';
import { Admission, type Source } from './admission.ts';

const [FULL, SENDER_LIMIT] = [212, 213];

/** Referendum 1 is open, B is paused, and BOB has delegated more than ALICE. */
const chain = new HolderChain();
chain.run(profileOf(A), submitOf(OWNER), delegateOf(ALICE, A, POKT), delegateOf(BOB, A, 9n * POKT));
chain.run(actorMessageOf('Pause', B));
const { validators, stakes } = chain.execute({
  transactions: [ALICE, BOB].map((key) => chain.signed(voteOf(key, 1n, 'no'))),
}).view;

const transfer = (key: TestKey): Message => sendOf(key, A.address);
const payout = (key: TestKey): Message => batchMessageOf(key, Array(64).fill(transfer(key)));
const copies = (count: number, message: Message) => Array.from({ length: count }, () => chain.signed(message));
const weightOf = (list: readonly PreparedTransaction[]): number => list.reduce((sum, { weight }) => sum + weight, 0);

function open(max_transactions = 1e6, max_per_sender = 1e6) {
  const { real } = new TestMempool({ max_transactions, max_per_sender, max_bytes: 1e9 });
  const admitted: PreparedTransaction[] = [];
  const admit = (list: PreparedTransaction[], source: Source = 'submit', height = chain.height): number[] => {
    const admission = new Admission(batchOf(list), source, real);
    const rest = {
      replayed: new Set<number>(),
      relays: null,
      groups: groupOverlay(),
      daoBalance: 0n,
      vouchers: new Map(),
    };
    const balances = packAmounts(list.map(() => 10n ** 15n));
    admission.precheck(chain.rules, chain.height + 1n);
    admission.admit({ height, validators, stakes, balances, ...rest }, chain.rules);
    admitted.push(...admission.remaining().map((index) => list[index]!));
    real.checkInvariants();
    return [...admission.codes];
  };
  const submit = (...messages: Message[]): number[] => admit(messages.map((one) => chain.signed(one)));
  const propose = (transactions: number) =>
    real.candidates(blockLimits({ transactions })).map((entry) => admitted[entry]!);
  return { real, admit, submit, propose };
}

test('limits count weight, leave the last tenth to new senders, and do not apply to the journal', () => {
  const { admit, submit } = open(213, 130);
  assert.deepEqual(admit(copies(3, payout(ALICE))), [0, 0, SENDER_LIMIT]);
  assert.deepEqual(submit(payout(BOB), transfer(BOB), transfer(OWNER), transfer(OWNER)), [0, FULL, 0, FULL]);
  assert.deepEqual(admit(copies(3, payout(ALICE)), 'journal'), [0, 0, 0]);
  assert.deepEqual(open(9, 9).admit(copies(2, payout(ALICE))), [0, FULL], 'one above the limits is admitted alone');
});

test("behind any backlog, a block has the oldest transaction and a new sender's, and keeps each sender's order", async () => {
  const pool = [ALICE, BOB].flatMap((key) => [
    ...copies(40, transfer(key)),
    ...copies(4, payout(key)),
    ...copies(12, delegateOf(key, A, POKT)),
  ]);
  const newcomer = chain.signed(transfer(OWNER));
  const property = fc.property(
    fc.shuffledSubarray(pool, { minLength: 1 }),
    fc.integer({ min: 100, max: 400 }),
    (backlog, budget) => {
      const { admit, propose, real } = open();
      const all = [...backlog, newcomer];
      admit(all);
      const block = propose(budget);
      const positions = block.map((one) => all.indexOf(one));
      assert.deepEqual([positions[0], positions.at(-1)], [0, backlog.length]);
      assert.deepEqual(
        positions,
        positions.toSorted((a, b) => a - b),
      );
      for (const { hex } of [ALICE, BOB]) {
        const taken = all.filter(({ sender }) => sender === hex).map((one) => Number(block.includes(one)));
        assert.match(taken.join(''), /^1*0*$/);
      }
      const limits = blockLimits({ transactions: budget });
      const space = new BlockSpace(limits);
      for (const one of block) {
        assert.equal(space.fit(one.bytes.length, one), 'fits');
        space.take(one.bytes.length, one);
      }
      assert.deepEqual(real.lookAhead(limits, 4, new Set()).slice(0, block.length), positions);
    },
  );
  await fc.assert(property, { numRuns: 200 });
});

test('heavy messages fill a block only while nothing else waits, and new senders leave half to a backlog', () => {
  const { admit, propose } = open();
  const heavy = copies(20, delegateOf(ALICE, A, POKT));
  const budget = weightOf(heavy.slice(0, 8));
  admit(heavy);
  assert.equal(propose(budget).length, 8);
  admit(copies(budget, transfer(BOB)));
  assert.equal(propose(budget).filter((one) => heavy.includes(one)).length, 4);
  assert.equal(weightOf(propose(budget)), budget);

  const crowded = open();
  crowded.admit(copies(20, transfer(ALICE)));
  crowded.admit(Array.from({ length: 20 }, (_, n) => testKey(20 + n)).map((key) => chain.sign(transfer(key), key)));
  assert.equal(crowded.propose(20).filter(({ sender }) => sender === ALICE.hex).length, 10);
});

test('stake gets one message into a full mempool and a full block, and the larger delegator goes first', () => {
  const { admit, submit, propose, real } = open(1);
  admit(copies(3, payout(B)), 'journal');
  const withoutLane = [actorMessageOf('Unpause', B, OWNER), voteOf(OWNER, 1n, 'no'), withdrawOf(BOB, A, ALICE)];
  assert.deepEqual(
    submit(...withoutLane, actorMessageOf('Unpause', A), actorMessageOf('Unstake', B)),
    Array(5).fill(FULL),
  );
  const late = [voteOf(ALICE, 1n, 'no'), voteOf(A, 1n, 'no', A)].map((one) => chain.signed(one));
  assert.deepEqual(admit(late, 'submit', 21n), [FULL, FULL]);
  const urgent = [actorMessageOf('Unpause', B), voteOf(ALICE, 1n, 'no'), undelegateOf(BOB, A)];
  assert.deepEqual(submit(...urgent, ...urgent), [0, 0, 0, FULL, FULL, FULL]);
  assert.deepEqual(
    propose(100).map(({ transaction }) => transaction.message.type),
    ['utility.MessageBatch', 'utility.MessageUnpause', 'utility.MessageStakeUndelegate'],
  );
  real.drop(real.page(0, real.size));
});

test('the referendum lane cannot fill a small block', () => {
  const { admit, propose } = open();
  admit([A, B].flatMap((key) => copies(8, voteOf(key, 1n, 'no', key))));
  admit(copies(80, transfer(ALICE)));
  assert.ok(propose(80).filter(({ sender }) => sender === ALICE.hex).length >= 32);
});

test('the smallest block can prove twice the claims of the largest, and keeps room for transfers', () => {
  const id = { servicer: A.address, application: A.address, service: '0001', sessionHeight: 0n, signer: A.address };
  const path = { sideNodes: [], bitMask: new Uint8Array(), numSideNodes: 0 };
  const claim = chain.signed({ type: 'utility.MessageClaim', ...id, root: new Uint8Array(48) });
  const proof = chain.signed({ type: 'utility.MessageProof', ...id, record: Uint8Array.of(1), path });
  const fill = (transactions: number, kinds: (PreparedTransaction | null)[], proofs = 500): number[] => {
    const space = new BlockSpace(blockLimits({ transactions, bytes: 4e6, claims: 500, proofs }));
    return kinds.map((one) => {
      let count = 0;
      for (; space.fit(1, one) === 'fits'; count++) space.take(1, one);
      return count;
    });
  };
  assert.deepEqual(fill(10_000, [claim]), [250]);
  assert.deepEqual(fill(100, [proof, claim, null]), [500, 100, 75]);
  assert.deepEqual(fill(10_000, [proof, null], 9_000), [9_000, 1_000], 'a block stays valid');
});
