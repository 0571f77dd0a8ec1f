import assert from 'node:assert/strict';
import { closeSync, openSync, readFileSync, statSync, truncateSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { MAX_LOG_BYTES, rotateLog } from './log-file.ts';

test('a log is rotated above its limit, while its writer keeps it open', () => {
  const path = join(temporaryDirectory(), 'node.log');
  rotateLog(path);
  const writer = openSync(path, 'a');
  truncateSync(path, MAX_LOG_BYTES);
  for (const text of ['a', 'b']) {
    rotateLog(path);
    writeSync(writer, text);
  }
  closeSync(writer);
  assert.deepEqual([statSync(`${path}.1`).size, readFileSync(path, 'utf8')], [MAX_LOG_BYTES + 1, 'b']);
});
