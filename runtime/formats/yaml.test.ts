import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseYamlStrings } from './yaml.ts';

const source = { name: 'a.yaml', code: 'A_INVALID' };

test('YAML beyond a limit, or that would be misread, is refused with its line', () => {
  const cases: [string, RegExp][] = [
    [`a: 1\nb: ${'['.repeat(10_000)}`, /line 2, .* nested more than 100 levels/],
    ['- '.repeat(10_000), /line 1, .* nested more than 100 levels/],
    [`a: [${','.repeat(250_000)}]`, /line 1, .* more than 250000 tokens/],
    [`- &a 1\n${'- *a\n'.repeat(5_000)}`, /line 5001, .* more than 5000 anchors and aliases/],
    ['a: 1\n[b]: 2', /line 2, .* a key is a list or a map/],
    ['a: !!omap [b: 1]', /line 1, .* tag resolve failed/],
    ['a:\u00a01\nb: 2', /line 1, .* a key needs a colon and an ordinary space/],
    ['a:\n  b: 1\n  "b": 2', /line 3, column 3 .* duplicate key/],
    ['a: [{b: 1, b: 2}]', /line 1, column 12 .* duplicate key/],
  ];
  for (const [text, message] of cases)
    assert.throws(() => parseYamlStrings(text, source), { code: 'A_INVALID', message });
});

test('finds the line of a YAML value, or of its parent if it is missing', () => {
  const { lineOf } = parseYamlStrings('z: 0\r\r\na:\r  b:\r\n    - 1\n    - c: 2', source);
  assert.deepEqual(
    [['a', 'b', 1, 'c'], ['a', 'b', 0], ['a', 'b', 7], ['a', 'd', 'b'], ['d']].map(lineOf),
    [5, 4, 3, 2, 1],
  );
});
