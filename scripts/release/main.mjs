/**
 * `npm run release` writes release/: an archive that runs without Node.js or npm, OCI images of the node and the
 * operator, the libraries' packages, and their checksums. The archive and the images are for this machine's platform. It
 * needs no container engine and no registry. `--no-images` leaves the images out.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findCommit } from '../build/commit.mjs';
import { copyNode, copyPackage, setLauncher } from './installation.mjs';
import { LIBRARIES, packLibrary } from './library-packages.mjs';
import { writeImage } from './oci-image.mjs';
import { createRootFileSystem, HOME } from './root-file-system.mjs';
import { packDirectory, sha256File } from './tar.mjs';

/** The major version that releases ship, like deploy/docker/Dockerfile. */
const SHIPPED_NODE = 26;
if (Number.parseInt(process.versions.node, 10) !== SHIPPED_NODE && !process.argv.includes('--any-node')) {
  console.error(
    `potoroo: a release ships the Node.js that builds it. Use Node.js ${SHIPPED_NODE}, or ship ${process.version} with: npm run release -- --any-node`,
  );
  process.exit(1);
}

const root = fileURLToPath(new URL('../..', import.meta.url));
const output = join(root, 'release');
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const suffix = `${version}-${process.platform}-${process.arch}`;
const labels = {
  'org.opencontainers.image.version': version,
  'org.opencontainers.image.revision': findCommit(root, process.env.POTOROO_COMMIT),
};
const scratch = mkdtempSync(join(tmpdir(), 'potoroo-release-'));

/** The path of a file to write. */
function announce(name) {
  console.error(`potoroo: writing release/${name}`);
  return join(output, name);
}

/** Returns the directory that it has packed. */
function writeArchive() {
  const name = `potoroo-${suffix}`;
  const file = announce(`${name}.tar.gz`);
  const installation = join(scratch, name);
  copyNode(installation);
  copyPackage(root, installation);
  setLauncher(installation, '"$(dirname "$(readlink -f "$0")")/../libexec/node"');
  packDirectory(scratch, [name], file);
  return installation;
}

async function writeNodeImage(installation) {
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

async function writeOperatorImage() {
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

async function writeImages(installation) {
  if (process.platform !== 'linux') return console.error('potoroo: the container images are built only on Linux');
  await writeNodeImage(installation);
  await writeOperatorImage();
}

function writeLibraryPackages() {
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

// Other users must be able to read and run what is packed.
process.umask(0o022);
try {
  rmSync(output, { recursive: true, force: true });
  mkdirSync(output);
  writeLibraryPackages();
  const installation = writeArchive();
  if (!process.argv.includes('--no-images')) await writeImages(installation);
  await writeChecksums();
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
