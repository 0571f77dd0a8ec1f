import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UsageError } from '../kit/options.ts';
import { commandOf, parseGatewayArgs } from './args.ts';
import { emptyTally, findIdleRules, RULE_IDS } from './batch.ts';
import { CLIENT_NAMES } from './clients/clients.ts';
import { DIRECT_CLIENT_NAMES } from './direct/clients.ts';
import { SOFTWARE_NAMES } from './nodes/software.ts';
import { scenarioOf } from './scenario.ts';
import { simulate } from './simulate.ts';
import { DIALECT_NAMES } from './world/dialects.ts';
import { FAULT_NAMES } from './world/faults.ts';

const SCENARIOS = Array.from({ length: 200 }, (_, i) => scenarioOf(i + 1));

test('a seed gives the same run twice', async () => {
  const scenario = scenarioOf(1, { blockMs: 2_000, gateways: 2, faults: ['lag', 'reorg'], clients: CLIENT_NAMES });
  const traces: string[][] = [[], []];
  for (const trace of traces) await simulate(scenario, (atMs, event) => trace.push(`${atMs} ${event}`));
  assert.ok(traces[0]!.length > 500);
  assert.deepEqual(traces[0], traces[1]);
});

test('the default seeds have every chain, fault, client and software', () => {
  const drawn = SCENARIOS.flatMap(({ chain, faults, clients, software }) => [
    chain,
    ...faults,
    ...clients,
    ...software,
  ]);
  assert.deepEqual(
    new Set(drawn),
    new Set([...DIALECT_NAMES, ...FAULT_NAMES, ...CLIENT_NAMES, ...DIRECT_CLIENT_NAMES, ...SOFTWARE_NAMES]),
  );
});

test('the printed command selects the same scenario', () => {
  for (const scenario of SCENARIOS) {
    const args = parseGatewayArgs(commandOf(scenario).split(' -- ')[1]!.split(' '))!;
    assert.deepEqual(scenarioOf(args.seeds[0], args), scenario);
  }
});

test('a long run names the rules that never decided, unless it is narrowed', () => {
  const tally = { ...emptyTally(), seeds: 1_000, decisions: { [RULE_IDS[0]!]: 1 } };
  assert.deepEqual(findIdleRules({}, tally), RULE_IDS.slice(1));
  assert.deepEqual(findIdleRules({ chain: 'solana' }, tally), []);
  assert.deepEqual(findIdleRules({}, { ...tally, seeds: 200 }), []);
});

test("a seed's owners and faults decide whether it is within the guarantees' conditions", async () => {
  for (const [choices, expected] of [
    [{ profile: 'one-broken', backends: 4, faults: ['down', 'stuck', 'reorg', 'sessions'] }, true],
    [{ backends: 24, faults: ['shorter', 'restart', 'no-batches'] }, true],
    [{ backends: 3, faults: [] }, false],
    [{ backends: 24, faults: ['lag'] }, false],
    [{ backends: 24, faults: ['outage'] }, false],
  ] as const) {
    const scenario = scenarioOf(1, { profile: 'chaos', clients: [], ...choices });
    assert.equal((await simulate(scenario)).isWithinConditions, expected, JSON.stringify(choices));
  }
});

test('invalid arguments are refused', () => {
  for (const line of [
    '--faults lag,rain',
    '--backends 25',
    '--seed 1 --seeds 1..2',
    '--trace',
    '--nodes 4',
    '--software geth,lotus',
    '--software agave --chain ethereum',
    '--profile direct --chain unknown',
  ])
    assert.throws(() => parseGatewayArgs(line.split(' ')), UsageError, line);
});
