import assert from 'node:assert/strict';
import {
  cpSync,
  createReadStream,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { before, describe, it } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { keptText } from '#runtime/io/files/testing/kept-text.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { until } from '#test/support/command.ts';
import { withDatabase } from '../../testing/earlier-rows.ts';
import { address, advance, silent, startActor, type TestActor, testGenesis } from '../../testing/harness.ts';
import { suiteServer } from '../../testing/suite.ts';
import { IbcCheckpointTrimmer } from '../checkpoints/write.ts';
import { grantReader } from '../reader/reader-role.ts';
import { copyOut } from '../sql/copy-stream.ts';
import { fillStep, readProgress } from '../sql-rows/rows.ts';
import type { BackupSource, BackupTarget, OnBytes } from './backup.ts';
import { createBackup } from './create-backup.ts';
import { directorySource, directoryTarget, MANIFEST_FILE, tablePath } from './directory.ts';
import { restoreBackup } from './restore-backup.ts';
import { fileTarget, pipeTarget, streamSource } from './stream.ts';
import { verifyBackup } from './verify-backup.ts';

const server = await suiteServer();
const sql = server.connect();
const first = join(server.home, 'first');

describe('backups', () => {
  let actor: TestActor;

  const ignore = () => undefined;
  const write = (target: BackupTarget, onBytes: OnBytes = ignore, schema = 'potoroo') =>
    withDatabase(server.url, schema, (database) => createBackup(database, target, { networkId: 'test', onBytes }));
  const backUp = async (path: string, onBytes?: OnBytes, schema?: string) =>
    write(await (path.endsWith('.gz') ? fileTarget : directoryTarget)(path), onBytes, schema);
  const open = async (backup: string | Buffer): Promise<BackupSource> => {
    if (typeof backup !== 'string') return streamSource(Readable.from([backup]), 'input');
    return backup.endsWith('.gz') ? streamSource(createReadStream(backup), backup) : directorySource(backup);
  };
  const verify = async (backup: string | Buffer) => verifyBackup(await open(backup), ignore);
  const restore = (backup: string | Buffer, schema: string, genesis = testGenesis()) =>
    withDatabase(server.url, schema, async (database) =>
      restoreBackup(database, {
        source: await open(backup),
        schema,
        genesis: keptText(genesis),
        log: silent,
        onBytes: ignore,
      }),
    );
  const pay = async (to: TestActor) => {
    const { height } = await to.ask.tip({});
    return advance(to, { payments: [{ to: address(2), balance: height + 1n, validUntil: height + 3n }] });
  };

  before(async () => {
    actor = await server.startActor();
    for (let block = 0; block < 5; block++) await pay(actor);
    // Larger than the buffers between the server and the file.
    await sql`insert into journal (hash, bytes)
      select sha256(n::text::bytea), repeat(md5(n::text), 2000)::bytea from generate_series(1, 100) n`;
    await backUp(first);
  });

  it("restore every row of the node's tables, and name the operator's that they leave out", async () => {
    const tables =
      await sql`select tablename from pg_tables where schemaname = 'potoroo' and tablename not in ('migration', 'definitions')`;
    await sql.unsafe('create table mine (id int); create table "My notes" ("a,b" int)');
    await actor.stop();
    for (const [name, copy] of [
      ['tables', 'equal'],
      ['tables.gz', 'streamed'],
    ] as const) {
      const path = join(server.home, name);
      const { bytes } = await backUp(path);
      const restored = await restore(path, copy);
      assert.deepEqual([restored.skipped, restored.bytes, (await verify(path)).bytes], [['mine'], bytes, bytes]);
      for (const { tablename } of tables) {
        const rows = (schema: string) => sql`select md5(t::text) from ${sql(schema)}.${sql(tablename)} t order by 1`;
        assert.deepEqual([...(await rows(copy))], [...(await rows('potoroo'))], tablename);
      }
    }
    assert.ok(statSync(join(server.home, 'tables.gz')).size < directorySource(first).bytes! / 2);
    actor = await server.startActor();
  });

  it('are complete after the connection was lost halfway, or fail if they went into a pipe', async () => {
    const interrupt = async (target: BackupTarget) => {
      let ended: readonly unknown[] | undefined;
      const interrupted: BackupTarget['write'] = (header, copy) =>
        target.write(header, (table, send) =>
          copy(table, async (chunk) => {
            await send(chunk);
            if (table.name !== 'journal') return;
            ended ??=
              await sql`select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'potoroo backup'`;
          }),
        );
      await write({ ...target, write: interrupted });
      assert.equal(ended?.length, 1);
    };
    const path = join(server.home, 'interrupted');
    await interrupt(await directoryTarget(path));
    await restore(path, 'interrupted');
    assert.deepEqual((await server.check('interrupted')).faults, []);
    await interrupt(await fileTarget(`${path}.gz`));
    await verify(`${path}.gz`);
    await assert.rejects(interrupt(pipeTarget(new PassThrough().resume(), 'output')), { code: 'BACKUP_INTERRUPTED' });
  });

  it('give a reader its views back, and so does granting them again', async () => {
    const grant = () =>
      withDatabase(server.url, 'read', (database) =>
        database.longTransaction((tx) => grantReader(tx, { schema: 'read', role: 'analyst' })),
      );
    const read = () =>
      sql.begin(async (tx) => {
        await tx`set local role analyst`;
        return (await tx`select from read_reader.v_blocks, read_reader.require_block(5) where height = 5`).length;
      });
    await restore(first, 'read');
    await sql`create role analyst`;
    await grant();
    await sql`drop schema read cascade`;
    await restore(first, 'read');
    assert.equal(await read(), 1);
    await sql.unsafe('drop view read_reader.v_blocks; drop function read_reader.require_block');
    await grant();
    assert.equal(await read(), 1);
  });

  it('show one height while blocks are committed, and restore to a chain that goes on', async () => {
    let isDone = false;
    const directory = join(server.home, 'busy');
    const writing = backUp(directory).finally(() => {
      isDone = true;
    });
    while (!isDone) await pay(actor);
    const { height } = await writing;
    await restore(directory, 'busy');
    const restored = await startActor(server.url, { schema: 'busy' });
    await pay(restored).finally(() => restored.stop());
    await sql`insert into busy.journal (hash, bytes) values (sha256('new'), 'new')`;
    const report = await server.check('busy');
    assert.deepEqual([report.faults, report.height], [[], BigInt(height + 1)]);
    assert.equal((await sql`select from pg_trigger where tgenabled <> 'O'`).length, 0);
  });

  it('restore the rows of database.sql_rows, which the views then read again', async () => {
    const useRows = async (schema: string): Promise<void> => {
      const node = await startActor(server.url, { schema, sqlRows: true });
      const isReady = async () => (await sql`select from ${sql(schema)}.v_sql_rows where state = 'ready'`).length > 0;
      await until('the rows are ready', isReady).finally(() => node.stop());
    };
    const directory = join(server.home, 'rows');
    await restore(first, 'filled');
    await useRows('filled');
    await backUp(directory, undefined, 'filled');
    await restore(directory, 'refilled');
    await useRows('refilled');
    const plan = await sql`explain select hash from refilled.v_transactions`;
    assert.match(JSON.stringify(plan), /tx_row/);
    assert.deepEqual((await server.check('refilled')).faults, []);
  });

  it('fail verification if they lack a table or a column, though all checksums match', async () => {
    const { header } = directorySource(first);
    const others = header.tables.filter(({ name }) => name !== 'index_tail');
    for (const tables of [others, [...others, { name: 'index_tail', columns: ['height'], sequences: {} }]]) {
      const path = join(server.home, `lacking-${tables.length}.gz`);
      await (await fileTarget(path)).write({ ...header, tables }, ({ name }, send) => send(Buffer.from(name)));
      const refusal = { code: 'BACKUP_INVALID', message: /lacks table index_tail/ };
      await assert.rejects(verify(path), refusal);
      await assert.rejects(restore(path, 'lacking'), refusal);
    }
  });

  it("leave the operator's tables and columns alone, and are not made of an incomplete or newer schema", async () => {
    await sql.unsafe('create schema altered; create table altered.mine as select 1 as id');
    await restore(first, 'altered');
    assert.equal((await sql`select from altered.mine`).length, 1);
    await sql`alter table altered.block add column "My note" text`;
    const path = join(server.home, 'altered');
    await backUp(path, ignore, 'altered');
    await verify(path);
    for (const [change, code, message] of [
      ['alter table altered.joining drop until_height', 'DATABASE_SCHEMA_CHANGED', /table joining/],
      ['drop table altered.joining', 'DATABASE_SCHEMA_CHANGED', /table joining/],
      ["insert into altered.migration values (999, '', '')", 'DATABASE_SCHEMA_NEWER', /999/],
    ] as const) {
      await sql.unsafe(change);
      await assert.rejects(backUp(`${path}.gz`, ignore, 'altered'), { code, message });
    }
  });

  it('never replace a chain or a directory', async () => {
    await assert.rejects(restore(first, 'potoroo'), { code: 'DATABASE_NOT_EMPTY' });
    await assert.rejects(fileTarget(join(first, MANIFEST_FILE)), { code: 'FILE_UNUSABLE', message: /exists/ });
    await assert.rejects(backUp(first), { code: 'FILE_UNUSABLE', message: /exists/ });
    assert.equal(directorySource(first).header.height, 5);
  });

  it('leave nothing if their disk fills up, and keep a mount point', async () => {
    const [directory, file, mount] = ['full', 'full.gz', 'mount'].map((name) => join(server.home, name)) as [
      string,
      string,
      string,
    ];
    mkdirSync(join(mount, 'lost+found'), { recursive: true });
    writeFileSync(join(mount, '.DS_Store'), '');
    for (const path of [directory, file, mount]) {
      const failing = backUp(path, (table) => {
        if (table === 'journal') throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
      });
      await assert.rejects(failing, { code: 'FILE_UNUSABLE', message: /no space left/ });
    }
    assert.deepEqual(
      [existsSync(directory), existsSync(file), readdirSync(mount)],
      [false, false, ['.DS_Store', 'lost+found']],
    );
  });

  it('get their name only when they are complete, and replace no file that has appeared meanwhile', async () => {
    const directory = join(server.home, 'named');
    const [own, taken] = [join(directory, 'own.gz'), join(directory, 'taken.gz')];
    await backUp(own, () => assert.equal(existsSync(own), false));
    await assert.rejects(
      backUp(taken, () => writeFileSync(taken, 'mine')),
      { code: 'FILE_UNUSABLE', message: /exists/ },
    );
    assert.deepEqual([readdirSync(directory), readFileSync(taken, 'utf8')], [['own.gz', 'taken.gz'], 'mine']);
  });

  it('stop reading a table when their target fails', async () => {
    const database = server.open();
    await sql`create sequence public.sent`;
    const command = `copy (select nextval('public.sent'), repeat('x', 100000) from generate_series(1, 1000)) to stdout`;
    const copying = database.longTransaction((tx) => copyOut(tx, command, () => Promise.reject(new Error('no room'))));
    await assert.rejects(copying, /no room/);
    assert.equal(
      (await database.longTransaction((tx) => tx()`select from public.sent where last_value < 1000`)).length,
      1,
    );
  });

  it('do not make new blocks read the rows that were deleted since they began', async (t) => {
    const deleted = 20_000;
    const [backup, own] = [server.connect('aged'), server.connect('aged')];
    const node = await startActor(`${server.url}?application_name=aged`, { schema: 'aged' });
    t.after(node.stop);
    await backup.unsafe('begin isolation level repeatable read; select from block');
    // Negative numbers stand for the past. This session reads no index, so it is not counted.
    const past = `from generate_series(-1000 - ${deleted}, -1001) n`;
    await own.unsafe(`set enable_indexscan = off; set enable_bitmapscan = off;
      insert into proposal select sha256(n::text::bytea), '', n, '', '' ${past};
      insert into index_tail select n, 0, 0, 0, '', '' ${past};
      delete from proposal where height < 0; delete from index_tail where height < 0`);
    for (let block = 0; block < 20; block++) await pay(node);
    await until('a sorted tail', async () => (await own`select from index_segment`).length > 0);
    await node.stop();
    // A session reports its statistics when it ends.
    await until(
      'the end of its sessions',
      async () => (await sql`select from pg_stat_activity where application_name = 'aged'`).length === 0,
    );
    await backup`rollback`;
    const scanned =
      await sql`select indexrelname from pg_stat_user_indexes where schemaname = 'aged' and idx_tup_read >= ${deleted}`;
    assert.deepEqual([...scanned], []);
  });

  it('do not make lookups, SQL rows or the trimming of checkpoints read such rows either', async (t) => {
    const [backup, own, database] = [server.connect('held'), server.connect('held'), server.open('held')];
    const node = await server.startActor({ schema: 'held' });
    for (let block = 0; block < 16; block++) await pay(node);
    await until('a sorted tail', async () => (await own`select from index_tail`).length === 0);
    await node.stop();
    await backup.unsafe('begin isolation level repeatable read; select from block');
    t.after(() => backup`rollback`);
    await own.unsafe(`
      insert into index_segment (level, state, first_height, last_height, written_from, transactions)
        select 0, 'ready', 1, 1, 1, 0 from generate_series(1, 20000);
      delete from index_segment where level = 0;
      insert into sql_rows select -n, 'off', 0 from generate_series(1, 20000) n; delete from sql_rows where id < 0;
      insert into ibc_checkpoint select n, sha256(''), sha256(''), '' from generate_series(1, 19850) n;
      analyze index_segment, sql_rows`);
    const trimmer = new IbcCheckpointTrimmer();
    await database.run(Infinity, (sql) => trimmer.onWritten(sql, 468n * 256n));
    const scanned = await database.longTransaction(async (tx) => {
      const reads = () => tx()`
        select name, pg_stat_get_xact_blocks_fetched(name::regclass)::int as reads
        from unnest('{index_segment, sql_rows}'::text[]) name
        union all select 'ibc_checkpoint', pg_stat_get_xact_tuples_returned('ibc_checkpoint_pkey'::regclass)::int`;
      const before = await reads();
      await trimmer.onWritten(tx(), 469n * 256n);
      assert.equal(await fillStep(tx(), 'transactions_height', (await readProgress(tx())).transactions_height), 16n);
      await tx()`set local enable_seqscan = on`;
      await tx()`select * from account_at(repeat('e', 40), 16) union all select * from account_rows`;
      return (await reads()).filter((after, at) => after.reads - before[at]!.reads > 100);
    });
    assert.deepEqual(scanned, []);
    assert.deepEqual(
      [...(await own`select height, (select max(id) from sql_rows) from ibc_checkpoint`.values())],
      [['1', '2']],
    );
  });

  it('fail verification wherever a stream is changed or cut, or if a manifest is edited', async () => {
    const invalid = { code: 'BACKUP_INVALID' };
    const pipe = new PassThrough();
    const { header } = directorySource(first);
    const writing = pipeTarget(pipe, 'output').write(header, ({ name }, send) => send(Buffer.from(name)));
    const [parts] = await Promise.all([pipe.toArray(), writing.then(() => pipe.end())]);
    const stream = Buffer.concat(parts);
    const content = gunzipSync(stream);
    await verify(gzipSync(content));
    const isRefused = async (offset: number) => {
      await assert.rejects(verify(stream.subarray(0, offset % stream.length)), invalid);
      await assert.rejects(verify(gzipSync(content.subarray(0, offset))), invalid);
      await assert.rejects(verify(gzipSync(content.with(offset, content[offset]! ^ 1))), invalid);
    };
    await fc.assert(fc.property(fc.nat(content.length - 1), isRefused));
    await assert.rejects(verify(Buffer.concat([stream, stream])), invalid);

    const edited = join(server.home, 'edited');
    cpSync(first, edited, { recursive: true });
    writeFileSync(join(edited, MANIFEST_FILE), JSON.stringify({ ...header, tables: header.tables.slice(1) }));
    await assert.rejects(verify(edited), invalid);
  });

  it('are refused if damaged, unfinished, newer or of another chain, and leave the schema empty', async () => {
    const copy = join(server.home, 'damaged');
    const flip = (table: string, offset: number) => () => {
      const bytes = readFileSync(tablePath(copy, table));
      bytes[offset]! ^= 0x55;
      writeFileSync(tablePath(copy, table), bytes);
    };
    const edit = (from: string | RegExp, to: string) => () => {
      const file = join(copy, MANIFEST_FILE);
      // As 0.6.0 writes it.
      const unchecked = readFileSync(file, 'utf8').replace(/,\s+"manifest_sha256.*/, '');
      writeFileSync(file, unchecked.replace(from, to));
    };
    const damages: [string, () => void][] = [
      ['BACKUP_INVALID', flip('journal', 20)],
      ['BACKUP_INVALID', flip('journal', 3_000_000)],
      ['BACKUP_INVALID', flip('block', 0)],
      ['BACKUP_INVALID', () => truncateSync(tablePath(copy, 'block'), 100)],
      ['BACKUP_INVALID', () => rmSync(join(copy, MANIFEST_FILE))],
      ['BACKUP_INVALID', edit('"name": "block"', '"name": "../block"')],
      ['BACKUP_INVALID', edit('"commit_qc",', '')],
      ['DATABASE_SCHEMA_NEWER', edit(/"version": \d+(?![\s\S]*"version":)/, '"version": 999')],
    ];
    for (const [code, damage] of damages) {
      rmSync(copy, { recursive: true, force: true });
      cpSync(first, copy, { recursive: true });
      damage();
      await assert.rejects(restore(copy, 'empty'), { code });
    }
    await backUp(`${copy}.gz`);
    const stream = readFileSync(`${copy}.gz`);
    for (const end of [stream.length >> 1, -1])
      await assert.rejects(restore(stream.subarray(0, end), 'empty'), { code: 'BACKUP_INVALID' });
    await assert.rejects(restore(first, 'empty', testGenesis({ accounts: 4 })), { code: 'GENESIS_MISMATCH' });
    assert.equal((await sql`select from pg_namespace where nspname = 'empty'`).length, 0);
  });
});
