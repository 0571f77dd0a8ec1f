/** Files of the released format, and damaged ones. runtime/library/spawn/store/object-file.test.ts flips many more bits. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, it, type TestContext } from 'node:test';
import { type CodedError, newFile, spawnLists } from './library.ts';

/** Never write this file again: every later release must open it as it is. */
const FORMAT_1 = readFileSync(new URL('./fixtures/format-1.sqlite', import.meta.url));
const PAGE_BYTES = 4_096;

/** The items of each list in the file. */
const SAVED = {
  json: ['plain text', 1.5, null, { nested: [true, 'ü\ud800'] }],
  binary: [2n ** 70n, undefined, -0, new Date(1e12), /a/gu, new Map([[1, new Set(['b'])]])],
  bytes: [Uint8Array.of(97, 98, 99), Float64Array.of(0.5), Uint8Array.of(1, 2).buffer],
  'k\0€y 🦘': ['unusual key'],
};

function fileWith(t: TestContext, bytes: Uint8Array | string): string {
  const file = newFile(t);
  writeFileSync(file, bytes);
  return file;
}

function flipped(at: number): Uint8Array {
  return Uint8Array.from(FORMAT_1).with(at, FORMAT_1[at]! ^ 1);
}

function changed(t: TestContext, bytes: Uint8Array | string, sql: string): string {
  const file = fileWith(t, bytes);
  using database = new DatabaseSync(file);
  database.exec(sql);
  return file;
}

function failure(code: string, file: string, problem: RegExp): (error: CodedError) => true {
  return (error) => {
    assert.equal(error.code, code);
    assert.match(error.message, problem);
    assert.ok(error.message.includes(file), error.message);
    return true;
  };
}

it('a file of format 1 opens, and can be changed', async (t) => {
  await using lists = await spawnLists(fileWith(t, FORMAT_1));
  for (const [key, items] of Object.entries({ ...SAVED, absent: [] })) {
    assert.deepEqual(await lists.for(key).read(), items);
    assert.equal(await lists.for(key).add('more'), items.length + 1);
  }
});

describe('a damaged object', () => {
  const keyOfIndex = FORMAT_1.indexOf('json', 2 * PAGE_BYTES);
  const damages = {
    'a bit of its fields': flipped(FORMAT_1.indexOf('plain text')),
    'a bit of its key': flipped(keyOfIndex + 3),
  };
  for (const [name, bytes] of Object.entries(damages)) {
    it(`with ${name} flipped fails its own calls, and is not overwritten`, async (t) => {
      const file = fileWith(t, bytes);
      {
        await using lists = await spawnLists(file);
        await assert.rejects(lists.for('json').add(1), failure('STORE_FAILED', file, /"json" is damaged.*backup/));
        assert.equal(await lists.for('binary').add(1), SAVED.binary.length + 1);
      }
      assert.ok(readFileSync(file).includes('lain text'));
    });
  }

  it('in a page of zeros fails its calls', async (t) => {
    const file = fileWith(t, Uint8Array.from(FORMAT_1).fill(0, PAGE_BYTES, 2 * PAGE_BYTES));
    await using lists = await spawnLists(file);
    await assert.rejects(lists.for('json').read(), failure('STORE_FAILED', file, /malformed.*backup/));
  });
});

describe('a file is refused and left as it is', () => {
  const cases: Record<string, [create: (t: TestContext) => string, code: string, problem: RegExp]> = {
    'with a damaged header': [(t) => fileWith(t, flipped(0)), 'STORE_FAILED', /not a database.*backup/],
    'if it is truncated': [(t) => fileWith(t, FORMAT_1.subarray(0, -PAGE_BYTES)), 'STORE_FAILED', /malformed.*backup/],
    'if it is text': [(t) => fileWith(t, 'some notes\n'), 'STORE_FAILED', /not a database/],
    "if it is another program's": [(t) => changed(t, '', 'CREATE TABLE a (b)'), 'STORE_FAILED', /another program/],
    'with a newer format': [(t) => changed(t, FORMAT_1, 'PRAGMA user_version = 1000'), 'STATE_TOO_NEW', /Upgrade/],
  };
  for (const [name, [create, code, problem]] of Object.entries(cases)) {
    it(name, async (t) => {
      const file = create(t);
      const before = readFileSync(file);
      await assert.rejects(spawnLists(file), failure(code, file, problem));
      assert.deepEqual(readFileSync(file), before);
      assert.equal(readdirSync(dirname(file)).length, 1);
    });
  }
});

it('a missing directory is named, and not created', async (t) => {
  const directory = dirname(newFile(t));
  const file = join(directory, 'missing', 'lists.db');
  await assert.rejects(spawnLists(file), failure('STORE_FAILED', file, /Check its directory/));
  assert.deepEqual(readdirSync(directory), []);
});
