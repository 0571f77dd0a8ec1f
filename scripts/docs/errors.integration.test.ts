import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { RESULT_CODES } from '#actors/pocket/utility/core/ledger/result-codes.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ROOT } from '#test/support/pages.ts';
import { errorsReference } from './errors.ts';

const template = (text: string): string => `\`${text.replace('*', '$'.concat('{part}'))}\``;

/** Lines of a source file, each with the fault that the check must report, if any. */
const LINES: readonly (readonly [source: string, fault?: string])[] = [
  ["const A_ERRORS = { DISK_FULL: '', TX_MALFORMED: '' };"],
  ["const RPC_ERRORS = { DISK_FULL: '' };"],
  ["const B_ERRORS = { DISK_FULL: '' };", 'DISK_FULL is already listed at cli/errors.ts:1'],
  ["const C_ERRORS = { DISK_GONE: '' };", 'DISK_GONE is listed, but never thrown'],
  ["if (hasCode(error, 'DISK_GONE') || code === 'ENOENT') fail('DISK_FULL'); // 'IN_COMMENT'"],
  ["new CodedError('FULL', '');", 'FULL is thrown, but not listed'],
  ["fail(isFull ? 'DISK_FUL' : code);", 'DISK_FUL is thrown, but not listed'],
  ["error.code === 'FULL';", 'FULL is compared, but not listed'],
  ["hasCode(error, 'disk_full');", 'disk_full is compared, but not listed'],
  ["switch (code) { case 'FULL': }", 'FULL is compared, but not listed'],
  ["['DISK_FUL'].includes(code);", 'DISK_FUL is compared, but not listed'],
  ["code.startsWith('DISK_') || code.startsWith('DISC_');", 'DISC_ matches no listed code'],
  ['const STATUS = { DISK_FULL: 507, DISK_FUL: 507 };', 'DISK_FUL is in a table of codes, but not listed'],
  ["type CodePrefix = 'TX' | 'QC';"],
  [`new CodedError(${template('*_MALFORMED')}, '');`, 'QC_MALFORMED is thrown, but not listed'],
  [`new CodedError(${template('DISK_*_FULL')}, '');`, 'DISK_*_FULL is composed from unknown parts'],
];

test('the check of error codes reports each wrong one with its line, and nothing else', () => {
  const cwd = temporaryDirectory();
  mkdirSync(join(cwd, 'cli'));
  writeFileSync(join(cwd, 'cli/errors.ts'), LINES.map(([source]) => source).join('\n'));
  writeFileSync(join(cwd, 'cli/disk.test.ts'), "fail('DISK_GONE', 'ONLY_IN_TESTS');");
  const script = join(ROOT, 'scripts/check/error-codes.mjs');
  const { status, stderr } = spawnSync(process.execPath, [script], { cwd, encoding: 'utf8' });
  assert.deepEqual(
    stderr.split('\n').filter((line) => line.startsWith('cli/')),
    LINES.flatMap(([, fault], at) => (fault === undefined ? [] : `cli/errors.ts:${at + 1}: ${fault}`)),
  );
  assert.equal(status, 1);
});

test('the reference has one row for each code, with all its meanings', async () => {
  const page = await errorsReference(ROOT);
  const codes = page.match(/^\| `\w+`/gm)!;
  assert.equal(new Set(codes).size, codes.length);
  assert.match(page, /^\| `ROUTE_NOT_FOUND` .*openapi.*metrics server/m);
  for (const [code, number] of Object.entries(RESULT_CODES))
    assert.match(page, new RegExp(`^\\| \`${code}\` \\| ${number} \\| \\S`, 'm'));
});
