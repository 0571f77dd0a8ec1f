/**
 * Runs compiled test files, and prints the slowest ones.
 *
 * - `npm test` runs every file that no scenario of test/e2e/scenarios.ts selects.
 * - `npm test -- PART…` runs every file whose path contains one of the parts, for example `runtime/supervisor`.
 * - `--scenario NAME [PART…]` runs the files of one scenario. `npm run test:e2e` calls it.
 * - `--reverse` runs the tests of each file in reverse order, and each file in its own process.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { scenarioOfFile } from '../dist/test/e2e/scenarios.js';
import { withoutExtraCertificates } from '../dist/test/support/environment.js';
import { shareProcesses } from './test/shared-processes.mjs';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const dist = join(root, 'dist');
const flags = { scenario: { type: 'string' }, reverse: { type: 'boolean' } };
const { values, positionals: parts } = parseArgs({ allowPositionals: true, options: flags });

/**
 * These networks saturate all cores, so they run one at a time. Running two at once is slower, because timed-out rounds
 * add work.
 */
const BUSY = 'test/cluster';
/** These tests run whole nodes but are idle half of the time, so three run at once. */
const CALM = 'test/node';

/** Fewer of a scenario's slow files share a process, so that all cores have work until the end. */
const FILES_PER_PROCESS = values.scenario === undefined ? 30 : 4;

/** The slowest file takes five minutes on a busy machine. A file that reaches this limit is hanging. */
const TIMEOUT_MS = 900_000;
const SLOWEST_FILES = 10;

const scratch = mkdtempSync(join(tmpdir(), 'potoroo-test-'));
process.once('exit', () => rmSync(scratch, { recursive: true, force: true }));
/** The duration and the path of each file that has run. */
const times = [];

/** The path of a compiled file's source, from the root. */
const sourceOf = (file) => relative(dist, resolve(root, file)).replaceAll('\\', '/').replace(/\.js$/, '.ts');

function isSelected(file) {
  const source = sourceOf(file);
  const isInScenario = scenarioOfFile(source)?.name === values.scenario;
  if (parts.length === 0) return isInScenario;
  const matches = parts.some((part) => source.includes(part) || relative(root, file).includes(part));
  return matches && (isInScenario || values.scenario === undefined);
}

async function run(files, concurrency) {
  if (files.length === 0) return 0;
  const timesFile = join(scratch, 'times');
  writeFileSync(timesFile, '');
  const parameters = [
    '--test',
    '--test-reporter=spec',
    '--test-reporter-destination=stdout',
    `--test-reporter=${new URL('test/file-times.mjs', import.meta.url)}`,
    `--test-reporter-destination=${timesFile}`,
    `--test-concurrency=${concurrency}`,
    `--test-timeout=${TIMEOUT_MS}`,
    // Source maps would add half a minute to a full run, so only filtered runs use them.
    ...(parts.length > 0 ? ['--enable-source-maps'] : []),
    ...(values.reverse ? [`--import=${pathToFileURL(join(dist, 'test/support/reverse-order.js'))}`] : []),
    ...files,
  ];
  const options = { cwd: root, env: withoutExtraCertificates(), stdio: 'inherit' };
  const [code] = await once(spawn(process.execPath, parameters, options), 'exit');
  for (const [, ms, file] of readFileSync(timesFile, 'utf8').matchAll(/^(\d+) (.*)$/gm)) times.push([Number(ms), file]);
  return code ?? 1;
}

function printSlowest() {
  if (times.length < 2) return;
  console.log('\nSlowest files:');
  for (const [ms, file] of times.sort(([a], [b]) => b - a).slice(0, SLOWEST_FILES)) {
    console.log(`${(ms / 1_000).toFixed(1).padStart(7)} s  ${sourceOf(file).replace(/\.ts$/, '')}`);
  }
}

const files = readdirSync(dist, { recursive: true })
  .filter((name) => name.endsWith('.test.js'))
  .map((name) => join(dist, name))
  .filter(isSelected)
  .sort();
if (files.length === 0) {
  console.error(`No test file matches ${process.argv.slice(2).join(' ')}`);
  process.exit(2);
}
const directoryOf = (file) => dirname(sourceOf(file));
const inDirectory = (directory) => files.filter((file) => directoryOf(file) === directory);
const others = files.filter((file) => ![BUSY, CALM].includes(directoryOf(file)));
const processes = values.reverse ? others : shareProcesses(dist, others, scratch, FILES_PER_PROCESS);
const codes = [
  // Two more than the core count, because many tests wait for a process to start or a peer to time out.
  await run(processes, availableParallelism() + 2),
  await run(inDirectory(BUSY), 1),
  await run(inDirectory(CALM), 3),
];
printSlowest();
process.exit(codes.find((code) => code !== 0) ?? 0);
