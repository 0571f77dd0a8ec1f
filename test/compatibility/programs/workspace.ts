/** A workspace has the sources, tests and manual of a release, around the product of this checkout. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { RELEASED_VERSION } from '#test/e2e/releases.ts';
import { outputOf } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import { applyEdits } from './edits.ts';
import { EDITS } from './exceptions.ts';
import { redirectExports } from './redirect.ts';

/** The release's own product is left out, so no test can run it by mistake. */
const NOT_COPIED = /^(\.git|bin|dist|(.*\/)?node_modules)$/;
const PRODUCT = ['bin', 'dist/threads', 'dist/client', 'dist/types'];
export const TSC = 'node_modules/typescript-native/bin/tsc';

/** Returns the paths of the release's source files. @param release an installed and built checkout */
export async function createWorkspace(release: string, workspace: string): Promise<string[]> {
  cpSync(release, workspace, { recursive: true, filter: (path) => !NOT_COPIED.test(relative(release, path)) });
  applyEdits(workspace, EDITS);
  const files = listDirectory(workspace, { recursive: true }).filter((file) => file.endsWith('.ts'));
  const sources = new Map(files.map((file) => [file, readFileSync(join(workspace, file), 'utf8')]));
  expectLatestVersion(sources);
  for (const [file, text] of redirectExports(sources)) writeFileSync(join(workspace, file), text);
  symlinkSync(join(release, 'node_modules'), join(workspace, 'node_modules'));
  await compile(workspace);
  // Inside a package, its name resolves through its own `exports`.
  cpSync(join(ROOT, 'package.json'), join(workspace, 'package.json'));
  for (const path of PRODUCT) symlinkSync(join(ROOT, path), join(workspace, path));
  return files.sort();
}

/** A new network starts at the latest protocol version, which the release's recipe for governance has as a number. */
function expectLatestVersion(sources: Map<string, string>): void {
  const file = 'test/manual/holders.ts';
  const row = (version: number): string => `^protocol_version +${version}`;
  sources.set(file, sources.get(file)!.replace(row(RELEASED_VERSION), row(LATEST_VERSION)));
}

/** The release's build of its tests, without the bundles of its node. Its packages get their patches and fixed seeds. */
async function compile(cwd: string): Promise<void> {
  await outputOf([process.execPath, TSC, '--noCheck', '--incremental', 'false', '--sourceMap', 'false'], { cwd });
  const call = [process.execPath, join(ROOT, 'dist/test/e2e/call.js')];
  await outputOf([...call, 'scripts/build/packages.mjs', 'bundlePackages', cwd, join(cwd, 'dist')], { cwd });
}
