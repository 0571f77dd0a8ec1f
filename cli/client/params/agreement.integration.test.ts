import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { checkGovernanceMessage } from '#actors/pocket/utility/core/ledger/governance/messages.ts';
import { ledgerRules } from '#actors/pocket/utility/core/ledger/rules.ts';
import { changeOf, genesisText, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { findUngovernable } from '#chain/governance/param-checks.ts';
import { PARAM_RULES } from '#chain/governance/param-rules.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { sessionParams } from '#chain/relays/session-rules.ts';
import { devnetGenesis, newDevnetKey } from '#config/devnet.ts';
import { networkParams } from '#config/network-params.ts';
import { CodedError } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { describeChanges } from './describe-changes.ts';

const [validator, owner] = testKeys(1, 2);
const IBC = { features: ['ibc'], max_block_bytes: 4_000_000 };
/** Short periods, so that small values reach both sides of every rule. */
const SHORT = {
  blocks_per_session: 4,
  session_grace: 1,
  claim_window_open_offset: 1,
  claim_window_close_offset: 2,
  proof_window_close_offset: 3,
  claims_per_block: 5,
  proofs_per_block: 9,
  proof_requirement_threshold: 5,
  proof_missing_penalty: 30,
  validator_unstaking_blocks: 20,
  app_unstaking_blocks: 66,
  servicer_unstaking_blocks: 67,
};

/** The parameters with which the ledger starts. */
function start(version: number, params: object, rest: object = {}): Params {
  const entries = { protocol_version: version, relays_from_height: 0, params: { acl_owner: owner.hex, ...params } };
  return ledgerRules(parseGenesis(genesisText([validator], [], { ...entries, ...rest }))).params;
}

function orNull<T>(run: () => T): T | null {
  try {
    return run();
  } catch (error) {
    if (error instanceof CodedError) return null;
    throw error;
  }
}

function canSet(params: Params, name: string, value: string): boolean {
  const session = { height: 0n, blocks: BigInt(params.get('blocks_per_session')!), params: sessionParams(params) };
  const view = { params, height: 1n, sessions: [session as never], daoBalance: 0n, electorate: () => assert.fail() };
  return orNull(() => checkGovernanceMessage(changeOf(name, value, owner), view)) !== null;
}

/** Both sides of each bound and of each rule. */
function* boundaryChanges(): Generator<[name: string, value: string]> {
  for (const name of [...PARAM_SPECS.keys()].sort()) {
    const { type, genesisType } = PARAM_SPECS.get(name)!;
    if (type.kind !== 'integer' || genesisType.kind !== 'integer') continue;
    const bounds = [type, genesisType].flatMap(({ min, max }) => [min - 1n, min, max, max + 1n]);
    const isInRule = PARAM_RULES.some(({ names }) => names.includes(name));
    const small = isInRule ? [2, 3, 4, 5, 7, 8, 9, 10, 11, 14, 15, 20, 21, 51, 52, 53, 55, 56, 672, 673] : [];
    for (const value of new Set([...bounds, ...small].map(String))) yield [name, value];
  }
}

/** Asserts that all agree on the parameters of a version, and returns a hash of the verdicts. */
function agreedVerdicts(version: number): string {
  const params = start(version, SHORT, IBC);
  const verdicts = createHash('sha256');
  for (const [name, value] of boundaryChanges()) {
    if (!params.has(name)) continue;
    const started = orNull(() => start(version, { ...SHORT, [name]: value }, IBC));
    const isAccepted = canSet(params, name, value);
    const forecast = describeChanges([{ name, value }], { params, blockIntervalMs: 500 }).join();
    assert.equal(started !== null && findUngovernable(started).length === 0, isAccepted, `${name} ${value}`);
    assert.equal(!/cannot be |would fail/.test(forecast), isAccepted, forecast);
    verdicts.update(`${name} ${value} ${started !== null} ${isAccepted}\n`);
  }
  return verdicts.digest('hex');
}

test('the start, the warnings, governance and the forecast agree on every value, and the verdicts never change', () => {
  agreedVerdicts(LATEST_VERSION);
  // Recorded with release 0.7.0. A different verdict would split a network.
  assert.equal(agreedVerdicts(5), 'dc6b1147f884bcab679731e3455b9b0c786ef6dd1d487cc1e4d2d09b7825fe9e');
});

test('whatever governance reaches is a valid genesis, so a chain can always restart from its state', async () => {
  const change = fc.tuple(fc.constantFrom(...Object.keys(SHORT)), fc.nat(70).map(String));
  const property = fc.property(
    fc.integer({ min: 2, max: LATEST_VERSION }),
    fc.array(change, { minLength: 20 }),
    (version, changes) => {
      const params = new Map(start(version, SHORT));
      for (const [name, value] of changes) if (canSet(params, name, value)) params.set(name, value);
      const reached = Object.fromEntries(Object.keys(SHORT).map((name) => [name, params.get(name)]));
      assert.deepEqual(findUngovernable(start(version, reached)), []);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test('governance could set every value of a new network, at any pace, and of a local one', () => {
  const { publicKey } = newDevnetKey();
  const validators = [{ publicKey, serviceUrl: 'localhost:1' }];
  const relays = { services: ['0001'], application: publicKey, servicers: validators };
  const choices: Record<string, string>[] = [
    {},
    { validator_unstaking_blocks: '1' },
    ...['2', '3', '10'].map((blocks) => ({ blocks_per_session: blocks })),
  ];
  for (let version = 1; version <= LATEST_VERSION; version++) {
    for (const blockIntervalMs of [1, 100, 500, 6_000, 3_600_000]) {
      for (const chosen of choices)
        assert.deepEqual(findUngovernable(start(version, networkParams(version, { blockIntervalMs, chosen }))), []);
    }
    const plan = {
      chainId: 'local',
      version,
      validators,
      relays,
      funded: [],
      owner: version > 1 ? owner.hex : undefined,
    };
    assert.deepEqual(findUngovernable(parseGenesis(devnetGenesis(plan)).params), []);
  }
});

test('a broken rule names each of its parameters with its value', () => {
  for (const { names, statement } of PARAM_RULES)
    assert.deepEqual(statement.match(/\w+_\w+/g)!.sort(), [...names].sort());
  assert.throws(() => start(5, { ...networkParams(5), blocks_per_session: 10 }), {
    message:
      /blocks_per_session \(10 blocks\) must exceed claim_window_open_offset \(60 blocks\) \+ \w+ \(960 blocks\)/,
  });
});
