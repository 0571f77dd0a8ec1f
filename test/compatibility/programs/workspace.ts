/** A workspace has the sources, tests and manual of a release, around the product of this checkout. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { outputOf } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import { applyEdits } from './edits.ts';
import { EDITS } from './exceptions.ts';
import { redirectExports } from './redirect.ts';

/** The release's own product is left out, so no test can run it by mistake. */
const NOT_COPIED = /^(\.git|bin|dist|(.*\/)?node_modules)$/;
const PRODUCT = ['bin', 'dist/threads', 'dist/client', 'dist/types'];
/** In the release's packages. */
export const TSC = 'node_modules/typescript-native/bin/tsc';

/** Returns the paths of the release's source files. @param release an installed and built checkout */
export async function createWorkspace(release: string, workspace: string): Promise<string[]> {
  cpSync(release, workspace, { recursive: true, filter: (path) => !NOT_COPIED.test(relative(release, path)) });
  applyEdits(workspace, EDITS);
  const files = listDirectory(workspace, { recursive: true }).filter((file) => file.endsWith('.ts'));
  const sources = new Map(files.map((file) => [file, readFileSync(join(workspace, file), 'utf8')]));
  for (const [file, text] of redirectExports(sources)) writeFileSync(join(workspace, file), text);
  symlinkSync(join(release, 'node_modules'), join(workspace, 'node_modules'));
  await compile(workspace);
  // Inside a package, its name resolves through its own `exports`. The release's `imports` lead to its compiled tests.
  const manifest = { ...readManifest(ROOT), imports: readManifest(release).imports };
  writeFileSync(join(workspace, 'package.json'), JSON.stringify(manifest));
  for (const path of PRODUCT) symlinkSync(join(ROOT, path), join(workspace, path));
  return files.sort();
}

const readManifest = (root: string) => JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** The release's build of its tests, without the bundles of its node. Its packages get their patches and fixed seeds. */
async function compile(cwd: string): Promise<void> {
  await outputOf([process.execPath, TSC, '--noCheck', '--incremental', 'false', '--sourceMap', 'false'], { cwd });
  const call = [process.execPath, join(ROOT, 'test/e2e/call.ts')];
  await outputOf([...call, 'scripts/build/packages.mjs', 'bundlePackages', cwd, join(cwd, 'dist')], { cwd });
}
