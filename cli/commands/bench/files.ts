/** The files in the directory of a run. */
import { existsSync, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { hideSecrets } from '#load/record/hide-secrets.ts';
import { decodeHistograms } from '#load/record/histogram.ts';
import { type Run, runSchema } from '#load/record/run.ts';
import { renderReport } from '#load/report/report.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { attempt } from '#runtime/util/attempt.ts';

const RECORD = 'run.json';
const REPORT = 'report.html';
/** Several times the record of a long run with many shards. */
const MAX_RECORD_BYTES = 64_000_000;
/** A report is made to be shared. */
const MODE = 0o644;

/** Creates the directory for a result. @throws BENCH_OUT_USED */
export function claimDirectory(directory: string): void {
  if ([RECORD, REPORT].some((file) => existsSync(join(directory, file))))
    throw new CodedError(
      'BENCH_OUT_USED',
      `${directory} has the result of an earlier run. Give --out another directory`,
    );
  mkdirSync(directory, { recursive: true });
}

/** @returns the path of the report */
export function writeRun(directory: string, run: Run): string {
  const shared = hideSecrets(run);
  writeFileAtomically(join(directory, RECORD), `${JSON.stringify(shared)}\n`, MODE);
  return writeReport(directory, renderReport(shared));
}

/** @returns its path */
export function writeReport(directory: string, html: string): string {
  writeFileAtomically(join(directory, REPORT), html, MODE);
  return join(directory, REPORT);
}

/** @param path a run's directory, or its record @throws BENCH_RUN_INVALID */
export function readRun(path: string): Run {
  const name = statSync(path).isDirectory() ? join(path, RECORD) : path;
  const file = { name, code: 'BENCH_RUN_INVALID', maxBytes: MAX_RECORD_BYTES };
  const { data: run, error } = runSchema.safeParse(parseJson(readText(file), file));
  const latencies = run && [...run.steps, ...run.steps.map(({ reads }) => reads), ...run.intervals];
  if (run && attempt(() => decodeHistograms(...latencies!.map(({ latency }) => latency)))) return hideSecrets(run);
  const field = error?.issues[0]?.path.join('.') ?? 'latency';
  throw new CodedError(file.code, `${name} is not a record of this version of potoroo bench: see its field "${field}"`);
}
