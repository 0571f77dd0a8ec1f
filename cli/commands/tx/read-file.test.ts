import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { send } from '#sdk/client/transactions/messages.ts';
import { toTransactionFile } from '#sdk/client/transactions/transaction-file.ts';
import { memoOption } from '../../client/memo-and-fee.ts';
import { readParts, readTransaction } from './read-file.ts';

const directory = temporaryDirectory();

function write(nonce: string, fields = {}): string {
  const message = send({ from: '01'.repeat(20), to: '02'.repeat(20), amount: 1n });
  const file = toTransactionFile({ message, nonce, networkId: 'test', validUntilHeight: 9n, ...fields });
  writeFileSync(join(directory, nonce), JSON.stringify(file));
  return join(directory, nonce);
}

test('combining files repeats no message, loses no memo, and mixes no networks', () => {
  const first = write('a');
  assert.equal(readParts([first, write('b')], undefined).length, 2);
  assert.throws(() => readParts([first, first], undefined), /repeats/);
  assert.throws(() => readParts([first, write('c', { memo: '17' })], undefined), /has a memo/);
  assert.throws(() => readParts([first, write('d', { networkId: 'main' })], undefined), /network main, not test/);
  assert.throws(() => readParts([first], 'main'), /network test, not main/);
});

test('a mnemonic is refused as the memo of a file or an option, and is not quoted', () => {
  const memo = `${'abandon '.repeat(11)}about`;
  const message = /^(?!.*abandon).*mnemonic/;
  assert.throws(() => readTransaction(write('e', { memo })), { code: 'TX_MEMO_INVALID', message });
  assert.throws(() => memoOption().parseArg!(memo, ''), { code: 'USAGE', message });
});
