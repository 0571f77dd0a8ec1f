import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'csv-parse/sync';
import { CSV_HEADER, toCsvLine } from './balance-changes-csv.ts';

const CHANGE = {
  cursor: '7-0-3',
  height: 7,
  timestamp_ms: 0,
  address: 'ab',
  amount: '-5',
  reason: 'ibc_send',
  counterparty: '',
  detail: '',
  burned: '0',
  hash: null,
  index: null,
  message_type: null,
};

test('text stays in its cell and is no formula, and a debit stays a number', () => {
  for (const [text, cell] of [
    ['a,"b"\nc-d', 'a,"b"\nc-d'],
    ['=1+1', "'=1+1"],
    [' +1', "' +1"],
    ['-1-1', "'-1-1"],
    ['@A1', "'@A1"],
    ['a;=1\t=2', "a;'=1\t'=2"],
  ] as const) {
    const line = toCsvLine({ ...CHANGE, memo: text, foreign_address: text });
    const [row] = parse<Record<string, string>>(`${CSV_HEADER}\n${line}`, { columns: true });
    assert.deepEqual(
      [row!.memo, row!.counterparty, row!.amount, row!.unit, row!.hash],
      [cell, cell, '-5', 'upokt', ''],
    );
  }
});
