import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import type { CodedError } from '../../../errors.ts';
import { seededRandom } from '../../../random.ts';
import { temporaryDirectory } from '../../../testing/temporary-directory.ts';
import { encodeFields } from './fields.ts';
import { FileClaim, ObjectFile, type SavedObject } from './object-file.ts';

const PAGE_BYTES = 4_096;
/** A page's header, and its first cell pointers. */
const STRUCTURE_BYTES = 14;

/** The long keys give each tree two levels, and the last row overflows its page. */
const OBJECTS = new Map(
  Array.from({ length: 24 }, (_, at): [string, SavedObject] => {
    const fields = { count: at % 2 === 0 ? at : BigInt(at), text: 'x'.repeat(at === 23 ? 5_000 : 0) };
    return [`${at}`.padEnd(200, '-'), { version: 1, fields: asStored(encodeFields(fields, 'Test')) }];
  }),
);

function asStored(fields: SavedObject['fields']): SavedObject['fields'] {
  return typeof fields === 'string' ? fields : new Uint8Array(fields);
}

function withFile(path: string, work: (file: ObjectFile) => void): void {
  using stack = new DisposableStack();
  const { owner } = stack.adopt(new FileClaim(path), (claim) => claim.close());
  work(stack.adopt(new ObjectFile({ path, owner, flush: false, timeoutMs: 0 }, 'test'), (file) => file.close()));
}

function createFile(): { path: string; bytes: Buffer } {
  const path = join(temporaryDirectory(), 'objects.db');
  withFile(path, (file) => file.commit(OBJECTS));
  return { path, bytes: readFileSync(path) };
}

/** Each object is either intact or refused. Above all, it does not look absent, which would reset it. */
function checkDamaged(path: string, bytes: Uint8Array, damage: string): void {
  const orRefuse = (work: () => void): void => {
    try {
      work();
    } catch (error) {
      const { code, message } = error as CodedError;
      if (!['STORE_FAILED', 'STATE_TOO_NEW'].includes(code) || !message.includes(path)) throw error;
    }
  };
  writeFileSync(path, bytes);
  orRefuse(() =>
    withFile(path, (file) => {
      for (const [key, { version, fields }] of OBJECTS) {
        orRefuse(() => {
          const loaded = file.load(key);
          assert.deepEqual([loaded?.version, loaded?.fields], [version, fields], `${damage} changed ${key}`);
        });
      }
    }),
  );
}

it('a flipped bit in the file never changes or hides an object', () => {
  const { path, bytes } = createFile();
  const random = seededRandom(BigInt(process.env.SEED ?? 1));
  const below = (limit: number): number => Math.floor(random.fraction() * limit);
  const flip = (at: number, bit: number): void =>
    checkDamaged(path, Uint8Array.from(bytes).with(at, bytes[at]! ^ (1 << bit)), `bit ${bit} of byte ${at}`);
  // The bytes of a row's header and the start of its key, and of an index entry's.
  const rows = [...bytes.toString('latin1').matchAll(/\d+-{100}/g)].map(({ index }) => index);
  for (let run = 0; run < Number(process.env.RUNS ?? 1); run++) {
    for (let page = 0; page < bytes.length; page += PAGE_BYTES)
      for (let at = 0; at < STRUCTURE_BYTES; at++) flip(page + (page === 0 ? 100 : 0) + at, below(8));
    for (const row of rows) flip(row - 8 + below(10), below(8));
    for (let count = 0; count < 20; count++) for (const limit of [100, bytes.length]) flip(below(limit), below(8));
  }
});

it('a truncated file never changes or hides an object', () => {
  const { path, bytes } = createFile();
  for (const length of [2, 50, 100, bytes.length - 1]) checkDamaged(path, bytes.subarray(0, length), `${length} bytes`);
  for (let length = PAGE_BYTES / 2; length < bytes.length; length += PAGE_BYTES / 2)
    checkDamaged(path, bytes.subarray(0, length), `${length} bytes`);
});
