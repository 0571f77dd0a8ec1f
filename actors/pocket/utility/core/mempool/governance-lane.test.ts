import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '../../../chain/encoding/hex.ts';
import { groupAddress } from '../../../chain/state/groups/group.ts';
import type { Message } from '../../../chain/transactions/messages.ts';
import { signTransaction } from '../../../chain/transactions/transaction.ts';
import { NETWORK, type TestKey, testKeys } from '../../testing/fixtures.ts';
import { TestMempool } from '../../testing/mempool.ts';
import { type PreparedTransaction, prepareTransaction } from '../prepared-transaction.ts';

const [OWNER, MEMBER, FLOODER] = testKeys(1, 2, 3);
const GROUP = groupAddress(
  MEMBER.address,
  { members: [MEMBER.address], threshold: 1, delayBlocks: 0n, votingBlocks: 9n },
  0,
);
const BLOCK = { bytes: 1e6, overheadBytes: 0, transactions: 11, claims: 0, proofs: 0, reports: 0, ibcBytes: 0 };

let nonce = 0;
function signed(message: Message, { seed }: TestKey): PreparedTransaction {
  const unsigned = { message, nonce: String(++nonce), networkId: NETWORK, validUntilHeight: 10n };
  return prepareTransaction(signTransaction(unsigned, seed).bytes);
}

function changeBy(signer: Uint8Array) {
  return { type: 'utility.MessageChangeParameter', name: 'message_send_fee', value: '1', signer } as const;
}

/** A mempool that is full of the governance messages of someone who owns nothing. */
function flooded(): { mempool: TestMempool; submit(one: PreparedTransaction): string } {
  const mempool = new TestMempool({ max_transactions: 20, max_bytes: 1e6, max_per_sender: 20 });
  mempool.real.governance.setOwners(
    new Map(Object.entries({ acl_owner: toHex(GROUP), message_send_fee_owner: OWNER.hex })),
  );
  const submit = (one: PreparedTransaction): string => {
    mempool.checkRoom(one);
    mempool.add(one, 1n, 1_000n, false);
    return one.hashHex;
  };
  for (let count = 0; count < 20; count++) submit(signed(changeBy(FLOODER.address), FLOODER));
  return { mempool, submit };
}

test('the governance of owners enters a full mempool and goes first, but only 8 messages of each sender', () => {
  const { mempool, submit } = flooded();
  const full = { code: 'MEMPOOL_FULL' };
  const propose = { type: 'utility.MessageGroupPropose', signer: MEMBER.address } as const;
  const transfer = { type: 'utility.MessageSend', to: MEMBER.address, amount: 1n } as const;
  assert.throws(() => submit(signed(changeBy(MEMBER.address), MEMBER)), full);
  assert.throws(() => submit(signed({ ...transfer, from: OWNER.address }, OWNER)), full);
  assert.throws(() => submit(signed({ ...propose, message: { ...transfer, from: GROUP } }, MEMBER)), full);
  const urgent = Array.from({ length: 8 }, () => submit(signed(changeBy(OWNER.address), OWNER)));
  assert.throws(() => submit(signed(changeBy(OWNER.address), OWNER)), full);
  urgent.push(submit(signed({ ...propose, message: changeBy(GROUP) }, MEMBER)));
  const proposed = mempool.candidates(BLOCK);
  assert.deepEqual(
    proposed.slice(0, 9).map(({ hashHex }) => hashHex),
    urgent,
  );
  assert.deepEqual(
    proposed.slice(9).map(({ sender }) => sender),
    [FLOODER.hex, FLOODER.hex],
  );
  mempool.real.removeCommitted(proposed[0]!.replayKey, 0);
  submit(signed(changeBy(OWNER.address), OWNER));
});

test('it is gossiped again after three blocks although they are full, and before any backlog', () => {
  const { mempool, submit } = flooded();
  const { offers, store } = mempool.real;
  const hash = submit(signed(changeBy(OWNER.address), OWNER));
  const hashesOf = (entries: number[]) => entries.map((entry) => store.other(entry)!.hashHex);
  for (let blocks = 0; blocks < 3; blocks++) offers.onBlock('full', true);
  assert.deepEqual(hashesOf(mempool.real.dueForOffer()), [hash]);
  for (let blocks = 0; blocks < 3; blocks++) offers.onBlock('has_room', true);
  let room = 1;
  assert.deepEqual(hashesOf(offers.offer(mempool.real.dueForOffer(), () => room-- > 0)), [hash]);
});
