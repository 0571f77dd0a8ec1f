import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { DEFAULT_PARAMS, laterParams } from '#chain/state/params.ts';
import type { Message } from '#chain/transactions/messages.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import type { Actor, Delegation, Referendum } from '../queries/types.ts';
import * as messages from '../transactions/messages.ts';
import { findHazards } from './find-hazards.ts';
import type { ReviewedChain, ReviewState } from './types.ts';

const [ME, NEWCOMER, ...VALIDATORS] = testKeys(1, 2, 3, 4, 5, 6, 7);
const signer = ME.hex;
const NEW = 'a1b2'.repeat(10);
const GOVERNANCE = { height: 100n, blockIntervalMs: 500, supportedVersion: 6, hasOpenChannel: false };
const PARAMS = new Map([...DEFAULT_PARAMS, ...laterParams(6), ['validator_unstaking_blocks', '3628800']]);

function stateOf(chain: Partial<ReviewedChain> = {}, known: ReviewState = {}): ReviewState {
  const empty = {
    usedAddresses: new Set<string>(),
    groups: new Set<string>(),
    actors: [],
    delegations: [],
    referenda: [],
  };
  return { ...known, chain: { token: 'POKT', params: PARAMS, governance: GOVERNANCE, ...empty, ...chain } };
}

function validatorOf(address: string, fields: Partial<Actor>): Actor {
  const active = { pausedHeight: null, unstakingHeight: null, missedBlocks: 0 };
  return { actorType: 'validator', address, outputAddr: address, ...active, ...fields } as Actor;
}

const codesOf = (message: Message, state = stateOf()) => findHazards([message], state).map(({ code }) => code);
const change = (name: string, value: string) => messages.changeParameter({ name, value, signer });

test('one wrong digit of a known address is noticed in every letter case', () => {
  const state = (text: string) => stateOf({ usedAddresses: new Set([NEW]) }, { typedAddresses: [text] });
  const pay = (text: string) => codesOf(messages.send({ from: signer, to: text, amount: 1n }), state(text));
  for (let at = 0; at < NEW.length; at++) {
    const typo = `${NEW.slice(0, at)}f${NEW.slice(at + 1)}`;
    assert.deepEqual([pay(typo), pay(typo.toUpperCase())], [['ADDRESS_UNKNOWN'], ['ADDRESS_UNKNOWN']]);
    assert.deepEqual(pay(toBech32(typo, 'poto')), []);
  }
  assert.deepEqual([pay(NEW), pay(`0x${NEW}`)], [[], ['ADDRESS_UNSPENDABLE']]);
});

test("a validator's key is a hazard to pay only if it is somebody else's, and not that one's account", () => {
  const validator = VALIDATORS[0]!.hex;
  const pay = (outputAddr: string, ownAddresses: string[] = []) =>
    codesOf(
      messages.send({ from: signer, to: validator, amount: 1n }),
      stateOf({ actors: [validatorOf(validator, { outputAddr })] }, { ownAddresses }),
    );
  assert.deepEqual(pay(NEW), ['ADDRESS_OF_VALIDATOR']);
  assert.deepEqual([pay(validator), pay(signer), pay(NEW, [NEW]), pay(NEW, [validator])], [[], [], [], []]);
});

test('an output address is no hazard if it was typed with a checksum', () => {
  const terms = { publicKey: NEWCOMER.publicKey, serviceUrl: 'https://a.example.org:1', chains: ['0001'], signer };
  const stake = messages.stake({ actorType: 'servicer', amount: 1n, output: NEW, ...terms });
  const typed = (...typedAddresses: string[]) => codesOf(stake, stateOf({}, { typedAddresses }));
  assert.deepEqual(typed(toBech32(NEW, 'poto')), []);
  assert.deepEqual([typed(NEW), typed()], [['ADDRESS_UNKNOWN', 'OUTPUT_NOT_OWN'], ['OUTPUT_NOT_OWN']]);
});

test('a remedy asks for Bech32 only where that clears the hazard', () => {
  const review = (to: string) =>
    findHazards([messages.send({ from: signer, to, amount: 1n })], stateOf({}, { typedAddresses: [to] }));
  for (const text of [NEW, `0x${NEW}`, 'dead'.padStart(40, '0'), 'db5783e932e6e610053b96488707701820bcaca5'])
    assert.equal(/Bech32/.test(review(text)[0]!.remedy), review(toBech32(text.slice(-40), 'poto')).length === 0, text);
});

