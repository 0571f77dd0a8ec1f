import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { printable } from '../logging/printable.ts';
import * as fc from '../testing/fast-check.ts';
import { ODD_NAME } from '../testing/odd-paths.ts';
import { shellWord } from './shell.ts';

test('a shell reads every printed word back unchanged', async () => {
  const unit = fc.constantFrom(...ODD_NAME, ...'\\~={}a\t\r\x1b\u202e');
  const words = await fc.sample(fc.string({ unit }), { seed: 1, numRuns: 2_000 });
  const input = printable(`printf '%s\\0' ${words.map(shellWord).join(' ')}`);
  assert.deepEqual(execFileSync('bash', { input, encoding: 'utf8' }).split('\0'), [...words, '']);
});
