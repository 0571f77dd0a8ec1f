import assert from 'node:assert/strict';
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '#test/support/pages.ts';
import { SCENARIOS } from './scenarios.ts';

/** About half an hour on the two EPYC cores on which the table was measured. */
const BUDGET_CPU_SECONDS = 3_000;

const programs = SCENARIOS.flatMap(({ command }) => command).filter((word) => /\.(mjs|ts)$/.test(word));

test('names are unique', () => {
  assert.equal(new Set(SCENARIOS.map(({ name }) => name)).size, SCENARIOS.length);
});

test('every path in the table exists', () => {
  const missing = programs.filter((path) => !existsSync(join(ROOT, path)));
  assert.deepEqual(missing, []);
});

test('every preparation calls a function that exists, and has a name of its own', async () => {
  const preparations = SCENARIOS.flatMap(({ prepare = [] }) => prepare);
  for (const { name, command } of preparations) {
    assert.deepEqual(preparations.find((other) => other.name === name)!.command, command);
    assert.equal(typeof (await import(join(ROOT, command[1]!)))[command[2]!], 'function', name);
  }
});

test('every main.ts in test/ has a row', () => {
  const mains = globSync('test/**/main.ts', { cwd: ROOT, exclude: ['test/e2e/**', '**/node_modules/**'] });
  assert.ok(mains.length > 0);
  const unlisted = mains.filter((path) => !programs.includes(path));
  assert.deepEqual(unlisted, []);
});

test('the scenarios of every commit fit their budget', () => {
  const total = SCENARIOS.reduce((sum, { cpuSeconds, isFullOnly }) => sum + (isFullOnly ? 0 : cpuSeconds), 0);
  assert.ok(total <= BUDGET_CPU_SECONDS, `${total} CPU seconds. Add a case to a simulator, or a step to a network.`);
});