test('a message is reviewed wherever its signer decides on it', () => {
  const message = messages.setOwners({ owner: NEW, signer: messages.REFERENDUM_ADDRESS });
  const submission = messages.submitReferendum({ signer, title: 'T', messages: [message], maxDeposit: 1n });
  const group = messages.groupAddress({ members: [signer], threshold: 1, delayBlocks: 0n, signer });
  const proposal = { id: 1n, message: messages.setOwners({ owner: NEW, signer: group }) };
  const deciding = [submission, messages.approve({ proposal, signer }), messages.execute({ proposal, signer })];
  for (const one of deciding) assert.deepEqual(codesOf(one), ['OWNER_CHANGE'], one.type);
  assert.deepEqual(codesOf(messages.revoke({ proposal, signer })), []);
  assert.deepEqual(codesOf(messages.executeReferendum({ signer, referendum: { id: 1n, messages: [message] } })), []);
});

test('a newcomer is a hazard exactly if the others lack a quorum, in this epoch or the next', async () => {
  const stake = fc.bigInt(2n, 40n);
  const one = fc.record({
    own: stake,
    counted: fc.bigInt(0n, 40n),
    bonded: fc.bigInt(0n, 40n),
    isAbsent: fc.boolean(),
  });
  const sets = fc.array(one, { minLength: 1, maxLength: VALIDATORS.length });
  await fc.assert(
    fc.property(sets, stake, fc.boolean(), (set, amount, isByStake) => {
      const actors = set.map(({ own, counted, bonded, isAbsent }, at) =>
        validatorOf(VALIDATORS[at]!.hex, {
          stakedAmount: own,
          totalStake: own + counted,
          delegatedTokens: bonded,
          votingPower: isByStake ? own + counted : 1n,
          missedBlocks: isAbsent && at > 2 ? 99 : 0,
        }),
      );
      const halts = (['counted', 'bonded'] as const).some((part) => {
        const votes = set.map((each) => (isByStake ? each.own + each[part] : 1n));
        const sum = (some: bigint[]) => some.reduce((a, b) => a + b, 0n);
        const signing = sum(votes.filter((_, at) => actors[at]!.missedBlocks === 0));
        return !(3n * signing > 2n * (sum(votes) + (isByStake ? amount : 1n)));
      });
      const terms = { publicKey: NEWCOMER.publicKey, serviceUrl: 'a.example.org:1', signer, output: signer };
      const message = messages.stake({ actorType: 'validator', amount, ...terms });
      assert.deepEqual(codesOf(message, stateOf({ actors })), halts ? ['VALIDATOR_COULD_HALT'] : []);
      assert.deepEqual(codesOf(message, stateOf({ actors }, { runningValidators: [NEWCOMER.hex] })), []);
    }),
  );
});

test("a newcomer's share counts the delegations that leave in its batch", () => {
  const validator = VALIDATORS[0]!.hex;
  const actors = [
    validatorOf(validator, { stakedAmount: 10n, totalStake: 40n, delegatedTokens: 30n, votingPower: 40n }),
  ];
  const state = stateOf({ actors, delegations: [{ delegator: signer, validator, value: 30n } as Delegation] });
  const terms = { publicKey: NEWCOMER.publicKey, serviceUrl: 'a.example.org:1', signer, output: signer };
  const stake = messages.stake({ actorType: 'validator', amount: 10n, ...terms });
  const after = (amount: bigint | 'all') =>
    codesOf(
      messages.batch({ signer, messages: [messages.undelegateStake({ signer, validator, amount }), stake] }),
      state,
    );
  assert.deepEqual([after(19n), after(20n), after('all')], [[], ['VALIDATOR_COULD_HALT'], ['VALIDATOR_COULD_HALT']]);
});

test('a delegation is a hazard if it can only lose', () => {
  const validator = VALIDATORS[0]!.hex;
  const delegate = (fields: Partial<Actor>) =>
    codesOf(
      messages.delegateStake({ signer, validator, amount: 1n }),
      stateOf({ actors: [validatorOf(validator, { stakedAmount: 9n, ...fields })] }),
    );
  for (const fields of [{ pausedHeight: 3n }, { missedBlocks: 30 }, { commission: 10_000 }])
    assert.deepEqual(delegate(fields), ['VALIDATOR_UNPROFITABLE']);
  assert.deepEqual(delegate({ missedBlocks: 29, commission: 9_999 }), []);
});

