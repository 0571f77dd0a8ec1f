import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silent } from '../../testing/harness.ts';
import { suiteServer } from '../../testing/suite.ts';
import { migrate } from '../migrate.ts';
import { MIGRATIONS } from './index.ts';
import { tableLayoutsAt } from './table-layouts.ts';

const server = await suiteServer();

test('the listed tables and columns of each version are those that its migrations create', async () => {
  const [database, sql] = [server.open(), server.connect()];
  const options = { schema: 'potoroo', deadlineMs: Infinity, log: silent };
  for (const { version } of MIGRATIONS) {
    await migrate(database, options, { migrations: MIGRATIONS.slice(0, version) });
    const tables = await sql`
      select relname as name, json_agg(attname order by attnum) as columns
      from pg_class c join pg_attribute on attrelid = c.oid
      where relnamespace = to_regnamespace('potoroo') and relkind in ('r', 'p') and relname not in ('migration', 'definitions')
        and attnum > 0 and not attisdropped and attgenerated = ''
      group by 1 order by 1`;
    assert.deepEqual(tableLayoutsAt(version), [...tables]);
  }
});
