import assert from 'node:assert/strict';
import { test } from 'node:test';
import { suiteDatabases } from '../../testing/suite.ts';

const databases = await suiteDatabases();

test('bytea values survive the binary format, which a prepared statement uses for its results', async () => {
  const sql = databases.connect();
  const echo = async (value: Uint8Array | null) => {
    const [row] = await sql`select ${value}::bytea as value, ${'é'}::text as text, length(${value}::bytea) as length`;
    assert.deepEqual({ ...row }, { value: value && Buffer.from(value), text: 'é', length: value?.length ?? null });
  };
  const large = Uint8Array.from({ length: 300_000 }, (_, index) => index);
  for (const value of [large, large.subarray(7, 300), new Uint8Array(), Buffer.from('\\x00'), null, null])
    await echo(value);
  // The driver cannot parse this text format.
  await sql`set bytea_output = 'escape'`;
  await echo(large);
});

test('a statement that the driver repeats has the same parameters', async () => {
  const sql = databases.connect();
  const echo = async () => ({ ...(await sql`select ${true}::bool as flag, ${sql.json({ a: 1 })}::jsonb as json`)[0] });
  const first = await echo();
  await sql`deallocate all`;
  assert.deepEqual([first, await echo()], new Array(2).fill({ flag: true, json: { a: 1 } }));
});
