import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { getDefaultHighWaterMark } from 'node:stream';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { errorCode, QUERY_CANCELED } from '#runtime/io/postgres/errors.ts';
import { until } from '#test/support/command.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { copyIn } from './copy-stream.ts';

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
  await sql`set bytea_output = 'escape'`;
  await echo(large);
});

test("the node's connections send and receive bytea in binary", async (t) => {
  const database = databases.open();
  const value = Buffer.alloc(100_000, 7);
  const echo = () => database.run(Number.POSITIVE_INFINITY, (sql) => sql`select ${value} as value`);
  await echo();
  const writes = t.mock.method(Socket.prototype, 'write').mock;
  await echo();
  const socket = writes.calls.find(({ arguments: [bytes] }) => bytes.length > value.length)!.this as Socket;
  const [sentBefore, receivedBefore] = [socket.bytesWritten, socket.bytesRead];
  assert.deepEqual([...(await echo())], [{ value }]);
  // Hex takes twice as many bytes.
  for (const bytes of [socket.bytesWritten - sentBefore, socket.bytesRead - receivedBefore])
    assert.ok(bytes > value.length && bytes < value.length + 200, `${bytes} bytes`);
});

test('a COPY hands its chunks to the socket without copying them', async (t) => {
  const chunk = Buffer.from('1\n'.repeat(10_000));
  const writes = t.mock.method(Socket.prototype, 'write').mock;
  const [row] = await databases.open().transaction(Number.POSITIVE_INFINITY, async (tx) => {
    await tx()`create temporary table ones (n int)`;
    await copyIn(tx, 'copy ones from stdin', (send) => send(chunk));
    return tx()`select sum(n) from ones`;
  });
  assert.equal(row?.sum, 10_000n);
  assert.ok(writes.calls.some(({ arguments: [bytes] }) => bytes === chunk));
});

test('pipelined statements are repeated if their result type has changed', async () => {
  const sql = databases.connect();
  const read = async () => [...(await sql`select * from changing`.values())];
  await sql`create temporary view changing as select 1 as one`;
  await read();
  await sql`create or replace temporary view changing as select 1 as one, 2 as two`;
  assert.deepEqual(await Promise.all([read(), read(), read()]), new Array(3).fill([[1, 2]]));
});

test('pipelined statements that cannot be prepared all report the cause', async () => {
  const sql = databases.connect();
  const read = () => sql`select from absent`.catch(errorCode);
  await sql`select 1`;
  assert.deepEqual(await Promise.all([read(), read(), read()]), new Array(3).fill('42P01'));
});

test('a statement that the driver repeats has the same parameters', async () => {
  const sql = databases.connect();
  const echo = async () => ({ ...(await sql`select ${true}::bool as flag, ${sql.json({ a: 1 })}::jsonb as json`)[0] });
  const first = await echo();
  await sql`deallocate all`;
  assert.deepEqual([first, await echo()], new Array(2).fill({ flag: true, json: { a: 1 } }));
});

test('a prepared statement that times out on a lock is not repeated', async (t) => {
  const [sql, locking] = [databases.connect(), databases.connect()];
  const read = () => sql`select from locked`;
  await sql`create table locked ()`;
  await read();
  await sql`set statement_timeout = 50`;
  await locking.unsafe('begin; lock table locked');
  const writes = t.mock.method(Socket.prototype, 'write').mock;
  await assert.rejects(read(), { code: QUERY_CANCELED });
  assert.ok(!writes.calls.some(({ arguments: [bytes] }) => String(bytes).includes('select from locked')));
  await locking`rollback`;
});

test('a statement that fails changes no other result of its connection', async () => {
  const sql = databases.connect();
  const echo = async (n: number) => [...(await sql`select ${n}::int as n`.values())];
  const failures = [async () => sql`select 1 / n from generate_series(2, 0, -1) n`, () => echo(undefined as never)];
  await echo(0);
  for (const fail of failures) {
    const results = await Promise.all([echo(1), fail().catch(() => 'failed'), echo(2), echo(3)]);
    assert.deepEqual(results, [[[1]], 'failed', [[2]], [[3]]]);
  }
});

test('a connection answers after a COPY whose last row filled the stream', async (t) => {
  const sql = databases.connect();
  await sql`select 1`;
  const pauses = t.mock.method(Socket.prototype, 'pause').mock;
  const fullBytes = getDefaultHighWaterMark(false);
  // The server sends a short last row together with the end of the COPY.
  const rows = `select repeat('x', n) from unnest(array[${fullBytes - 1_000}, 4000]) n`;
  const stream = await sql.unsafe(`copy (${rows}) to stdout`).readable();
  await until('the stream is full', () => stream.readableLength >= fullBytes);
  const socket = pauses.calls.at(-1)!.this as Socket;
  // A paused connection could not even be closed.
  t.after(() => socket.resume());
  assert.equal((await text(stream)).split('\n').length, 3);
  assert.equal(socket.isPaused(), false);
  assert.deepEqual([...(await sql`select 1`.values())], [[1]]);
});
