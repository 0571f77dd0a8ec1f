import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withPriority } from './journal.ts';

test('every line of an entry gets the priority of its level', () => {
  const levels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'];
  assert.equal(levels.map((level) => withPriority(level, 'a\n')).join(''), '<7>a\n<7>a\n<6>a\n<4>a\n<3>a\n<2>a\n');
  assert.equal(withPriority('error', 'a\n\n  at b\n'), '<3>a\n<3>\n<3>  at b\n');
  assert.equal(withPriority('error', ''), '');
});

test('text cannot choose a priority wherever the journal begins a line', () => {
  assert.equal(withPriority('info', '<0>a\n<0>b\0<0>c'), '<6><0>a\n<6><0>b\n<6><0>c\n');
  for (const filler of ['x', 'é', '😀']) {
    const text = `${filler.repeat(50_000)}<0>`;
    const lines = withPriority('info', text).trimEnd().split('\n');
    assert.ok(lines.every((line) => line.startsWith('<6>') && Buffer.byteLength(line) < 48 * 1_024));
    assert.equal(lines.map((line) => Buffer.from(line.slice(3)).toString()).join(''), text);
  }
});
