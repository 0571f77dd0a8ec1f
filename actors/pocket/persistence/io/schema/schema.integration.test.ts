import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DoubleValueSchema, FileOptionsSchema, SourceCodeInfoSchema, StructSchema } from '@bufbuild/protobuf/wkt';
import { until } from '#test/support/command.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { migrateSchema, withDatabase } from '../../testing/earlier-rows.ts';
import { silent } from '../../testing/harness.ts';
import { suiteServer } from '../../testing/suite.ts';
import { migrate } from '../migrate.ts';
import { MIGRATIONS } from '../migrations/index.ts';
import { checksumOf } from '../migrations/migration.ts';
import { createReaderSchema } from '../reader/reader-schema.ts';
import { useRows } from '../sql-rows/rows.ts';
import { DEFINITIONS_SQL } from './index.ts';
import { type MessageFormat, messageFormats } from './message-formats.ts';

/** The last release whose migrations define views and functions. */
const SCHEMA_OF_0_6 = 27;
/** The definitions of that release that were changed on purpose. */
const CHANGED: readonly string[] = [
  // They read the index.
  ...['addresses_in', 'index_positions_before', 'page_positions'],
  // They refuse a height above the latest.
  ...['created_ids', 'transaction_at', 'fees_at', 'latest_before', 'require_block', 'require_state'],
  // It reads through `account_pages`.
  'v_accounts',
  // It unpacks headers.
  'v_blocks',
  // The network's own token can have another path.
  ...['v_ibc_escrows', 'v_vouchers', 'vouchers_of'],
  // They skip the old versions of the progress.
  ...['account_rows', 'unfilled_balance'],
  // A transaction can have several payees.
  ...['account_transaction_rows', 'block_transaction', 'transaction_rows', 'unfilled_transaction'],
].sort();
const FORMATS = /(?<=formats constant jsonb := ').*(?=';)/;
const NOTE = 'create or replace view v_note as select 1 as id;';

const server = await suiteServer();

/** Opens a schema as a release that has further definitions. */
function openAs(
  schema: string,
  release: string,
  added = '',
  { log = silent, migrations = MIGRATIONS } = {},
): Promise<void> {
  const target = { migrations, definitions: { release, sql: DEFINITIONS_SQL + added } };
  return withDatabase(server.url, schema, (database) =>
    migrate(database, { schema, deadlineMs: Infinity, log }, target),
  );
}

/** All views and functions as the server prints them, by name. */
async function readCatalog(schema: string): Promise<Record<string, string>> {
  const rows = await server.connect(schema)`
    select viewname as name, definition from pg_views where schemaname = ${schema}
    union all
    select proname, pg_get_functiondef(oid) from pg_proc where pronamespace = ${schema}::text::regnamespace`;
  const catalog = Object.fromEntries(rows.map(({ name, definition }) => [name, definition]));
  assert.equal(Object.keys(catalog).length, rows.length, 'a function with changed parameters was not dropped');
  return catalog;
}

/** Drops the formats, and the column names that the server prints differently depending on an object's history. */
function comparable(definition = ''): string {
  return definition.replace(FORMATS, '').replace(/ AS int[48]\b|(?<=\) t)\(height, index, .*?\)/g, '');
}

/** Every field of a type, and of the types nested in it, with its number, kind and default. */
function listFields(formats: Record<string, MessageFormat>, type: string): string[] {
  const { empty, ...fields } = formats[type]!;
  return Object.entries<MessageFormat[number]>(fields).flatMap(([number, [name, kind]]) =>
    (kind in formats ? listFields(formats, kind) : [kind]).map(
      (rest) => `${number}:${name}=${JSON.stringify(empty[name])} ${rest}`,
    ),
  );
}

test('released migrations keep their checksums', () => {
  const released = MIGRATIONS.slice(0, SCHEMA_OF_0_6).map(({ sql }) => checksumOf(sql));
  assert.equal(checksumOf(released.join()), 'b114b7d0e13a1173c328c03fd98634d7903a1dccb7cfe720cb9f44e0f7a302fd');
});

