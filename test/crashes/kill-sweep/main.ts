/** `npm run test:e2e -- sweep -- [--short | --points 200 --seed S] [--json] [--out FILE] [--broken] [--storage | --joins]` */

import { randomInt } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { parseArgs } from 'node:util';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { planKillPoints } from './plan.ts';
import type { Point } from './point.ts';
import { SHORT_SIGNING_PLAN, SHORT_STORAGE_PLAN } from './short-plans.ts';
import { sweepJoins } from './storage/join-sweep.ts';
import { planStoragePoints } from './storage/plan.ts';
import { type StorageResult, sweepStorage } from './storage/sweep.ts';
import { brokenSweep, type SweepOptions, type SweepResult, sweep } from './sweep.ts';

const POINTS = 200;
/** The storage sweep finds the losses of a broken disk within this many points. */
const BROKEN_POINTS = 40;
/** Seeds are short enough to type. */
const SEEDS = 1_000_000;

const { values: flags } = parseArgs({
  options: {
    /** Fixed points that reach every target, in place of random ones. */
    short: { type: 'boolean', default: false },
    points: { type: 'string' },
    seed: { type: 'string' },
    /** For the signing sweep. Before version 6, round 0 has a PRECOMMIT step. */
    'protocol-version': { type: 'string', default: String(LATEST_VERSION) },
    json: { type: 'boolean', default: false },
    /** File for the result. */
    out: { type: 'string' },
    /** Breaks the validator on purpose, and succeeds if the checker catches it. */
    broken: { type: 'boolean', default: false },
    /** Kills in the journal, the commit, the indexer and pruning instead of signing. */
    storage: { type: 'boolean', default: false },
    /** Kills new nodes as they import genesis or restore a snapshot. Its points are fixed. */
    joins: { type: 'boolean', default: false },
  },
});

const seed = flags.seed === undefined ? randomInt(SEEDS) : Number(flags.seed);
const points = flags.points === undefined ? (flags.broken ? BROKEN_POINTS : POINTS) : Number(flags.points);
const progress = (text: string): void => {
  process.stderr.write(`${text}\n`);
};
if (!flags.short) progress(`seed ${seed}`);

/** On Ctrl-C, the statements so far are checked. The sweep is incomplete, so the exit code is 1. */
const interrupt = new AbortController();
process.once('SIGINT', () => interrupt.abort());

function choosePlan(): readonly Point[] {
  if (flags.short) return flags.storage ? SHORT_STORAGE_PLAN : SHORT_SIGNING_PLAN;
  return flags.storage ? planStoragePoints(points, seed) : planKillPoints(points, seed);
}

async function runSweep(options: SweepOptions) {
  if (flags.joins) return sweepJoins(options);
  if (flags.storage) return sweepStorage(options, flags.broken);
  return flags.broken ? brokenSweep() : sweep(options, Number(flags['protocol-version']));
}

async function run(): Promise<boolean> {
  const options = { plan: choosePlan(), progress, stop: interrupt.signal };
  const result = await runSweep(options);
  const machine = `${cpus().length} × ${cpus()[0]?.model ?? 'unknown'}, Node ${process.version}`;
  const report = { date: new Date().toISOString().slice(0, 10), machine, ...(!flags.short && { seed }), ...result };
  if (flags.out !== undefined) writeFileSync(flags.out, `${JSON.stringify(report, null, 2)}\n`);
  process.stdout.write(`${JSON.stringify(report, null, flags.json ? 0 : 2)}\n`);
  if ('faults' in result) return flags.broken ? (result as StorageResult).lost > 0 : result.faults.length === 0;
  return 'caught' in result ? result.caught : isClean(result);
}

function isClean({ points, reached, observed }: SweepResult): boolean {
  const { contradictions, unproven, missed } = observed;
  return contradictions.length === 0 && reached === points && unproven === 0 && missed === 0;
}

process.exit((await run()) ? 0 : 1);
