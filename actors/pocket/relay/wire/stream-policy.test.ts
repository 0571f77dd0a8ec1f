import assert from 'node:assert/strict';
import { test } from 'node:test';
import { streamPolicyFor } from './stream-policy.ts';

test('an open response becomes a stream by its request, status, size and age', () => {
  const call = '{"jsonrpc":"2.0","id":1,"method":"eth_getLogs"}';
  const large = 'x'.repeat(70_000);
  const cases: [request: string, status: number, received: string, openMs: number, isStream: boolean][] = [
    ['', 200, '', 250, true],
    ['{"tool":{"method":"GET"}}', 200, '{', 250, true],
    ['', 200, large, 1_750, false],
    ['', 200, large, 2_000, true],
    ['', 500, '', Infinity, false],
    [call, 200, '{"id":1,"result":[]}\n', Infinity, false],
    [`[${call}]`, 200, '[\n{"id":1,"result":[]}\n', Infinity, false],
    [call, 200, large, Infinity, false],
    [call, 200, '{"id":1,"result":[]}\n{', 250, true],
  ];
  for (const [i, [request, status, received, openMs, isStream]] of cases.entries()) {
    const { becomesStream } = streamPolicyFor({ method: 'POST', body: Buffer.from(request) });
    const body = { bytes: () => Buffer.from(received) };
    assert.equal(becomesStream!({ status, openMs, receivedBytes: received.length, body }), isStream, `case ${i}`);
  }
});
