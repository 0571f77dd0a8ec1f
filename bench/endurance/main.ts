/** Runs a network for an hour under a mixed load, and fails if anything grows without a stated limit. */

import { collectSamples, LONG_RUN_OPTIONS } from '../long-run/run.ts';
import { writeResult } from '../support/measure.ts';
import { parseOptions } from '../support/options.ts';
import { formatReport } from './markdown.ts';
import { runEndurance } from './run.ts';
import type { Sample } from './sample.ts';
import { judge } from './verdict.ts';

/** In a shorter run, caches are still filling in the second half. */
const COMPLETE_SECONDS = 3_600;
const PROGRESS_SECONDS = 60;

const { out, from, ...settings } = parseOptions({
  ...LONG_RUN_OPTIONS,
  /** The block interval in ms. */
  interval: 200,
});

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

/** @returns the exit code */
function conclude(samples: readonly Sample[]): number {
  const recorded = samples[0]!.settings;
  const verdict = judge(samples);
  const text = formatReport(recorded, verdict);
  const isFinished = verdict.length_s >= recorded.seconds;
  if (isFinished && recorded.seconds >= COMPLETE_SECONDS) {
    writeResult(out, 'endurance', { settings: recorded, ...verdict }, text);
  } else {
    process.stdout.write(text);
    process.stderr.write(`The run was ${isFinished ? 'shorter than an hour' : 'interrupted'}, so it has no result.\n`);
  }
  process.stderr.write(`faults: ${verdict.faults.length}\n`);
  return isFinished && verdict.faults.length === 0 ? 0 : 1;
}

const record = (file: string, stop: AbortController) => runEndurance(settings, file, stop, printProgress);
process.exitCode = conclude(await collectSamples<Sample>('endurance', { out, from }, record));
