import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import fc from 'fast-check';
import { printable } from '../logging/printable.ts';
import { ODD_NAME } from '../testing/odd-paths.ts';
import { shellWord } from './shell.ts';

test('a shell reads every printed word back unchanged', () => {
  const unit = fc.constantFrom(...ODD_NAME, ...'\\~={}a\t\r\x1b\u202e');
  const words = fc.sample(fc.string({ unit }), { seed: 1, numRuns: 2_000 });
  const input = printable(`printf '%s\\0' ${words.map(shellWord).join(' ')}`);
  assert.deepEqual(execFileSync('bash', { input, encoding: 'utf8' }).split('\0'), [...words, '']);
});
