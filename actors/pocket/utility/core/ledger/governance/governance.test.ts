import assert from 'node:assert/strict';
import { test } from 'node:test';
import { doubleSign, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import {
  changeOf,
  featureOf,
  genesisText,
  SHORT_SESSIONS,
  sendOf,
  stakedEntry,
  type TestKey,
  testKeys,
  upgradeOf,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { TestMempool } from '#actors/pocket/utility/testing/mempool.ts';
import { claimOf } from '#actors/pocket/utility/testing/relays.ts';
import { MessageChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { storedSkips } from '#chain/activation/activation.ts';
import { findHaltReason } from '#chain/activation/halt.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { pendingUpgrade, protocolVersion, readFeature } from '#chain/governance/protocol-state.ts';
import { computeDraw, needsProof } from '#chain/relays/claim-draw.ts';
import { sessionRules } from '#chain/relays/session-rules.ts';
import { sessionWindows } from '#chain/relays/windows.ts';
import { ACTOR_APP, ACTOR_SERVICER } from '#chain/state/actor.ts';
import { checkParamValue } from '#chain/state/param-value.ts';
import { DEFAULT_OWNER, V2_PARAMS } from '#chain/state/params.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { GovernanceMessage, Message } from '#chain/transactions/messages.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { dropOutdated } from '../../mempool/admission.ts';
import { prepareTransaction } from '../prepared-transaction.ts';
import { checkGovernanceMessage } from './messages.ts';

const STAKE = 15_000_000_000n;
const DAO = toHex(POOL_DAO);
const [validator, app, owner, other, servicer] = testKeys(1, 2, 3, 4, 5);

/** A chain with sessions of ten blocks, one application and one servicer. */
function governed(params: Record<string, string> = {}, version = 2, skipUpgrades: number[] = []): MessageChain {
  const funded = [owner, other, app, servicer].map((key): [TestKey, bigint] => [key, 10n * STAKE]);
  const genesis = genesisText([validator], funded, {
    protocol_version: version,
    relays_from_height: 0,
    pools: [{ address: DAO, amount: '5000' }],
    applications: [stakedEntry(app, STAKE)],
    servicers: [stakedEntry(servicer, STAKE)],
    params: { ...SHORT_SESSIONS, acl_owner: owner.hex, ...params },
  });
  return new MessageChain(genesis, { relaysFrom: null, skipUpgrades });
}

const set = (name: string, value: string | bigint, by = owner) => changeOf(name, value, by);
const upgrade = (version: number, height: bigint, by = owner) => upgradeOf(version, height, by);
const feature = (name: string, enabled: boolean, height: bigint, by = owner) => featureOf(name, enabled, height, by);
const spend = (amount: bigint, to: Uint8Array = new Uint8Array(), by = owner): GovernanceMessage => ({
  type: 'utility.MessageDaoTreasury',
  action: to.length > 0 ? 'send' : 'burn',
  to,
  amount,
  signer: by.address,
});
const transfer = sendOf(other, other.address);

test('every default lies within the range of its parameter', () => {
  for (const { name, defaultValue } of PARAM_SPECS.values())
    assert.equal(checkParamValue(name, V2_PARAMS.get(name) ?? defaultValue), null, name);
});

test('a changed fee applies from the next block', () => {
  const chain = governed();
  const before = chain.balance(other);
  assert.deepEqual(chain.do(set('message_send_fee', 7n), transfer), [0, 0]);
  chain.do(transfer);
  assert.equal(before - chain.balance(other), 10_007n);
});

test('only the owner of a parameter changes it, and only acl_owner changes owners', () => {
  const chain = governed();
  const byOther = [
    set('message_send_fee', 1n, other),
    upgrade(3, 10n, other),
    feature('x', true, 10n, other),
    spend(1n, app.address, other),
  ];
  assert.deepEqual(chain.do(...byOther), [3, 3, 3, 3]);
  assert.deepEqual(chain.do(set('app_max_paused_blocks_owner', other.hex), set('app_max_pause_blocks', 9n)), [0, 3]);
  assert.deepEqual(
    chain.do(set('app_max_pause_blocks', 9n, other), set('app_max_paused_blocks_owner', app.hex, other)),
    [0, 3],
  );
  assert.deepEqual(chain.do(set('acl_owner', other.hex), upgrade(3, 10n), upgrade(3, 10n, other)), [0, 3, 0]);
});

test('the built-in default owner authorises nothing', () => {
  const { params } = governed({ acl_owner: DEFAULT_OWNER });
  const view = { params, height: 1n, sessions: [], daoBalance: 10n, electorate: () => assert.fail() };
  const by = { ...owner, address: fromHex(DEFAULT_OWNER) };
  const messages = [
    set('message_send_fee', 1n, by),
    set('acl_owner', owner.hex, by),
    upgrade(3, 10n, by),
    feature('x', true, 10n, by),
    spend(1n, app.address, by),
  ];
  for (const message of messages) assert.throws(() => checkGovernanceMessage(message, view), { code: 'NOT_OWNER' });
});

test('an invalid message gets its code and changes no parameter', () => {
  const chain = governed().to(1n);
  const { params } = chain;
  const cases: [number, GovernanceMessage[]][] = [
    [85, ['nothing', 'protocol_version', 'upgrade_height', 'constructor'].map((name) => set(name, 3n))],
    [250, ['', '-1', '01', '1.5', '0x10', ' 1', '101'].map((value) => set('proposer_percentage_of_fees', value))],
    [250, [DEFAULT_OWNER, DAO, '0'.repeat(40), other.hex.toUpperCase(), '7'].map((value) => set('acl_owner', value))],
    [250, [`${app.hex},${app.hex}`, `${app.hex},`, 'x'].map((value) => set('fisherman_allow_list', value))],
    [250, [set('message_change_parameter_fee', 1_000_001n)]],
    [250, [set('blocks_per_session', 0n), set('validator_minimum_stake', 0n)]],
    [251, [set('blocks_per_session', 5n), set('blocks_per_session', 3_000n), set('session_grace', 2n)]],
    [251, [set('proofs_per_block', 1n), set('proof_missing_penalty', 0n), set('proof_window_close_offset', 500n)]],
    [251, [set('servicer_unstaking_blocks', 9n), set('validator_unstaking_blocks', 7n)]],
    [251, [set('validator_max_evidence_age_in_blocks', 3_000n), set('app_max_pause_blocks', 3n)]],
    [252, [upgrade(2, 100n), upgrade(0, 100n)]],
    [253, [upgrade(3, 101n), upgrade(3, 1n), upgrade(3, 0n), feature('x', true, 0n), feature('x', true, 105n)]],
    [254, [feature('burn_fees', false, 100n)]],
    [255, [spend(STAKE)]],
  ];
  for (const [code, messages] of cases)
    assert.deepEqual(
      chain.do(...messages),
      messages.map(() => code),
      `code ${code}`,
    );
  assert.equal(chain.params, params);
});

test('two changes in one block cannot together break a condition', () => {
  assert.deepEqual(governed().do(set('app_max_pause_blocks', 10n), set('app_minimum_pause_blocks', 11n)), [0, 251]);
});

test('sessions shrink only after the claim window has, and never under a pending upgrade', () => {
  const chain = governed();
  assert.deepEqual(chain.do(set('claim_window_close_offset', 1n), set('blocks_per_session', 3n)), [0, 251]);
  assert.deepEqual(
    chain.to(10n).do(upgrade(3, 30n), set('blocks_per_session', 3n), set('blocks_per_session', 5n)),
    [0, 251, 0],
  );
  assert.deepEqual(
    chain.do(upgrade(3, 0n), set('blocks_per_session', 3n), upgrade(3, 30n), upgrade(3, 29n)),
    [0, 0, 253, 0],
  );
  const { height, blocks, number } = [...chain.to(27n).source.state.sessions.values()].at(-1)!;
  assert.deepEqual([height, blocks, number], [26n, 3n, 4n]);
});

test('a change drops the pending transactions that it makes invalid, and makes room for new evidence', () => {
  const chain = governed().to(1n);
  const mempool = new TestMempool({ max_transactions: 9, max_bytes: 10_000, max_per_sender: 9 });
  const evidence = (maxAge: bigint) => prepareTransaction(doubleSign(validator, 1n, maxAge));
  const payment = chain.sign(transfer, other);
  for (const one of [evidence(chain.rules.maxEvidenceAge), payment]) mempool.add(one, 0n, 0n, true);
  assert.equal(dropOutdated(mempool.real, chain.rules, 2n).count, 0);
  assert.deepEqual(chain.do(set('validator_max_evidence_age_in_blocks', 5n)), [0]);
  dropOutdated(mempool.real, chain.rules, 3n);
  assert.deepEqual(mempool.page(0, 9), [payment]);
  mempool.checkRoom(evidence(5n));
});

test('the DAO pool transfers and burns', () => {
  const chain = governed({ message_dao_treasury_fee: '0' });
  const [supply, before] = [chain.supply, chain.balance(app)];
  assert.deepEqual(chain.do(spend(3_000n, app.address), spend(2_001n), spend(2_000n)), [0, 255, 0]);
  assert.deepEqual([chain.pool(POOL_DAO), chain.balance(app) - before, supply - chain.supply], [0n, 3_000n, 2_000n]);
  assert.throws(() => chain.do(spend(1n, POOL_DAO)), { code: 'TX_RECIPIENT_POOL' });
});

test('a feature switches at its height, and a pending switch can be replaced or cancelled', () => {
  const chain = governed();
  const burned = (): bigint => {
    const { supply } = chain;
    chain.do(transfer);
    return supply - chain.supply;
  };
  assert.deepEqual(chain.do(feature('burn_fees', true, 20n), feature('burn_fees', true, 10n)), [0, 0]);
  chain.to(8n);
  assert.deepEqual([burned(), burned()], [0n, 9_000n]);
  assert.deepEqual(chain.do(feature('burn_fees', false, 20n), feature('burn_fees', false, 0n)), [0, 0]);
  assert.deepEqual(readFeature(chain.to(20n).params, 'burn_fees'), {
    name: 'burn_fees',
    isEnabled: true,
    switchHeight: null,
  });
  chain.do(feature('burn_fees', false, 30n));
  chain.to(28n);
  assert.deepEqual([burned(), burned()], [9_000n, 0n]);
});

test('a node halts before the first version or feature that it lacks, unless that is cancelled', () => {
  const chain = governed();
  const needs = (height: bigint) => findHaltReason(chain.params, height, { relaysFrom: null })?.data.needs;
  chain.do(upgrade(98, 20n), upgrade(99, 30n), feature('constructor', true, 20n), feature('burn_fees', true, 10n));
  assert.deepEqual(pendingUpgrade(chain.params), { version: 99, height: 30n });
  assert.deepEqual([needs(19n), needs(20n)], [undefined, 'feature constructor']);
  chain.do(feature('constructor', false, 20n));
  assert.deepEqual([needs(29n), needs(30n)], [undefined, 'protocol version 99']);
  // The state of a later snapshot has the version in force.
  assert.equal(findHaltReason(chain.to(31n).params, 32n, { relaysFrom: null })?.code, 'UPGRADE_NEEDED');
  assert.equal(pendingUpgrade(chain.params), null);
});

for (const version of [2, 3, 4]) {
  test(`skip_upgrades cancels all that is scheduled for its heights, and nothing else (version ${version})`, () => {
    const schedule = { relaysFrom: null, skipUpgrades: [40, 10, 30] };
    const chain = governed({}, version, schedule.skipUpgrades);
    const needs = (height: bigint) => findHaltReason(chain.params, height, schedule)?.data.needs;
    chain.do(upgrade(99, 30n), feature('burn_fee', true, 30n), feature('burn_fees', true, 20n));
    assert.deepEqual(storedSkips(chain.to(22n).params), [], 'nothing was scheduled for height 10');
    chain.do(feature('burn_fees', false, 40n), feature('later', true, 50n));
    assert.equal(needs(30n), undefined);
    assert.match(findHaltReason(chain.params, 30n, { relaysFrom: null })!.message, /add 30 to skip_upgrades/);

    const { params } = chain.to(42n);
    assert.deepEqual([protocolVersion(params), pendingUpgrade(params), storedSkips(params)], [version, null, [30, 40]]);
    assert.deepEqual(readFeature(params, 'burn_fee'), { name: 'burn_fee', isEnabled: false, switchHeight: null });
    assert.deepEqual(readFeature(params, 'burn_fees'), { name: 'burn_fees', isEnabled: true, switchHeight: null });
    assert.deepEqual([needs(49n), needs(50n)], [undefined, 'feature later']);
    assert.deepEqual(chain.do(set('skip_upgrades', '50')), [85], 'it is not a parameter');
  });
}

test('version 2 adds governance and stricter checks, and accepts evidence that outlives the transaction window', () => {
  const params = { validator_max_evidence_age_in_blocks: '100' };
  const [older, newer] = [governed(params, 1).to(1n), governed(params).to(1n)];
  assert.throws(() => older.do(set('message_send_fee', 1n)), { code: 'TX_UNKNOWN_MESSAGE' });
  const stake = { ...stakeOf(other, STAKE), actorType: ACTOR_APP, serviceUrl: 'a\u001b' };
  assert.deepEqual(older.do(stake), [0]);
  assert.throws(() => newer.do(stake), { code: 'TX_SERVICE_URL_INVALID' });
  const transactions = [prepareTransaction(doubleSign(validator, 1n, 100n))];
  assert.throws(() => older.next({ transactions }), { code: 'TX_TOO_FAR' });
  assert.equal(newer.next({ transactions })[0]!.code, 0);
});

/** Any integer parameter, at an end of its range or at a small value. */
const anyChange = fc
  .tuple(
    fc.constantFrom(...PARAM_SPECS.values()),
    fc.constantFrom(...[...PARAM_SPECS.values()].filter(({ applies }) => applies === 'session')),
    fc.boolean(),
    fc.bigInt(-2n, 30n),
  )
  .map(([any, ofSession, isOfSession, value]) => {
    const { name, type } = isOfSession ? ofSession : any;
    if (type.kind !== 'integer') return set(name, '');
    return set(name, value === -2n ? type.max : value === -1n ? type.min : value);
  });

test('whatever governance changes, the chain continues and an open claim is paid on the terms of its session', async () => {
  const changes = fc.array(fc.array(anyChange, { maxLength: 3 }), { minLength: 40, maxLength: 40 });
  const property = fc.property(changes, (blocks) => {
    const chain = governed({ proof_request_probability_ppm: '1000000', proposer_percentage_of_fees: '0' }).to(1n);
    const { supply } = chain;
    const served = chain.served(servicer, [5n]);
    const session = () => chain.source.state.sessions.get(0n)!;
    const rules = sessionRules(session(), chain.rules.relays!);
    const { claimClose, proofClose } = sessionWindows(session(), rules.offsets);
    for (const messages of blocks) {
      const height = chain.height + 1n;
      const own: Message[] = [];
      if (height === claimClose) own.push(claimOf(served, servicer));
      if (height === proofClose) {
        assert.ok(needsProof(210n, computeDraw({ ...served.claimId, root: served.root }, session().proofSeed), rules));
        own.push(served.prove(session().proofSeed, servicer));
      }
      assert.deepEqual(
        chain.do(...own, ...messages).slice(0, own.length),
        own.map(() => 0),
      );
      assert.equal(chain.supply, supply);
    }
    assert.equal(chain.actor(ACTOR_SERVICER, servicer)!.stakedAmount, STAKE, 'the servicer was not fined');
    // A raised minimum stake can unstake the application, which is then paid out.
    assert.equal(chain.actor(ACTOR_APP, app)?.stakedAmount ?? STAKE - 210n, STAKE - 210n);
    assert.deepEqual(chain.do(set('acl_owner', other.hex)), [0]);
  });
  await fc.assert(property, { seed: 35, numRuns: 8 });
});
