/** Packs the libraries as npm packages of their own, which have no dependencies and no node. */
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { findDeclarations } from '../build/declarations.mjs';
import { LIBRARY_FILE } from '../build/library.mjs';
import { copyShipped, npmPack } from './stage-package.mjs';

/** By the package's name without `potoroo-`. `copy` takes the build directory and that of the package. */
export const LIBRARIES = {
  client: {
    description: 'Query a Potoroo network, send transactions and relays, and verify balances, in Node.js and browsers',
    sideEffects: false,
    declarations: 'sdk/client.d.ts',
    main: 'lib/index.js',
    copy: (dist, directory) => cpSync(join(dist, 'client'), join(directory, 'lib'), { recursive: true }),
  },
  actors: {
    description: 'Supervised actors and pools on worker threads, restarted when they crash, hang or leak',
    sideEffects: true,
    declarations: 'runtime/index.d.ts',
    main: 'threads/main.js',
    copy: copyActors,
  },
};

/** runtime/build-identity.ts notices a replaced package by threads/main.js, so the entry point gets that name. */
function copyActors(dist, directory) {
  const [source, target] = [join(dist, 'threads'), join(directory, 'threads')];
  for (const name of readdirSync(source).filter((file) => LIBRARY_FILE.test(file))) {
    copyShipped(join(source, name), join(target, name === 'actors.js' ? 'main.js' : name));
  }
  cpSync(join(dist, 'actors-licenses.txt'), join(target, 'LICENSES.txt'));
}

/**
 * Writes the package's archive to `output`. The product must already be built.
 * @param staging a directory that does not exist yet
 */
export function packLibrary(root, library, staging, output) {
  const { description, sideEffects, declarations, main, copy } = LIBRARIES[library];
  const { version, license, engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const manifest = {
    name: `potoroo-${library}`,
    version,
    description,
    license,
    type: 'module',
    sideEffects,
    engines,
    exports: {
      '.': { types: `./types/${declarations}`, default: `./${main}` },
      './package.json': './package.json',
    },
  };
  mkdirSync(staging);
  copy(join(root, 'dist'), staging);
  const types = join(root, 'dist/types');
  for (const file of [join(types, 'package.json'), ...findDeclarations(types, [declarations])]) {
    cpSync(file, join(staging, 'types', relative(types, file)));
  }
  cpSync(join(root, 'LICENSE'), join(staging, 'LICENSE'));
  cpSync(join(root, `scripts/release/${library}-readme.md`), join(staging, 'README.md'));
  writeFileSync(join(staging, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  npmPack(staging, '--pack-destination', output);
}
