import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { readSamples, recordSamples } from './sample-file.ts';

test('samples replace those of an earlier run, and can be read after a kill in the middle of a line', async () => {
  const file = join(temporaryDirectory(), 'samples.jsonl');
  writeFileSync(file, '{"earlier":true}\n');
  const stop = new AbortController();
  let count = 0;
  await recordSamples(file, 0.001, stop.signal, async () => {
    if (++count === 3) stop.abort();
    return { count };
  });
  appendFileSync(file, '{"cou');
  assert.deepEqual(readSamples(file), [{ count: 1 }, { count: 2 }, { count: 3 }]);
});
