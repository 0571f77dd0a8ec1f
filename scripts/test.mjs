/**
 * Runs the tests. Without parameters: all of them, unit tests first, then those with whole nodes. With
 * parameters: the compiled test files whose path contains one of them, e.g. `npm test -- runtime/supervisor`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const filters = process.argv.slice(2);

/**
 * These networks saturate all cores, so they run one at a time. Running two at once is slower, because timed-out rounds add
 * work.
 */
const BUSY = 'test/cluster';
/** These tests run whole nodes but are idle half of the time, so three run at once. */
const CALM = 'test/node';

/** Cores and formats do no I/O, so their tests can share a process. Starting one takes longer than most of these tests. */
const PURE = /\/(core|chain)\//;
const SHARED_PROCESSES = 4;

/** The slowest file takes five minutes on a busy machine. A file that reaches this limit is hanging. */
const TIMEOUT_MS = 900_000;

/**
 * Node 20 spends 0.15 s on these certificates at every start, and the tests start 600 processes. Only npm needs
 * them, and gets them through EXTRA_CERTIFICATES.
 */
const { NODE_EXTRA_CA_CERTS: EXTRA_CERTIFICATES, ...environment } = process.env;
const env = { ...environment, EXTRA_CERTIFICATES };

function testFiles(folder) {
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith('.test.js'))
    .map((entry) => join(entry.parentPath ?? entry.path, entry.name))
    .filter((file) => filters.length === 0 || filters.some((filter) => relative(root, file).includes(filter)))
    .sort();
}

async function run(files, concurrency) {
  if (files.length === 0) return 0;
  const parameters = [
    '--test',
    '--test-reporter=spec',
    `--test-concurrency=${concurrency}`,
    `--test-timeout=${TIMEOUT_MS}`,
    // Source maps would add half a minute to a full run, so only filtered runs use them.
    ...(filters.length > 0 ? ['--enable-source-maps'] : []),
    ...files,
  ];
  const [code] = await once(spawn(process.execPath, parameters, { cwd: root, env, stdio: 'inherit' }), 'exit');
  return code ?? 1;
}

/** Distributes the files over a few wrapper modules, each of which runs in one process. */
function shared(files) {
  const folder = join(root, 'dist', 'shared-tests');
  mkdirSync(folder, { recursive: true });
  return Array.from({ length: Math.min(files.length, SHARED_PROCESSES) }, (_, process) => {
    const own = files.filter((_file, index) => index % SHARED_PROCESSES === process);
    const path = join(folder, `${process + 1}.js`);
    writeFileSync(path, own.map((file) => `import ${JSON.stringify(pathToFileURL(file).href)};\n`).join(''));
    return path;
  });
}

const files = testFiles(join(root, 'dist'));
if (files.length === 0) {
  console.error(`no test file matches ${filters.join(' ')}`);
  process.exit(2);
}
const folderOf = (file) => dirname(relative(join(root, 'dist'), file)).replaceAll('\\', '/');
const inFolder = (folder) => files.filter((file) => folderOf(file) === folder);
const isPure = (file) => PURE.test(`${folderOf(file)}/`);
const others = files.filter((file) => ![BUSY, CALM].includes(folderOf(file)) && !isPure(file));
const codes = [
  // Two more than the core count, because many tests wait for a process to start or a peer to time out.
  await run([...shared(files.filter(isPure)), ...others], availableParallelism() + 2),
  await run(inFolder(BUSY), 1),
  await run(inFolder(CALM), 3),
];
process.exit(codes.find((code) => code !== 0) ?? 0);
