/** The package `potoroo-actors`, in a project that has nothing else of Potoroo. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import * as library from '#runtime/index.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { codeBlocks } from '#test/support/pages.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { checkActorsGuide } from './actors-guide.ts';
import { checkActorsService } from './actors-service.ts';
import { ACTORS_TARBALL } from './build.ts';
import { type Project, workIn } from './project.ts';

const MAX_INSTALLED_BYTES = 2_000_000;

/** It changes the build of a thread's entry point, and then needs a new thread. */
const UPGRADE = `
import { readFileSync, writeFileSync } from 'node:fs';
import { supervise } from 'potoroo-actors';
import { counter } from './guide/protocols/protocol.js';

const module = import.meta.resolve('./guide/protocols/counter.js');
const system = await supervise([{ protocol: counter, module, config: { initial: 0 } }], { logLevel: 'silent' });
const entry = 'node_modules/potoroo-actors/threads/actors-worker.js';
writeFileSync(entry, readFileSync(entry, 'utf8').replace('/* build ', '/* build 0'));
system.failed.catch(({ code }) => console.log(code));
await system.restartActor(counter).catch(() => {});
await system.stop();`;

export async function checkActorsPackage(withNode: Project, context: ScenarioContext): Promise<void> {
  const project = { ...withNode, ...workIn(join(context.directory, "Zoë's actors")) };
  const { directory, shellEnv, run, write } = project;
  const installed = join(directory, 'node_modules/potoroo-actors');
  const read = (path: string): string => readFileSync(join(installed, path), 'utf8');

  await step('the actor package installs alone and offline, is small, and has its licences', async () => {
    write('package.json', JSON.stringify({ private: true, type: 'module' }));
    await run(['npm', 'install', '--offline', '--no-audit', ACTORS_TARBALL]);
    const keys = Object.keys(JSON.parse(read('package.json')));
    assert.doesNotMatch(keys.join(), /dependencies|scripts|bin/i);
    assert.deepEqual(readdirSync(installed).sort(), ['LICENSE', 'README.md', 'package.json', 'threads', 'types']);
    assert.match(read('threads/LICENSES.txt'), /^msgpackr /m);
    assert.doesNotMatch(read('threads/LICENSES.txt'), /^(libp2p|assemblyscript) /m);
    const paths = listDirectory(installed, { recursive: true });
    const bytes = paths.reduce((sum, path) => sum + statSync(join(installed, path)).size, 0);
    console.log(`       ${bytes} bytes installed`);
    assert.ok(bytes < MAX_INSTALLED_BYTES);
  });

  await step('it has the exports of the library, for import and for require', async () => {
    for (const load of ["import('potoroo-actors')", "Promise.resolve(require('potoroo-actors'))"]) {
      const names = await run([process.execPath, '-e', `${load}.then((all) => console.log(Object.keys(all).join()))`]);
      assert.equal(names.trim(), Object.keys(library).join());
    }
  });

  symlinkSync(join(withNode.directory, 'node_modules/vitest'), join(directory, 'node_modules/vitest'));
  await checkActorsGuide(project, 'potoroo-actors');
  await checkActorsService(project);

  await step('both READMEs begin with the five lines of the guide, which also run with source maps', async () => {
    const program = codeBlocks('docs/develop/actors.md', 'ts').get('Run your own code as actors')!;
    assert.equal(program.match(/^(?!\/\/).+/gm)?.length, 5);
    assert.equal(codeBlocks('README.md', 'ts').get('Supervise your own threads'), program);
    assert.equal(codeBlocks('scripts/release/actors-readme.md', 'ts').get('potoroo-actors'), program);
    const [, output] = /^```text\n(.*?)^```$/ms.exec(read('README.md'))!;
    assert.equal(await run(['node', '--enable-source-maps', 'guide/spawn/main.ts'], shellEnv), output);
  });

  await step('a program notices that the package was replaced', async () => {
    write('upgrade.mjs', UPGRADE);
    assert.equal(await run([process.execPath, 'upgrade.mjs']), 'INSTALLATION_CHANGED\n');
  });
}
