import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ROOT } from '#test/support/pages.ts';

const { checkNamedFiles } = await import(pathToFileURL(join(ROOT, 'scripts/build/named-files.mjs')).href);

/** Checks a bundle in a package that has `worker.js`, and leaves out the directory `dist/cli`. */
function check(bundle: string): void {
  const root = temporaryDirectory();
  for (const directory of ['dist/threads', 'dist/cli']) {
    mkdirSync(join(root, directory), { recursive: true });
    writeFileSync(join(root, directory, 'worker.js'), '');
  }
  writeFileSync(join(root, 'package.json'), JSON.stringify({ files: ['dist/threads'] }));
  writeFileSync(join(root, 'dist/threads/actor.cjs'), bundle.replaceAll('#', '$'));
  checkNamedFiles(root, join(root, 'dist/threads'));
}

test('the build fails if a bundle names a file that the package lacks', () => {
  check('new URL(`./wor\\\nker.js`,\nmoduleUrl);new URL("threads/worker.js",BUILT);new URL(url,base)');
  assert.throws(() => check('new URL("./worker.cjs",import.meta.url)'), /names dist\/threads\/worker\.cjs/);
  check('entryUrl("./worker",moduleUrl)');
  assert.throws(() => check('entryUrl2("../other",\nimport.meta.url)'), /names dist\/threads\/other\.js/);
  assert.throws(() => check('new URL(given??"./other.js",moduleUrl)'), /names dist\/threads\/other\.js/);
  assert.throws(
    () => check('new URL("cli/worker.js",BUILT)'),
    /names dist\/cli\/worker\.js, which is not in the package/,
  );
  assert.throws(() => check('new URL(`./worker#{extname(moduleUrl)}`,moduleUrl)'), /computes the name of a file/);
});
