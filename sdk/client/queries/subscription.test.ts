import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { atHeight, scriptedTransport } from '#api/client/testing/scripted-transport.ts';
import { until } from '#test/support/command.ts';
import { Client } from '../client.ts';

const BLOCKS = { events: ['block'] } as const;
const BLOCK = {
  event: 'block',
  height: 5,
  block_hash: 'ef',
  state_hash: 'ef',
  timestamp_ms: 0,
  proposer: 'ef',
  transactions: 0,
  size_bytes: 0,
  round: 0,
  signers: 1,
};

/** A node that sends one block, and then nothing. */
function quietNode() {
  const streams: AbortSignal[] = [];
  const transport = scriptedTransport(({ url, signal }) => {
    if (url.pathname !== '/v1/subscribe') return atHeight(4);
    streams.push(signal);
    return { parts: [`data: ${JSON.stringify(BLOCK)}\n\nid: 5\n\n`], hangs: true };
  });
  const isConnected = (): boolean => streams.some(({ aborted }) => !aborted);
  return { client: new Client('http://a.invalid', { transport }), isConnected };
}

test("`await using` closes a subscription's connection, and releases the caller's signal", async () => {
  const { client, isConnected } = quietNode();
  const { signal } = new AbortController();
  {
    await using blocks = client.subscribe({ ...BLOCKS, signal });
    assert.equal((await blocks.next()).value?.height, 5n);
    assert.ok(isConnected());
  }
  assert.ok(!isConnected());
  assert.deepEqual(getEventListeners(signal, 'abort'), []);
});

test('`await using` does not wait for an event that was asked for and has not come', async () => {
  const { client, isConnected } = quietNode();
  let waiting: Promise<unknown>;
  {
    await using blocks = client.subscribe({ ...BLOCKS, from: 6 });
    waiting = blocks.next();
    await until('the subscription to connect', isConnected);
  }
  assert.deepEqual(await waiting, { done: true, value: undefined });
  assert.ok(!isConnected());
});

test("the caller's signal ends a subscription with ABORTED and its reason", async () => {
  const controller = new AbortController();
  await using blocks = quietNode().client.subscribe({ ...BLOCKS, signal: controller.signal });
  await blocks.next();
  const waiting = blocks.next();
  controller.abort('enough');
  await assert.rejects(waiting, { code: 'ABORTED', cause: 'enough' });
});
