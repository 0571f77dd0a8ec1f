import assert from 'node:assert/strict';
import { test } from 'node:test';
import { raiseGasPrice } from './gas-price.ts';
import { classifyRefusal } from './refusals.ts';

test('the gas price rises to a tenth above what the node requires, but never beyond the maximum', () => {
  const raise = (required: string, offered = '0.01uatom') =>
    raiseGasPrice(offered, '0.1uatom', 1_000n, `insufficient fees; got: 10uatom ${required}: insufficient fee`);
  assert.equal(raise('required: 7stake,50uatom'), '0.055uatom');
  assert.equal(raise('required: 100uatom'), '0.1uatom');
  assert.equal(raise('required: 101uatom'), null);
  assert.equal(raise('required: 7stake'), null);
  assert.equal(raise(''), '0.02uatom');
  assert.equal(raise('', '0uatom'), '0.00625uatom');
  assert.equal(raise('', '0.1uatom'), null);
  assert.equal(raiseGasPrice('0.01uatom', '0.1uatom', 1n, 'required: 5000uatom'), '0.02uatom');
});

test('a refusal is known by its wording, which a packet cannot imitate', () => {
  const kinds = {
    'tx gas limit 7 exceeds block max gas 5: invalid gas limit': 'size',
    'Tx too large. Max size is 1048576, but got 2000000': 'size',
    'out of gas in location: txSize': 'size',
    'mempool is full: number of txs 5000 (max: 5000)': 'busy',
    'failed to execute message; message index: 1: memo "insufficient fee, mempool is full"': 'message',
    'this chain has its own rules': 'unknown',
  };
  for (const [log, kind] of Object.entries(kinds)) assert.equal(classifyRefusal({ log }), kind);
});
