import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions, UsageError } from './options.ts';
import { planJobs } from './plan.ts';
import { checkoutOf } from './releases.ts';
import type { Scenario } from './scenario.ts';

const row = (name: string, cpuSeconds: number, rest: Partial<Scenario>) => ({
  name,
  summary: '',
  command: [name],
  cpuSeconds,
  ...rest,
});
const TABLE = [
  row('a', 2, { short: ['few'], full: ['many'] }),
  row('b', 3, { full: ['long'] }),
  row('c', 1, { short: [{ commit: 'abc' }], isFullOnly: true }),
];
const plan = (...argv: string[]) => planJobs(TABLE, parseOptions(argv));
const commands = (...argv: string[]) => plan(...argv).map(({ command }) => command.join(' '));

test('the options choose the scenarios and their sizes', () => {
  assert.deepEqual(commands(), ['b', 'a few']);
  assert.deepEqual(commands('--full'), ['b long', 'a many', `c ${checkoutOf('abc')}`]);
  assert.deepEqual(commands('a', '--', '--seed', '7'), ['a --seed 7']);
  assert.deepEqual(
    plan('c')[0]!.preparations.map(({ name }) => name),
    ['prepare-abc'],
  );
});

test('the command that repeats a job plans the same job', () => {
  for (const argv of [[], ['--full'], ['a', '--', '--seed', '7']]) {
    for (const job of plan(...argv)) assert.deepEqual(plan(...job.repeat.split(' ').slice(4)), [job]);
  }
});

test('a wrong command line is refused', () => {
  for (const argv of [['d'], ['--seed', '1'], ['a', 'b', '--', 'x']]) assert.throws(() => plan(...argv), UsageError);
});
