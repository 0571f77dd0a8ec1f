import assert from 'node:assert/strict';
import { after, before, it } from 'node:test';
import { systemClock } from '../../../../../runtime/clock.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { transactionHash } from '../../../chain/transactions/transaction.ts';
import { connect, silent, type TestServer, testServer } from '../../testing/harness.ts';
import { Database } from '../database.ts';
import { migrate } from '../migrate.ts';
import { hashPrefix } from './010-hash-prefix.ts';
import { MIGRATIONS } from './index.ts';

let server: TestServer;
before(async () => {
  server = await testServer();
});
after(() => server.stop());

const EARLIER = MIGRATIONS.slice(0, hashPrefix.version - 1);
const [committed, waiting] = [Uint8Array.of(1), Uint8Array.of(2)];
/** Not a transaction hash, but it has the same prefix as one. */
const lookalike = transactionHash(waiting).fill(0, 7);

const TABLES = [
  { size: 'small', index: 'tx_hash_prefix', step: hashPrefix },
  { size: 'large', index: 'tx_hash_key', step: { ...hashPrefix, sql: hashPrefix.sql.replace('2e9', '0') } },
];

for (const { size: schema, index, step } of TABLES) {
  it(`finds the transactions of a ${schema} table by ${index}, and does not confuse hashes with the same prefix`, async (t) => {
    const settings = { url: server.url, schema, poolSize: 2, clock: systemClock, log: silent };
    const database = new Database({ ...settings, onRetry: () => undefined });
    const sql = connect(server.url, schema);
    t.after(() => Promise.all([database.close(), sql.end()]));
    const deadlineMs = Number.POSITIVE_INFINITY;
    await migrate(database, { schema, deadlineMs, log: silent, migrations: EARLIER });
    await sql`
      insert into tx select height, 0, hash, '', 0, 0, '', '', '', '', '' from (
        values (1, ${transactionHash(committed)}::bytea), (2, ${lookalike}::bytea)
        union all select n, sha256(int4send(n)) from generate_series(3, 2000) n) t (height, hash)`;
    await migrate(database, { schema, deadlineMs, log: silent, migrations: [...EARLIER, step] });

    const found = (hash: Uint8Array) => sql`select height::int from transaction_by_hash(${toHex(hash)})`;
    assert.deepEqual([...(await found(transactionHash(committed)))], [{ height: 1 }]);
    assert.deepEqual([...(await found(transactionHash(waiting)))], []);
    const plan = await sql`explain (format json) select * from transaction_by_hash('00')`;
    assert.match(JSON.stringify(plan), new RegExp(index));
  });
}
