import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import type { Transaction } from '../database.ts';
import { type ColumnValue, type CopyTarget, copyRows } from './copy.ts';
import { insertRows } from './insert.ts';

const TARGET: CopyTarget = {
  table: 'sample',
  columns: {
    id: 'int4',
    bytes: 'bytea',
    words: 'text',
    small: 'int2',
    large: 'int8',
    amount: 'numeric',
    flag: 'bool',
    list: 'text[]',
    facts: 'json',
  },
};

/** PostgreSQL's text cannot hold the zero character; a lone surrogate has no UTF-8. */
const text = fc.string({ unit: 'grapheme' }).map((value) => value.replaceAll('\0', ''));
const row = fc.tuple(
  fc.uint8Array({ maxLength: 300 }),
  text,
  fc.integer({ min: -32_768, max: 32_767 }),
  fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
  fc.option(fc.bigInt({ min: -(10n ** 38n), max: 2n ** 128n - 1n })),
  fc.boolean(),
  fc.array(text, { maxLength: 4 }),
  fc.option(fc.json()),
);

type Write = (tx: Transaction, rows: ColumnValue[][]) => Promise<void>;
const METHODS: Record<string, Write> = {
  COPY: (tx, rows) => copyRows(tx, TARGET, rows),
  'one statement': (tx, rows) =>
    insertRows(
      tx,
      [rows.slice(0, 3), rows.slice(3)].map((part) => ({ target: TARGET, rows: part })),
    ),
};

const databases = await suiteDatabases();
const database = databases.open();
const query = (text: string) => database.run(Number.POSITIVE_INFINITY, (sql) => sql.unsafe(text));
await query(`create table sample (id int primary key, bytes bytea, words text, small int2, large int8,
  amount numeric(39, 0), flag bool, list text[], facts json)`);

const stored = () =>
  query(
    'select bytes, words, small, large, amount, flag, to_json(list)::text as list, facts::text from sample order by id',
  );
const storedWords = async () => (await stored()).map(({ words }) => words);

for (const [method, write] of Object.entries(METHODS))
  describe(`writing rows by ${method}`, () => {
    const copy = (rows: ColumnValue[][]) =>
      database.transaction(Number.POSITIVE_INFINITY, async (tx) => {
        await tx()`truncate sample`;
        await write(tx, rows);
      });

    it('replaces a lone surrogate', async () => {
      await copy([[1, null, 'cut \ud83d', 0, 0n, 0n, false, ['\ud83d']]]);
      const [found] = await stored();
      assert.deepEqual([found?.words, found?.list], ['cut \ufffd', '["\ufffd"]']);
    });

    it('stores any value unchanged', async () => {
      await fc.assert(
        fc.property(fc.array(row, { maxLength: 20 }), async (rows) => {
          await copy(rows.map((values, index) => [index, ...values]));
          assert.deepEqual(
            (await stored()).map((found) => [
              Buffer.from(found.bytes).toString('hex'),
              found.words,
              found.small,
              found.large,
              found.amount,
              found.flag,
              JSON.parse(found.list),
              found.facts,
            ]),
            rows.map(([bytes, ...rest]) => [Buffer.from(bytes).toString('hex'), ...rest]),
          );
        }),
        { numRuns: 40 },
      );
    });

    it('sends more than one chunk', async () => {
      const bytes = new Uint8Array(200_000).fill(7);
      await copy(Array.from({ length: 20 }, (_, index) => [index, bytes, '', 0, 0n, null, false, []]));
      const [sum] = await query('select sum(length(bytes))::int4 as n from sample');
      assert.equal(sum?.n, 4_000_000);
    });

    it('fails on a constraint violation and leaves the connection usable', async () => {
      await copy([[1, null, 'kept', 0, 0n, 0n, false, []]]);
      const twice: ColumnValue[] = [1, null, 'twice', 0, 0n, 0n, false, []];
      await assert.rejects(copy([twice, twice]), /duplicate key value violates unique constraint "sample_pkey"/);
      assert.deepEqual(await storedWords(), ['kept']);
      await copy([twice]);
      assert.deepEqual(await storedWords(), ['twice']);
    });
  });
