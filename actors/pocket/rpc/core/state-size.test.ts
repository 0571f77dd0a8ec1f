import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stateSize } from '#api/routes/fields.ts';
import { renderStateSize } from './state-size.ts';

test('a response has the size, limit and price of the state from protocol version 4 on', () => {
  const params = new Map(Object.entries({ protocol_version: '4', max_state_bytes: '3200', state_byte_price: '40' }));
  const shown = stateSize.parse(renderStateSize(params, 1_700).state_size);
  assert.deepEqual(shown, { bytes: 1_700, max_bytes: 3_200, byte_price: '80' });
  assert.deepEqual(renderStateSize(new Map([['protocol_version', '3']]), 1_700), {});
  assert.deepEqual(renderStateSize(null, undefined), {});
});
