import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { shortenList } from './long-list.ts';

const LOG = '{"topics":["0x1","0x2"],"none":[],"index":10,"removed":false,"to":null}';
const responseOf = (logs: readonly string[]): string => `{"jsonrpc":"2.0","id":7,"result":[${logs.join()}]}`;

test('a list of logs is cut to its last element, and anything unusual is left to the parser', () => {
  assert.equal(shortenList(responseOf([LOG, LOG, LOG])), responseOf([LOG]));
  const nested = '{"logs":[{}]}';
  assert.equal(shortenList(responseOf([LOG, nested, LOG])), responseOf([nested, LOG]));
  const wide = responseOf([`{"topics":[${'1,'.repeat(1_000_000)}1]}`, LOG]);
  assert.ok(shortenList(wide) === wide);
});

test('a damaged response stays exactly as valid as it was, and keeps its id', async () => {
  const whole = responseOf([LOG, LOG, LOG]);
  const insertion = fc.constantFrom('', ...'{}[]",:\\\n 01-e', ',"id":8', '],"id":8,"x":[');
  const edit = fc.tuple(fc.nat(whole.length), fc.constantFrom(0, 1, 2, LOG.length), insertion);
  const outline = (text: string) => {
    const json = parseJson(text);
    return json === undefined ? 'invalid' : { ...(json as object), result: undefined };
  };
  await fc.assert(
    fc.property(fc.array(edit, { minLength: 1, maxLength: 2 }), (edits) => {
      const text = edits.reduce((old, [at, cut, added]) => old.slice(0, at) + added + old.slice(at + cut), whole);
      assert.deepEqual(outline(shortenList(text)), outline(text));
    }),
    { seed: 1, numRuns: 5_000 },
  );
  assert.equal(outline(shortenList(responseOf([LOG, '']))), 'invalid');
});
