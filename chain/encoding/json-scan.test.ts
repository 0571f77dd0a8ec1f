import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { nearlyJson } from '../testing/json-texts.ts';
import { isEnd, skipSpace, skipValue } from './json-scan.ts';

function check(text: string): void {
  const isJson = attempt(() => JSON.parse(text)) !== undefined;
  assert.equal(isEnd(text, skipValue(text, skipSpace(text, 0))), isJson, text.slice(0, 200));
}

test('the scanner accepts exactly what JSON.parse accepts', async () => {
  await fc.assert(fc.property(nearlyJson, check), { numRuns: 5_000 });
});

test('so it does for every short text of the characters that matter', () => {
  const extend = (text: string): void => {
    check(text);
    if (text.length < 4) for (const char of '[]{},:"\\01-.e ') extend(text + char);
  };
  extend('');
});

test('so it does for every edit of an object of plain strings, which has a fast path', () => {
  const text = '[{"a":"b","c":"d","e":"f"}]';
  for (let at = 0; at < text.length; at++)
    for (const char of ['', ...'{}],:"\\ \n\0'])
      for (const removed of [0, 1, 7]) check(text.slice(0, at) + char + text.slice(at + removed));
  check(`{${'"a":"b",'.repeat(200)}"a":"${'\\n'.repeat(200)}"}`);
});

test('depth is no limit, and each level is closed by its own character', () => {
  const [opening, closing] = ['[{"a":'.repeat(50_000), '}]'.repeat(50_000)];
  for (const text of [`${opening}1${closing}`, `${opening}1${closing.slice(0, -1)}}`, `${opening}1`]) check(text);
});

test('length is no limit', () => {
  const length = 2 ** 24;
  for (const value of [`"${'a'.repeat(length)}"`, `"€${'a'.repeat(length)}"`, '1'.repeat(length)]) {
    const text = `{"a":${value},"b":${value}}`;
    assert.equal(skipValue(text, 0), text.length);
  }
});
