import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CSV_HEADER, toCsvLine } from '#api/client/balance-changes-csv.ts';
import { VOUCHER_CSV_HEADER } from '#api/client/voucher-changes.ts';
import type { BalanceEntry } from '#api/routes/holders/balance-changes.ts';
import { setTokenName } from '#api/text/amounts.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { parseCellAmount } from './amount.ts';
import { parsePayments } from './payments.ts';
import { decodeTable } from './table.ts';

const [A, B] = ['a1'.repeat(20), 'b2'.repeat(20)];
const PLAIN = `address,amount (uPOKT),memo\n${A},1234500000,\n${B},7,"café, 1"\n`;

function read(file: string | Buffer, encoding?: string) {
  return parsePayments(decodeTable(Buffer.from(file), encoding), {
    prefix: 'poto',
    names: new Map([
      ['bob', B],
      [A, B],
    ]),
  }).payments;
}

test('a list is the same however a spreadsheet has saved it', () => {
  const lists = [
    read(PLAIN),
    read(PLAIN.replace('amount (uPOKT)', 'amount（uPOKT）').replace(',7', ',７')),
    read(`to,amount,memo\n${A},"1,234.5 POKT"\nbob,7upokt,"café, 1"`),
    read(`to;amount (POKT);memo\n${A};1234,5pokt\nbob;7 µPOKT;café, 1`),
    read(`\ufeff${PLAIN.replaceAll('\n', '\r\n')}`),
    read(PLAIN.replaceAll('\n', '\r')),
    read(PLAIN.replaceAll('\n', '\r\r\n')),
    read(PLAIN + ',,\r\n'.repeat(200_000)),
    read(`\ufeff${PLAIN}`, 'windows-1252'),
    read(Buffer.from(PLAIN, 'latin1'), 'windows-1252'),
    read(Buffer.from(`\ufeffMemo\tTo\tµPOKT\n\t${A}\t1,234,500,000\ncafé, 1\t0x${B}\t7.00`, 'utf16le')),
    read(
      `sep=;\n"March, from ${A}";;\n;;\n"Recipient";"Amount (POKT)";Memo;\n${A};1.234,5\n;;\n\n${B};0,000007;café, 1;`,
    ),
    read(`name, address, uPOKT, memo\n"x\ny", ${toBech32(A, 'poto')}, 1 234 500 000\n5" z, ${B}, 7, "café, 1"`),
  ];
  for (const list of lists) {
    assert.deepEqual(
      list.map(({ to, amount, memo }) => [to, amount, memo]),
      [
        [A, 1_234_500_000n, ''],
        [B, 7n, 'café, 1'],
      ],
    );
  }
  assert.equal(read(`to,uPOKT,memo\n${A},1500000,1.5 POKT\n${B},2000000,1042`).length, 2);
  assert.equal(read(`to,uPOKT,memo\n${A},"1",500\n${B},1,"500"`)[0]!.amount, 1n);
  assert.equal(read(Buffer.from(`name,to,uPOKT\ncafé,${A},5`, 'latin1'))[0]!.amount, 5n);
});

