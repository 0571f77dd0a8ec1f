/**
 * Packs the client library as the npm package `potoroo-client`, which has no dependencies and no node.
 * `node scripts/release/client-package.mjs DIRECTORY` writes its archive there. The product must already be built.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findDeclarations } from '../build/declarations.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const types = join(root, 'dist/types');
const { version, license, engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

const MANIFEST = {
  name: 'potoroo-client',
  version,
  description: 'Query a Potoroo network, send transactions and relays, and verify balances, in Node.js and browsers',
  license,
  type: 'module',
  sideEffects: false,
  engines,
  exports: {
    '.': { types: './types/sdk/client.d.ts', default: './lib/index.js' },
    './package.json': './package.json',
  },
};

const staging = mkdtempSync(join(tmpdir(), 'potoroo-client-'));
try {
  cpSync(join(root, 'dist/client'), join(staging, 'lib'), { recursive: true });
  for (const file of [join(types, 'package.json'), ...findDeclarations(types, ['sdk/client.d.ts'])]) {
    cpSync(file, join(staging, 'types', relative(types, file)));
  }
  cpSync(join(root, 'LICENSE'), join(staging, 'LICENSE'));
  cpSync(join(root, 'scripts/release/client-readme.md'), join(staging, 'README.md'));
  writeFileSync(join(staging, 'package.json'), `${JSON.stringify(MANIFEST, null, 2)}\n`);
  execFileSync('npm', ['pack', '--silent', '--pack-destination', resolve(process.argv[2] ?? '.')], { cwd: staging });
} finally {
  rmSync(staging, { recursive: true, force: true });
}
