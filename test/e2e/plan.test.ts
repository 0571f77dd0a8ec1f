import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from './options.ts';
import { type Job, planJobs } from './plan.ts';
import { limitSeconds, type Scenario } from './scenario.ts';

const SIZES = { short: { seconds: 10, cpuSeconds: 10, args: ['short'] }, full: { seconds: 100, args: ['full'] } };
const TABLE: Scenario[] = [
  { name: 'core', summary: '', when: ['core/'], command: [], ...SIZES },
  { name: 'chart', summary: '', when: ['deploy/'], command: [], ...SIZES },
  { name: 'ibc', summary: '', when: ['ibc/'], command: [], short: SIZES.short },
];

function plan(line: string, changes: string[] | null = []): Job[] {
  return planJobs(TABLE, parseOptions(line.split(' ').filter(Boolean)), changes);
}

/** An optional job ends with a question mark. */
function describePlan(line: string, changes?: string[] | null): string {
  const describe = ({ scenario, size, isOptional }: Job) => `${scenario.name} ${size.args}${isOptional ? '?' : ''}`;
  return plan(line, changes).map(describe).join(', ');
}

test('options and names select scenarios and sizes', () => {
  assert.equal(describePlan(''), 'core short?, chart short?, ibc short?');
  assert.equal(describePlan('--all'), 'core short?, chart short?, ibc short?');
  assert.equal(describePlan('--list'), 'core short?, chart short?, ibc short?');
  assert.equal(describePlan('--full'), 'core full?, chart full?, ibc short?');
  assert.equal(describePlan('ibc chart ibc'), 'ibc short, chart short');
  assert.equal(describePlan('--full chart'), 'chart full');
});

test('changed scenarios are optional, and the most recent change comes first', () => {
  assert.equal(describePlan('--changed', ['ibc/a.ts', 'deploy/b.yaml']), 'ibc short?, chart short?');
  assert.equal(describePlan('--changed', ['ibc/README.md', 'other/deploy/a.ts']), 'ibc short?');
  assert.equal(describePlan('--changed ibc', ['ibc/a.ts']), 'ibc short');
  assert.equal(describePlan('--changed', null), 'core short?, chart short?, ibc short?');
});

test('arguments replace those of the size, and get the time limit of the full size', () => {
  assert.equal(describePlan('chart -- --full --seed 7'), 'chart --full,--seed,7');
  assert.equal(plan('chart -- --seed 7')[0]!.limitSeconds, limitSeconds(SIZES.full));
});

test('a wrong command line says what to do', () => {
  assert.throws(() => plan('chrat'), /no scenario "chrat". Use one of: core, chart, ibc/);
  assert.throws(() => plan('chart --seed 7'), /--seed.*a second --/);
  assert.throws(() => plan('chart ibc -- 7'), /exactly one scenario/);
  assert.throws(() => plan('--budget soon'), /whole number of seconds/);
});
