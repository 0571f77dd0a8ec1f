import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { rowPlacer } from '../../commands/account/send-many/row-hazards.ts';
import type { Payment } from '../../lists/payments.ts';
import { allowancesFor, type PlacedHazard, splitByAllowances } from './findings.ts';

const UNKNOWN = { code: 'ADDRESS_UNKNOWN', problem: 'new', remedy: '' } as const;
const openOf = (hazards: readonly PlacedHazard[], allow: readonly string[]) => splitByAllowances(hazards, allow).open;
const suggest = (hazards: readonly PlacedHazard[], allow: readonly string[] = []) =>
  openOf(hazards, allow).flatMap(allowancesFor);

function hazardsOf(rows: readonly Pick<Payment, 'to' | 'amount'>[]): PlacedHazard[] {
  const list = rows.map((row, at) => ({ ...row, line: at + 2, memo: '' }));
  const inRow = rowPlacer(list);
  return list.map((row) => inRow(UNKNOWN, row));
}

test('what is suggested for a list covers its rows in any order, and no row that is added, even a copy', async () => {
  const row = fc.record({ to: fc.constantFrom(...[...'abc'].map((one) => one.repeat(40))), amount: fc.bigInt(1n, 3n) });
  await fc.assert(
    fc.property(fc.array(row, { minLength: 1, maxLength: 20, size: 'max' }), row, (rows, added) => {
      const allow = suggest(hazardsOf(rows));
      assert.ok(allow.length <= 5);
      assert.deepEqual(openOf(hazardsOf(rows.toReversed()), allow), []);
      const longer = hazardsOf([added, ...rows]);
      assert.notDeepEqual(openOf(longer, [...allow, UNKNOWN.code]), []);
      assert.deepEqual(openOf(longer, [...allow, ...suggest(longer, allow)]), []);
    }),
  );
});

test('ten thousand rows take one short allowance, which ends if an amount changes', () => {
  const rows = Array.from({ length: 10_000 }, (_, at) => ({ to: String(at).padStart(40, 'e'), amount: 1n }));
  const allow = suggest(hazardsOf(rows));
  assert.match(allow.join(), /^ADDRESS_UNKNOWN:set-of-10000:[0-9a-f]{20}$/);
  assert.deepEqual(openOf(hazardsOf(rows), allow), []);
  assert.equal(openOf(hazardsOf(rows.with(7, { ...rows[7]!, amount: 2n })), allow).length, 1);
});

test('a code alone covers one hazard whose subject was typed, or that has none', () => {
  const typed = (address: string): PlacedHazard => ({ ...UNKNOWN, address, isTyped: true });
  const passes = (...hazards: PlacedHazard[]): boolean => openOf(hazards, [hazards[0]!.code]).length === 0;
  assert.ok(passes(typed('a')));
  assert.ok(passes({ ...UNKNOWN, code: 'TX_REFUSED' }));
  assert.ok(!passes(typed('a'), typed('b')));
  assert.ok(!passes({ ...typed('a'), isTyped: false }));
  for (const code of ['PARAM_RISK', 'LAUNCH_RISK'] as const) assert.ok(!passes({ ...typed('a'), code }));
});
