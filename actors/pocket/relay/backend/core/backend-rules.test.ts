import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { BackendHealth } from './backend-health.ts';
import { joinCalls, splitResponses, toJoinableCall } from './joined-calls.ts';

test('only an unambiguous single call of a listed read can be joined', () => {
  for (const members of [
    '"id":1,"method":"eth_sendRawTransaction"',
    '"id":1,"method":"debug_traceTransaction"',
    '"id":1,"method":"eth_sendRawTransaction","method":"eth_chainId"',
    '"id":1,"method":"eth_chainId","Method":"eth_sendRawTransaction"',
    '"method":"eth_chainId"',
    '"id":{},"method":"eth_chainId"',
    '"id":1,"method":"eth_chainId"},{"id":2',
  ])
    assert.equal(toJoinableCall(Buffer.from(`{"jsonrpc":"2.0",${members}}`)), null, members);
});

test('splitting a joined response restores the ids and keeps all other bytes', async () => {
  const entry = fc.tuple(
    fc.oneof(fc.nat(), fc.stringMatching(/^\w{0,8}$/)),
    fc.jsonValue({ stringUnit: fc.constantFrom(...'"\\{}[],: é😀') }),
  );
  await fc.assert(
    fc.property(fc.array(entry, { minLength: 1 }), fc.nat(2), (entries, indent) => {
      const format = (json: object): string => JSON.stringify(json, null, indent);
      const calls = entries.map(
        ([id]) => toJoinableCall(Buffer.from(format({ jsonrpc: '2.0', method: 'eth_chainId', id })))!,
      );
      const sent = JSON.parse(Buffer.from(joinCalls(calls)).toString()) as { id: number }[];
      const responses = sent.map(({ id }, i) => format({ result: entries[i]![1], id })).reverse();
      const split = splitResponses(calls, Buffer.from(`[${responses.join(',\n')}]`));
      assert.deepEqual(
        split?.map(String),
        entries.map(([id, result]) => format({ result, id })),
      );
    }),
  );
});

test('a backend that flaps is logged once a minute, and single failures do not mark it as failing', () => {
  const health = new BackendHealth();
  const flap = (nowMs: number): boolean[] => [health.fail('STATUS_429', false, nowMs), health.succeed()];
  assert.deepEqual([flap(0), flap(1_000), flap(61_000)].flat(), [true, true, false, false, true, true]);
  const states = Array.from({ length: 5 }, () => {
    health.fail('HTTP_TIMEOUT', false, 70_000);
    return health.state;
  });
  assert.deepEqual(states, ['up', 'up', 'up', 'up', 'failing']);
  health.connect(71_000);
  assert.equal(health.state, 'failing');
  health.connect(100_000);
  assert.equal(health.state, 'up');
});
