import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findByName } from './validator-name.ts';

const find = (text: string, ...names: string[]): string | null =>
  findByName(
    text,
    names.map((name, index) => ({ name, address: `address${index}` })),
    String,
  );

test('a name selects a validator only if no other name resembles it', () => {
  assert.equal(find('café labs', '', 'Café Labs', 'Café Labs 2'), 'address1');
  assert.deepEqual([find('Café', 'Café Labs'), find('', '')], [null, null]);
  for (const twin of ['Café Labs', 'CAFE LABS', 'Café\u00a0Labs', 'Ca\u200bfé Labs.', 'Ｃafé-Labs'])
    assert.throws(() => find('Café Labs', 'Café Labs', twin), {
      code: 'ADDRESS_INVALID',
      message: /address0.*address1/,
    });
  assert.throws(() => find('Acme', 'Ac\u200bme'), /resembles address0/);
});
