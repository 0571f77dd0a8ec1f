import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeProof } from './seal.ts';

const at = (height: number, balance: string) => ({ height, balance });
const PROVEN = at(7, '100');

test('a seal stands only under the proved amount', () => {
  assert.deepEqual(judgeProof(PROVEN, PROVEN, at(9, '100')), { kind: 'sealed' });
  assert.deepEqual(judgeProof(PROVEN, PROVEN, at(9, '90')), { kind: 'outdated' });
  assert.deepEqual(judgeProof(PROVEN, at(8, '900'), at(8, '900')), { kind: 'outdated' });
});

test('another amount at the proved height is an alarm, whatever the node reports later', () => {
  assert.deepEqual(judgeProof(PROVEN, at(7, '900'), at(9, '100')), { kind: 'falsified', claimed: '900' });
  assert.deepEqual(judgeProof(PROVEN, PROVEN, at(7, '900')), { kind: 'falsified', claimed: '900' });
});
