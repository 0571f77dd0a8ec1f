import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Failure, findProblems } from './verdict.ts';

const failure = { suite: 'a.test.ts', test: 'adds', error: '2 !== 3' };
const exception = { ...failure, error: /!== 3/ };

function problemsOf(failures: Failure[], leftOut: string[] = []) {
  return findProblems(failures, [exception], leftOut).map((problem) => problem.split(' ')[0]);
}

test('an exception excuses only one error of one test', () => {
  assert.deepEqual(problemsOf([failure]), []);
  for (const field of Object.keys(failure))
    assert.deepEqual(problemsOf([failure, { ...failure, [field]: 'other' }]), ['BROKEN']);
});

test('an exception without a failure is a problem, unless its suite was left out', () => {
  assert.deepEqual(problemsOf([]), ['STALE']);
  assert.deepEqual(problemsOf([], [failure.suite]), []);
});

test('a listed change of a default excuses no other value', () => {
  const listed = { suite: 'defaults', test: 'retries', error: '5 -> 6' };
  const verdicts = (error: string) =>
    findProblems([{ ...listed, error }], [listed], []).map((one) => one.split(' ')[0]);
  assert.deepEqual(verdicts('5 -> 6'), []);
  assert.deepEqual(verdicts('5 -> 60'), ['BROKEN', 'STALE']);
});
