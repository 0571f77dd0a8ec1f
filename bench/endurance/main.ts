/** Runs a network under load for an hour or a number of blocks, and fails if anything grows without a stated limit. */

import { join } from 'node:path';
import { writeResult } from '../support/measure.ts';
import { checkFile, parseOptions, UsageError } from '../support/options.ts';
import { formatReport } from './markdown.ts';
import { runEndurance } from './run.ts';
import { progressOf, type Sample, type Settings } from './sample.ts';
import { readSamples } from './sample-file.ts';
import { judge } from './verdict.ts';

/** In a shorter run, caches are still filling in the second half. */
const COMPLETE_SECONDS = 3_600;
const COMPLETE_BLOCKS = 100_000;
const PROGRESS_SECONDS = 60;

const seeksLeaks = process.argv.some((argument) => /^--blocks(=|$)/.test(argument));
const { out, from, ...settings } = parseOptions(
  {
    seconds: 3_600,
    validators: 4,
    /** Seconds between samples. */
    every: 10,
    /** The samples of an earlier run, to report on instead of running a network. */
    from: undefined,
    crashes: false,
    /** The block interval in ms. This is about the shortest that leaves CPU time to spare on two cores. */
    interval: 200,
    blocks: 0,
    ...(seeksLeaks && { validators: 1, interval: 1 }),
  },
  seeksLeaks ? [] : ['blocks'],
);
if (settings.blocks && settings.crashes) throw new UsageError('give --blocks or --crashes, but not both');
if (from !== undefined) checkFile('from', from);

const shownProblems = new Set<string>();
let nextProgressSeconds = 0;

function printProgress({ at_s, work, problems }: Sample): void {
  const print = (text: string): void => void process.stderr.write(`${at_s.toFixed(0)} s: ${text}\n`);
  for (const { what, detail } of problems) {
    if (!shownProblems.has(what)) print(`FAULT ${what}: ${detail}`);
    shownProblems.add(what);
  }
  if (at_s < nextProgressSeconds) return;
  nextProgressSeconds += PROGRESS_SECONDS;
  const totals = Object.entries(work).map(([part, total]) => `${part} ${total}`);
  print(totals.join(', '));
}

function nameOf({ blocks, crashes }: Settings): string {
  if (crashes) return 'endurance-crashes';
  return blocks ? 'endurance-blocks' : 'endurance';
}

/** @returns the exit code */
function conclude(samples: readonly Sample[]): number {
  const recorded = samples[0]!.settings;
  const verdict = judge(samples);
  const text = formatReport(recorded, verdict);
  const isFinished = progressOf(samples.at(-1)!) >= 1;
  const isComplete = recorded.blocks ? recorded.blocks >= COMPLETE_BLOCKS : recorded.seconds >= COMPLETE_SECONDS;
  if (isFinished && isComplete) {
    writeResult(out, nameOf(recorded), { settings: recorded, ...verdict }, text);
  } else {
    process.stdout.write(text);
    process.stderr.write(`The run was ${isFinished ? 'too short' : 'interrupted'}, so it has no result.\n`);
  }
  process.stderr.write(`faults: ${verdict.faults.length}\n`);
  return isFinished && verdict.faults.length === 0 ? 0 : 1;
}

const file = from ?? join(out, `${nameOf(settings)}.jsonl`);
if (from === undefined) {
  // An interrupted run still has a report.
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop.abort());
  process.stderr.write(`samples: ${file}\n`);
  await runEndurance(settings, file, stop, printProgress);
}
const samples = readSamples<Sample>(file);
if (samples[0]?.settings === undefined) throw new UsageError(`${file} has no samples`);
process.exitCode = conclude(samples);
