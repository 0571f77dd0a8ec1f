import assert from 'node:assert/strict';
import { get, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { signBatch } from '#chain/relays/batch-signature.ts';
import {
  decodeRelayBatch,
  encodeHttpResponse,
  encodeRelayAnswers,
  encodeRelayResult,
  type HttpResponse,
} from '#chain/relays/relay.ts';
import { encodeMetas } from '#chain/relays/relay-leaves.ts';
import { testKey } from '#test/support/relays/relay-node.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';
import { sha256 } from '#wasm/hash/hash.ts';

const CALL = { method: 'POST', body: '{"jsonrpc":"2.0","id":1,"method":"eth_chainId"}' };
const RESULT = '{"jsonrpc":"2.0","id":1,"result":"0x1"}';

function responseOf(body: string, headers: Record<string, string> = {}, status = 200): HttpResponse {
  const list = Object.entries(headers).map(([name, value]) => ({ name, value }));
  return { status, headers: list, body: Buffer.from(body) };
}

/** Stakes a servicer that signs whatever the test sets as its `reply`. A string rejects the batch with that error. */
async function stakeRogueServicer(world: RelayWorld, reply: HttpResponse | string) {
  const key = testKey(9);
  const rogue = { reply, batches: 0, url: '' };
  rogue.url = await world.backend(async (request, response) => {
    // This servicer accepts no WebSocket.
    if (request.method !== 'POST') return void response.writeHead(404).end();
    rogue.batches++;
    const batch = decodeRelayBatch(await buffer(request));
    const { id } = batch;
    if (typeof rogue.reply === 'string') {
      return void response.end(
        encodeRelayAnswers({ id, signature: new Uint8Array(), answers: [], error: rogue.reply }),
      );
    }
    const payload = encodeHttpResponse(rogue.reply);
    const results = encodeMetas(batch, world.node.sessionId(Number(batch.sessionHeight))).map((meta) =>
      encodeRelayResult({ requestHash: sha256(meta), code: 0, payloadHash: sha256(payload) }),
    );
    const { signature } = signBatch('response', key.seed, results);
    const answers = results.map((_, index) => ({ index, code: 0, payload }));
    response.end(encodeRelayAnswers({ id, signature, answers, error: '' }));
  });
  world.node.stakeServicer(key, rogue.url);
  return rogue;
}

test('the gateway filters the headers and the status of a servicer', async (t) => {
  const world = await RelayWorld.start(t);
  const hostile = { 'Content-Length': '2', 'transfer-encoding': 'chunked', trailer: 'a', 'set-cookie': 'a=b' };
  const rogue = await stakeRogueServicer(world, responseOf('ok, and more', { ...hostile, etag: '"1"' }));
  const url = `${await world.gateway()}/v1/0021/`;
  const framed = await fetch(url);
  assert.equal(await framed.text(), 'ok, and more');
  assert.deepEqual([framed.headers.get('set-cookie'), framed.headers.get('etag')], [null, '"1"']);
  assert.match(framed.headers.get('content-security-policy')!, /sandbox/);
  rogue.reply = responseOf('', { location: rogue.url }, 307);
  const redirect = await fetch(url, { redirect: 'manual' });
  assert.deepEqual([redirect.status, redirect.headers.get('location')], [307, null]);
  rogue.reply = responseOf('hidden', {}, 204);
  assert.equal((await fetch(url)).headers.get('content-length'), null);
  const invalid = [101, 103, 407, 999].map((status) => responseOf('', {}, status));
  for (rogue.reply of [...invalid, responseOf('', { large: 'x'.repeat(20_000) })]) {
    assert.match(await (await fetch(url)).text(), /GATEWAY_NO_ANSWER.*RELAY_ANSWER_INVALID/);
  }
});

test('a compressed response is validated and limited like any other, and cannot forge headers', async (t) => {
  const world = await RelayWorld.start(t);
  const headers = {
    'content-encoding': 'gzip',
    'relay-record': 'AA',
    'access-control-allow-origin': 'https://example.org',
  };
  const compressed = (body: string): HttpResponse => ({ ...responseOf('', headers), body: gzipSync(body) });
  const rogue = await stakeRogueServicer(world, compressed(RESULT));
  const url = await world.gateway({ max_answer_bytes: 10_000, cors_origins: ['*'] });
  const call = () => fetch(`${url}/v1/0021`, CALL);
  const good = await call();
  assert.deepEqual(
    [await good.text(), ...Object.keys(headers).map((name) => good.headers.get(name))],
    [RESULT, null, null, '*'],
  );
  rogue.reply = compressed(' '.repeat(1_000_000));
  assert.match(await (await call()).text(), /GATEWAY_ANSWER_TOO_LARGE/);
  rogue.reply = responseOf(RESULT, headers);
  assert.match(await (await call()).text(), /RELAY_ANSWER_INVALID/);
});

for (const [name, reply] of [
  ['answers [null]', responseOf('[null]')],
  ['claims that an open session is over', 'RELAY_SESSION_OVER: no'],
] as const) {
  test(`a servicer that ${name} is skipped and backed off`, async (t) => {
    const world = await RelayWorld.start(t);
    await world.servicer(1, await world.backend((_request, response) => response.end(RESULT)));
    const rogue = await stakeRogueServicer(world, reply);
    const url = `${await world.gateway()}/v1/0021`;
    const call = async () => assert.equal(await (await fetch(url, CALL)).text(), RESULT);
    while (rogue.batches === 0) await call();
    const startMs = performance.now();
    for (let i = 0; i < 20; i++) await call();
    // Each further attempt waits for a backoff of at least a second.
    assert.ok(rogue.batches <= 2 + (performance.now() - startMs) / 1_000, `${rogue.batches} batches`);
  });
}

test('a forbidden request is rejected before any servicer sees it', async (t) => {
  const world = await RelayWorld.start(t);
  const rogue = await stakeRogueServicer(world, responseOf(''));
  const { port } = new URL(await world.gateway());
  for (const [method, path] of [
    ['GET', '/../admin'],
    ['GET', '/%252e%252e/admin'],
    ['TRACE', '/'],
  ]) {
    // `fetch` would resolve the dot segments itself.
    const options = { host: '127.0.0.1', port, method, path: `/v1/0021${path}` };
    const response = await new Promise<IncomingMessage>((resolve) => get(options, resolve));
    assert.equal(JSON.parse((await buffer(response)).toString()).code, 'GATEWAY_REQUEST_INVALID');
  }
  assert.equal(rogue.batches, 0);
});

test('on a public network a loopback servicer needs the allow-list', async (t) => {
  const world = await RelayWorld.start(t);
  // The gateway only classifies a validator's address. It never connects to it.
  world.node.validatorUrls = ['1.2.3.4:42069'];
  const rogue = await stakeRogueServicer(world, responseOf(RESULT));
  const call = async (allowed: string[]) => {
    const url = await world.gateway({ allowed_private_addresses: allowed });
    return (await fetch(`${url}/v1/0021`, CALL)).text();
  };
  assert.match(await call([]), /HTTP_ADDRESS_BLOCKED/);
  assert.match(await call(['127.0.0.1:1']), /HTTP_ADDRESS_BLOCKED/);
  assert.equal(rogue.batches, 0);
  assert.equal(await call([new URL(rogue.url).host]), RESULT);
});

test('unknown services cause a bounded number of node queries', async (t) => {
  const world = await RelayWorld.start(t);
  await stakeRogueServicer(world, responseOf(RESULT));
  const url = await world.gateway();
  const startMs = performance.now();
  const services = Array.from({ length: 200 }, (_, i) => `x${100 + i}`);
  const statuses = await Promise.all(services.map(async (id) => (await fetch(`${url}/v1/${id}`)).status));
  assert.deepEqual(new Set(statuses), new Set([502]));
  const lookups = world.node.queries.get('/v1/client/get_session')!;
  assert.ok(lookups <= 50 + (performance.now() - startMs) / 100, `${lookups} lookups`);
});
