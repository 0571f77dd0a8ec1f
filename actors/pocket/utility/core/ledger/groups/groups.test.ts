import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { changeOf, SHORT_SESSIONS, sendOf, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { approve, execute, policyOf, propose, revoke, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { linkChains } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import {
  ALICE,
  BOB,
  RELAYER as CAROL,
  OWNER as DAVE,
  IbcChain,
  ibcGenesis,
} from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { batchOf } from '#actors/pocket/utility/testing/ledger.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { ACTOR_SERVICER, ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { POOL_DAO, POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import { checkMessage } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { TransferRules } from '../batch/transfer-rules.ts';
import { checkStatelessRules, ibcBytesOf } from '../prepared-transaction.ts';
import { feeOf } from '../rules.ts';

const MEMBERS = [ALICE, BOB, CAROL];
/** It owns everything. */
const COUNCIL = new TestGroup(ALICE, policyOf(MEMBERS, 2, 3n));
/** It has no delay. */
const WALLET = new TestGroup(ALICE, policyOf(MEMBERS, 2));
const PAYEE = testKey(9);
const FUNDS = 10n ** 11n;

function genesisOf(params: object = {}, rest: object = {}): string {
  return ibcGenesis('test-1', {
    protocol_version: 4,
    groups: [COUNCIL.entry],
    params: { ...SHORT_SESSIONS, acl_owner: COUNCIL.hex, ...params },
    ...rest,
  });
}

/** A chain on which both groups exist and have funds. */
function funded(chain = new IbcChain(genesisOf())): IbcChain {
  const results = chain.do(WALLET.creation, sendOf(DAVE, WALLET.address, FUNDS), sendOf(DAVE, COUNCIL.address, FUNDS));
  assert.deepEqual(results, ['ok', 'ok', 'ok']);
  return chain;
}

test('a proposal runs once the threshold has been held for the delay, and a revocation restarts the delay', () => {
  const chain = funded();
  const change = COUNCIL.change('message_send_fee', '7');
  assert.deepEqual(chain.do(propose(ALICE, change), approve(ALICE, 1n, change), revoke(BOB, 1n, change)), [
    'ok',
    'APPROVAL_EXISTS',
    'APPROVAL_MISSING',
  ]);
  chain.to(chain.height + 3n);
  assert.deepEqual(chain.do(execute(ALICE, 1n, change), approve(BOB, 1n, change)), ['PROPOSAL_NOT_EXECUTABLE', 'ok']);
  assert.deepEqual(chain.do(revoke(BOB, 1n, change), approve(BOB, 1n, change)), ['ok', 'ok']);
  // The threshold holds throughout, so these do not restart it.
  assert.deepEqual(chain.do(approve(CAROL, 1n, change), revoke(BOB, 1n, change)), ['ok', 'ok']);
  assert.deepEqual(chain.do(execute(BOB, 1n, change)), ['PROPOSAL_NOT_EXECUTABLE']);
  assert.deepEqual(chain.do(approve(BOB, 1n, change)), ['ok']);
  assert.equal(chain.params.get('message_send_fee'), '10000');
  assert.deepEqual(chain.do(execute(ALICE, 1n, change), execute(BOB, 1n, change)), ['ok', 'PROPOSAL_UNKNOWN']);
  assert.equal(chain.params.get('message_send_fee'), '7');
});

test('a group can be created, funded and used in one block, and its payee keeps an earlier balance', () => {
  const chain = new IbcChain(genesisOf());
  chain.do(sendOf(DAVE, PAYEE.address, 1n), sendOf(DAVE, WALLET.address, 2n));
  const supply = chain.supply;
  const payment = WALLET.send(PAYEE.address, 10n);
  const results = chain.do(
    WALLET.creation,
    WALLET.creation,
    propose(ALICE, payment),
    sendOf(DAVE, WALLET.address, 8n),
    approve(BOB, 1n, payment),
  );
  assert.deepEqual(results, ['ok', 'GROUP_EXISTS', 'ok', 'ok', 'ok']);
  assert.deepEqual(chain.created, ['proposal-1', 'approval-1', 'execution-1', `payee-${PAYEE.hex}`]);
  assert.deepEqual([chain.balance(WALLET), chain.balance(PAYEE), chain.supply], [0n, 11n, supply]);
});

test('a message that fails changes nothing, so the approval can be repeated', () => {
  const chain = funded();
  const payment = WALLET.send(PAYEE.address, FUNDS + 1n);
  assert.deepEqual(chain.do(propose(ALICE, payment)), ['ok']);
  const { changes, receipts } = chain.execute({ transactions: [chain.signed(approve(BOB, 1n, payment))] }).result;
  assert.deepEqual([receipts[0]!.code, changes.values], [41, []]);
  assert.deepEqual(chain.do(sendOf(DAVE, WALLET.address, 1n), approve(BOB, 1n, payment)), ['ok', 'ok']);
  assert.equal(chain.balance(PAYEE), FUNDS + 1n);
});

test('an approval counts only for the message that it repeats', () => {
  const chain = funded();
  const [shown, stored] = [WALLET.send(PAYEE.address, 1n), WALLET.send(ALICE.address, FUNDS)];
  assert.deepEqual(chain.do(propose(ALICE, stored), approve(BOB, 1n, shown)), ['ok', 'PROPOSAL_MISMATCH']);
  assert.equal(chain.balance(WALLET), FUNDS);
});

test('a proposer that revokes cancels its proposal and frees its slot, whoever else has approved', () => {
  const chain = funded();
  const change = COUNCIL.change('message_send_fee', '7');
  chain.do(...Array.from({ length: 4 }, () => propose(ALICE, change)), approve(BOB, 1n, change));
  assert.deepEqual(chain.do(revoke(ALICE, 1n, change), propose(ALICE, change)), ['ok', 'ok']);
  assert.deepEqual(chain.created, ['revocation-1', 'cancellation-1', 'proposal-5']);
  assert.deepEqual(chain.do(approve(CAROL, 1n, change)), ['PROPOSAL_UNKNOWN']);
});

test('each member has four open proposals, and the next message removes those that have expired', () => {
  const chain = funded();
  const payment = WALLET.send(PAYEE.address, 1n);
  const five = Array.from({ length: 5 }, () => propose(ALICE, payment));
  assert.deepEqual(chain.do(...five, propose(BOB, payment)), ['ok', 'ok', 'ok', 'ok', 'PROPOSALS_TOO_MANY', 'ok']);
  assert.deepEqual(chain.do(revoke(ALICE, 1n, payment), propose(ALICE, payment)), ['ok', 'ok']);
  assert.deepEqual(chain.created, ['revocation-1', 'cancellation-1', 'proposal-6']);
  chain.to(chain.height + 8n);
  assert.deepEqual(chain.do(approve(CAROL, 2n, payment)), ['ok']);
  assert.deepEqual(chain.do(approve(CAROL, 3n, payment), propose(ALICE, payment)), ['PROPOSAL_UNKNOWN', 'ok']);
  assert.deepEqual(chain.created, ['proposal-7', 'expiry-3', 'expiry-4', 'expiry-5']);
});

test('a change of the group cancels its proposals, and the removed member is out at once', () => {
  const chain = funded();
  const theft = WALLET.send(CAROL.address, FUNDS);
  const update = WALLET.update(policyOf([ALICE, BOB, DAVE], 2));
  assert.deepEqual(chain.do(propose(CAROL, theft), propose(ALICE, update)), ['ok', 'ok']);
  assert.throws(() => chain.do(approve(DAVE, 2n, update)), { code: 'NOT_MEMBER' });
  assert.throws(() => chain.do(approve(BOB, 2n, update), propose(CAROL, theft)), { code: 'NOT_MEMBER' });
  assert.deepEqual(chain.do(approve(BOB, 2n, update), approve(DAVE, 1n, theft), propose(DAVE, theft)), [
    'ok',
    'PROPOSAL_UNKNOWN',
    'ok',
  ]);
  assert.deepEqual(chain.created, ['approval-2', 'execution-2', 'cancellation-1', 'proposal-3']);
});

test('a group stakes, manages and unstakes actors as their output address', () => {
  const chain = funded(new IbcChain(genesisOf({ validator_unstaking_blocks: '8' })));
  const run = (id: bigint, message: Message): void => {
    assert.deepEqual([...chain.do(propose(ALICE, message)), ...chain.do(approve(BOB, id, message))], ['ok', 'ok']);
  };
  const group = { ...PAYEE, address: WALLET.address };
  const stake = stakeOf(PAYEE, 20_000_000_000n, { output: group, signer: group });
  const on = { address: PAYEE.address, signer: WALLET.address };
  run(1n, { ...stake, actorType: ACTOR_SERVICER, chains: ['0001'] });
  run(2n, { type: 'utility.MessagePause', actorType: ACTOR_SERVICER, ...on });
  run(3n, stake);
  run(4n, { type: 'utility.MessageUnstake', actorType: ACTOR_VALIDATOR, ...on });
  assert.equal(chain.balance(WALLET), FUNDS - 40_000_000_000n);
  chain.to(chain.height + 8n);
  assert.equal(chain.balance(WALLET), FUNDS - 20_000_000_000n);
});

test("an IBC transfer of a group pays the transfer's fee, counts against the block's IBC bytes, and is refunded to the group", () => {
  const first = new IbcChain(genesisOf());
  const [a, b] = linkChains(first, new IbcChain(ibcGenesis('other-1'), first.clock));
  const chain = funded(first);
  const message = a.transferOf({ from: WALLET.address, memo: 'x'.repeat(600), receiver: 'nobody' });
  const [proposal, approval] = [chain.signed(propose(ALICE, message)), chain.signed(approve(BOB, 1n, message))];
  const direct = feeOf(chain.rules, chain.signed({ ...message, from: ALICE.address }));
  assert.ok(feeOf(chain.rules, approval) > direct + 10_000n && feeOf(chain.rules, proposal) > direct + 30_000n);
  assert.deepEqual(
    [ibcBytesOf(approval), ibcBytesOf(chain.signed(revoke(ALICE, 1n, message)))],
    [approval.bytes.length, 0],
  );
  assert.deepEqual(chain.do(propose(ALICE, message), approve(BOB, 1n, message)), ['ok', 'ok']);
  assert.equal(chain.balance(WALLET), FUNDS - 100n);
  const packet = a.packet(1n);
  chain.clock.nowMs += 1_000_000n;
  b.chain.do();
  a.must(a.update(), a.timeOut(packet));
  assert.equal(chain.balance(WALLET), FUNDS);
});

test('a proposed message obeys the rules of the block, but an approval of one that no longer does can be revoked', () => {
  const chain = funded(new IbcChain(genesisOf({}, { features: [] })));
  const group = { ...PAYEE, address: WALLET.address };
  const voucher = {
    ...WALLET.send(PAYEE.address, 1n),
    type: 'utility.MessageVoucherSend',
    denom: `ibc/${'A'.repeat(64)}`,
  };
  const stake = stakeOf(PAYEE, 1n, { output: group, signer: group });
  for (const [message, code] of [
    [voucher, 'TX_UNKNOWN_MESSAGE'],
    [WALLET.send(POOL_DAO, 1n), 'TX_RECIPIENT_POOL'],
    [stakeOf(PAYEE, 1n, { signer: group }), 'TX_SIGNER_INVALID'],
    [{ ...stake, serviceUrl: 'a\0b:1' }, 'TX_SERVICE_URL_INVALID'],
  ] as [Message, string][]) {
    assert.throws(() => chain.do(propose(ALICE, message)), { code });
    assert.throws(() => chain.do(execute(ALICE, 1n, message)), { code });
  }
  assert.deepEqual(chain.do(revoke(ALICE, 1n, voucher as Message)), ['PROPOSAL_UNKNOWN']);
  assert.throws(() => chain.do(propose(ALICE, new TestGroup(BOB, policyOf([ALICE], 1)).send(BOB.address, 1n))), {
    code: 'GROUP_UNKNOWN',
  });
  assert.throws(() => new IbcChain(ibcGenesis('test-1')).do(WALLET.creation), { code: 'TX_UNKNOWN_MESSAGE' });
});

test('malformed groups and proposals have no encoding', () => {
  const creating = (policy: ReturnType<typeof policyOf>): Message => new TestGroup(ALICE, policy).creation;
  const stake = { ...stakeOf(PAYEE, 1n), signer: WALLET.address };
  const tooMany = Array.from({ length: 21 }, (_, n) => testKey(n));
  const chains = Array.from({ length: 2_100 }, (_, n) => String(1_000 + n));
  for (const [message, code] of [
    [creating(policyOf([], 0)), 'TX_GROUP_INVALID'],
    [creating(policyOf(MEMBERS, 4)), 'TX_GROUP_INVALID'],
    [creating(policyOf([ALICE, ALICE], 2)), 'TX_GROUP_INVALID'],
    [creating(policyOf([ALICE, { ...BOB, address: WALLET.address }], 1)), 'TX_GROUP_INVALID'],
    [creating(policyOf(tooMany, 1)), 'TX_GROUP_INVALID'],
    [creating(policyOf(MEMBERS, 2, 0n, 9n)), 'TX_GROUP_INVALID'],
    [propose(ALICE, sendOf(BOB, ALICE.address, 1n)), 'TX_GROUP_INVALID'],
    [approve(ALICE, 0n, WALLET.send(ALICE.address, 1n)), 'TX_GROUP_INVALID'],
    [propose(ALICE, WALLET.send(ALICE.address, 0n)), 'TX_AMOUNT_INVALID'],
    [propose(ALICE, propose(BOB, WALLET.send(ALICE.address, 1n))), 'TX_UNKNOWN_MESSAGE'],
    [propose(ALICE, { ...stake, chains }), 'TX_TOO_LARGE'],
  ] as [Message, string][]) {
    assert.throws(() => checkMessage(message), { code });
  }
});

test('no key can sign for a group, even with a colliding address, on either path', () => {
  const chain = funded();
  for (const message of [WALLET.send(ALICE.address, 1n), WALLET.update(policyOf([ALICE], 1))]) {
    const colliding = { ...chain.sign(message, ALICE), isPayersKey: true };
    assert.throws(() => checkStatelessRules(colliding, chain.rules, 2n), { code: 'TX_SIGNER_INVALID' });
  }
  const batch = batchOf([chain.signed(sendOf(ALICE, BOB.address, 1n))]);
  const rules = new TransferRules(chain.rules, 2n);
  assert.ok(rules.allows(batch, 0));
  batch.parties.set(WALLET.address);
  assert.ok(!rules.allows(batch, 0));
});

test('only an owner proposes governance, and from version 4 the IBC escrow cannot become an owner', () => {
  const chain = funded();
  const escrow = toHex(POOL_IBC_ESCROW);
  const proposed = [WALLET.change('message_send_fee', '1'), COUNCIL.change('acl_owner', escrow)];
  assert.deepEqual(chain.do(...proposed.map((one) => propose(ALICE, one))), ['NOT_OWNER', 'PARAM_VALUE_INVALID']);
  const handOver = changeOf('acl_owner', escrow, DAVE);
  assert.deepEqual(new IbcChain(genesisOf({ acl_owner: DAVE.hex })).do(handOver), ['PARAM_VALUE_INVALID']);
  assert.deepEqual(new IbcChain(ibcGenesis('test-1')).do(handOver), ['ok']);
});

test('in a full state, only the owning group can still propose, and it raises the limit', () => {
  const chain = new IbcChain(genesisOf({ max_state_bytes: '4096' }));
  const raise = COUNCIL.change('max_state_bytes', '1000000');
  const results = chain.do(
    WALLET.creation,
    propose(ALICE, COUNCIL.send(BOB.address, 1n)),
    propose(ALICE, raise),
    approve(BOB, 1n, raise),
  );
  assert.deepEqual(results, ['STATE_FULL', 'STATE_FULL', 'ok', 'ok']);
  chain.to(chain.height + 2n);
  assert.deepEqual([...chain.do(execute(CAROL, 1n, raise)), ...chain.do(WALLET.creation)], ['ok', 'ok']);
});

test('a genesis file keeps its groups, and refuses an owner that nobody controls', () => {
  const genesis = parseGenesis(genesisOf());
  assert.deepEqual(parseGenesis(genesisJson(genesis)).groups, genesis.groups);
  for (const [text, message] of [
    [genesisOf({ acl_owner: WALLET.hex }), /add this group/],
    [genesisOf({ acl_owner: toHex(POOL_IBC_ESCROW) }), /not a pool/],
    [genesisOf({}, { protocol_version: 3 }), /protocol_version to 4/],
    [genesisOf({}, { groups: [COUNCIL.entry, COUNCIL.entry] }), /only once/],
    [genesisOf({}, { groups: [{ ...COUNCIL.entry, address: ALICE.hex }] }), /address of a group/],
    [genesisOf({}, { groups: [{ ...COUNCIL.entry, threshold: 4 }] }), /threshold must be/],
    [genesisOf({}, { groups: [{ ...COUNCIL.entry, members: ['xy'] }] }), /members\[0\]/],
  ] as const) {
    assert.throws(() => parseGenesis(text), { code: 'GENESIS_INVALID', message });
  }
});
