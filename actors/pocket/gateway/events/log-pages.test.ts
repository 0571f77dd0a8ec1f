import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewayError } from '../errors.ts';
import type { CallHandler } from '../relay-call.ts';
import { RpcClient } from '../rpc-client.ts';
import { fetchLogPages } from './log-pages.ts';

/** Asserts that the pages cover the range, at a servicer that sends up to 1,000 bytes. Returns the number of calls. */
async function fetchAll(length: number, sizeOf: (from: number, to: number) => number): Promise<number> {
  const range = {
    first: 0n,
    last: BigInt(length - 1),
    minBlock: { number: 0n },
    isRefused: true,
    isAllOrNothing: true,
  };
  let [next, calls] = [0, 0];
  const relay: CallHandler['relay'] = async ({ request }) => {
    const [from, to] = Object.values((request.rpc.calls[0]!.params as object[])[0]!).map(Number);
    const size = sizeOf(from!, to!);
    calls++;
    if (size > 1_000) throw gatewayError('GATEWAY_ANSWER_TOO_LARGE');
    const body = Buffer.from(JSON.stringify({ result: [from, to, 'x'.repeat(size)] }));
    return { servicer: '', response: { status: 200, headers: [], body } };
  };
  for await (const { text } of fetchLogPages(new RpcClient({ relay }, { application: '', service: '' }), {}, range)) {
    const [from, to] = JSON.parse(text);
    assert.equal(from, next);
    next = to + 1;
  }
  assert.equal(next, length);
  return calls;
}

test('a long range is complete wherever two blocks together exceed the size limit of a servicer', async () => {
  for (const full of [0, 2, 31_337, 65_535, 99_998])
    await fetchAll(100_000, (from, to) => 600 * [full, full + 1].filter((one) => from <= one && one <= to).length);
});

test('equally full blocks keep the first span that fits', async () => {
  assert.equal(await fetchAll(512, (from, to) => 100 * (to - from + 1)), 5 + 64);
});
