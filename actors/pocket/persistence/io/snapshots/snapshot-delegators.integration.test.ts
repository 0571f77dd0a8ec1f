import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { readValuesAt } from '../load-state.ts';
import { encodedDelegatorsAt } from './snapshot-delegators.ts';

const databases = await suiteDatabases();

test('delegators are read in order at any height, and long histories are skipped', async () => {
  await databases.clone('versions');
  await databases.open('versions').longTransaction(async (tx) => {
    const readAt = async (height: bigint): Promise<string[]> =>
      (await Array.fromAsync(encodedDelegatorsAt(tx(), height))).flat().map(toHex);
    const countFetched = async (): Promise<number> => {
      const [row] = await tx()<{ rows: number }[]>`select (seq_tup_read + idx_tup_fetch)::int as rows
        from pg_stat_xact_user_tables where relid = 'state_value'::regclass`;
      return row!.rows;
    };
    assert.deepEqual(await readAt(1n), []);
    // One key has more versions than several batches, and the others have up to three. Some versions remove their key.
    await tx()`insert into state_value (tree, key, height, value, facts, gone_height)
      select 'delegator', int4send(i), h, substr(sha256(int4send(i * h)), 1 + i % 9), 'null',
        case (i + h) % 7 when 0 then h else 99999 end
      from generate_series(1, 7000) i, generate_series(1 + i % 2, case i when 2500 then 30000 else 1 + i % 3 end) h`;
    for (const height of [1n, 2n, 30_000n]) {
      const expected = (await readValuesAt(tx(), 'delegator', height)).map(({ value }) => toHex(value));
      const before = await countFetched();
      assert.deepEqual(await readAt(height), expected);
      const fetched = (await countFetched()) - before;
      assert.ok(expected.length > 2_000 && fetched < 25_000, `${fetched} rows for ${expected.length} delegators`);
    }
  });
});