test('the definitions alone build what the migrations of 0.6.0 built, and what an upgrade leaves', async () => {
  const sql = server.connect('same');
  await migrateSchema(server.url, 'same', SCHEMA_OF_0_6);
  const released = await readCatalog('same');
  await migrateSchema(server.url, 'same');
  const upgraded = await readCatalog('same');
  await sql.unsafe(
    `drop view if exists ${Object.keys(upgraded)} cascade; drop function if exists ${Object.keys(upgraded)} cascade`,
  );
  assert.deepEqual(await readCatalog('same'), {});
  await sql.unsafe(DEFINITIONS_SQL);
  assert.deepEqual(await readCatalog('same'), upgraded);

  assert.equal(upgraded.account_pages, released.v_accounts);
  const differs = (name: string): boolean => comparable(upgraded[name]) !== comparable(released[name]);
  assert.deepEqual(Object.keys(released).filter(differs).sort(), CHANGED);
  const written: Record<string, MessageFormat> = JSON.parse(FORMATS.exec(released.message_json!)![0]);
  const generated = messageFormats();
  for (const type of Object.keys(written).filter((name) => name.includes('.'))) {
    const fields = listFields(generated, type);
    assert.deepEqual(
      listFields(written, type).filter((field) => !fields.includes(field)),
      [],
      type,
    );
  }
});

test('a field that SQL would misread is refused', () => {
  for (const schema of [DoubleValueSchema, FileOptionsSchema, SourceCodeInfoSchema, StructSchema]) {
    assert.throws(() => messageFormats([schema]), /message_json must be extended/, schema.name);
  }
});

test('definitions are applied when they change or follow a migration, and never over those of a later release', async () => {
  const sql = server.connect('order');
  const { log, lines } = recordLog();
  await openAs('order', '0.10.0', '-- an earlier release');
  await openAs('order', '1.9.0');
  await assert.rejects(openAs('order', '0.10.0', NOTE), { code: 'DATABASE_SCHEMA_NEWER' });
  await openAs('order', '1.9.1', '', { log });
  await openAs('order', '1.8.0', '', { log });
  assert.equal(lines.length, 0);

  await openAs('order', '1.10.0-rc.1', NOTE);
  await assert.rejects(openAs('order', '1.9.0'), { code: 'DATABASE_SCHEMA_NEWER', message: /1\.10\.0/ });
  await assert.rejects(migrateSchema(server.url, 'order', SCHEMA_OF_0_6), { code: 'DATABASE_SCHEMA_NEWER' });
  await openAs('order', '1.10.0');
  await openAs('order', '1.10.0', NOTE, { log });
  assert.match(String(lines[0]?.msg), /another build/);

  const migrations = [...MIGRATIONS, { version: MIGRATIONS.length + 1, name: 'later', sql: 'drop view v_note' }];
  await openAs('order', '1.11.0', NOTE, { migrations });
  assert.equal((await sql`select from v_note`).length, 1);
});

test("an upgrade keeps the operator's views, grants, readers and indexed rows", async () => {
  const sql = server.connect('kept');
  await migrateSchema(server.url, 'kept', SCHEMA_OF_0_6);
  await server.open('kept').transaction(Infinity, (tx) => createReaderSchema(tx, 'kept'));
  await server.open('kept').run(Infinity, useRows);
  await sql.unsafe(`
    create view v_note as select count(*)::integer as id from v_messages, actors_at(0);
    create role analyst; grant select on v_blocks to analyst; grant usage on schema kept_reader to analyst`);
  await assert.rejects(openAs('kept', '1.0.0', NOTE), { code: 'DATABASE_SCHEMA_IN_USE', message: /taken: v_note\./ });
  assert.equal((await sql`select from migration`).length, SCHEMA_OF_0_6, 'the earlier release can still open it');
  await openAs('kept', '1.0.0');
  await assert.rejects(openAs('kept', '1.1.0', NOTE), { code: 'DATABASE_SCHEMA_IN_USE' });
  await sql`alter view v_note rename to mine`;
  await openAs('kept', '1.1.0', NOTE);

  assert.match((await readCatalog('kept')).v_transactions!, /transaction_rows/);
  const [row] = await sql`select id, has_table_privilege('analyst', 'v_blocks', 'select') as granted from mine`;
  assert.deepEqual({ ...row }, { id: 0, granted: true });
  await sql`set role analyst`;
  assert.equal((await sql`select from kept_reader.v_note, kept_reader.claim_count(0)`).length, 1);
});

test('an update waits for an open transaction without stopping other queries, and gets through a stream of them', async () => {
  await openAs('busy', '1.0.0');
  const analyst = server.connect('busy');
  await analyst.unsafe('begin; select from v_blocks');
  const { log, lines } = recordLog();
  let isDone = false;
  const updating = openAs('busy', '1.1.0', NOTE, { log }).finally(() => {
    isDone = true;
  });
  await until('a retry', () => lines.some(({ msg }) => String(msg).includes('waits for process')));
  const reader = server.connect('busy');
  await reader`select from v_transactions`;
  await analyst`rollback`;
  const before = lines.length;
  while (!isDone && lines.length < before + 10) await reader`select from v_transactions`;
  const gotThrough = isDone;
  await updating;
  assert.ok(gotThrough);
});
