import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewayError } from '../errors.ts';
import type { CallHandler } from '../relay-call.ts';
import { RpcClient } from '../rpc-client.ts';
import { fetchLogPages } from './log-pages.ts';

test('a long range is complete wherever two blocks together exceed the size limit of a servicer', async () => {
  const range = { first: 0n, last: 99_999n, minBlock: { number: 0n }, isRefused: true, isAllOrNothing: true };
  for (const full of [0, 2, 31_337, 65_535, 99_998]) {
    const relay: CallHandler['relay'] = async ({ request }) => {
      const [from, to] = Object.values((request.rpc.calls[0]!.params as object[])[0]!).map(Number);
      if (from! <= full && to! > full) throw gatewayError('GATEWAY_ANSWER_TOO_LARGE');
      const body = Buffer.from(JSON.stringify({ result: [from, to] }));
      return { servicer: '', response: { status: 200, headers: [], body } };
    };
    let next = 0;
    for await (const { text } of fetchLogPages(new RpcClient({ relay }, { application: '', service: '' }), {}, range)) {
      const [from, to] = JSON.parse(text);
      assert.equal(from, next);
      next = to + 1;
    }
    assert.equal(next, 100_000);
  }
});
