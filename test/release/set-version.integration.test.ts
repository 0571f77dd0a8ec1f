import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { outputOf } from '../support/command.ts';
import { ROOT } from '../support/pages.ts';
import { findProgram } from '../support/programs.ts';

/** Each V is renamed, and each 0.9.0 stays. */
const FILES = {
  'docs/start.md': 'potoroo-V.tgz, potoroo-client-V.tgz, potoroo-V-linux-x64. Absent before 0.9.0. potoroo-0.9.01',
  'operator/manifests/operator.yaml': 'potoroo-operator:V, such as potoroo:V. other:0.9.0',
  'actors/pocket/rpc/io/openapi/recorded-examples.ts': '"V" "potoroo V" 10.9.0.1',
  'docs/reference/upgrade-steps.md': 'potoroo-0.9.0.tgz',
  'bench/results/cluster.md': 'potoroo:0.9.0',
  'test/upgrade/README.md': 'potoroo:0.9.0',
};

const skip = !findProgram('git') && 'needs Git';

test('npm version renames the packages and images, and leaves history alone', { skip }, async () => {
  const cwd = temporaryDirectory();
  for (const [file, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text.replaceAll('V', '0.9.0'));
  }
  const scripts = { version: `node "${join(ROOT, 'scripts/release/set-version.mjs')}"` };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ version: '0.9.0', scripts }));
  writeFileSync(join(cwd, '.npmrc'), readFileSync(join(ROOT, '.npmrc')));
  await outputOf(['sh', '-c', 'git init && git add . && npm version 1.0.0'], { cwd });
  for (const [file, text] of Object.entries(FILES)) {
    assert.equal(readFileSync(join(cwd, file), 'utf8'), text.replaceAll('V', '1.0.0'));
  }
});