test('a bad row is refused with its line', () => {
  const files: [string | Buffer, RegExp][] = [
    [
      `March\r\n\r\nto,uPOKT,note\r\n${A},1,"x\r\ny"\r\n\r\nTotal,1\r\n${B},-1`,
      /^line 7: .* not a payment.*; line 8: the amount/,
    ],
    [`to;POKT\n${A};1.000`, /^line 2: .* is ambiguous/],
    [`to,POKT\n${A},1,5`, /^line 2: a cell has no column title/],
    [`to,uPOKT,memo\n${A},1,000`, /^line 2: 1,000 may be one amount.* last column$/],
    [`to,POKT,memo,name\n${A},5,1234`, /^line 2: 5,1234 may be one amount/],
    [`to,uPOKT,memo\n${A},1,1.23457E+17`, /^line 2: the memo .* lost digits/],
    [`to,uPOKT,memo\n${A},1,\x1b[2J`, /^line 2: a memo must/],
    [`to,uPOKT,currency\n${A},1,POKT`, /^line 2: the unit is "POKT"/],
    [`to,POKT,currency\n${A},1,USD`, /^line 2: the unit is "USD"/],
    [`In POKT\nto,amount\n${A},2500`, /^line 2: the amounts need a unit/],
    [`to,amount\n${A},1pokt\n${B},2`, /^line 3: .* 2pokt or 2upokt$/],
    [`to,POKT,memo\n${A},12,50`, /^line 2: 12,50 may be one amount.* Pass --decimal-mark point/],
    [`to,uPOKT,note\n${A},1,"x\n${B},2,y"`, /^line 2: a quoted cell/],
    [`to,uPOKT,note\n${A},1\n${B},2,"y`, /^line 3: a cell begins with a double quote/],
    [`to,POKT\n${toBech32(A, 'test')},1`, /^line 2: the address belongs to another network/],
    [`${A},1\nto,amount\n${B},2`, /^line 1: an address is above the header/],
    [`to,amount,POKT\n${A},1,2`, /^line 1: both "amount" and "POKT"/],
    [Buffer.from(PLAIN, 'latin1'), /^line 3: .*--encoding/],
    // The first memo is "模" in GBK, which is also valid UTF-8.
    [Buffer.from(`to,POKT,memo\n${A},1,\xc4\xa3\n${B},1,\xd6\xd0`, 'latin1'), /^line 2: .*--encoding/],
    [Buffer.from(`to,µPOKT\n${A},1`, 'latin1'), /^in the header, a character cannot be read/],
    [Buffer.from(PLAIN, 'utf16le'), /^line 1 has a zero byte, as in UTF-16 without a byte order mark/],
    [`to,POKT\n${'1\n'.repeat(100_000)}`, /^line 100001: the file can have at most 100000 lines/],
    [`to,POKT\n${A},1${','.repeat(65_536)}`, /^line 2: a line can have at most 65536 characters/],
    [`to,amount ($)\n${A},1`, /no header/],
    [
      `Liste, Mai\nAdresse;"Betrag (POKT)";Name\n${A};1;x`,
      /^found the titles "Adresse", "Betrag \(POKT\)", "Name", .*"address" and "amount \(POKT\)"/,
    ],
    [`${A},1`, /^the file has no header\./],
    [`{"seed":"${'ab'.repeat(32)}","version":1}`, /^the file has no header\./],
    [`to,uPOKT,memo\n${A},1,5pokt`, /^line 2: 1,5pokt may be one amount/],
    [`to,amount,unit\n${A},1pokt,upokt`, /^line 2: .* the amount is in pokt/],
    [`to,amount\n${A},1mpokt\ncarol,1`, /^line 2: the amount .*; line 3: .* no key's name/],
    ['to,amount\n', /has 0 payments/],
    ['PK\x03\x04', /workbook/],
  ];
  for (const [file, message] of files) assert.throws(() => read(file), { code: 'PAYMENTS_INVALID', message });
});

test('a row is marked if an ignored column seems to hold its memo', () => {
  const marks = (title: string) =>
    read(`to,memo,${title},POKT\n${A},,17,1\n${A},x,17,1\n${A},17,17,1\n${A},,,1`).map((row) => row.ignoredMemoTitle);
  for (const title of [
    'destination tag',
    'DestinationTag',
    'Memo/Tag',
    'memo_id',
    'Reference',
    'Ref.',
    'paymentId',
    'Payment reference',
    'Kraken ref',
    'Employee memo',
    'destinationtag',
  ])
    assert.deepEqual(marks(title), [title, title, undefined, undefined]);
  for (const title of [
    'name',
    'percentage',
    'stage',
    'refund',
    'employee id',
    'Employee ref',
    'Payment preference',
    'staff_reference',
    'Tax Ref.',
    'Hashtag',
    'Tagline',
    'Memorial fund',
    'Referendum',
  ])
    assert.deepEqual(marks(title).filter(Boolean), [], title);
});

test('a number of four or more digits in a column of its own is no part of the amount', () => {
  for (const memo of ['1234', '0071', '123456789']) {
    const [row] = read(`address,amount (POKT),memo\n${A},5,${memo}`);
    assert.deepEqual([row!.amount, row!.memo], [5_000_000n, memo]);
  }
  const notation = { prefix: 'poto', names: new Map(), decimalMark: 'comma' } as const;
  assert.throws(() => parsePayments(`to,POKT,memo\n${A},5,1234`, notation), /5,1234 may be one amount/);
});

test('an export is no list, and a memo that it has escaped is not sent', () => {
  for (const header of [CSV_HEADER, VOUCHER_CSV_HEADER])
    assert.throws(() => read(`${header}\n1,2,${A},5`), { code: 'PAYMENTS_INVALID' });
  for (const memo of ['0071', '1e5', '3/4', '=1+1', '@all', 'a;=b']) {
    const change = { timestamp_ms: 0, height: 1, address: A, amount: '5', reason: 'transfer', memo } as BalanceEntry;
    const row = toCsvLine(change);
    assert.throws(() => read(`${CSV_HEADER}\n${row}`), /line 1: the file is an export/);
    assert.throws(() => read(`a,b,address,amount,c,d,memo,e,f,g,h,unit\n${row}`), /line 2: the memo .* apostrophe/);
  }
  for (const memo of ["'Tis the season", "'Q1'", "bob's 2"])
    assert.equal(read(`to,POKT,memo\n${A},1,${memo}`)[0]!.memo, memo);
});

test('a decimal point does not settle a comma between thousands', () => {
  const notation = { prefix: 'poto', names: new Map(), decimalMark: 'point' } as const;
  assert.throws(() => parsePayments(`to,POKT,memo\n${A},1,500`, notation), /1,500 may be one amount/);
  assert.equal(parsePayments(`to,POKT,memo\n${A},12,50`, notation).payments[0]!.memo, '50');
});

test('an amount is neither guessed nor rounded', () => {
  assert.equal(parseCellAmount('1,234', 'pokt', 'point'), 1_234_000_000n);
  assert.equal(parseCellAmount('1,234', 'pokt', 'comma'), 1_234_000n);
  assert.equal(parseCellAmount('0.125', 'pokt'), 125_000n);
  assert.equal(parseCellAmount('9007199254740993', 'upokt'), 9_007_199_254_740_993n);
  for (const text of [
    '1,234',
    '2,000',
    '2,000 POKT',
    '',
    '0',
    '0.0000001',
    '1E+15',
    '1,23,4',
    '$5',
    '(5)',
    '5%',
    '9'.repeat(40),
  ]) {
    assert.throws(() => parseCellAmount(text, 'pokt'), { code: 'AMOUNT_INVALID' }, text);
  }
  assert.throws(() => parseCellAmount(`1.${'0'.repeat(300)}1`, 'pokt'), /"1\.0+…" is not valid/);
  assert.throws(() => parseCellAmount('1.5', 'upokt'), /fraction of a uPOKT/);
  assert.throws(() => parseCellAmount('1.5', 'pokt', 'comma'), /decimal comma/);
});

test("a list has the units of the network's token", (t) => {
  t.after(() => setTokenName(undefined));
  for (const token of ['ACME', 'USDX', 'INK', 'TOKEN']) {
    setTokenName(token);
    const files = [
      `to,amount (${token})\n${A},2`,
      `to,Amount in u${token}\n${A},2000000`,
      `to,amount,token\n${A},2 ${token},${token}`,
      `to,amount,denom\n${A},2000000,upokt`,
      `to,amount,currency\n${A},2,${token}`,
    ];
    for (const file of files) assert.equal(read(file)[0]!.amount, 2_000_000n, file);
    for (const file of [`to,amount\n${A},2pokt`, `to,amount (POKT)\n${A},2`])
      assert.throws(() => read(file), new RegExp(token));
  }
});
