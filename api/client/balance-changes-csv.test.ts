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

test('a memo that a spreadsheet would convert is marked as text, and no other', () => {
  const cellOf = (memo: string) =>
    parse<Record<string, string>>(`${CSV_HEADER}\n${toCsvLine({ ...CHANGE, memo })}`, { columns: true })[0]!.memo;
  const numbers = ['0071', '-007', '+49301', '1234567890123456', '1E5', '1.10', '1,500', ' 17', '(5)', '5%', '€5'];
  const times = [
    '3/4',
    '2027-01-05',
    '12:30',
    '1 PM',
    'MAR1',
    'March 2027',
    '5 June',
    'September 5, 2027',
    'true',
    '2027-01-05T10:00',
  ];
  for (const memo of [...numbers, ...times]) assert.equal(cellOf(memo), `'${memo}`);
  for (const memo of ['', '0', '1042', '-5', '123456789012345', 'user 0071', 'may', 'a1b2'])
    assert.equal(cellOf(memo), memo);
});

test('a cursor is marked as text only if it can be read as a date', () => {
  const cellOf = (cursor: string) =>
    toCsvLine({ ...CHANGE, memo: '', cursor })
      .split(',')
      .at(-2);
  assert.deepEqual(['12-1-2', '7-0-3', '12345-1-2'].map(cellOf), ["'12-1-2", '7-0-3', '12345-1-2']);
});
