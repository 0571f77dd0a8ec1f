import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { outputOf } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import { findProgram } from '#test/support/programs.ts';

/** Each V is renamed, and each 7.8.9 stays. */
const FILES = {
  'docs/start.md': 'potoroo-V.tgz, potoroo-client-V.tgz, potoroo-V-linux-x64. Absent before 7.8.9. potoroo-7.8.91',
  'docs/develop/actors.md': 'potoroo-actors-V.tgz',
  'operator/manifests/operator.yaml': 'potoroo-operator:V, such as potoroo:V. other:7.8.9',
  'actors/pocket/rpc/io/openapi/recorded-examples.ts': '"V" "potoroo V" 17.8.9',
  'CHANGELOG.md': 'potoroo-7.8.9.tgz',
  'bench/results/cluster.md': 'potoroo:7.8.9',
  'test/compatibility/upgrade/README.md': 'potoroo:7.8.9',
};

const skip = !findProgram('git') && 'needs Git';

test('npm version renames the packages and images, and leaves history alone', { skip }, async () => {
  const cwd = temporaryDirectory();
  for (const [file, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text.replaceAll('V', '7.8.9'));
  }
  const scripts = { version: `node "${join(ROOT, 'scripts/release/set-version.mjs')}"` };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ version: '7.8.9', scripts }));
  writeFileSync(join(cwd, '.npmrc'), readFileSync(join(ROOT, '.npmrc')));
  await outputOf(['sh', '-c', 'git init && git add . && npm version 8.0.0'], { cwd });
  for (const [file, text] of Object.entries(FILES)) {
    assert.equal(readFileSync(join(cwd, file), 'utf8'), text.replaceAll('V', '8.0.0'));
  }
});
