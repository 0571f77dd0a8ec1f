import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Payment } from '#cli/lists/payments.ts';
import type { Attempt, RecordedRun } from './plan.ts';
import { findRepeats } from './repeats.ts';

const row = (line: number, memo = '7'): Payment => ({ line, to: 'a1'.repeat(20), amount: BigInt(line), memo });
const LIST = [row(1), row(2), row(3)];

/** Its memos differ from those of the list. */
function attempt(state: Attempt['state'], lines: number[], firstHeight = 1n): Attempt {
  const payments = lines.map((line) => row(line, '007'));
  return { state, payments, signer: '', nonce: '', firstHeight, lastHeight: 99n };
}

function run(name: string, rowCount: number | undefined, ...attempts: Attempt[]): RecordedRun {
  return { name, time: new Date(0), rowCount, attempts };
}

function compare(others: RecordedRun[], attempts: Attempt[] = []): string {
  const repeats = findRepeats({ payments: LIST, unpaid: LIST, attempts }, others);
  return repeats.map(({ name, kind, rows }) => `${name} ${kind} ${rows.map(({ line }) => line)}`).join('; ');
}

test('a run is finished only when each of its rows is committed', () => {
  const cases: [RecordedRun, string][] = [
    [run('a', 3, attempt('committed', [1, 2, 3])), 'a finished 1,2,3'],
    [run('a', 2, attempt('committed', [1, 2])), 'a finished 1,2'],
    [run('a', 3, attempt('committed', [1, 2])), 'a unfinished 1,2'],
    [run('a', 3, attempt('committed', [1, 2]), attempt('pending', [3])), 'a unfinished 1,2,3'],
    [run('a', 3, attempt('committed', [1, 2]), attempt('failed', [3])), 'a unfinished 1,2'],
    [run('a', 1, attempt('failed', [1]), attempt('committed', [1])), 'a finished 1'],
    [run('a', 3, attempt('failed', [1, 2, 3])), ''],
    [run('a', 3, attempt('pending', [4])), ''],
    [run('a', undefined, attempt('committed', [1, 2])), 'a unfinished 1,2'],
    [run('a', undefined, attempt('committed', [1, 2, 3])), 'a finished 1,2,3'],
  ];
  for (const [other, expected] of cases) assert.equal(compare([other]), expected);
});

test('a row counts for the latest run that has it', () => {
  const abandoned = run('old', 9, attempt('committed', [1, 2]));
  assert.equal(compare([run('new', 3, attempt('committed', [1, 2, 3])), abandoned]), 'new finished 1,2,3');
  assert.equal(compare([run('new', 1, attempt('committed', [1])), abandoned]), 'new finished 1; old unfinished 2');
});

test('a run that is resumed notices one that has paid its rows in the meantime', () => {
  const own = [attempt('failed', [1], 5n)];
  assert.equal(compare([run('a', 1, attempt('committed', [2], 6n))], own), 'a overtaking 2');
  assert.equal(compare([run('a', 1, attempt('committed', [2], 4n))], own), 'a finished 2');
});
