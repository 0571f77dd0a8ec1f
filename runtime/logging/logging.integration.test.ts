import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { constants, existsSync, openSync, readFileSync, readSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { forwardedLog, LogForwarder } from './log-forwarder.ts';
import { createLog, reopenLog } from './logging.ts';

/** A device whose disk is always full. */
const FULL = '/dev/full';

test('while the disk is full, the log buffers the oldest megabyte and reports how much was lost', {
  skip: !existsSync(FULL),
}, async () => {
  const directory = temporaryDirectory();
  const file = join(directory, 'node.log');
  symlinkSync(FULL, file);
  const log = createLog('test', { level: 'info', file });
  const lines = 3_000;
  for (let line = 0; line < lines; line++) log.info({ line, text: 'x'.repeat(1_000) }, 'much to say');
  rmSync(file);
  reopenLog(log, 'info');
  log.info('there is room again');
  await turn();
  const written = readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.ok(statSync(file).size < 1_100_000);
  assert.deepEqual([written[0].line, written.at(-2).msg], [0, 'there is room again']);
  assert.equal(written.at(-1).lines + written.length - 2, lines);
});

test('a reader that pauses costs the lines beyond the buffer, and gets the others whole without a further line', async () => {
  const file = join(temporaryDirectory(), 'pipe');
  execFileSync('mkfifo', [file]);
  const logs = ['a', 'b'].map((actor) => createLog(actor, { level: 'info', file }));
  const lines = 3_000;
  for (let line = 0; line < lines; line++)
    for (const log of logs) log.info({ line, text: 'é'.repeat(400) }, 'much to say');
  const reader = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
  const chunks: Buffer[] = [];
  const readAll = (): string => Buffer.concat(chunks).toString();
  for (let reports = 0; reports < logs.length; await sleep(5)) {
    const chunk = Buffer.alloc(65_536);
    try {
      chunks.push(chunk.subarray(0, readSync(reader, chunk)));
      reports = readAll().split('log lines were lost').length - 1;
    } catch (error) {
      assert.equal((error as NodeJS.ErrnoException).code, 'EAGAIN');
    }
  }
  const written = readAll()
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.equal(
    written.reduce((sum, { lines: lost = 1 }) => sum + lost, 0),
    logs.length * lines,
  );
});

test('lines that the main thread cannot keep up with are dropped and counted', () => {
  const shown: [string, number][] = [];
  const sent: string[] = [];
  const forwarder = new LogForwarder((line, lost) => shown.push([line, lost]));
  const log = forwardedLog(forwarder.counts, (line) => sent.push(line));
  for (let line = 0; line < 10_005; line++) log.write(String(line));
  assert.equal(sent.length, 10_000);
  for (const line of sent.splice(0)) forwarder.take(line);
  log.write('later');
  for (const line of sent) forwarder.take(line);
  assert.deepEqual(
    [shown[0], shown[1], shown.at(-1)],
    [
      ['0', 5],
      ['1', 0],
      ['later', 0],
    ],
  );
});
