import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { NO_HEIGHT } from '#chain/state/actor.ts';
import { POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { actorMessageOf, doubleSign, editOf, stakeOf } from '../../testing/chain.ts';
import { genesisText, sendOf, type TestKey, testKeys } from '../../testing/fixtures.ts';
import { touchedAccounts } from '../../testing/ledger.ts';
import { MessageChain } from '../../testing/service-chain.ts';
import { prepareTransaction } from './prepared-transaction.ts';
import { ledgerRules } from './rules.ts';

const FEE = 10_000n;
const STAKE = 15_000_000_000n;
const MAX_AGE = 4n;
const POOL = toHex(POOL_VALIDATOR_STAKE);
const [alice, bob, carol, dave, owner] = testKeys(1, 2, 3, 4, 5);
const PARAMS = {
  validator_unstaking_blocks: '4',
  validator_minimum_pause_blocks: '2',
  validator_max_pause_blocks: '5',
  validator_maximum_missed_blocks: '3',
  validator_max_evidence_age_in_blocks: String(MAX_AGE),
};

/** Three validators with the minimum stake, and funds for two more. */
function chain(validators: readonly TestKey[] = [alice, bob, carol], params: Record<string, string> = {}) {
  const rich: [TestKey, bigint][] = [alice, bob, carol, dave, owner].map((key) => [key, 3n * STAKE]);
  return new MessageChain(genesisText(validators, rich, { params: { ...PARAMS, ...params } }));
}
const evidence = (key: TestKey, height: bigint, variant = 0) =>
  prepareTransaction(doubleSign(key, height, MAX_AGE, variant));
const params = (values: Record<string, string>) => () =>
  ledgerRules(parseGenesis(genesisText([alice], [], { params: { ...PARAMS, ...values } })));

test('a stake moves from the payer to the pool, and creates a validator for the next height', () => {
  const c = chain();
  assert.deepEqual(c.do(stakeOf(dave, STAKE + 1n, { output: owner })), [0]);
  assert.equal(c.balance(dave), 2n * STAKE - 1n - FEE);
  assert.equal(c.view.pools.get(POOL), 4n * STAKE + 1n);
  assert.deepEqual(c.validator(dave), {
    type: 4,
    address: dave.address,
    publicKey: dave.publicKey,
    chains: [],
    serviceUrl: 'localhost:2',
    stakedAmount: STAKE + 1n,
    pausedHeight: NO_HEIGHT,
    unstakingHeight: NO_HEIGHT,
    output: owner.address,
    missedBlocks: 0n,
    punishedHeight: 0n,
    terms: [],
    gateways: [],
  });
  assert.ok(c.active.includes(dave.hex));
  assert.ok(!c.view.voters.includes(dave.hex), 'it did not decide the block that made it');
});

test('the owner of the funds may stake for an operator; a third party may not', () => {
  const c = chain();
  c.do(stakeOf(dave, STAKE, { output: owner, signer: owner }));
  assert.equal(c.balance(owner), 2n * STAKE - FEE);
  assert.equal(c.validator(dave).stakedAmount, STAKE);
  assert.throws(() => c.check(stakeOf(owner, STAKE, { signer: alice })), { code: 'TX_SIGNER_INVALID' });
  const forged = c.sign(stakeOf(owner, STAKE), alice);
  assert.throws(() => c.execute({ transactions: [forged] }), { code: 'TX_SIGNER_INVALID' });
});

test('a failed transaction pays its fee, reports the reason and changes nothing else', () => {
  const cases: [number, Message][] = [
    [41, stakeOf(dave, 3n * STAKE)],
    [45, stakeOf(dave, STAKE - 1n)],
    [60, stakeOf(alice, STAKE)],
    [71, editOf(dave, STAKE)],
    [71, actorMessageOf('Unstake', dave)],
    [71, actorMessageOf('Pause', dave)],
    [71, actorMessageOf('Unpause', dave)],
    [3, actorMessageOf('Unstake', alice, bob)],
    [3, editOf(alice, STAKE, bob)],
    [128, editOf(alice, STAKE - 1n)],
    [41, editOf(alice, 4n * STAKE)],
    [67, actorMessageOf('Unpause', alice)],
  ];
  for (const [code, message] of cases) {
    const c = chain();
    const before = c.view;
    const tx = c.signed(message);
    const reward = toHex(c.execute({}).block.proposer) === tx.sender ? FEE / 10n : 0n;
    const [receipt] = c.next({ transactions: [tx] });
    assert.equal(receipt?.code, code);
    assert.match(receipt!.error, /^[A-Z_]+: /);
    assert.deepEqual(c.view.validators, before.validators);
    assert.equal(c.view.pools.get(POOL), before.pools.get(POOL));
    assert.equal(c.view.accounts.get(tx.sender), before.accounts.get(tx.sender)! - FEE + reward);
  }
});

test('an actor type or chains that cannot be staked make the transaction invalid', () => {
  const c = chain();
  const message = stakeOf(dave, STAKE);
  for (const actorType of [1, 2, 3]) assert.throws(() => c.check({ ...message, actorType }), { code: 'TX_ACTOR_TYPE' });
  assert.throws(() => c.check({ ...message, chains: ['0001'] }), { code: 'TX_CHAINS_TOO_MANY' });
  assert.throws(() => c.check({ ...message, output: POOL_VALIDATOR_STAKE }), { code: 'TX_RECIPIENT_POOL' });
});

test('an edit pays the difference and replaces the URL', () => {
  const c = chain();
  c.do(editOf(alice, STAKE + 7n));
  assert.equal(c.validator(alice).stakedAmount, STAKE + 7n);
  assert.equal(c.validator(alice).serviceUrl, 'localhost:3');
  assert.equal(c.view.pools.get(POOL), 3n * STAKE + 7n);
  const before = c.validator(alice);
  c.do(editOf(alice, STAKE + 7n));
  assert.deepEqual(c.validator(alice), before);
});

test('an unstaking validator waits for the stated height, accepts no commands, and is paid out at the end of that height', () => {
  const c = chain();
  c.do(stakeOf(dave, STAKE, { output: owner }));
  c.do(actorMessageOf('Unstake', dave, owner));
  assert.equal(c.validator(dave).unstakingHeight, 6n);
  assert.ok(!c.active.includes(dave.hex));
  const commands = [
    actorMessageOf('Unstake', dave),
    actorMessageOf('Pause', dave),
    actorMessageOf('Unpause', dave),
    editOf(dave, 2n * STAKE),
  ];
  assert.deepEqual(c.do(...commands), [54, 54, 54, 54]);
  const before = c.balance(owner);
  c.to(5n);
  assert.equal(c.balance(owner), before, 'not before the height');
  const { result } = c.execute({});
  assert.deepEqual(
    result.changes.removedActors.map(({ address }) => toHex(address)),
    [dave.hex],
  );
  c.next();
  assert.equal(c.balance(owner), before + STAKE);
  assert.equal(c.view.validators.has(dave.hex), false);
  assert.equal(c.view.pools.get(POOL), 3n * STAKE);
  assert.deepEqual(c.do(stakeOf(dave, STAKE)), [0], 'it may come back');
});

test('an account that is paid out and spends in the same block has both in its balance', () => {
  const c = chain();
  c.do(actorMessageOf('Unstake', alice));
  c.to(4n);
  const before = c.balance(bob) + c.balance(alice);
  const { supply } = c;
  c.do(sendOf(alice, bob.address, 5n));
  assert.equal(c.balance(alice) + c.balance(bob) + FEE, before + STAKE + 1_000n, 'bob proposed');
  assert.equal(c.supply, supply);
});

test('a pause cannot end before its minimum duration, and ending it resets the missed blocks', () => {
  const c = chain().to(1n);
  c.next({ absent: [alice] });
  assert.equal(c.validator(alice).missedBlocks, 1n);
  c.do(actorMessageOf('Pause', alice));
  assert.deepEqual([c.validator(alice).pausedHeight, c.active.length], [3n, 2]);
  assert.deepEqual(c.do(actorMessageOf('Pause', alice)), [65]);
  assert.deepEqual(c.check(actorMessageOf('Unpause', alice)), [0]);
  const early = chain();
  early.do(actorMessageOf('Pause', alice));
  assert.deepEqual(early.do(actorMessageOf('Unpause', alice)), [68]);
  c.do(actorMessageOf('Unpause', alice));
  assert.deepEqual([c.validator(alice).pausedHeight, c.validator(alice).missedBlocks], [NO_HEIGHT, 0n]);
});

test('a pause or an unpause that overtakes an edit of the stake changes the result of neither', () => {
  for (const verb of ['Pause', 'Unpause'] as const) {
    const messages = [editOf(alice, 2n * STAKE), actorMessageOf(verb, alice)];
    const [inOrder, overtaken] = [messages, messages.toReversed()].map((order) => {
      const c = chain();
      if (verb === 'Unpause') c.do(actorMessageOf('Pause', alice));
      c.to(2n);
      for (const message of order) assert.deepEqual(c.do(message), [0]);
      const { pausedHeight, ...validator } = c.validator(alice);
      return { ...validator, isPaused: pausedHeight !== NO_HEIGHT };
    });
    assert.deepEqual(overtaken, inOrder);
  }
});

test('a validator that stays paused too long begins unstaking, once', () => {
  const c = chain();
  c.do(actorMessageOf('Pause', alice));
  c.to(6n);
  assert.equal(c.validator(alice).unstakingHeight, NO_HEIGHT, 'five blocks are allowed');
  c.next();
  assert.equal(c.validator(alice).unstakingHeight, 11n);
  c.to(10n);
  assert.equal(c.validator(alice).unstakingHeight, 11n, 'not put off again');
  c.next();
  assert.equal(c.view.validators.has(alice.hex), false);
});

test('the last active validator can neither unstake nor pause', () => {
  const c = chain([alice]);
  const commands = [actorMessageOf('Unstake', alice), actorMessageOf('Pause', alice)];
  assert.deepEqual(c.do(...commands), [214, 214]);
  const two = chain([alice, bob]);
  const both = [alice, bob].map((key) => actorMessageOf('Unstake', key));
  assert.deepEqual(two.do(...both), [0, 214], 'one of two in one block');
});

test('a validator that misses consecutive blocks is paused and slashed; signing resets the count', () => {
  const c = chain([alice, bob, carol], { missed_blocks_burn_percentage: '10', validator_minimum_stake: '1000' });
  const missed: bigint[] = [];
  c.next();
  for (const absent of [[alice], [alice], [], [alice], [alice]]) {
    c.next({ absent });
    missed.push(c.validator(alice).missedBlocks);
  }
  assert.deepEqual(missed, [1n, 2n, 0n, 1n, 2n]);
  const { supply } = c;
  c.next({ absent: [alice] });
  const { pausedHeight, missedBlocks, stakedAmount, unstakingHeight } = c.validator(alice);
  assert.deepEqual(
    [pausedHeight, missedBlocks, stakedAmount, unstakingHeight],
    [7n, 0n, (STAKE * 9n) / 10n, NO_HEIGHT],
  );
  assert.equal(c.supply, supply - STAKE / 10n, 'what is burned is gone');
  c.next({ absent: [alice] });
  assert.equal(c.validator(alice).missedBlocks, 0n, 'a paused validator misses no blocks');
});

test('an honest network writes no validator updates, and height 1 has no certificate to check for missed blocks', () => {
  const c = chain();
  for (let i = 0; i < 4; i++) {
    assert.deepEqual(c.execute({}).result.changes.actors, []);
    c.next();
  }
});

test('a validator slashed below the minimum stake begins unstaking, unless it is the last one', () => {
  const c = chain([alice, bob]);
  c.next();
  for (let i = 0; i < 3; i++) c.next({ absent: [alice] });
  assert.deepEqual([c.validator(alice).pausedHeight, c.validator(alice).unstakingHeight], [4n, 8n]);
  const alone = chain([alice], { missed_blocks_burn_percentage: '100', double_sign_burn_percentage: '100' });
  alone.next();
  for (let i = 0; i < 3; i++) alone.next({ absent: [alice] });
  const { pausedHeight, unstakingHeight, stakedAmount } = alone.validator(alice);
  assert.deepEqual([pausedHeight, unstakingHeight, stakedAmount], [NO_HEIGHT, NO_HEIGHT, 1n]);
});

test('evidence slashes and pauses once per height, regardless of who submits it or how much is submitted', () => {
  const c = chain().to(1n);
  const tx = evidence(alice, 1n);
  const { supply } = c;
  const [receipt] = c.next({ transactions: [tx] });
  assert.deepEqual([receipt?.code, receipt?.signer.length, toHex(receipt!.recipient)], [0, 0, alice.hex]);
  const burned = (STAKE * 5n) / 100n;
  assert.equal(c.supply, supply - burned);
  const { stakedAmount, pausedHeight, punishedHeight, unstakingHeight } = c.validator(alice);
  assert.deepEqual([stakedAmount, pausedHeight, punishedHeight, unstakingHeight], [STAKE - burned, 2n, 1n, 6n]);
  assert.throws(() => c.execute({ transactions: [tx] }), { code: 'TX_COMMITTED' });
  const other = evidence(alice, 1n, 1);
  assert.throws(() => c.execute({ transactions: [other] }), { code: 'EVIDENCE_PUNISHED' });
  const later = evidence(alice, 2n);
  c.next({ transactions: [later] });
  assert.equal(
    c.validator(alice).stakedAmount,
    STAKE - burned - ((STAKE - burned) * 5n) / 100n,
    'leaving does not help',
  );
  assert.equal(c.validator(alice).unstakingHeight, 6n);
});

test('evidence is valid only within its maximum age, not before its height, and only against validators', () => {
  const c = chain().to(1n);
  const old = evidence(alice, 1n);
  const cases: [string, Uint8Array][] = [
    ['EVIDENCE_TERMS', doubleSign(alice, 3n, MAX_AGE)],
    ['EVIDENCE_TERMS', doubleSign(alice, 1n, MAX_AGE + 1n)],
    ['EVIDENCE_OFFENDER_UNKNOWN', doubleSign(dave, 1n, MAX_AGE)],
  ];
  for (const [code, bytes] of cases) {
    assert.throws(() => c.execute({ transactions: [prepareTransaction(bytes)] }), { code }, code);
  }
  c.execute({ transactions: [evidence(alice, 2n)] });
  c.to(4n);
  c.execute({ transactions: [old] });
  c.next();
  assert.throws(() => c.execute({ transactions: [old] }), { code: 'TX_EXPIRED' });
});

test('evidence cannot accuse a validator staked in the same block, because it was not verified against that key', () => {
  const c = chain().to(1n);
  const transactions = [c.sign(stakeOf(dave, STAKE), dave), evidence(dave, 1n)];
  assert.throws(() => c.execute({ transactions }), { code: 'EVIDENCE_OFFENDER_UNKNOWN' });
  c.next({ transactions: transactions.slice(0, 1) });
  assert.equal(c.next({ transactions: transactions.slice(1) })[0]!.code, 0);
});

test('a validator that stakes again has no earlier punishment, and evidence from its previous stake has expired', () => {
  const c = chain().to(1n);
  c.next({ transactions: [evidence(alice, 1n)] });
  while (c.view.validators.has(alice.hex)) c.next();
  c.do(stakeOf(alice, STAKE));
  assert.equal(c.validator(alice).punishedHeight, 0n);
  const old = evidence(alice, 1n, 1);
  assert.throws(() => c.execute({ transactions: [old] }), { code: 'TX_EXPIRED' });
});

test('parameters that would let an offender unstake before punishment, or would halt the chain, are rejected', () => {
  const wrong: Record<string, string>[] = [
    { validator_unstaking_blocks: '3' },
    { validator_max_evidence_age_in_blocks: '31', validator_unstaking_blocks: '30' },
    { validator_maximum_missed_blocks: '0' },
    { validator_minimum_stake: '0' },
    { missed_blocks_burn_percentage: '101' },
    { message_stake_validator_fee: String(2n ** 70n) },
  ];
  for (const values of wrong) {
    assert.throws(params(values), { code: 'UTILITY_PARAM_INVALID' }, Object.keys(values)[0]);
  }
  params({})();
});

test('a message touches the paying accounts, and evidence touches none', () => {
  const c = chain();
  const transactions = [c.sign(actorMessageOf('Pause', alice, owner), owner), evidence(bob, 1n)];
  assert.deepEqual(touchedAccounts(transactions, carol.address), [carol.hex, owner.hex]);
});
