import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type postgres from 'postgres';
import type { Transaction } from '#actors/pocket/persistence/io/database.ts';
import { migrate } from '#actors/pocket/persistence/io/migrate.ts';
import { MIGRATIONS } from '#actors/pocket/persistence/io/migrations/index.ts';
import { createReader, grantReader, removeReader } from '#actors/pocket/persistence/io/reader/reader-role.ts';
import { withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { connect, silent, type TestServer, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { queryValue } from '#actors/pocket/persistence/testing/replica.ts';
import { NETWORK, send, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { claimOf, serve } from '#actors/pocket/utility/testing/relays.ts';
import {
  APP,
  DAO_FUNDS,
  FISHERMAN,
  GOVERNOR,
  OWNER,
  SERVICERS,
  STAKE,
  serviceGenesis,
} from '#actors/pocket/utility/testing/service-network.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_SERVICER } from '#chain/state/actor.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction, transactionHash } from '#chain/transactions/transaction.ts';
import { homeLayout } from '#config/home-layout.ts';
import { untilRowsFilled } from '#test/contracts/sql/views.ts';
import { potoroo } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import { RealLedger } from '#test/support/real-ledger.ts';
import { documentedQueries } from '#test/support/sql-page.ts';
import { lockHome } from '../../process/lock.ts';

const [SERVICER, RATED, PAUSED] = SERVICERS;
const [VALIDATOR, PAYEE] = [testKey(1), testKey(9)];
const GENESIS = serviceGenesis(
  {},
  {
    report_cards: [{ servicer: RATED.hex, cards: [{ service: '0001', reports: [{ samples: 4, correct: 3 }] }] }],
  },
);
const PAYMENTS = [send(OWNER, PAYEE.address, 700n, '1'), send(OWNER, PAYEE.address, 50n, '2')] as const;
const [FIRST, SECOND] = PAYMENTS.map((bytes) => toHex(transactionHash(bytes))) as [string, string];
const BLOCKS = 12;

let server: TestServer;
let reader: postgres.Sql;
const blockHashes = [''];

const signed = (message: Message, { seed }: TestKey): Uint8Array =>
  signTransaction({ message, nonce: '1', networkId: NETWORK, validUntilHeight: 15n }, seed).bytes;
const onServicer = (type: 'utility.MessagePause' | 'utility.MessageUnpause', key: TestKey): Uint8Array =>
  signed({ type, actorType: ACTOR_SERVICER, address: key.address, signer: key.address }, key);

/** A chain with a block every 500 ms, in the embedded server of a running node's home. */
before(async () => {
  server = await testServer();
  const ledger = await RealLedger.start(server.url, { genesis: GENESIS, sqlRows: true });
  const target = { application: APP.address, service: '0001', sessionHeight: 0n };
  const { id: sessionId } = await ledger.persistence.ask.session({
    application: APP.address,
    service: '0001',
    height: 0n,
  });
  const blocks: Record<number, Uint8Array[]> = {
    2: [PAYMENTS[0]],
    4: [PAYMENTS[1], onServicer('utility.MessagePause', PAUSED), onServicer('utility.MessageUnpause', RATED)],
    5: [
      signed(
        { type: 'utility.MessageChangeParameter', name: 'message_send_fee', value: '20000', signer: GOVERNOR.address },
        GOVERNOR,
      ),
    ],
    11: [
      signed(
        claimOf(serve({ ...target, sessionId }, { servicer: SERVICER, gateway: APP }, [100n, 200n]), SERVICER),
        SERVICER,
      ),
    ],
  };
  for (let height = 1; height <= BLOCKS; height++) {
    await ledger.advance(blocks[height]);
    blockHashes.push(toHex((await ledger.persistence.ask.tip({})).blockHash));
  }
  const sql = connect(server.url);
  await untilRowsFilled(sql).finally(() => sql.end());
  await ledger.stop();
  const layout = homeLayout(server.home);
  writeFileSync(layout.config, '{}');
  writeFileSync(layout.genesis, GENESIS);
  const release = await lockHome(layout);
  const { code, stdout, stderr } = await potoroo('db', 'reader', '--home', server.home).finally(release);
  assert.equal(code, 0, stderr);
  reader = connect(stdout.trim(), null);
});
after(async () => {
  await reader?.end();
  await server.stop();
});

const rowsOf = async (query: string, sql = reader): Promise<string[]> =>
  (await sql.unsafe(query).values()).map((row) =>
    row
      .map((value) => (value instanceof Date ? value.toISOString() : value))
      .join(' ')
      .trim(),
  );

test('every documented query gives the right answer to the reader', async () => {
  const variables = {
    address: PAYEE.hex,
    servicer: SERVICER.hex,
    hash: SECOND,
    height: 3,
    time: '2026-01-01 00:00:03.7Z',
  };
  const answers: Record<string, string[]> = {};
  for (const [question, query] of documentedQueries(variables)) answers[question] = await rowsOf(query);
  // Five messages pay 10,000 each and the claim pays 1,000. The proposer gets a tenth, and the DAO the rest.
  const [funds, fees] = [10n * STAKE, 51_000n];
  const holding = (amount: bigint, ...keys: TestKey[]) => keys.map(({ hex }) => `${hex} ${amount}`).sort();
  assert.deepEqual(answers, {
    // `test/contracts/sql/holders.integration.test.ts` has a chain that answers these three.
    'What has an account delegated, and what can it withdraw?': [],
    "How much has a validator's share gained since a height?": [],
    'How did the latest referenda go?': [],
    'Which vouchers does an account hold?': [],
    'How many packets are open on each channel, and when does its client expire?': [],
    'Which clients, channels or packets did a transaction create?': [],
    'How fast is the chain?': [`${BLOCKS} 0.50 0.50`],
    'Which block was the latest at a given time?': [`7 ${blockHashes[7]}`],
    'Who proposed the last 1,000 blocks?': [`${VALIDATOR.hex} ${BLOCKS}`],
    'Did a transaction succeed?': ['4 2026-01-01T00:00:02.000Z utility.MessageSend 0'],
    'What did an account send and receive before a height?': [`2 0 ${FIRST} ${OWNER.hex} ${PAYEE.hex} 700 0`],
    'What was the volume of each hour in the day before a time?': ['2026-01-01T00:00:00.000Z 2 750 20000'],
    'Which parameters did the last 100 blocks try to change?': ['5 0 message_send_fee 20000'],
    'What did each service pay for relays in the day before a time?': [],
    'Which deposits does a block contain?': [],
    'Which messages were sent in the last 100 blocks, and how many failed?': [
      'Send 2 0',
      'ChangeParameter 1 0',
      'Claim 1 0',
      'Pause 1 0',
      'Unpause 1 1',
    ].map((row) => `utility.Message${row}`),
    "What is an account's balance now, and what was it at a height?": ['750 700'],
    'What were the last ten balances of an account?': ['4 750', '2 700'],
    'Why did a balance change?': [`4 transfer 50 ${OWNER.hex}`, `2 transfer 700 ${OWNER.hex}`],
    'Which accounts hold the most?': [
      ...holding(funds, APP, FISHERMAN),
      ...holding(funds - 1_000n, SERVICER),
      ...holding(funds - 10_000n, GOVERNOR, RATED, PAUSED),
      ...holding(funds - 20_750n, OWNER),
      ...holding(fees / 10n, VALIDATOR),
      ...holding(750n, PAYEE),
    ],
    'What is the total supply, and where is it?': [
      `AppStakePool ${STAKE}`,
      `DAO ${DAO_FUNDS + fees - fees / 10n}`,
      'FeeCollector 0',
      `FishermanStakePool ${STAKE}`,
      'GatewayStakePool 0',
      'ProposerReward 0',
      `ServicerStakePool ${3n * STAKE}`,
      `ValidatorStakePool ${STAKE}`,
      `accounts ${7n * funds - fees + fees / 10n}`,
      `${7n * funds + 6n * STAKE + DAO_FUNDS}`,
    ],
    'Which validators are staked, and are they signing?': [`${VALIDATOR.hex} ${STAKE} 100.0 0 false`],
    'Who votes in the next block, and from when does each lead?': [`${VALIDATOR.hex} 1 ${BLOCKS + 1}`],
    'Did each validator lead its share of the last complete epoch?': [],
    'Who serves service 0001, and how well?': [`${RATED.hex} localhost:1 75.0`, `${SERVICER.hex} localhost:1`],
    // 300 compute units at 42 uPOKT.
    'Which claims of a servicer are not settled yet?': ['0001 0 12600 false 21'],
    'Which parameters has governance changed?': ['5 message_send_fee 10000 20000'],
  });
});

test('every panel of the chain dashboard gives the right answer to the reader', async () => {
  const { panels } = JSON.parse(readFileSync(join(ROOT, 'deploy/grafana/chain.json'), 'utf8')) as {
    panels: { title: string; targets?: { rawSql: string }[] }[];
  };
  const answers: Record<string, string[]> = {};
  for (const { title, targets = [] } of panels) {
    for (const { rawSql } of targets) {
      // As Grafana expands its macros, for one day in steps of an hour.
      const query = rawSql
        .replace('$__timeFilter(time)', `time BETWEEN '2026-01-01T00:00:00Z' AND '2026-01-02T00:00:00Z'`)
        .replace('$__timeGroupAlias(time, $__interval)', 'floor(extract(epoch from time)/3600)*3600 AS "time"');
      answers[title] = (await rowsOf(query)).map((row) => row.replace(`${Date.UTC(2026, 0, 1) / 1_000} `, ''));
    }
  }
  const { 'Top holders': holders, ...others } = answers;
  assert.deepEqual([holders!.length, holders!.at(-1)], [9, `${PAYEE.hex} 0.00075`]);
  assert.deepEqual(others, {
    'Transfer volume (POKT)': ['0.00075'],
    Transactions: ['5 1'],
    'Active accounts': ['5'],
    'Fees (POKT)': ['0.051'],
    'Relay pay by service (POKT)': [],
  });
});

test('the reader has the views and functions of the reference, can call each, and reaches nothing else', async () => {
  const reference = readFileSync(join(ROOT, 'docs/reference/sql.md'), 'utf8').split('\n## Views\n')[1]!;
  const documented = new Set(
    [...reference.matchAll(/^### (v_\w+)|^\| `(\w+)\(/gm)].map(([, view, name]) => view ?? name),
  );
  const offered = await reader`
    select relname as name, relname::text as call from pg_class where relnamespace = current_schema()::regnamespace
    union all
    select proname, format('%s(%s)', proname, array_to_string(array_fill('null'::text, array[pronargs]), ', '))
    from pg_proc where pronamespace = current_schema()::regnamespace`;
  assert.deepEqual(new Set(offered.map(({ name }) => name)), documented);
  for (const { call } of offered) await reader.unsafe(`select * from ${call}`);

  assert.deepEqual(await rowsOf('show statement_timeout'), ['30s']);
  await assert.rejects(reader`create temporary table scratch ()`, { code: '25006' });
  // Privileges hold without the session's defaults too.
  await reader`set default_transaction_read_only = off`;
  for (const statement of [
    'select * from potoroo.block',
    'select * from potoroo.proposal',
    'delete from v_blocks',
    'create table own ()',
    'create role other',
  ]) {
    await assert.rejects(reader.unsafe(statement), { code: '42501' }, statement);
  }
});

const NO_PASSWORD = { password: null, replacesPassword: false };
const urlOf = (role: string): string => server.url.replace('potoroo@', `${role}@`);
const inTransaction = <T>(work: (tx: Transaction) => Promise<T>, url = server.url): Promise<T> =>
  withDatabase(url, 'potoroo', (database) => database.transaction(Number.POSITIVE_INFINITY, work));

test('a reader keeps its access when a migration re-creates objects, and gets the new ones', async (t) => {
  const schema = 'migrated';
  const ledger = await RealLedger.start(server.url, { genesis: GENESIS, schema });
  for (let height = 1; height <= BLOCKS; height++) await ledger.advance();
  await ledger.stop();
  await inTransaction((tx) => createReader(tx, { schema, role: 'early' }, NO_PASSWORD));
  const early = connect(urlOf('early'), null);
  t.after(() => early.end());
  assert.deepEqual(await rowsOf('select latest from v_extent', early), [`${BLOCKS}`]);
  const sql = `
    create table note as select 'new' as text;
    create function notes_at(at bigint) returns setof text language sql stable begin atomic select text from note; end;
    drop view v_features; create view v_features as select * from notes_at(0)`;
  const migrations = [...MIGRATIONS, { version: MIGRATIONS.length + 1, name: 'later', sql }];
  const options = { schema, deadlineMs: Number.POSITIVE_INFINITY, log: silent };
  await withDatabase(server.url, schema, (database) => migrate(database, options, { migrations }));
  assert.deepEqual(await rowsOf('select *, (select latest from v_extent) from v_features, notes_at(1) n', early), [
    `new new ${BLOCKS}`,
  ]);
});

test('roles of other owners are not changed, and a removed reader has no access', async () => {
  const settings = { statementTimeoutS: 5, connectionLimit: 2, ...NO_PASSWORD };
  const named = (role: string) => ({ schema: 'potoroo', role });
  const refusal = (message: RegExp) => ({ code: 'DATABASE_READER_REFUSED', message });
  await queryValue(server.url, 'create role analyst login');
  await assert.rejects(
    inTransaction((tx) => createReader(tx, named('analyst'), settings)),
    refusal(/--grant-only/),
  );
  await assert.rejects(
    inTransaction((tx) => removeReader(tx, named('analyst'))),
    refusal(/not a reader/),
  );
  await assert.rejects(
    inTransaction((tx) => grantReader(tx, named('potoroo'))),
    refusal(/node's own/),
  );
  await assert.rejects(
    inTransaction((tx) => createReader(tx, named('other'), settings), urlOf('analyst')),
    refusal(/CREATEROLE/),
  );

  const balance = () => queryValue(urlOf('analyst'), `select amount from potoroo_reader.account_at('${PAYEE.hex}', 2)`);
  await inTransaction((tx) => grantReader(tx, named('analyst')));
  assert.equal(await balance(), '700');
  assert.deepEqual(await inTransaction((tx) => removeReader(tx, named('analyst'))), { isDropped: false });
  await assert.rejects(balance(), { code: '42501' });
  assert.deepEqual(await inTransaction((tx) => createReader(tx, named('second'), NO_PASSWORD)), { isNew: true });
  assert.deepEqual(await inTransaction((tx) => createReader(tx, named('second'), settings)), { isNew: false });
  await inTransaction((tx) => createReader(tx, named('second'), NO_PASSWORD));
  const limits = `select 'statement_timeout=5s' = any (setconfig) and rolconnlimit = 2
    from pg_db_role_setting join pg_roles r on r.oid = setrole where rolname = 'second'`;
  assert.equal(await queryValue(server.url, limits), true, 'limits that are not given stay');
  assert.deepEqual(await inTransaction((tx) => removeReader(tx, named('second'))), { isDropped: true });
});

test('beside a node that has not migrated its schema, only a backup works', async (t) => {
  const [sql, release] = [connect(server.url), await lockHome(homeLayout(server.home))];
  const [last] =
    await sql`delete from migration where version = ${MIGRATIONS.length} returning version, name, checksum`;
  t.after(async () => {
    await sql`insert into migration ${sql(last!)}`.finally(() => sql.end());
    release();
  });
  const run = (...words: string[]) => potoroo('db', ...words, '--home', server.home);
  const [backup, ...refused] = await Promise.all([
    run('backup', '--out', join(server.home, 'backup')),
    run('check'),
    run('prune', '--keep', '1000'),
  ]);
  assert.equal(backup.code, 0, backup.stderr);
  for (const { stderr } of refused) assert.match(stderr, /^error DATABASE_SCHEMA_OLDER: .*Restart it/);
});

test('db query prints exact values, and refuses writes and large results', async (t) => {
  t.after(await lockHome(homeLayout(server.home)));
  const query = (...words: string[]) => potoroo('db', 'query', ...words, '--home', server.home);
  const values = String.raw`select max(height) a, 9007199254740993 b, null c, '\x01'::bytea d from v_blocks;`;
  assert.deepEqual(JSON.parse((await query(values, '--json')).stdout), [
    { a: `${BLOCKS}`, b: '9007199254740993', c: null, d: '\\x01' },
  ]);
  assert.equal((await query('select height, time from v_blocks where false')).stdout, 'height  time\n');
  for (const [statement, reason] of [
    ['create table mine ()', 'syntax error'],
    ['select 1; commit; create table mine ()', 'multiple commands'],
    ['select * from pg_class for update', 'read-only'],
    ['select generate_series(0, 10000)', 'more than 10000 rows'],
  ] as const) {
    assert.match((await query(statement)).stderr, new RegExp(`^error SQL_QUERY_FAILED: .*${reason}`));
  }
});
