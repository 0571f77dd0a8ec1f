/**
 * `npm run test:e2e -- byron-schedule -- [--nodes 7] [--slots 520] [--line]`
 * `npm run test:e2e -- byron-crashes -- [--blows 50] [--seed S]`
 * `npm run test:e2e -- byron-sync -- [--blows 50] [--seed S]`
 *
 * Byron scenarios that are too slow for `npm test`. Each one's file says what it checks.
 */
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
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
const directory = mkdtempSync(join(tmpdir(), 'potoroo-byron-'));
const violations = await scenario(directory);
for (const what of violations) report(what);
report(violations.length === 0 ? 'passed' : `see ${directory}`);
if (violations.length === 0) rmSync(directory, { recursive: true, force: true });
process.exit(violations.length === 0 ? 0 : 1);
