import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planKillPoints } from './plan.ts';

const POINTS = 200;
const plan = planKillPoints(POINTS, 1);
const inside = (phase: string, target: string, call: string, moment: string) =>
  plan.filter(
    (one) => `${one.phase} ${one.target} ${one.call} ${one.moment}` === `${phase} ${target} ${call} ${moment}`,
  );

test('a seed determines all kill points, and another seed gives different ones', () => {
  assert.deepEqual(planKillPoints(POINTS, 1), plan);
  assert.notDeepEqual(planKillPoints(POINTS, 2), plan);
  assert.deepEqual(
    plan.map(({ id }) => id),
    Array.from({ length: POINTS }, (_, index) => index + 1),
  );
});

test('writes and syncs of the safety record and journal are interrupted before, during and after', () => {
  for (const [target, call, moments] of [
    ['record', 'writeSync', ['before', 'torn', 'after']],
    ['record', 'fdatasyncSync', ['before', 'after']],
    ['journal', 'writeSync', ['before', 'torn', 'after']],
    ['journal', 'ftruncateSync', ['before', 'after']],
    ['p2p', 'socketWrite', ['before', 'torn', 'after']],
  ] as const) {
    for (const moment of moments)
      assert.ok(inside('voting', target, call, moment).length > 1, `${moment} ${call} of ${target}`);
  }
  for (const power of ['none', 'lost', 'scattered'])
    assert.ok(plan.filter((one) => one.power === power).length > 1, power);
});

test('kills during startup follow kills while voting, and never a power failure', () => {
  const starts = plan.filter(({ phase, target }) => phase === 'start' && !/^record\./.test(target));
  assert.ok(starts.length > POINTS / 10);
  for (const { id } of starts) {
    const before = plan[id - 2]!;
    assert.equal(before.phase, 'voting');
    assert.equal(before.power, 'none');
  }
});

test('a torn journal is followed by a kill during its repair', () => {
  const torn = plan.filter(
    ({ target, moment, phase, power }) =>
      target === 'journal' && moment === 'torn' && phase === 'voting' && power === 'none',
  );
  assert.ok(torn.length > 1);
  for (const { id } of torn) assert.equal(plan[id]?.call ?? 'ftruncateSync', 'ftruncateSync');
});

test('a small plan targets voting, not the creation of the safety record', () => {
  assert.equal(planKillPoints(6, 1)[0]!.phase, 'voting');
  assert.equal(plan[0]!.target, 'record.new');
});
