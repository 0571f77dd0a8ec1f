/** `npm run release`. The libraries' packages come first, because they need neither Node.js nor PostgreSQL to be shipped. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findCommit } from '../build/commit.mjs';
import { runNode } from '../build/run-node.mjs';
import { copyNode, copyPackage, setLauncher } from './installation.mjs';
import { LIBRARIES, packLibrary } from './library-packages.mjs';
import { writeImage } from './oci-image.mjs';
import { createRootFileSystem, HOME } from './root-file-system.mjs';
import { packDirectory, sha256File } from './tar.mjs';

/** The major version that releases ship, like deploy/docker/Dockerfile. */
const SHIPPED_NODE = 26;

const OPTIONS = {
  'no-images': { type: 'boolean' },
  'any-node': { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
};

const USAGE = `Usage: npm run release -- [options]

Build Potoroo, and replace release/ with these files for this machine's platform:
  - the packages potoroo-actors and potoroo-client
  - an archive that runs without Node.js or npm
  - on Linux, OCI images of the node and the operator
  - SHA256SUMS

The archive and the images ship the Node.js that runs this command, so use one
from nodejs.org. No container engine or registry is needed.

Options:
  --no-images  leave the images out
  --any-node   ship this Node.js even if its major version is not ${SHIPPED_NODE}
  -h, --help   show this help

Examples:
  $ npm run release
  $ npm run release -- --no-images`;

const root = join(import.meta.dirname, '../..');
const output = join(root, 'release');
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const suffix = `${version}-${process.platform}-${process.arch}`;

/** The path of a file to write. */
function announce(name) {
  console.error(`potoroo: writing release/${name}`);
  return join(output, name);
}

/** Returns the directory that it has packed. */
function writeArchive(scratch) {
  const name = `potoroo-${suffix}`;
  const file = announce(`${name}.tar.gz`);
  const installation = join(scratch, name);
  copyNode(installation);
  copyPackage(root, installation);
  setLauncher(installation, '"$(dirname "$(readlink -f "$0")")/../libexec/node"');
  packDirectory(scratch, [name], file);
  return installation;
}

async function writeNodeImage(scratch, installation, labels) {
  const file = announce(`potoroo-${suffix}.oci.tar`);
  const files = join(scratch, 'node-image');
  cpSync(installation, join(files, 'potoroo'), { recursive: true, verbatimSymlinks: true });
  setLauncher(join(files, 'potoroo'), '/potoroo/libexec/node');
  createRootFileSystem(files, { hasDatabase: true });
  await writeImage(file, files, `potoroo:${version}`, {
    Entrypoint: ['/potoroo/bin/potoroo'],
    Cmd: ['start'],
    Env: ['PATH=/potoroo/bin:/usr/bin:/bin', `POTOROO_HOME=${HOME}`],
    Volumes: { [HOME]: {} },
    ExposedPorts: { '42069/tcp': {} },
    Labels: labels,
  });
}

async function writeOperatorImage(scratch, labels) {
  const file = announce(`potoroo-operator-${suffix}.oci.tar`);
  const files = join(scratch, 'operator-image');
  const options = { cwd: join(root, 'operator'), stdio: ['ignore', 2, 2] };
  execFileSync('npm', ['ci', '--include=dev', '--no-audit', '--no-fund'], options);
  execFileSync('npm', ['run', '--silent', 'build'], options);
  copyNode(join(files, 'operator'));
  for (const name of ['dist', 'package.json']) {
    cpSync(join(options.cwd, name), join(files, 'operator', name), { recursive: true });
  }
  createRootFileSystem(files, { hasDatabase: false });
  await writeImage(file, files, `potoroo-operator:${version}`, {
    Entrypoint: ['/operator/libexec/node', '/operator/dist/main.js'],
    Labels: labels,
  });
}

async function writeImages(scratch, installation) {
  if (process.platform !== 'linux') return console.error('potoroo: the container images are built only on Linux');
  const labels = {
    'org.opencontainers.image.version': version,
    'org.opencontainers.image.revision': findCommit(root, process.env.POTOROO_COMMIT),
  };
  await writeNodeImage(scratch, installation, labels);
  await writeOperatorImage(scratch, labels);
}

function writeLibraryPackages(scratch) {
  for (const library of Object.keys(LIBRARIES)) {
    announce(`potoroo-${library}-${version}.tgz`);
    packLibrary(root, library, join(scratch, library), output);
  }
}

/** In the format of `sha256sum --check`. */
async function writeChecksums() {
  const lines = [];
  for (const name of readdirSync(output).sort()) lines.push(`${await sha256File(join(output, name))}  ${name}\n`);
  writeFileSync(announce('SHA256SUMS'), lines.join(''));
}

async function release(flags) {
  if (Number.parseInt(process.versions.node, 10) !== SHIPPED_NODE && !flags['any-node']) {
    throw new Error(
      `a release ships the Node.js that builds it. Use Node.js ${SHIPPED_NODE}, or ship ${process.version} with: npm run release -- --any-node`,
    );
  }
  if (!(await runNode(['scripts/prepare.mjs', 'product'])))
    throw new Error('nothing was released, because the build failed');
  // Other users must be able to read and run what is packed.
  process.umask(0o022);
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'potoroo-release-'));
  rmSync(output, { recursive: true, force: true });
  mkdirSync(output);
  writeLibraryPackages(scratch.path);
  const installation = writeArchive(scratch.path);
  if (!flags['no-images']) await writeImages(scratch.path, installation);
  await writeChecksums();
}

try {
  const { values } = parseArgs({ options: OPTIONS });
  if (values.help) console.log(USAGE);
  else await release(values);
} catch (error) {
  const isUsage = error.code?.startsWith('ERR_PARSE_ARGS');
  // The error of a program repeats its output, which has been printed.
  const [reason] = error.message.split('\n');
  console.error(`potoroo: ${reason}${isUsage ? '. For usage, run: npm run release -- --help' : ''}`);
  process.exitCode = isUsage ? 2 : 1;
}
