import assert from 'node:assert/strict';
import type { RequestListener } from 'node:http';
import { after, before, test } from 'node:test';
import { until } from '../../../test/support/command.ts';
import { RelayWorld, type TestServicer } from '../../../test/support/relays/relay-world.ts';
import { toHex } from '../chain/encoding/hex.ts';

const API_KEY = 'a-key-of-sixteen-characters';

let world: RelayWorld;
let servicers: TestServicer[];
let url: string;
/** Calls that reached a backend. */
let calls: string[] = [];

/** Answers JSON-RPC calls with the number of the backend, and plain ones with what they are. */
function backend(number: number): RequestListener {
  return (request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk) => chunks.push(chunk));
    request.on('end', () => {
      const body = Buffer.concat(chunks).toString();
      calls.push(`${number} ${request.method} ${request.url}`);
      if (!body.startsWith('{') && !body.startsWith('[')) return response.end(`${request.method} ${request.url}`);
      const answer = (one: { id: number; method: string }) => ({ jsonrpc: '2.0', id: one.id, result: number });
      const json = JSON.parse(body);
      if (json.method === 'eth_getCode') return response.end(JSON.stringify({ ...answer(json), id: 'another' }));
      if (json.method === 'eth_sendRawTransaction') return response.destroy();
      return response.end(JSON.stringify(Array.isArray(json) ? json.map(answer) : answer(json)));
    });
  };
}

before(async () => {
  world = await RelayWorld.start();
  servicers = [];
  for (const number of [1, 2]) servicers.push(await world.servicer(number, await world.backend(backend(number))));
  const address = toHex(world.node.application.address);
  url = await world.gateway({
    timeout_ms: 30_000,
    try_timeout_ms: 10_000,
    max_body_bytes: 10_000,
    applications: [{ address }, { address, api_keys: [API_KEY], requests_per_s: 1 }],
  });
});
after(() => world.stop());

const rpc = async (body: unknown, query = ''): Promise<Response> =>
  fetch(`${url}/v1/0021${query}`, { method: 'POST', body: JSON.stringify(body) });

test('a client gets the same response as if it called the service directly', async () => {
  const answer = await rpc({ jsonrpc: '2.0', id: 5, method: 'eth_chainId' });
  const { id, result } = (await answer.json()) as { id: number; result: number };
  assert.deepEqual([answer.status, id, [1, 2].includes(result)], [200, 5, true]);
  const batch = [3, 1, 1].map((one) => ({ jsonrpc: '2.0', id: one, method: 'eth_chainId' }));
  const answers = (await (await rpc(batch)).json()) as { id: number }[];
  assert.deepEqual(
    answers.map((one) => one.id),
    [3, 1, 1],
    'order and repeated ids stay',
  );
  const plain = await fetch(`${url}/v1/0021/some/path?a=b&api_key=${API_KEY}&c=d`, { method: 'DELETE' });
  assert.equal(await plain.text(), 'DELETE /some/path?a=b&c=d');
});

test('concurrent requests are batched, and each gets its own response', async () => {
  const ids = Array.from({ length: 40 }, (_, id) => id);
  const found = await Promise.all(
    ids.map(
      async (id) => ((await (await rpc({ jsonrpc: '2.0', id, method: 'eth_chainId' })).json()) as { id: number }).id,
    ),
  );
  assert.deepEqual(found, ids);
});

test('an invalid request gets a coded error', async () => {
  const codeOf = async (response: Response) => [response.status, ((await response.json()) as { code: string }).code];
  assert.deepEqual(await codeOf(await fetch(`${url}/v1/`)), [404, 'GATEWAY_ROUTE_UNKNOWN']);
  assert.deepEqual(await codeOf(await rpc({}, '?api_key=unknown')), [401, 'GATEWAY_KEY_UNKNOWN']);
  assert.deepEqual(await codeOf(await rpc('x'.repeat(20_000))), [413, 'GATEWAY_BODY_TOO_LARGE']);
  const limited = await Promise.all([1, 2, 3, 4].map(() => rpc({ id: 1, method: 'a' }, `?api_key=${API_KEY}`)));
  assert.ok(limited.some(({ status }) => status === 429));
});

test('an invalid response is retried on another servicer, but a write call is sent only once', async () => {
  calls = [];
  assert.equal(
    (await rpc({ jsonrpc: '2.0', id: 1, method: 'eth_getCode' })).status,
    200,
    'the poor answer is passed on at last',
  );
  assert.deepEqual(new Set(calls.map((one) => one[0])), new Set(['1', '2']));
  calls = [];
  const sent = await rpc({ jsonrpc: '2.0', id: 1, method: 'eth_sendRawTransaction' });
  assert.equal(sent.status, 502);
  assert.equal(calls.length, 1);
});

test('no request fails when the session changes or a servicer stops', async () => {
  const ask = async (id: number): Promise<void> => {
    const answer = await rpc({ jsonrpc: '2.0', id, method: 'eth_chainId' });
    assert.equal(answer.status, 200, await answer.text());
  };
  for (const height of [29, 30, 39, 40]) {
    world.node.height = height;
    for (let id = 0; id < 5; id++) await ask(id);
    // Later than the servicers hear of it.
    await new Promise((resolve) => setTimeout(resolve, 300));
    for (let id = 0; id < 5; id++) await ask(id);
  }
  await servicers[0]!.stop();
  for (let id = 0; id < 5; id++) await ask(id);
});

test("an application that has spent a servicer's allowance uses the others, and the servicer keeps its score", async (t) => {
  const poor = await RelayWorld.start();
  t.after(() => poor.stop());
  // A quarter of it pays each of two servicers for one unit of 42 uPOKT.
  poor.node.stake = String(4 * 2 * 42);
  const first = await poor.servicer(1, await poor.backend(backend(1)));
  await poor.servicer(2, await poor.backend(backend(2)));
  const root = await poor.gateway({ services: { '0021': { preferred_servicers: [toHex(first.key.address)] } } });
  const outcomes: string[] = [];
  for (let i = 0; i < 3; i++) {
    const response = await fetch(`${root}/v1/0021`, { method: 'POST', body: '{"id":1,"method":"eth_chainId"}' });
    outcomes.push(await response.text());
  }
  assert.match(outcomes.join(), /"result":1.*"result":2.*RELAY_ALLOWANCE_SPENT/);
  const report = await until('the report', async () => {
    const { services } = JSON.parse(await (await fetch(`${root}/v1/ready`)).text());
    return services['0021'].cause === 'NO_USABLE_SERVICER' && services['0021'];
  });
  assert.doesNotMatch(JSON.stringify(report), /failing/);
});
