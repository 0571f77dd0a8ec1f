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
const say: Reporter = (text) => void process.stderr.write(`${text}\n`);
const [nodes, slots] = [Number(flags.nodes), Number(flags.slots)];
const faults = { blows: Number(flags.blows), seed: Number(flags.seed) };

/** Each returns the violated guarantees. */
const SCENARIOS: Readonly<Record<string, (directory: string) => Promise<string[]>>> = {
  turns: (directory) => runLeaderScheduleTest(directory, { nodes, slots, isLine: flags.line }, say),
  blows: (directory) => runCrashTest(directory, faults, say),
  sync: (directory) => runSyncTest(directory, faults, say),
};

const [name = ''] = positionals;
const scenario = Object.hasOwn(SCENARIOS, name) ? SCENARIOS[name] : undefined;
if (scenario === undefined) throw new Error(`name one of these trials: ${Object.keys(SCENARIOS).join(', ')}`);
say(`seed ${flags.seed}`);
const directory = mkdtempSync(join(tmpdir(), 'potoroo-byron-'));
const broken = await scenario(directory);
for (const what of broken) say(what);
say(broken.length === 0 ? 'all held' : `see ${directory}`);
if (broken.length === 0) rmSync(directory, { recursive: true, force: true });
process.exit(broken.length === 0 ? 0 : 1);
