import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../support/pages.ts';
import { commandOf, hasPrefix } from './scenario.ts';
import { SCENARIOS, scenarioOfFile } from './scenarios.ts';

const programs = SCENARIOS.flatMap(commandOf).filter((word) => /\.m?js$/.test(word));

test('names are unique', () => {
  assert.equal(new Set(SCENARIOS.map(({ name }) => name)).size, SCENARIOS.length);
});

test('every path in the table exists', () => {
  const paths = SCENARIOS.flatMap((scenario) => [
    ...scenario.when,
    ...('files' in scenario ? [...scenario.files, ...(scenario.except ?? [])] : []),
  ]);
  const missing = [...paths, ...programs].filter((path) => !existsSync(join(ROOT, path)));
  assert.deepEqual(missing, []);
});

test('every preparation calls a function that exists, and has a name of its own', async () => {
  const preparations = SCENARIOS.flatMap(({ prepare = [] }) => prepare);
  for (const { name, command } of preparations) {
    assert.deepEqual(preparations.find((other) => other.name === name)!.command, command);
    assert.ok(!SCENARIOS.some((scenario) => scenario.name === name), name);
    if (!command[0]!.endsWith('/call.js')) continue;
    assert.equal(typeof (await import(join(ROOT, command[1]!)))[command[2]!], 'function', name);
  }
});

test('every main.ts in test/ has a row', () => {
  const mains = readdirSync(join(ROOT, 'dist', 'test'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('/main.js') && path !== 'e2e/main.js')
    .map((path) => `dist/test/${path}`);
  assert.ok(mains.length > 0);
  const unlisted = mains.filter((path) => !programs.includes(path));
  assert.deepEqual(unlisted, []);
});

const selectedBy = (path: string): string[] =>
  SCENARIOS.filter(({ when, coveredBy }) => coveredBy === undefined && hasPrefix(path, when)).map(({ name }) => name);

test('every source file of the product selects a scenario', () => {
  const sources = [
    'actors',
    'bin',
    'cli',
    'config',
    'deploy',
    'local-network',
    'runtime',
    'sdk',
    'wasm',
    'web',
  ].flatMap((directory) => readdirSync(join(ROOT, directory)).map((name) => `${directory}/${name}`));
  assert.deepEqual(
    sources.filter((path) => selectedBy(path).length === 0),
    [],
  );
});

test('a change selects the scenarios that depend on it', () => {
  for (const [path, name] of [
    ['actors/pocket/utility/core/ledger.ts', 'upgrade'],
    ['actors/pocket/chain/transactions/fees.ts', 'upgrade'],
    ['runtime/io/http/server.ts', 'relays'],
    ['docs/operate/sentries.md', 'sentries'],
  ] as const) {
    assert.ok(selectedBy(path).includes(name), `${path} does not select ${name}`);
  }
});

test('a scenario that needs --full is covered by one that does not', () => {
  for (const { name, coveredBy = name } of SCENARIOS) {
    assert.ok(
      SCENARIOS.some((other) => other.name === coveredBy && other.coveredBy === undefined),
      name,
    );
  }
});

test('npm test keeps the unlisted files', () => {
  assert.equal(scenarioOfFile('runtime/new.test.ts'), undefined);
  assert.equal(scenarioOfFile('test/cluster/manual.integration.test.ts')?.name, 'manual');
  assert.equal(scenarioOfFile('test/cluster/new.test.ts')?.name, 'cluster');
  assert.equal(scenarioOfFile('cli/cli.integration.test.ts')?.name, 'modules');
});