test('a vote is a hazard if no delegated tokens stand behind it', () => {
  const vote = messages.voteOnReferendum({ signer, id: 1n, option: 'yes' });
  const holding = (value: bigint, validatorStatus = 'active') =>
    stateOf({ delegations: [{ delegator: signer, validator: NEW, value, validatorStatus } as Delegation] });
  for (const state of [holding(0n), holding(5n, 'retired')])
    assert.deepEqual(codesOf(vote, state), ['VOTE_WITHOUT_STAKE']);
  for (const state of [holding(1n), holding(1n, 'paused'), {}]) assert.deepEqual(codesOf(vote, state), []);
  const asValidator = messages.voteOnReferendum({ signer, id: 1n, option: 'yes', validator: NEW });
  assert.deepEqual(codesOf(asValidator, holding(0n)), []);
  const delegation = messages.delegateStake({ signer, validator: NEW, amount: 1n });
  assert.deepEqual(findHazards([vote, delegation], holding(0n)), []);
});

test('unstaking cannot become shorter while a channel is open', () => {
  const linked = stateOf({ governance: { ...GOVERNANCE, hasOpenChannel: true } });
  assert.deepEqual(codesOf(change('validator_unstaking_blocks', '3628799'), linked), ['IBC_TRUST_BROKEN']);
  assert.deepEqual(codesOf(change('validator_unstaking_blocks', '3628801'), linked), []);
  assert.deepEqual(codesOf(change('validator_unstaking_blocks', '3628799')), []);
});

test('changes that apply together are reviewed by their result', () => {
  const state = stateOf({ params: new Map([...PARAMS, ['vote_weight', 'stake'], ['validator_allow_list', '']]) });
  const [weight, list] = [change('vote_weight', 'validator'), change('validator_allow_list', NEW)];
  assert.deepEqual(codesOf(weight, state), ['PARAM_RISK']);
  assert.deepEqual(findHazards([weight, list], state), []);
  for (const name of ['no_such_parameter', 'message_send_fee']) assert.deepEqual(codesOf(change(name, 'x')), []);
});

test('an activation that the node lacks needs a day', () => {
  const dayBlocks = 172_800n;
  const upgrade = (version: number, height: bigint) => codesOf(messages.upgrade({ version, height, signer }));
  assert.deepEqual(upgrade(7, 100n + dayBlocks - 1n), ['ACTIVATION_UNSUPPORTED']);
  assert.deepEqual([upgrade(7, 100n + dayBlocks), upgrade(7, 0n), upgrade(6, 200n)], [[], [], []]);
  const feature = (name: string, enabled: boolean) =>
    codesOf(messages.feature({ name, enabled, height: 200n, signer }));
  assert.deepEqual(
    [feature('burn_fee', true), feature('burn_fee', false), feature('burn_fees', true)],
    [['ACTIVATION_UNSUPPORTED'], [], []],
  );
});

test('a referendum conflicts with a newer one that was executed, and an older one that still can be', () => {
  const changes = [
    messages.changeParameter({ name: 'message_send_fee', value: '5', signer: messages.REFERENDUM_ADDRESS }),
  ];
  const execution = messages.executeReferendum({ signer, referendum: { id: 2n, messages: changes } });
  const conflicts = [1n, 2n, 3n].flatMap((id) =>
    ['voting', 'passed', 'executed']
      .filter(
        (status) =>
          codesOf(execution, stateOf({ referenda: [{ id, status, messages: changes } as unknown as Referendum] }))
            .length > 0,
      )
      .map((status) => `${id} ${status}`),
  );
  assert.deepEqual(conflicts, ['1 passed', '3 executed']);
});

test('referenda conflict over the rate limit of one token and channel', () => {
  const remove = (channel: string) => [
    messages.removeRateLimit({ channel, denom: 'upokt', signer: messages.REFERENDUM_ADDRESS }),
  ];
  const execution = messages.executeReferendum({ signer, referendum: { id: 1n, messages: remove('channel-0') } });
  const after = (channel: string) =>
    codesOf(
      execution,
      stateOf({ referenda: [{ id: 2n, status: 'executed', messages: remove(channel) } as unknown as Referendum] }),
    );
  assert.deepEqual([after('channel-0'), after('channel-1')], [['REFERENDUM_CONFLICT'], []]);
});

test('a referendum that the node cannot try is a hazard, and a payment is not', () => {
  const burn = messages.daoBurn({ amount: 1n, signer: messages.REFERENDUM_ADDRESS });
  const submission = messages.submitReferendum({ signer, title: 'T', messages: [burn], maxDeposit: 1n });
  assert.deepEqual(codesOf(submission, { forecast: null }), ['REFERENDUM_NOT_EXECUTABLE']);
  assert.deepEqual(codesOf(messages.send({ from: signer, to: NEW, amount: 1n }), { forecast: null }), []);
});
