/**
 * `npm run test:e2e -- byron-schedule -- [--nodes 7] [--slots 520] [--line]`
 * `npm run test:e2e -- byron-crashes -- [--blows 50] [--seed S]`
 * `npm run test:e2e -- byron-sync -- [--blows 50] [--seed S]`
 *
 * Byron scenarios that are too slow for `npm test`. Each one's file says what it checks.
 */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { runScenario } from '#test/support/scenario.ts';
import { runCrashTest } from './crashes.ts';
import { runLeaderScheduleTest } from './leader-schedule.ts';
import type { Reporter } from './network.ts';
import { runSyncTest } from './sync.ts';

/** Keeps seeds short enough to retype. */
const SEEDS = 1_000_000;

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    nodes: { type: 'string', default: '3' },
    slots: { type: 'string', default: '520' },
    blows: { type: 'string', default: '50' },
    seed: { type: 'string', default: String(randomInt(SEEDS)) },
    line: { type: 'boolean', default: false },
  },
});
const report: Reporter = (text) => void process.stderr.write(`${text}\n`);
const [nodes, slots] = [Number(flags.nodes), Number(flags.slots)];
const faults = { count: Number(flags.blows), seed: Number(flags.seed) };

/** Each returns the violated guarantees. */
const SCENARIOS: Readonly<Record<string, (directory: string) => Promise<string[]>>> = {
  turns: (directory) => runLeaderScheduleTest(directory, { nodes, slots, isLine: flags.line }, report),
  blows: (directory) => runCrashTest(directory, faults, report),
  sync: (directory) => runSyncTest(directory, faults, report),
};

const [name = ''] = positionals;
const scenario = Object.hasOwn(SCENARIOS, name) ? SCENARIOS[name] : undefined;
if (scenario === undefined) throw new Error(`name one of these scenarios: ${Object.keys(SCENARIOS).join(', ')}`);
report(`seed ${flags.seed}`);
await runScenario('byron', async ({ directory }) => assert.deepEqual(await scenario(directory), []));
