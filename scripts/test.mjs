/**
 * Runs test files from their sources. A file that needs a database or a child process, or that runs for long, is named
 * *.integration.test.ts.
 *
 * - `npm test` runs all other files.
 * - `npm test -- PART…` runs every file of either tier whose path contains one of the parts, for example `runtime/io`.
 * - `--integration` runs the integration tests outside the directories that have a scenario of their own.
 * - `--integration PART…` runs the integration tests that match, also in those directories.
 * - `--prepare`, which `npm test` passes, first installs and builds what the files need.
 * - `--reverse` runs the tests of each file in reverse order, and each file in its own process.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { printFailures, printSlowest } from './test/report.mjs';
import { isSelected, listTestFiles, needsProduct, SUITES, suiteOf } from './test/select.mjs';
import { ownProcess, shareProcesses } from './test/shared-processes.mjs';

const flags = { integration: { type: 'boolean' }, prepare: { type: 'boolean' }, reverse: { type: 'boolean' } };
const { values, positionals: parts } = parseArgs({ allowPositionals: true, options: flags });

/** The slowest process takes five minutes on a busy machine. One that reaches this limit is hanging. */
const TIMEOUT_MS = 900_000;

process.chdir(join(import.meta.dirname, '..'));
/** Without it, each process and thread would strip the types of its modules again. */
const { NODE_COMPILE_CACHE = join(process.cwd(), 'dist/compile-cache') } = process.env;
const scratch = mkdtempSync(join(tmpdir(), 'potoroo-test-'));
process.once('exit', () => rmSync(scratch, { recursive: true, force: true }));

/** Returns the lines of test/file-results.mjs, and sets the exit code after a failure. */
async function run({ processes, concurrency }) {
  if (processes.length === 0) return [];
  const resultsFile = join(scratch, 'results');
  writeFileSync(resultsFile, '');
  const parameters = [
    '--test',
    '--test-reporter=spec',
    '--test-reporter-destination=stdout',
    `--test-reporter=${new URL('test/file-results.mjs', import.meta.url)}`,
    `--test-reporter-destination=${resultsFile}`,
    `--test-concurrency=${concurrency}`,
    `--test-timeout=${TIMEOUT_MS}`,
    ...(values.reverse ? [`--import=${new URL('../test/support/reverse-order.ts', import.meta.url)}`] : []),
    ...processes.map(({ path }) => path),
  ];
  const options = { env: { ...process.env, NODE_COMPILE_CACHE }, stdio: 'inherit' };
  const [code] = await once(spawn(process.execPath, parameters, options), 'exit');
  if (code !== 0) process.exitCode = 1;
  return readFileSync(resultsFile, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
}

/** The groups of processes that run one after another. */
function planBatches(files) {
  const modules = files.filter((file) => suiteOf(file) === undefined);
  return [
    {
      processes: values.reverse ? modules.map(ownProcess) : shareProcesses(modules, scratch),
      // Two more than the core count, because many tests wait for a process to start or a peer to time out.
      concurrency: availableParallelism() + 2,
    },
    ...Object.entries(SUITES).map(([directory, concurrency]) => ({
      processes: files.filter((file) => suiteOf(file) === directory).map(ownProcess),
      concurrency,
    })),
  ];
}

const files = listTestFiles().filter((file) => isSelected(file, parts, values.integration));
if (files.length === 0) {
  console.error(`No test file matches ${process.argv.slice(2).join(' ')}`);
  process.exit(2);
}
if (values.prepare) {
  const needed = files.some(needsProduct) ? ['product', 'tests'] : ['kernels'];
  if (spawnSync(process.execPath, ['scripts/prepare.mjs', ...needed], { stdio: 'inherit' }).status !== 0)
    process.exit(1);
}
const batches = planBatches(files);
const results = [];
for (const batch of batches) results.push(...(await run(batch)));
printSlowest(files, results);
const processes = batches.flatMap((batch) => batch.processes);
if (printFailures(processes, results, values.reverse)) process.exitCode = 1;
