import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from './options.ts';
import { type Job, planJobs } from './plan.ts';
import type { Scenario } from './scenario.ts';

const SIZES = { short: { seconds: 10, cpuSeconds: 10, args: ['short'] }, full: { seconds: 100, args: ['full'] } };
const BUILD = { name: 'build', command: [] };
const TABLE: Scenario[] = [
  { name: 'core', summary: '', when: ['src/'], command: [], ...SIZES },
  { name: 'chart', summary: '', when: ['deploy/', 'manual/chart.md'], command: [], prepare: [BUILD], ...SIZES },
  { name: 'ibc', summary: '', when: ['src/ibc/'], command: [], prepare: [BUILD], short: SIZES.short },
  { name: 'long', summary: '', when: ['src/'], command: [], coveredBy: 'core', ...SIZES },
];

function plan(line: string, changes: string[] | null = [], rotation = 0, table = TABLE): Job[] {
  return planJobs(table, parseOptions(line.split(' ').filter(Boolean)), { changes, rotation });
}

const namesOf = (jobs: Job[]): string => jobs.map(({ name }) => name).join(' ');
const describePlan = (line: string): string =>
  plan(line)
    .map(({ name, command }) => `${name} ${command}`)
    .join(', ');

test('options and names select scenarios and sizes', () => {
  assert.equal(describePlan(''), 'core short, chart short, ibc short');
  assert.equal(describePlan('--all ibc'), 'ibc short, core short, chart short');
  assert.equal(describePlan('--list'), 'core short, chart short, ibc short, long short');
  assert.equal(describePlan('--full'), 'core full, chart full, ibc short, long full');
  assert.equal(describePlan('long chart long'), 'long short, chart short');
  assert.equal(describePlan('--full chart'), 'chart full');
});

test('the most recent change comes first, and then the narrowest trigger', () => {
  assert.equal(namesOf(plan('--changed', ['src/ibc/a.ts', 'deploy/b.yaml'])), 'ibc core chart');
  assert.equal(namesOf(plan('--changed', ['manual/chart.md', 'src/a.ts'])), 'chart core');
  assert.equal(namesOf(plan('--changed', ['manual/other.md', 'other/deploy/a.ts'])), '');
  assert.equal(namesOf(plan('--changed ibc', ['src/a.ts'])), 'ibc core');
  assert.equal(namesOf(plan('--changed', null)), 'core chart ibc');
});

test('the other scenarios follow in an order that rotates with the commit', () => {
  const orders = (changes: string[] | null) =>
    [0, 1, 2 ** 32 - 2].map((n) => namesOf(plan('--changed --all', changes, n)));
  assert.deepEqual(orders([]), ['core chart ibc', 'chart ibc core', 'ibc core chart']);
  assert.deepEqual(orders(null), orders([]));
  assert.deepEqual(orders(['deploy/a']), ['chart core ibc', 'chart ibc core', 'chart ibc core']);
});

test('jobs share their preparations, and an earlier release is one', () => {
  const [chart, ibc] = plan('chart ibc');
  assert.equal(chart!.preparations[0], ibc!.preparations[0]);
  const [old] = plan('', [], 0, [{ ...TABLE[0]!, short: { ...SIZES.short, args: [{ commit: 'abc' }] } }]);
  assert.deepEqual(old!.preparations[0]!.command.slice(1), ['abc', old!.command[0]]);
});

test('arguments replace those of the size, and get the time limit of the full size', () => {
  assert.equal(describePlan('chart -- --full --seed 7'), 'chart --full,--seed,7');
  assert.equal(plan('chart -- --seed 7')[0]!.limitSeconds, plan('--full chart')[0]!.limitSeconds);
});

test('a wrong command line says what to do', () => {
  assert.throws(() => plan('chrat'), /no scenario "chrat". Use one of: core, chart, ibc/);
  assert.throws(() => plan('chart --seed 7'), /--seed.*a second --/);
  assert.throws(() => plan('chart ibc -- 7'), /exactly one scenario/);
  assert.throws(() => plan('--budget soon'), /whole number of seconds/);
});
