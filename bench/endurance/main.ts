/** Runs a network under load for an hour or a number of blocks, and fails if anything grows without a stated limit. */

import { collectSamples, LONG_RUN_OPTIONS } from '../long-run/run.ts';
import { writeResult } from '../support/measure.ts';
import { parseOptions } from '../support/options.ts';
import { formatReport } from './markdown.ts';
import { runEndurance } from './run.ts';
import { progressOf, type Sample, type Settings } from './sample.ts';
import { judge } from './verdict.ts';

/** In a shorter run, caches are still filling in the second half. */
const COMPLETE_SECONDS = 3_600;
const COMPLETE_BLOCKS = 100_000;
const PROGRESS_SECONDS = 60;

const seeksLeaks = process.argv.some((argument) => /^--blocks(=|$)/.test(argument));
const { out, from, ...settings } = parseOptions(
  {
    ...LONG_RUN_OPTIONS,
    /** The block interval in ms. */
    interval: 200,
    blocks: 0,
    ...(seeksLeaks && { validators: 1, interval: 1 }),
  },
  seeksLeaks ? [] : ['blocks'],
);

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

function nameOf({ blocks }: Settings): string {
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

const record = (file: string, stop: AbortController) => runEndurance(settings, file, stop, printProgress);
process.exitCode = conclude(await collectSamples<Sample>(nameOf(settings), { out, from }, record));
