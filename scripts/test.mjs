/**
 * Runs compiled test files. A file that needs a database or a child process, or that runs for long, is named
 * *.integration.test.ts.
 *
 * - `npm test` runs all other files.
 * - `npm test -- PART…` runs every file of either tier whose path contains one of the parts, for example `runtime/io`.
 * - `--integration` runs the integration tests outside the directories that have a scenario of their own.
 * - `--integration PART…` runs the integration tests that match, also in those directories.
 * - `--every-node` runs the files that have the line `// @every-node: REASON`, from any tier and directory.
 * - `--reverse` runs the tests of each file in reverse order, and each file in its own process.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { withoutExtraCertificates } from '../dist/test/support/environment.js';
import { printFailures, printSlowest } from './test/report.mjs';
import { isForEveryNode, isSelected, SUITES, suiteOf } from './test/select.mjs';
import { ownProcess, shareProcesses } from './test/shared-processes.mjs';

const flags = { integration: { type: 'boolean' }, 'every-node': { type: 'boolean' }, reverse: { type: 'boolean' } };
const { values, positionals: parts } = parseArgs({ allowPositionals: true, options: flags });

/** The slowest process takes five minutes on a busy machine. One that reaches this limit is hanging. */
const TIMEOUT_MS = 900_000;

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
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
    // Source maps would add half a minute to a whole tier.
    ...(parts.length > 0 && !values.integration ? ['--enable-source-maps'] : []),
    ...(values.reverse ? [`--import=${new URL('../dist/test/support/reverse-order.js', import.meta.url)}`] : []),
    ...processes.map(({ path }) => path),
  ];
  const options = { env: withoutExtraCertificates(), stdio: 'inherit' };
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

const files = readdirSync('dist', { recursive: true })
  .filter((name) => name.endsWith('.test.js'))
  .map((name) => name.replaceAll('\\', '/').replace(/\.js$/, '.ts'))
  .filter((file) => (values['every-node'] ? isForEveryNode(file) : isSelected(file, parts, values.integration)))
  .sort();
if (files.length === 0) {
  console.error(`No test file matches ${process.argv.slice(2).join(' ')}`);
  process.exit(2);
}
const batches = planBatches(files);
const results = [];
for (const batch of batches) results.push(...(await run(batch)));
printSlowest(files, results);
const processes = batches.flatMap((batch) => batch.processes);
if (printFailures(processes, results, values.reverse)) process.exitCode = 1;
