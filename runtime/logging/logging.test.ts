import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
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

test('lines that the main thread cannot keep up with are dropped and counted', () => {
  const shown: [string, number][] = [];
  const sent: string[] = [];
  const relay = new LogForwarder((line, lost) => shown.push([line, lost]));
  const log = forwardedLog(relay.counts, (line) => sent.push(line));
  for (let line = 0; line < 10_005; line++) log.write(String(line));
  assert.equal(sent.length, 10_000);
  for (const line of sent.splice(0)) relay.take(line);
  log.write('later');
  for (const line of sent) relay.take(line);
  assert.deepEqual(
    [shown[0], shown[1], shown.at(-1)],
    [
      ['0', 5],
      ['1', 0],
      ['later', 0],
    ],
  );
});
