import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shortenHex } from '../text/format.ts';
import { parseRoute } from './route.ts';
import { resolveSearch } from './search.ts';

const HASH = '0123456789abcdef'.repeat(4);
const routeOf = (text: string) => parseRoute(resolveSearch(text)!);

test('only a whole number is a height', () => {
  for (const text of ['1.5', '1,5', '1.50', '1..500', '12.3456', '1 5'])
    assert.deepEqual(routeOf(text).params, { name: text });
  for (const text of ['1.234.567', '12,34,567', '1\u202f234\u202f567', '1’234’567'])
    assert.equal(resolveSearch(text), '#/block/1234567');
});

test('search reads hashes and vouchers as lists show them', () => {
  for (const text of [shortenHex(HASH), '0x01234567...ABCDEF'])
    assert.deepEqual(routeOf(text).params, { prefix: '01234567', suffix: 'abcdef' });
  assert.deepEqual(routeOf('0123456789ab').params, { prefix: '0123456789ab' });
  const voucher = `ibc/${HASH.toUpperCase()}`;
  assert.deepEqual(routeOf(voucher).params, { prefix: HASH });
  assert.deepEqual(routeOf(shortenHex(voucher)).params, { prefix: '0123', suffix: 'abcdef' });
  assert.deepEqual(routeOf('transfer/channel-0/uATOM').params, { path: 'transfer/channel-0/uATOM' });
  assert.deepEqual(routeOf('"deadbeef"').params, { name: 'deadbeef' });
});

test('search reads a packet', () => {
  assert.deepEqual(routeOf(' Channel-0/5 '), { view: 'transfer', id: 'channel-0/5', params: {} });
});
