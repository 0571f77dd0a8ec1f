import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { attempt } from '#runtime/util/attempt.ts';
import { nearlyJson } from '../testing/json-texts.ts';
import { isEnd, skipSpace, skipValue } from './json-scan.ts';

function check(text: string): void {
  const isJson = attempt(() => JSON.parse(text)) !== undefined;
  assert.equal(isEnd(text, skipValue(text, skipSpace(text, 0))), isJson, text.slice(0, 200));
}

test('the scanner accepts exactly what JSON.parse accepts', () => {
  fc.assert(fc.property(nearlyJson, check), { numRuns: 5_000 });
});

test('so it does for every short text of the characters that matter', () => {
  const extend = (text: string): void => {
    check(text);
    if (text.length < 4) for (const char of '[]{},:"\\01-.e ') extend(text + char);
  };
  extend('');
});

test('depth is no limit, and each level is closed by its own character', () => {
  const [opening, closing] = ['[{"a":'.repeat(50_000), '}]'.repeat(50_000)];
  for (const text of [`${opening}1${closing}`, `${opening}1${closing.slice(0, -1)}}`, `${opening}1`]) check(text);
});
