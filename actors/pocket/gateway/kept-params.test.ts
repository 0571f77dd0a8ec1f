import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { WebSocket } from 'ws';
import { ThreeNodes } from './testing/three-nodes.ts';

/** Filters and subscriptions keep their params after the request, within `max_buffered_bytes`. */

let three: ThreeNodes;
before(async () => {
  three = await ThreeNodes.start();
});
after(() => three.world.stop());

const LIMITS = { max_buffered_bytes: 2 * 2 ** 20 };
const FULL = /GATEWAY_FULL.*gateway\.max_buffered_bytes/;
const criteriaOf = (n: number) => ({
  address: Array.from({ length: 1_000 }, (_, i) => `0x${String(1_000 * n + i).padStart(40, '0')}`),
});

interface Response {
  readonly result?: string;
  readonly error?: { readonly message: string };
}

/** Creates large ones until one is refused. Then a small one still fits, and so does a large one after a removal. */
async function fill(create: (criteria: object) => Promise<Response>, remove: (id: string) => Promise<unknown>) {
  const responses: Response[] = [];
  while (responses.length < 20 && responses.at(-1)?.error === undefined)
    responses.push(await create(criteriaOf(responses.length)));
  assert.match(responses.at(-1)!.error?.message ?? '', FULL);
  assert.ok((await create({})).result);
  await remove(responses[0]!.result!);
  assert.ok((await create(criteriaOf(0))).result);
}

test('large filters are refused when they fill their share', async () => {
  const { call } = await three.gateway({}, LIMITS);
  await fill(
    async (criteria) => (await call('eth_newFilter', criteria)).json,
    (id) => call('eth_uninstallFilter', id),
  );
});

test('large subscriptions are refused when they fill their share', async (t) => {
  const { url } = await three.gateway({}, { max_buffered_bytes: 2 * LIMITS.max_buffered_bytes });
  const socket = new WebSocket(url.replace('http', 'ws'));
  t.after(() => socket.terminate());
  await once(socket, 'open');
  const call = async (method: string, ...params: unknown[]): Promise<Response> => {
    socket.send(JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }));
    return JSON.parse(String((await once(socket, 'message'))[0]));
  };
  await fill(
    (criteria) => call('eth_subscribe', 'logs', criteria),
    (id) => call('eth_unsubscribe', id),
  );
});
