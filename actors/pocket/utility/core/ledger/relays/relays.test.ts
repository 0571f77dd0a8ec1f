import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actorMessageOf, relayStakeOf, TestChain } from '#actors/pocket/utility/testing/chain.ts';
import { genesisText, SHORT_SESSIONS, type TestKey, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { claimOf, type Served } from '#actors/pocket/utility/testing/relays.ts';
import { MessageChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { computeDraw, needsProof } from '#chain/relays/claim-draw.ts';
import { missingProofFine, splitPayment } from '#chain/relays/payment.ts';
import { ACTOR_APP, ACTOR_SERVICER, NO_HEIGHT } from '#chain/state/actor.ts';
import { POOL_APP_STAKE, POOL_DAO, POOL_PROPOSER_REWARD, POOL_SERVICER_STAKE } from '#chain/state/pools.ts';
import { claimKey } from '#chain/state/relays/claim.ts';
import type { Message } from '#chain/transactions/messages.ts';

const STAKE = 15_000_000_000n;
const FEE = 10_000n;
const [validator, app, first, second, gateway, owner] = testKeys(1, 2, 3, 4, 5, 6);
const APP_STAKE = { ...relayStakeOf(ACTOR_APP, app, STAKE), serviceUrl: '' };
const DELEGATE = { type: 'utility.MessageDelegate', application: app.address, signer: app.address } as const;
/** Sessions of ten blocks; claims in the second to the sixth after them, proofs in the eighth to the twelfth. */
const PARAMS = {
  ...SHORT_SESSIONS,
  servicers_per_session: '2',
  proof_window_open_offset: '2',
  app_unstaking_blocks: '40',
  servicer_unstaking_blocks: '40',
  app_minimum_pause_blocks: '1',
  app_max_pause_blocks: '3',
  app_max_gateways: '1',
};

/** A chain with relays from genesis, on which an application and two servicers have staked in block 1. */
function staked(params: Record<string, string> = {}): MessageChain {
  const rich = [validator, app, first, second, owner].map((key): [TestKey, bigint] => [key, 10n * STAKE]);
  const rest = { relays_from_height: 0, tx_window_blocks: 50, params: { ...PARAMS, ...params } };
  const chain = new MessageChain(genesisText([validator], rich, rest));
  const codes = chain.do(
    APP_STAKE,
    relayStakeOf(ACTOR_SERVICER, first, STAKE, { output: owner }),
    relayStakeOf(ACTOR_SERVICER, second, STAKE),
  );
  assert.deepEqual(codes, [0, 0, 0]);
  return chain;
}

function storedClaim(chain: MessageChain, { claimId }: Served) {
  return chain.source.state.records.claim.get(toHex(claimKey(claimId)));
}

test('applications and servicers stake into their own pools, pause, unstake and get their stake back', () => {
  const chain = staked();
  assert.deepEqual([chain.pool(POOL_APP_STAKE), chain.pool(POOL_SERVICER_STAKE)], [STAKE, 2n * STAKE]);
  assert.equal(chain.balance(app), 9n * STAKE - FEE);
  const on = { actorType: ACTOR_APP, address: app.address, signer: app.address };
  assert.deepEqual(chain.do({ type: 'utility.MessagePause', ...on }), [0]);
  assert.equal(chain.actor(ACTOR_APP, app)?.pausedHeight, 2n);
  chain.to(5n);
  assert.equal(chain.actor(ACTOR_APP, app)?.unstakingHeight, NO_HEIGHT);
  assert.equal(chain.to(6n).actor(ACTOR_APP, app)?.unstakingHeight, 46n, 'paused too long');
  assert.deepEqual(chain.do({ type: 'utility.MessageUnpause', ...on }), [54]);
  chain.to(45n);
  const before = chain.balance(app);
  chain.next();
  assert.equal(chain.balance(app), before + STAKE);
  assert.equal(chain.actor(ACTOR_APP, app), undefined);
  assert.equal(chain.pool(POOL_APP_STAKE), 0n);
});

test('a session keeps the members that it started with, whatever they do during it', () => {
  const chain = staked();
  assert.throws(
    () => chain.session(),
    { code: 'SESSION_APPLICATION_UNKNOWN' },
    'a new stake waits for the next session',
  );
  chain.to(9n);
  const { height, number, application, servicers, id } = chain.session();
  assert.deepEqual([height, number, application.chains, servicers.length], [10n, 1n, ['0001'], 2]);
  const edit = {
    type: 'utility.MessageEditStake' as const,
    actorType: ACTOR_APP,
    address: app.address,
    serviceUrl: '',
  };

  const unstake = { ...actorMessageOf('Unstake', second), actorType: ACTOR_SERVICER };
  const codes = chain.do(
    { ...edit, chains: ['0002'], amount: 2n * STAKE, signer: app.address },
    { ...DELEGATE, gateway: gateway.address },
    { ...DELEGATE, gateway: owner.address },
    { ...DELEGATE, type: 'utility.MessageUndelegate', gateway: owner.address },
    unstake,
  );
  assert.deepEqual(codes, [0, 0, 233, 234, 0]);
  const same = chain.session(15n);
  assert.deepEqual([toHex(same.id), same.application.stakedAmount, same.application.gateways], [toHex(id), STAKE, []]);
  assert.equal(same.servicers.length, 2);
  chain.to(19n);
  assert.throws(() => chain.session(), { code: 'SESSION_APPLICATION_UNKNOWN' });
  assert.deepEqual(chain.actor(ACTOR_APP, app)?.gateways, [gateway.address]);
  // Only the data needed to validate claims is kept from the previous session, and only while claims are possible.
  assert.deepEqual(
    chain.actor(ACTOR_APP, app)?.terms.map(({ until }) => until),
    [0n, 10n],
  );
});

test('a proven claim is paid from the stake to the servicer, the DAO and the proposers', () => {
  const chain = staked().to(15n);
  const served = chain.served(first, [100_000n, 400_000n, 100_000n]);
  const { supply } = chain;
  chain.to(19n);
  assert.throws(() => chain.do(claimOf(served, first)), { code: 'WINDOW_CLOSED' }, 'too early');
  chain.next();
  assert.deepEqual(chain.do(claimOf(served, first)), [0]);
  const amount = 600_000n * 42n;
  assert.equal(chain.actor(ACTOR_APP, app)?.stakedAmount, STAKE - amount);
  assert.equal(chain.pool(POOL_APP_STAKE), STAKE, 'until it is settled');
  assert.deepEqual([storedClaim(chain, served)?.amount, storedClaim(chain, served)?.settleHeight], [amount, 31n]);
  chain.to(25n);
  const prove = served.prove(chain.hashOf(26n), owner);
  assert.throws(() => chain.do(prove), { code: 'WINDOW_CLOSED' });
  chain.next();
  assert.deepEqual(chain.do(prove), [0]);
  assert.equal(storedClaim(chain, served)?.proved, true);
  chain.to(30n);
  const before = { owner: chain.balance(owner), dao: chain.pool(POOL_DAO) };
  chain.next();
  const { servicer, dao, owner: ofService, proposer } = splitPayment(amount);
  assert.equal(chain.balance(owner), before.owner + servicer);
  assert.equal(chain.pool(POOL_DAO), before.dao + dao + ofService);
  assert.equal(chain.pool(POOL_PROPOSER_REWARD), proposer);
  assert.equal(chain.pool(POOL_APP_STAKE), STAKE - amount);
  assert.equal(storedClaim(chain, served), undefined);
  const reward = chain.balance(validator);
  chain.next();
  assert.equal(chain.balance(validator), reward + proposer / 10n, 'a tenth of the pool a block, of sessions of ten');
  assert.equal(chain.supply, supply);
});

test('a claim that lacks a required proof is refunded, and the servicer is slashed', () => {
  const chain = staked().to(15n);
  const served = chain.served(first, [1_000_000n]);
  chain.to(21n).do(claimOf(served, first));
  const fine = missingProofFine(1_000_000n * 42n, chain.rules.relays!);
  assert.equal(fine, 320_000_000n);
  chain.to(32n);
  assert.equal(chain.actor(ACTOR_APP, app)?.stakedAmount, STAKE);
  assert.equal(chain.actor(ACTOR_SERVICER, first)?.stakedAmount, STAKE - fine);
  assert.equal(chain.pool(POOL_SERVICER_STAKE), 2n * STAKE - fine, 'burned');
});

test('a claim not selected for proof is paid if its servicer could have covered the penalty for a false claim', () => {
  const thresholds = { proof_requirement_threshold: '1000000000', proof_missing_penalty: '20000000000' };
  const chain = staked({ ...thresholds, proof_request_probability_ppm: '500000' }).to(15n);
  const rules = chain.rules.relays!;
  /** A claim that is not selected for proof. Reduces the units until that is the case. */
  const spared = (servicer: TestKey, relays: number, units: bigint): Served => {
    const served = chain.served(servicer, new Array<bigint>(relays).fill(units));
    const draw = computeDraw({ ...served.claimId, root: served.root }, chain.hashOf(26n));
    return needsProof(0n, draw, rules) ? spared(servicer, relays, units - 1n) : served;
  };
  // The fine for twenty million units is 16,800 POKT.
  const [small, large] = [spared(first, 1, 1_000n), spared(second, 20, 1_000_000n)];
  chain.to(20n).do(claimOf(small, first), claimOf(large, second));
  const { amount } = storedClaim(chain, small)!;
  chain.to(30n);
  const before = [chain.balance(owner), chain.balance(second)];
  chain.next();
  assert.deepEqual(
    [chain.balance(owner), chain.balance(second)],
    [before[0]! + splitPayment(amount).servicer, before[1]],
  );
  assert.equal(chain.actor(ACTOR_APP, app)?.stakedAmount, STAKE - amount, 'the rest came back');
  assert.equal(chain.actor(ACTOR_SERVICER, second)?.stakedAmount, STAKE, 'nobody is fined without a draw');
});

test('an invalid claim or proof makes the block invalid, and the error gives the reason', () => {
  const chain = staked().to(15n);
  const served = chain.served(first, [600_000n, 1n]);
  const tries =
    (message: Message, by: TestKey, until = chain.height + 1n) =>
    () =>
      chain.execute({ transactions: [chain.sign(message, by, until)] });
  chain.to(21n);
  const claim = claimOf(served, first) as Extract<Message, { type: 'utility.MessageClaim' }>;
  const cases: [string, () => unknown][] = [
    ['SESSION_UNKNOWN', tries({ ...claim, sessionHeight: 11n }, first)],
    ['WINDOW_CLOSED', tries(claim, first, 40n)],
    ['WINDOW_CLOSED', tries({ ...claim, sessionHeight: 20n }, first)],
    ['TX_SIGNER_INVALID', tries({ ...claim, signer: app.address }, app)],
    ['ACTOR_UNKNOWN', tries({ ...claim, servicer: app.address, signer: app.address }, app)],
    ['NOT_IN_SESSION', tries({ ...claim, service: '0002' }, first)],
    ['NOT_IN_SESSION', tries({ ...claim, application: first.address }, first)],
    ['CLAIM_ROOT', tries({ ...claim, root: new Uint8Array(48) }, first)],
  ];
  for (const [code, attempt] of cases) assert.throws(attempt, { code }, code);
  assert.throws(() => chain.do(claim, claim), { code: 'CLAIM_EXISTS' });
  chain.do(claim);
  assert.throws(tries(claim, first), { code: 'CLAIM_EXISTS' });

  chain.to(26n);
  const proof = served.prove(chain.hashOf(26n), first) as Extract<Message, { type: 'utility.MessageProof' }>;

  const foreign = chain.served(first, [600_000n]).prove(chain.hashOf(26n), first) as typeof proof;
  const wrong: [string, () => unknown][] = [
    ['CLAIM_UNKNOWN', tries({ ...proof, servicer: second.address, signer: second.address }, second)],
    ['TX_SIGNER_INVALID', tries({ ...proof, signer: app.address }, app)],
    ['PROOF_INVALID', tries({ ...proof, record: proof.record.slice(1) }, first)],
    ['PROOF_INVALID', tries({ ...proof, record: foreign.record }, first)],
    ['PROOF_INVALID', tries({ ...proof, path: { ...proof.path, sideNodes: [] } }, first)],
    ['WINDOW_CLOSED', tries(proof, first, 40n)],
  ];
  for (const [code, attempt] of wrong) assert.throws(attempt, { code }, code);

  chain.do(proof);
  assert.throws(tries(proof, first), { code: 'PROOF_NOT_NEEDED' });
});

test('relays signed by a gateway count for the sessions after the delegation to it', () => {
  const chain = staked();

  chain.do({ ...DELEGATE, gateway: gateway.address });
  chain.to(15n);
  const [served, foreign] = [chain.served(first, [600_000n], gateway), chain.served(second, [600_000n], owner)];
  chain.to(21n).do(claimOf(served, first), claimOf(foreign, second));
  chain.to(26n);
  const seed = chain.hashOf(26n);
  assert.throws(() => chain.do(foreign.prove(seed, second)), { code: 'PROOF_INVALID' });
  assert.deepEqual(chain.do(served.prove(seed, first)), [0]);
});

test('a block may contain no relay-related transactions before relays are activated', () => {
  const genesis = genesisText([validator], [[app, 10n * STAKE]], { tx_window_blocks: 50 });
  const without = new TestChain(genesis);
  assert.throws(() => without.check(APP_STAKE), { code: 'TX_ACTOR_TYPE' });
  assert.throws(() => without.check({ ...DELEGATE, gateway: gateway.address }), { code: 'TX_UNKNOWN_MESSAGE' });

  const later = new MessageChain(genesis, { relaysFrom: 60 }).to(58n);
  assert.throws(() => later.check(APP_STAKE), { code: 'TX_ACTOR_TYPE' });
  assert.deepEqual(later.execute({}).result.changes.values, []);
  later.next();
  const { changes } = later.execute({ transactions: [later.signed(APP_STAKE)] }).result;
  assert.equal(changes.actors[0]?.type, ACTOR_APP);
  assert.equal(changes.values.filter(({ tree }) => tree === 'session').length, 1);
  assert.ok(changes.values.filter(({ tree }) => tree === 'params').length > 30);
});
