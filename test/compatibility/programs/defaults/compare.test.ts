import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareDefaults, findUncoveredOptions, flatten, mergeCircumstances } from './compare.ts';

test('a default that has changed or gone is reported with both values', () => {
  assert.deepEqual(compareDefaults({ a: '1', b: '2', c: 'true', d: '4' }, { a: '1', b: '3', c: 'false' }), [
    { test: 'b', error: '2 -> 3' },
    { test: 'c', error: 'true -> false' },
    { test: 'd', error: '4 -> none' },
  ]);
});

test('a new key is reported unless it is off or empty', () => {
  const added = flatten('', { on: true, zero: 0, off: false, text: '', list: [], map: {}, nothing: null });
  assert.deepEqual(compareDefaults({}, added), [
    { test: 'on', error: 'none -> true' },
    { test: 'zero', error: 'none -> 0' },
  ]);
});

test('a default that changes in only one circumstance is reported', () => {
  const build = (own: number) =>
    mergeCircumstances({
      usual: flatten('client ', { connections: Infinity, retries: 5 }),
      'with a transport': flatten('client ', { connections: own, retries: 5 }),
    });
  assert.deepEqual(compareDefaults(build(Infinity), build(6)), [
    { test: 'client connections', error: 'Infinity -> Infinity; with a transport: 6' },
  ]);
});

test('a new key that is off in only some circumstances is reported', () => {
  const current = mergeCircumstances({ small: { a: 'false' }, large: { a: 'true', b: '1' } });
  assert.deepEqual(compareDefaults({}, current), [
    { test: 'a', error: 'none -> false; large: true' },
    { test: 'b', error: 'none -> none; large: 1' },
  ]);
});

test('a new option is reported once, unless it has a probe or is only inherited by a new type', () => {
  const current = [
    ['New.old', 'Old.old'],
    ['Base.added', 'Old.added'],
    ['Base.probed', 'Old.probed'],
  ];
  assert.deepEqual(findUncoveredOptions([['Old.old']], current, { 'Old.probed': '1' }), [
    { test: 'Base.added', error: 'a new option without a probe' },
  ]);
});

test('nested values are named by their paths', () => {
  const config = { rpc: { port: 1, unset: undefined, limits: [2n, Infinity] }, key: Uint8Array.of(255) };
  assert.deepEqual(flatten('config ', config), {
    'config rpc.port': '1',
    'config rpc.limits': '["2","Infinity"]',
    'config key': '"ff"',
  });
});
