import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import {
  changeOf,
  genesisText,
  NETWORK,
  SHORT_SESSIONS,
  sendOf,
  type TestKey,
  testKeys,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { approve, execute, policyOf, propose, revoke, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { MessageChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { canStakeAnyKey } from '#chain/consensus/voting-rules.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { ACTOR_APP } from '#chain/state/actor.ts';
import { DEFAULT_OWNER } from '#chain/state/params.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { type KeyProofTerms, keyProofBytes, signKeyProof } from '#chain/transactions/key-proof.ts';
import { checkMessage, decodeMessage, encodeMessage } from '#chain/transactions/message-codecs.ts';
import type { Message, MessageStake } from '#chain/transactions/messages.ts';

const STAKE = 15_000_000_000n;
const [NOT_OWNER, PARAM_VALUE_INVALID, KEY_PROOF_INVALID] = [3, 250, 430];
const [founder, listed, payer, owner] = testKeys(1, 2, 3, 4);
const GROUP = new TestGroup(payer, policyOf([payer, owner], 2));
const LIST = [founder.hex, listed.hex].sort().join();

type Account = Pick<TestKey, 'address'>;

function chainOf(version: number, list = LIST): MessageChain {
  const funded = [listed, payer, owner].map((key): [TestKey, bigint] => [key, 9n * STAKE]);
  const params = { ...SHORT_SESSIONS, acl_owner: owner.hex, validator_allow_list: list };
  return new MessageChain(genesisText([founder], funded, { protocol_version: version, params }));
}

function stakeBy({ address }: Account): MessageStake {
  return { ...stakeOf(listed, STAKE), output: address, signer: address };
}

function provenBy(account: Account, terms: Partial<KeyProofTerms> = {}, { seed } = listed): MessageStake {
  const keyProof = signKeyProof(seed, { networkId: NETWORK, output: account.address, height: 3n, ...terms });
  return { ...stakeBy(account), keyProof };
}

function handOver(to: Uint8Array, { address }: Account = owner): Message {
  return { type: 'utility.MessageOwners', owner: to, signer: address };
}

test('key proofs and MessageOwners have their specified encodings', () => {
  const [domain, output] = [Buffer.from('potoroo/stake/1').toString('hex'), payer.address];
  assert.equal(
    toHex(keyProofBytes({ networkId: 'a', output, height: 300n })),
    `0a0f${domain}1201611a14${payer.hex}20ac02`,
  );
  const [plain, proven] = [toHex(encodeMessage(stakeBy(payer))), provenBy(payer)];
  const signature = `4a40${toHex(proven.keyProof!.signature)}`;
  assert.equal(toHex(encodeMessage(proven)), `${plain}${signature}5003`);
  assert.equal(toHex(encodeMessage(handOver(output))), `0a14${owner.hex}1214${payer.hex}`);
  const partial = [signature, '5003', '4a01005003'].map((fields) =>
    decodeMessage(proven.type, fromHex(plain + fields)),
  );
  for (const message of [...partial, { ...proven, actorType: ACTOR_APP }]) {
    assert.throws(() => checkMessage(message), { code: 'KEY_PROOF_INVALID' });
  }
});

test("a listed key is staked only by itself, by the list's owner, or with its proof", () => {
  const chain = chainOf(5).to(2n);
  for (const stake of [stakeBy(listed), stakeBy(owner), provenBy(payer)]) assert.deepEqual(chain.check(stake), [0]);
  const expired = provenBy(payer, { height: 2n });
  const refused = [
    stakeBy(payer),
    expired,
    { ...expired, keyProof: { ...expired.keyProof!, height: 3n } },
    provenBy(payer, { networkId: 'other' }),
    provenBy(payer, { output: owner.address }),
    provenBy(payer, {}, payer),
  ];
  const open = chainOf(5, '').to(2n);
  for (const stake of refused) assert.deepEqual([chain.check(stake), open.check(stake)], [[KEY_PROOF_INVALID], [0]]);
  assert.deepEqual(chain.check(handOver(payer.address), stakeBy(owner), stakeBy(payer)), [0, KEY_PROOF_INVALID, 0]);
  const ungoverned = new Map(chain.params).set('validator_allow_list_owner', DEFAULT_OWNER);
  assert.ok(!canStakeAnyKey(ungoverned, DEFAULT_OWNER), 'its private key is public');
});

test("a group's key proof must be valid when the proposal is executed", () => {
  const chain = chainOf(5);
  const stake = provenBy(GROUP);
  assert.deepEqual(chain.do(GROUP.creation, sendOf(payer, GROUP.address, STAKE), propose(payer, stake)), [0, 0, 0]);
  assert.deepEqual(chain.to(2n).check(approve(owner, 1n, stake)), [0]);
  assert.deepEqual(chain.to(3n).do(approve(owner, 1n, stake), revoke(payer, 1n, stake)), [KEY_PROOF_INVALID, 0]);
});

test('version 4 keeps its rules, and refuses the new formats wherever a transaction holds them', () => {
  const chain = chainOf(4);
  assert.deepEqual(chain.do(stakeBy(payer), changeOf('acl_owner', GROUP.hex, owner), GROUP.creation), [0, 0, 0]);
  const nested = [provenBy(GROUP), handOver(payer.address, GROUP)].flatMap((message) => [
    propose(payer, message),
    ...[approve, revoke, execute].map((wrap) => wrap(payer, 1n, message)),
  ]);
  for (const message of [provenBy(payer), handOver(payer.address), ...nested]) {
    assert.throws(() => chain.check(message), { message: /needs protocol version 5/ }, message.type);
  }
});

test('an owner must be able to sign', () => {
  const chain = chainOf(5);
  for (const address of [GROUP.address, POOL_DAO, new Uint8Array(20), fromHex(DEFAULT_OWNER)]) {
    const change = changeOf('message_send_fee_owner', toHex(address), owner);
    assert.deepEqual(chain.check(change, handOver(address)), [PARAM_VALUE_INVALID, PARAM_VALUE_INVALID]);
  }
  assert.deepEqual(chain.do(GROUP.creation, handOver(GROUP.address)), [0, 0]);
  const next = new TestGroup(payer, policyOf([payer], 1));
  const onward = handOver(next.address, GROUP);
  assert.deepEqual(chain.do(propose(payer, onward), approve(owner, 1n, onward), next.creation), [
    0,
    PARAM_VALUE_INVALID,
    0,
  ]);
  assert.deepEqual(chain.do(approve(owner, 1n, onward)), [0]);
  assert.equal(chain.params.get('acl_owner'), next.hex);
});

test('one message hands over every owner and nothing else, for the fee of a parameter change', () => {
  const chain = chainOf(5);
  const feature: Message = {
    type: 'utility.MessageFeature',
    name: 'x_owner',
    enabled: true,
    height: 100n,
    signer: owner.address,
  };
  assert.deepEqual(chain.do(feature, changeOf('message_change_parameter_fee', '7', owner)), [0, 0]);
  const expected = new Map([...chain.params].map(([name, value]) => [name, value === owner.hex ? payer.hex : value]));
  assert.deepEqual(chain.do(changeOf('message_send_fee_owner', listed.hex, owner), handOver(listed.address, listed)), [
    0,
    NOT_OWNER,
  ]);
  const balance = chain.balance(owner);
  assert.deepEqual(chain.do(handOver(payer.address), changeOf('missed_blocks_burn_percentage', '100', owner)), [
    0,
    NOT_OWNER,
  ]);
  assert.deepEqual([chain.params, chain.balance(owner)], [expected, balance - 14n]);
});
