import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Span } from '#runtime/tracing/span.ts';
import { formatTrace } from './format-trace.ts';

const span = (id: string, parent: string, name: string, fromMs: number, toMs: number, more = {}): Span => ({
  trace: 'aa',
  id,
  parent,
  actor: 'utility',
  name,
  error: '',
  about: {},
  start_us: 1e15 + fromMs * 1_000,
  end_us: 1e15 + toMs * 1_000,
  ...more,
});

test('a transaction trace reads from top to bottom, with child spans below their parent', () => {
  const lines = formatTrace([
    span('1', '', 'submitted', 0, 5, { actor: 'rpc', about: { code: 0 } }),
    span('2', '1', 'judged', 1, 4.25),
    span('3', 'gone', 'propose', 900, 912, { about: { waited_us: 300, in: 'bb-cc' }, error: 'PARENT_UNKNOWN' }),
  ]);
  assert.deepEqual(lines, [
    'at ms  took ms  waited ms  work              about',
    '  0.0      5.0             rpc submitted     code 0',
    '  1.0      3.3               utility judged',
    '900.0     12.0        0.3  utility propose   failed: PARENT_UNKNOWN',
  ]);
});
