import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  escapeInvisible,
  formatAge,
  formatBytes,
  formatCount,
  formatDuration,
  formatEstimatedUptime,
  formatNumber,
  formatPokt,
  formatUptime,
  shortenHex,
} from './format.ts';

/** Digits and their order, whatever the locale of the machine writes between them. */
const digits = (text: string): string => text.replaceAll(/[^\d-]/g, '');

test('amounts are exact beyond double precision', () => {
  assert.equal(digits(formatPokt('90071992547409931234')), '90071992547409931234');
  assert.equal(digits(formatPokt('1000000')), '1');
  assert.equal(digits(formatPokt('-1500000')), '-15');
  assert.equal(digits(formatPokt(1n)), '0000001');
  assert.equal(formatPokt('0'), formatNumber(0));
});

test('durations are formatted in a human-readable unit', () => {
  assert.match(formatDuration(411.6), /^412 ms$/);
  assert.match(formatDuration(1_240), /^1.2 s$/);
  assert.equal(formatDuration(185_000), '3 min');
  assert.equal(formatDuration(2 * 3_600_000 + 5 * 60_000), '2 h 05 min');
  assert.equal(formatDuration(12 * 86_400_000 + 4 * 3_600_000), '12 d 4 h');
  assert.equal(formatDuration(-5), '0 ms', 'the clock of a proposer may be ahead');
  assert.deepEqual([formatAge(1_000, 1_400), formatAge(1_000, 13_400)], ['now', '12 s ago']);
});

test('invisible characters are shown as escapes', () => {
  assert.equal(escapeInvisible('é\u202eevil\n<b>'), 'é\\u{202e}evil\\u{a}<b>');
  for (const text of ['👩\u200d💻', 'می\u200cخواهم']) assert.equal(escapeInvisible(text), text);
  assert.equal(escapeInvisible('Ac\u200dme'), 'Ac\\u{200d}me');
});

test('uptime is 100 % only without a missed block', () => {
  assert.deepEqual([1, 0.999_999, 0.57].map(formatUptime).map(digits), ['100', '9999', '57']);
});

test('sizes, counts and hashes are abbreviated', () => {
  assert.deepEqual([formatBytes(0), formatBytes(999)], ['0 B', '999 B']);
  assert.match(formatBytes(302_400_000), /^302 MB$/);
  assert.match(formatBytes(1_500), /^1.5 kB$/);
  assert.deepEqual([formatCount(1, 'block'), formatCount(2, 'block')], ['1 block', '2 blocks']);
  assert.equal(shortenHex('da034209758b78eaea06dd99c07909ab54c99b45'), 'da034209…c99b45');
});

test('a sampled uptime says that it is an estimate', () => {
  assert.deepEqual([0.7712, 1].map(formatEstimatedUptime), ['77 % (estimate)', '99 % (estimate)']);
});
