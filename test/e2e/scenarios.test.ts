import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../support/pages.ts';
import { commandOf } from './scenario.ts';
import { SCENARIOS, scenarioOfFile } from './scenarios.ts';

const programs = SCENARIOS.flatMap(commandOf).filter((word) => /\.m?js$/.test(word));

test('names are unique', () => {
  assert.equal(new Set(SCENARIOS.map(({ name }) => name)).size, SCENARIOS.length);
});

test('every path in the table exists', () => {
  const paths = SCENARIOS.flatMap((scenario) => [
    ...(scenario.when === 'always' ? [] : scenario.when),
    ...('files' in scenario ? [...scenario.files, ...(scenario.except ?? [])] : []),
  ]);
  const missing = [...paths, ...programs].filter((path) => !existsSync(join(ROOT, path)));
  assert.deepEqual(missing, []);
});

test('every main.ts in test/ has a row', () => {
  const mains = readdirSync(join(ROOT, 'dist', 'test'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('/main.js') && path !== 'e2e/main.js')
    .map((path) => `dist/test/${path}`);
  assert.ok(mains.length > 0);
  const unlisted = mains.filter((path) => !programs.includes(path));
  assert.deepEqual(unlisted, []);
});

test('npm test keeps the unlisted files and one real network', () => {
  assert.equal(scenarioOfFile('runtime/new.test.ts'), undefined);
  assert.equal(scenarioOfFile('test/cluster/manual.test.ts'), undefined);
  assert.equal(scenarioOfFile('test/cluster/new.test.ts')?.name, 'cluster');
  assert.equal(scenarioOfFile('cli/cli.test.ts')?.name, 'modules');
});
