import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classifyError, type ErrorKind, findError } from './error-kind.ts';
import { NODE_ERRORS } from './testing/node-errors.ts';

const CASES: readonly (readonly [ErrorKind, string, number, string])[] = [
  ['unknown', 'eth_call', 3, 'anything'],
  ['no-block', 'eth_getBlockReceipts', 3, 'Unknown block'],
  ['no-block', 'getBlock', -32_004, 'Block not available for slot 5'],
  ['unknown', 'eth_call', -32_602, 'no such state'],
  ['call', 'eth_call', -32_000, 'execution reverted: rate limit exceeded'],
  ['call', 'eth_estimateGas', -32_000, 'insufficient funds for transfer'],
  ['invalid', 'eth_getBalance', -32_602, 'missing value for required argument 1'],
  ['quota', 'eth_getBalance', -32_005, 'limit exceeded'],
  ['quota', 'eth_getLogs', -32_005, 'daily request limit exceeded'],
  ['quota', 'eth_call', 429, 'Your app has exceeded its compute units per second capacity'],
  ['unsupported', 'trace_block', -32_601, ''],
  ['unsupported', 'trace_block', -32_000, 'the method trace_block does not exist/is not available'],
  ['pruned', 'eth_getBalance', -32_000, 'missing trie node 1a2b (path )'],
  ['pruned', 'eth_getLogs', 4444, 'pruned history unavailable'],
  ['syncing', 'getSlot', -32_005, 'Node is behind by 42 slots'],
  ['no-block', 'eth_call', -32_000, 'header not found'],
  ['no-block', 'eth_getLogs', -32_602, 'block range extends beyond current head block'],
  ['range', 'eth_getLogs', -32_005, 'query returned more than 10000 results'],
  ['range', 'eth_getLogs', -32_602, 'the range is limited to 50 blocks'],
  ['unknown', 'eth_getLogs', -32_005, 'limit exceeded'],
  ['unknown', 'eth_call', -32_603, 'internal error'],
];

test('errors are told apart by their code and wording', () => {
  for (const [kind, method, code, message] of CASES)
    assert.equal(classifyError(method, { code, message }), kind, message);
  assert.equal(
    classifyError('block', { code: -32_603, message: 'Internal error', data: 'lowest height is 9' }),
    'pruned',
  );
  assert.deepEqual(
    [null, 5, [], { message: {} }].map((error) => classifyError(null, error)),
    Array(4).fill('unknown'),
  );
});

for (const [software, samples] of Object.entries(NODE_ERRORS)) {
  test(`the errors of ${software} have their kinds`, () => {
    const message = { cometbft: 'Internal error', nearcore: 'Server error' }[software];
    const wrap = (text: string) => (message === undefined ? { message: text } : { message, data: text });
    for (const [kind, method, code, ...texts] of samples) {
      for (const text of texts) {
        assert.equal(classifyError(method, { code, ...wrap(text) }), kind, text);
        assert.equal(classifyError('eth_call', `execution reverted: ${text}`), 'call', 'a contract can quote it');
      }
    }
  });
}

test('a failed Cosmos query is an error only if the node lacks its height', () => {
  const find = (code: number, log: string) => findError('abci_query', { result: { response: { code, log } } });
  for (const log of ['failed to load state at height 5', 'cannot query with height in the future'])
    assert.deepEqual([find(18, log), find(0, log)], [log, undefined]);
  assert.deepEqual([find(22, 'account cosmos1a not found'), find(4, 'unauthorized')], [undefined, undefined]);
});
