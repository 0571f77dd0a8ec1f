/** The end of a run's output: the slowest files, and the commands that repeat the failures. */
import { resolve } from 'node:path';

const SLOWEST_FILES = 10;

const resultOf = (results, path) => results.find((result) => resolve(result.path) === resolve(path));

/** @param results from file-results.mjs */
export function printSlowest(files, results) {
  if (files.length < 2) return;
  const times = files.map((file) => [resultOf(results, file)?.ms ?? 0, file]);
  console.log('\nSlowest files:');
  for (const [ms, file] of times.sort(([a], [b]) => b - a).slice(0, SLOWEST_FILES)) {
    console.log(`${(ms / 1_000).toFixed(1).padStart(7)} s  ${file}`);
  }
}

/** The arguments of each command that repeats a failure of this process. */
function findFailures({ path, files }, results) {
  // A file has no result if its process ended first.
  const failed = files.filter((file) => resultOf(results, file)?.hasFailed ?? true);
  // A process can also fail after its tests have passed, and then any of its files may be the cause.
  return failed.length === 0 && resultOf(results, path)?.hasFailed ? [files.join(' ')] : failed;
}

/** Returns whether anything failed. */
export function printFailures(processes, results, isReversed) {
  const failures = processes.flatMap((each) => findFailures(each, results));
  const seed = process.env.SEED === undefined ? '' : `SEED=${process.env.SEED} `;
  if (failures.length > 0) console.log('\nThese files failed or did not finish. To repeat them:');
  for (const files of failures) console.log(`  ${seed}npm test -- ${isReversed ? '--reverse ' : ''}${files}`);
  return failures.length > 0;
}
