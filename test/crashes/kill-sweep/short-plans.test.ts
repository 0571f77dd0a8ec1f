import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JOIN_TARGETS, type Point, SIGNING_TARGETS, STORAGE_TARGETS, type Target } from './point.ts';
import { JOIN_PLANS, SHORT_SIGNING_PLAN, SHORT_STORAGE_PLAN } from './short-plans.ts';

test('the short sweeps have a point for every target', () => {
  const targetsOf = (plan: readonly Point[]) => new Set(plan.map(({ target }) => target));
  assert.deepEqual(targetsOf(SHORT_SIGNING_PLAN), new Set(SIGNING_TARGETS));
  assert.deepEqual(targetsOf(SHORT_STORAGE_PLAN), new Set(STORAGE_TARGETS));
  assert.deepEqual(targetsOf(Object.values(JOIN_PLANS).flat()), new Set([...JOIN_TARGETS, 'commit']));
});

test('the safety record and the mempool journal are interrupted at their write and at their sync', () => {
  const callsOn = (plan: readonly Point[], file: Target) =>
    new Set(plan.filter(({ phase, target }) => phase === 'voting' && target === file).map(({ call }) => call));
  assert.deepEqual(callsOn(SHORT_SIGNING_PLAN, 'record'), new Set(['writeSync', 'fdatasyncSync']));
  assert.deepEqual(callsOn(SHORT_STORAGE_PLAN, 'mempool'), new Set(['writeSync', 'fdatasync']));
});
