import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { MAX_JOURNAL, type PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { joinByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { finishSteps } from '#runtime/util/steps.ts';
import { toArrays } from '#wasm/slices.ts';
import { TestDisk } from '../testing/disk.ts';
import { flushToDisk } from './file.ts';
import { decodeJournal, encodeHeader, encodeRecord, HEADER_BYTES } from './format.ts';
import { MempoolJournal } from './journal.ts';

const MEMPOOL_FULL = 212;
const bytesOf = (text: string): Uint8Array => Buffer.from(text);
const listOf = (texts: Iterable<string>): Uint8Array => joinByteList([...texts].map(bytesOf));
const textsOf = (list: Uint8Array): string[] => toArrays(splitByteList(list)).map((one) => Buffer.from(one).toString());

/** A journal beside a mempool of texts. It is never closed, as after a crash. */
async function start(disk: TestDisk, table: string[] = []) {
  const pending = new Set<string>();
  const errors: string[] = [];
  const log = pino({ level: 'error' }, { write: (line) => void errors.push(JSON.parse(line).code) });
  const ask = async (type: string, { after, hashes }: { after: bigint; hashes: Uint8Array[] }) => {
    if (type === 'journaled') return { transactions: after === 0n ? table.map(bytesOf) : [], last: 1n };
    const kept = table.filter((text) => !hashes.some((hash) => equalBytes(hash, transactionHash(bytesOf(text)))));
    table.splice(0, table.length, ...kept);
    return {};
  };
  const journal = new MempoolJournal(
    { config: disk.settings, log, metrics: new Registry(), peer: () => ({ ask }) as Peer<PersistenceProtocol> },
    {
      get journaledCount() {
        return pending.size;
      },
      journaled: () => listOf(pending),
    },
  );
  const replay = async (codeOf = (_: string): number => 0): Promise<void> => {
    while (journal.hasDue) {
      await journal.replay(async (list) =>
        textsOf(list).map((text) => {
          if (codeOf(text) === 0) pending.add(text);
          return codeOf(text);
        }),
      );
    }
  };
  const accept = (...texts: string[]): Promise<void> =>
    journal.append(listOf(texts), () => {
      for (const text of texts) pending.add(text);
    });
  await journal.open();
  await replay();
  return { journal, pending, errors, accept, replay };
}

const restored = async (disk: TestDisk): Promise<string[]> => [...(await start(disk)).pending];

test('any changed byte is reported and costs at most its record; any torn write costs only itself', () => {
  const salt = bytesOf('saltsalt');
  const records = ['a', 'b', 'c'].map((text) =>
    encodeRecord(salt, { forgotten: new Uint8Array(), batches: [{ height: 7n, transactions: listOf([text]) }] }),
  );
  const size = records[0]!.length;
  const file = Buffer.concat([encodeHeader(salt, 200), ...records], 200);
  const read = (bytes: Buffer): string => {
    const { records, condition } = finishSteps(decodeJournal(bytes));
    return `${condition} ${records.flatMap(({ batches }) => textsOf(batches[0]!.transactions)).join('')}`;
  };
  assert.equal(read(file), 'intact abc');
  const lastAt = HEADER_BYTES + 2 * size;
  for (let at = 0; at < lastAt + size; at++) {
    const changed = Buffer.from(file);
    changed[at]! ^= 0x40;
    const record = Math.floor((at - HEADER_BYTES) / size);
    assert.equal(read(changed), ['damaged abc', 'damaged bc', 'damaged ac', 'torn ab'][record + 1], `byte ${at}`);
    assert.match(read(file.subarray(0, at)), /^damaged /, `cut at ${at}`);
    if (at <= lastAt) continue;
    assert.equal(read(Buffer.from(file).fill(0, at)), 'torn ab', `end lost from ${at}`);
    assert.equal(read(Buffer.from(file).fill(0, lastAt, at)), 'torn ab', `start lost up to ${at}`);
  }
});

test('appends that arrive during a flush share the next one, and none resolves before its flush', async () => {
  const disk = new TestDisk();
  const { accept, pending } = await start(disk);
  await accept('first');
  const durable: string[][] = [];
  let later: Promise<unknown> | undefined;
  disk.onFlush = async (fd) => {
    later ??= Promise.all([accept('b'), accept('c', 'd')]);
    await flushToDisk(fd);
    durable.push([...pending]);
  };
  await accept('a');
  await later;
  assert.deepEqual(durable, [['first'], ['first', 'a']]);
  assert.deepEqual(await restored(disk), ['first', 'a', 'b', 'c', 'd']);
});

test('a full file is replaced by one with the pending transactions, so it does not grow', async () => {
  const disk = new TestDisk();
  const { accept, pending } = await start(disk);
  await accept('stays');
  for (let n = 0; n < 100; n++) {
    const text = `${n}`.padEnd(50_000, '.');
    await accept(text);
    pending.delete(text);
  }
  await accept('last');
  assert.ok(statSync(disk.path).size < 1.2 * 2 ** 20);
  const texts = await restored(disk);
  assert.deepEqual([texts[0], texts.at(-1)], ['stays', 'last']);
});

test('a forgotten transaction stays dropped unless it is accepted again', async () => {
  const disk = new TestDisk();
  const { accept, journal } = await start(disk);
  await accept('a', 'b', 'c');
  journal.forget(Buffer.concat(['a', 'b'].map((text) => transactionHash(bytesOf(text)))));
  await accept('a');
  assert.deepEqual(await restored(disk), ['c', 'a']);
});

test('a full disk fails appends with a code, is logged once, and loses nothing', async () => {
  const disk = new TestDisk();
  const { accept, errors, pending } = await start(disk);
  await accept('a');
  disk.fill();
  for (const text of ['append', 'rewrite']) await assert.rejects(accept(text), { code: 'JOURNAL_IO' });
  assert.deepEqual([errors, [...pending]], [['JOURNAL_IO'], ['a']]);
  assert.equal(existsSync(`${disk.path}.new`), false);
  disk.onFlush = () => undefined;
  await accept('b');
  assert.deepEqual(await restored(disk), ['a', 'b']);
});

test('a damaged file is reported once and kept, and its other records are restored', async () => {
  const disk = new TestDisk();
  const { accept } = await start(disk);
  for (const text of ['first', 'second', 'third']) await accept(text);
  const bytes = readFileSync(disk.path);
  bytes[bytes.indexOf('second')]! ^= 1;
  writeFileSync(disk.path, bytes);
  for (const expected of [['JOURNAL_DAMAGED'], []]) {
    const { errors, pending } = await start(disk);
    assert.deepEqual([errors, [...pending]], [expected, ['first', 'third']]);
  }
  assert.ok(readFileSync(`${disk.path}.damaged`).equals(bytes));
});

test('rows of table journal are deleted only after the file has them', async () => {
  const disk = new TestDisk();
  await start(disk);
  const table = ['a', 'b'];
  disk.fill();
  assert.deepEqual([[...(await start(disk, table)).pending], table.length], [['a', 'b'], 2]);
  disk.onFlush = () => assert.equal(table.length, 2);
  await start(disk, table);
  disk.onFlush = () => undefined;
  assert.deepEqual([await restored(disk), table], [['a', 'b'], []]);
});

test('a transaction waits for its height, and is offered again after a temporary refusal', async () => {
  const disk = new TestDisk();
  const first = await start(disk);
  first.journal.moveTo(5n);
  await first.accept('a');
  const { journal, pending, replay } = await start(disk);
  assert.deepEqual([pending.size, journal.size], [0, 1]);
  journal.moveTo(5n);
  await replay(() => MEMPOOL_FULL);
  assert.deepEqual([pending.size, journal.size], [0, 1]);
  journal.moveTo(100n);
  await replay();
  assert.deepEqual([[...pending], journal.size], [['a'], 1]);
});

test('the journal refuses more than its limit, counting writes in progress', async () => {
  const { journal, accept } = await start(new TestDisk());
  const full = journal.append(new Uint8Array(4 * MAX_JOURNAL), () => undefined);
  await assert.rejects(accept('a'), { code: 'JOURNAL_FULL' });
  await full;
});

test('a large journal is written and read over several turns of the event loop', async () => {
  const takesTurns = (work: Promise<unknown>) => Promise.race([work.then(() => false), setImmediate(true)]);
  const disk = new TestDisk();
  const texts = Array.from({ length: 50 }, (_, n) => String(n).padEnd(100_000));
  const { accept, journal } = await start(disk);
  assert.ok(await takesTurns(accept(...texts)));
  journal.forget(transactionHash(bytesOf(texts[20]!)));
  await accept('last');
  const reading = restored(disk);
  assert.ok(await takesTurns(reading));
  assert.deepEqual(await reading, [...texts.toSpliced(20, 1), 'last']);
});
