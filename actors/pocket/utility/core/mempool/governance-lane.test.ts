import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Message } from '#chain/transactions/messages.ts';
import { changeOf, sendOf, signMessage, type TestKey, testKeys } from '../../testing/fixtures.ts';
import { policyOf, propose, TestGroup } from '../../testing/groups.ts';
import { blockLimits, TestMempool } from '../../testing/mempool.ts';
import { type PreparedTransaction, prepareTransaction } from '../ledger/prepared-transaction.ts';

const [OWNER, MEMBER, FLOODER] = testKeys(1, 2, 3);
const CROWD = testKeys(...Array.from({ length: 19 }, (_, index) => 100 + index));
const GROUP = new TestGroup(MEMBER, policyOf([MEMBER], 1));

let nonce = 0;
function signed(message: Message, by: TestKey): PreparedTransaction {
  return prepareTransaction(signMessage(message, by, { nonce: String(++nonce) }));
}

const changeBy = (by: { address: Uint8Array }) => changeOf('message_send_fee', 1, by);
const WEIGHT = signed(changeBy(OWNER), OWNER).weight;

/** A mempool that is full of the governance messages of accounts that own nothing. One alone cannot fill it. */
function flooded(): { mempool: TestMempool; submit(one: PreparedTransaction): string } {
  const mempool = new TestMempool({ max_transactions: 20 * WEIGHT, max_bytes: 1e6, max_per_sender: 20 * WEIGHT });
  mempool.real.governance.setOwners(
    new Map(Object.entries({ acl_owner: GROUP.hex, message_send_fee_owner: OWNER.hex })),
  );
  const submit = (one: PreparedTransaction): string => {
    mempool.admit(one);
    return one.hashHex;
  };
  for (const key of [FLOODER, ...CROWD]) mempool.add(signed(changeBy(key), key), 1n, 1_000n, false);
  return { mempool, submit };
}

test('the governance of owners enters a full mempool and goes first, but only 8 messages of each sender', () => {
  const { mempool, submit } = flooded();
  const full = { code: 'MEMPOOL_FULL' };

  assert.throws(() => submit(signed(changeBy(MEMBER), MEMBER)), full);
  assert.throws(() => submit(signed(sendOf(OWNER, MEMBER.address), OWNER)), full);
  assert.throws(() => submit(signed(propose(MEMBER, sendOf(GROUP, MEMBER.address)), MEMBER)), full);
  const urgent = Array.from({ length: 8 }, () => submit(signed(changeBy(OWNER), OWNER)));
  assert.throws(() => submit(signed(changeBy(OWNER), OWNER)), full);
  const proposal = signed(propose(MEMBER, changeBy(GROUP)), MEMBER);
  urgent.push(submit(proposal));
  const proposed = mempool.candidates(blockLimits({ transactions: 10 * WEIGHT + proposal.weight }));
  assert.deepEqual(
    proposed.slice(0, 9).map(({ hashHex }) => hashHex),
    urgent,
  );
  assert.deepEqual(
    proposed.slice(9).map(({ sender }) => sender),
    [FLOODER.hex, CROWD[0]!.hex],
  );
  mempool.real.removeCommitted(proposed[0]!.replayKey, 0);
  submit(signed(changeBy(OWNER), OWNER));
});

test('it is gossiped again after three blocks although they are full, and before any backlog', () => {
  const { mempool, submit } = flooded();
  const { offers, store } = mempool.real;
  const hash = submit(signed(changeBy(OWNER), OWNER));
  const hashesOf = (entries: number[]) => entries.map((entry) => store.other(entry)!.hashHex);
  for (let blocks = 0; blocks < 3; blocks++) offers.onBlock('full', true);
  assert.deepEqual(hashesOf(mempool.real.dueForOffer()), [hash]);
  for (let blocks = 0; blocks < 3; blocks++) offers.onBlock('has_room', true);
  let room = 1;
  assert.deepEqual(hashesOf(offers.offer(mempool.real.dueForOffer(), () => room-- > 0)), [hash]);
});

test("a lane that overfills the mempool leaves room for another account's first transfer", () => {
  const mempool = new TestMempool({ max_transactions: 4 * WEIGHT, max_bytes: 1e6, max_per_sender: 4 * WEIGHT });
  mempool.real.governance.setOwners(new Map([['message_send_fee_owner', OWNER.hex]]));
  for (let count = 0; count < 8; count++) mempool.admit(signed(changeBy(OWNER), OWNER));
  const transfer = (): void => mempool.admit(signed(sendOf(MEMBER, OWNER.address), MEMBER));

  transfer();
  assert.throws(transfer, { code: 'MEMPOOL_FULL' });
});
