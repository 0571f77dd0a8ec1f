import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGenesisOwner } from './owner.ts';

test('--owner referendum names the referendum address, from protocol version 5', () => {
  const address = Buffer.from('Group:Referendum').toString('hex').padEnd(40, '0');
  assert.deepEqual(parseGenesisOwner({ owner: 'referendum' }, 5, 'pokt'), { address, groups: [] });
  assert.throws(() => parseGenesisOwner({ owner: 'referendum' }, 4, 'pokt'), /needs protocol version 5/);
  assert.throws(() => parseGenesisOwner({ owner: 'referendum', ownerDelay: '5' }, 5, 'pokt'), /needs a group/);
});
