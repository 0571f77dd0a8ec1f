import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { JournalFile } from './journal-file.ts';

const directory = temporaryDirectory();

const text = (name: string) => readFileSync(join(directory, name), 'latin1');
const bytes = (content: string) => Buffer.from(content, 'latin1');

test('appended data is written immediately, and a reopened journal reads it and appends after it', () => {
  const first = JournalFile.open(join(directory, 'deep/er/journal'));
  first.append(bytes('one'));
  assert.equal(text('deep/er/journal'), 'one', 'before the file is closed');
  const second = JournalFile.open(join(directory, 'deep/er/journal'));
  assert.equal(second.length, 3);
  assert.deepEqual(Buffer.from(second.read()), bytes('one'));
  second.append(bytes('two'));
  assert.equal(text('deep/er/journal'), 'onetwo');
  assert.equal(statSync(join(directory, 'deep/er/journal')).mode & 0o777, 0o600);
  for (const file of [first, second]) file.close();
});

test('truncation removes the tail, and later appends follow the remaining data', () => {
  const file = JournalFile.open(join(directory, 'cut'));
  file.append(bytes('whole torn'));
  file.cut(5);
  file.append(bytes('again'));
  assert.equal(text('cut'), 'wholeagain');
  assert.equal(file.length, 10);
  file.close();
});

test('a replaced file holds only the new content, and appends follow it', () => {
  const file = JournalFile.open(join(directory, 'replaced'));
  file.append(bytes('a long former content'));
  file.replace(bytes('new'));
  file.append(bytes('er'));
  assert.equal(text('replaced'), 'newer');
  assert.ok(!existsSync(join(directory, 'replaced.new')));
  file.close();
});

test('a reset file holds only the new content', () => {
  const file = JournalFile.open(join(directory, 'restarted'));
  file.append(bytes('a long former content'));
  file.restart(bytes('new'));
  assert.equal(text('restarted'), 'new');
  assert.equal(file.length, 3);
  file.close();
});

test('a crash during replacement preserves the old content, and the leftover file is overwritten', () => {
  writeFileSync(join(directory, 'died'), 'former');
  writeFileSync(join(directory, 'died.new'), 'half of the ne');
  const file = JournalFile.open(join(directory, 'died'));
  assert.deepEqual(Buffer.from(file.read()), bytes('former'));
  file.replace(bytes('next'));
  assert.equal(text('died'), 'next');
  file.close();
});

test('an unusable path is reported with a suggested fix', () => {
  writeFileSync(join(directory, 'a-file'), '');
  const path = join(directory, 'a-file', 'journal');
  assert.throws(() => JournalFile.open(path), {
    code: 'CONSENSUS_JOURNAL_IO',
    message: /a-file.*consensus\.journal_file/,
  });
});

test('a failed replacement leaves the file unchanged', () => {
  const file = JournalFile.open(join(directory, 'kept'));
  file.append(bytes('kept'));
  mkdirSync(join(directory, 'kept.new'));
  assert.throws(() => file.replace(bytes('never')), { code: 'CONSENSUS_JOURNAL_IO' });
  file.append(bytes(' on'));
  assert.equal(text('kept'), 'kept on');
  rmdirSync(join(directory, 'kept.new'));
  file.replace(bytes('and replaced'));
  assert.equal(text('kept'), 'and replaced');
  file.close();
});
