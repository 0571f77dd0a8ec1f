/** The files of the package `potoroo-client`, and its use with Node.js and TypeScript. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as library from '#sdk/client.ts';
import { outputOf } from '#test/support/command.ts';
import { step } from '#test/support/step.ts';
import { CLIENT_TARBALL } from './build.ts';
import { COMPILER_OPTIONS, type Project, TSC } from './project.ts';

const INSTALLED = 'node_modules/potoroo-client';
const MAX_PACKED_BYTES = 500_000;

/** A wrong type must be an error, or the declarations could be `any`. */
const TYPE_CHECK = `
// @ts-expect-error
export const wrong = (client: Client): Promise<string> => client.height();
`;

export function readmeExample({ directory }: Project): string {
  return /^```ts\n(.*?)^```$/ms.exec(readFileSync(join(directory, INSTALLED, 'README.md'), 'utf8'))![1]!;
}

export async function checkClientPackage(project: Project): Promise<void> {
  const { directory, write } = project;
  const installed = join(directory, INSTALLED);
  // As after `npm init`, this directory is CommonJS.
  write('commonjs/package.json', '{ "private": true }');
  const run = (...command: string[]) => outputOf(command, { cwd: join(directory, 'commonjs') });

  await step('the client package is small, has no dependencies or scripts, and has its licences', async () => {
    const manifest = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
    assert.deepEqual(
      Object.keys(manifest).filter((key) => /dependencies|scripts|bin/i.test(key)),
      [],
    );
    assert.equal(manifest.sideEffects, false);
    assert.deepEqual(readdirSync(installed).sort(), ['LICENSE', 'README.md', 'lib', 'package.json', 'types']);
    assert.match(readFileSync(join(installed, 'lib/LICENSES.txt'), 'utf8'), /^@noble\/curves /m);
    console.log(`       ${statSync(CLIENT_TARBALL).size} bytes packed`);
    assert.ok(statSync(CLIENT_TARBALL).size < MAX_PACKED_BYTES);
  });

  await step('it has the exports of the SDK, for import and for require', async () => {
    for (const load of ["import('potoroo-client')", "Promise.resolve(require('potoroo-client'))"]) {
      const names = await run(process.execPath, '-e', `${load}.then((all) => console.log(Object.keys(all).join()))`);
      assert.equal(names.trim(), Object.keys(library).join());
    }
  });

  await step('it names no disposal symbol, which some browsers lack', async () => {
    for (const name of readdirSync(join(installed, 'lib')))
      assert.doesNotMatch(
        readFileSync(join(installed, 'lib', name), 'utf8'),
        /Symbol\.(dispose|asyncDispose)|__using/,
        name,
      );
  });

  for (const [module, moduleResolution] of [
    ['node16', 'node16'],
    ['esnext', 'bundler'],
  ] as const) {
    await step(`it compiles with the setting ${moduleResolution}, without skipLibCheck or other types`, async () => {
      const files = ['potoroo-client', 'potoroo/client'].flatMap((name, index) =>
        ['ts', 'mts'].map((extension) => {
          const file = `program-${index}.${extension}`;
          write(`commonjs/${file}`, readmeExample(project).replace('potoroo-client', name) + TYPE_CHECK);
          return file;
        }),
      );
      const compilerOptions = { ...COMPILER_OPTIONS, noEmit: true, module, moduleResolution };
      write('commonjs/tsconfig.json', JSON.stringify({ compilerOptions, files }));
      await run(process.execPath, TSC);
    });
  }
}
