import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, before, beforeEach, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeCountedRelay } from '#chain/relays/counted-relay.ts';
import { decodeRelayMeta } from '#chain/relays/relay.ts';
import { NO_VALKEY, ValkeyServer } from '#runtime/io/valkey/testing/server.ts';
import type { GatewayInput, TestGateway } from '#test/support/relays/relay-world.ts';
import { hex } from './testing/forking-chain.ts';
import { callOf, post, readReadiness, ThreeServicers } from './testing/three-servicers.ts';

const KEY = 'a-key-of-sixteen-characters';

let three: ThreeServicers;
before(async () => {
  three = await ThreeServicers.start();
});
beforeEach(() => three.reset());
after(() => three.world.stop());

/** Starts a gateway that knows nothing about the servicers yet. Its `url` is that of the service. */
async function startGateway(config: GatewayInput = {}): Promise<TestGateway & { root: string }> {
  const gateway = await three.world.startGateway(config);
  return { ...gateway, root: gateway.url, url: `${gateway.url}/v1/0021` };
}

async function waitForState(
  root: string,
  servicer: number,
  field: string,
  value: unknown,
  step: () => Promise<unknown>,
): Promise<void> {
  do await step();
  while ((await readReadiness(root)).services['0021']?.servicers[three.addresses[servicer]!]?.[field] !== value);
}

describe('HTTP', () => {
  test('bodies, lengths and hop-by-hop headers follow RFC 9110', async () => {
    const { url } = await startGateway({ max_body_bytes: 2_000 });
    three.reset(({ response, body }) => response.end(body || 'hello'));
    assert.equal((await fetch(url, { method: 'HEAD' })).headers.get('content-length'), null);
    const send = async (headers: Record<string, string>, body: string): Promise<[number | undefined, string]> => {
      const request = httpRequest(url, { method: 'GET', headers: { ...headers, 'content-length': body.length } });
      if (headers.expect === undefined) request.end(body);
      else request.on('continue', () => request.end(body));
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      return [response.statusCode, await text(response)];
    };
    const hops = { connection: 'x-hop, upgrade, http2-settings', 'x-hop': '1', upgrade: 'h2c', 'http2-settings': 'AA' };
    assert.deepEqual(await send({ ...hops, 'x-end': '1' }, 'a body'), [200, 'a body']);
    const { headers } = three.received.at(-1)!.request;
    assert.deepEqual(
      [headers['x-hop'], headers['http2-settings'], headers['x-end'], headers.via],
      [undefined, undefined, '1', '1.1 potoroo'],
    );
    assert.deepEqual(await send({ expect: '100-continue' }, 'more'), [200, 'more']);
    assert.equal((await send({ expect: '100-continue' }, 'x'.repeat(3_000)))[0], 413);
  });

  test('a redirect within the service works and keeps the API key', async () => {
    const { url } = await startGateway({ applications: [{ address: three.world.application, api_keys: [KEY] }] });
    three.reset(({ backend, request, response }) =>
      request.url === '/old'
        ? response.writeHead(308, { location: `${three.backendUrls[backend]}/new?a=1` }).end()
        : response.end(request.url),
    );
    assert.equal(await (await fetch(`${url}/old?api_key=${KEY}`)).text(), '/new?a=1');
  });

  test('pages of allowed origins can call and read errors, and others spend nothing', async () => {
    const origin = 'https://app.example.com';
    const { url } = await startGateway({
      cors_origins: [origin],
      applications: [{ address: three.world.application, api_keys: [KEY] }],
    });
    const preflightHeaders = {
      origin,
      'access-control-request-method': 'POST',
      'access-control-request-headers': 'x-api-key',
    };
    const preflight = await fetch(url, { method: 'OPTIONS', headers: preflightHeaders });
    assert.deepEqual([preflight.status, preflight.headers.get('access-control-allow-headers')], [204, 'x-api-key']);
    const keyless = await post(url, callOf('eth_chainId'), { headers: { origin } });
    assert.deepEqual(
      [keyless.status, keyless.json.id, keyless.headers.get('access-control-allow-origin')],
      [401, 7, origin],
    );
    const foreign = await post(url, callOf('eth_chainId'), {
      headers: { origin: 'https://example.org', 'x-api-key': KEY },
    });
    assert.deepEqual([foreign.json.code, three.received.length], ['GATEWAY_ORIGIN_DENIED', 0]);
  });

  test('by default, no foreign page or host name is served, by HTTP or by WebSocket', async () => {
    const { application: address } = three.world;
    const { url } = await startGateway({ applications: [{ address }, { address, api_keys: [KEY] }] });
    const upgrade = {
      connection: 'upgrade',
      upgrade: 'websocket',
      'sec-websocket-version': '13',
      'sec-websocket-key': btoa('sixteen-bytes-ok'),
    };
    const send = (headers: Record<string, string>) =>
      new Promise<string>((resolve, reject) => {
        httpRequest(url, { headers })
          .on('response', async (response) => resolve(response.statusCode! < 400 ? 'served' : await text(response)))
          .on('upgrade', (_response, socket) => {
            socket.destroy();
            resolve('served');
          })
          .on('error', reject)
          .end();
      });
    const [page, host] = [/GATEWAY_ORIGIN_DENIED.*gateway\.cors_origins/, /GATEWAY_HOST_DENIED.*gateway\.cors_origins/];
    const cases: [Record<string, string>, RegExp][] = [
      [{ origin: 'https://site.example' }, page],
      [{ origin: 'null' }, page],
      [{ origin: 'http://127.0.0.1:1' }, page],
      [{ origin: 'https://site.example', 'x-api-key': KEY }, page],
      [{ origin: 'http://site.example', host: 'site.example' }, page],
      [{ 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'image' }, page],
      [{ host: 'site.example:8800' }, host],
      [{ host: 'localhost.site.example' }, host],
      [{ host: 'gateway.example', 'x-api-key': KEY }, /^served$/],
      [{ host: 'potoroo-gateway.default.svc:8800' }, /^served$/],
      [{ origin: new URL(url).origin }, /^served$/],
      [{}, /^served$/],
    ];
    three.reset(({ response }) => response.end('hello'));
    for (const [headers, expected] of cases)
      for (const more of [{ accept: '*/*' }, { accept: 'text/event-stream' }, upgrade])
        assert.match(await send({ ...headers, ...more }), expected, JSON.stringify([headers, more]));
  });

  test('an application whose last key is revoked pays for nobody', async () => {
    const { url } = await startGateway({ applications: [{ address: three.world.application, api_keys: [] }] });
    assert.equal((await post(url, callOf('eth_chainId'))).status, 401);
  });

  test('the gateway and the servicers each refuse a restricted method, and that costs no servicer its score', async () => {
    const closed = await post((await startGateway()).url, [callOf('eth_chainId'), { method: 'debug_setHead' }]);
    assert.match(closed.json[0].message, /"debug_setHead".*gateway\.services\.0021\.allowed_methods/);
    const { url, root } = await startGateway({ services: { '0021': { allowed_methods: ['*', 'debug_setHead'] } } });
    for (let i = 0; i < 15; i++)
      assert.match((await post(url, callOf('debug_setHead'))).json.message, /servicers do not.*allowed_methods/);
    assert.ok(three.received.every(({ body }) => !body.includes('debug_setHead')));
    const servicers = Object.values<{ state: string; score: number }>(
      (await readReadiness(root)).services['0021']!.servicers,
    );
    assert.deepEqual(
      servicers.map(({ state, score }) => `${state} ${score}`),
      Array(3).fill('healthy 100'),
    );
  });

  test('compression works in both directions and gets round no limit', async () => {
    const { url } = await startGateway({
      max_body_bytes: 10_000,
      services: { '0021': { denied_methods: ['admin_*'] } },
    });
    const send = (body: Buffer, coding: string) =>
      post(url, null, { body: new Uint8Array(body), headers: { 'content-encoding': coding } });
    const logs = JSON.stringify(callOf('eth_getLogs', [{ fromBlock: '0x1', toBlock: '0x20' }]));
    const reply = await send(brotliCompressSync(logs), 'br');
    assert.deepEqual([reply.json.result.length, reply.headers.get('content-encoding')], [32, 'gzip']);
    const plain = await post(url, null, { body: logs, headers: { 'accept-encoding': 'gzip;q=0, *' } });
    assert.equal(plain.headers.get('content-encoding'), null);
    assert.equal((await send(gzipSync(JSON.stringify(callOf('admin_peers'))), 'gzip')).json.error.code, -32_601);
    assert.equal((await send(gzipSync(Buffer.alloc(1_000_000)), 'gzip')).status, 413);
    assert.deepEqual(
      [(await send(Buffer.from('x'), 'gzip')).status, (await send(Buffer.from('x'), 'other')).status],
      [400, 415],
    );
    assert.equal(three.received.filter(({ call }) => call?.method !== 'eth_blockNumber').length, 2);
  });
});

describe('tries', () => {
  test('notifications and large answers are sent once, an unknown error twice, and an empty batch not at all', async () => {
    const { url, root } = await startGateway();
    assert.equal((await post(url, [])).json.error.code, -32_600);
    assert.equal((await post(url, { jsonrpc: '2.0', method: 'eth_chainId' })).json, '');
    three.handle = ({ response }) => response.writeHead(500).end('{"id":7,"error":{"code":-5}}');
    assert.equal((await post(url, callOf('getrawtransaction'))).json.error.code, -5);
    three.handle = ({ response }) => response.end('x'.repeat(200_000));
    const large = await post(url, callOf('eth_getLogs'));
    assert.deepEqual([large.status, large.json.id, large.json.error.code], [200, 7, -32_005]);
    assert.equal(three.received.length, 4);
    await waitForState(root, 0, 'state', 'healthy', () => sleep(10));
    assert.doesNotMatch(JSON.stringify(await readReadiness(root)), /failing/);
  });

  test('a GET that a pruned backend refuses is tried elsewhere', async () => {
    const { url } = await startGateway({ services: { '0021': { preferred_servicers: three.addresses } } });
    const refusal = '{"id":-1,"error":{"code":-32603,"message":"Internal error","data":"lowest height is 9"}}';
    three.reset(({ backend, response }) => (backend === 0 ? response.writeHead(500).end(refusal) : response.end('5')));
    assert.equal(await (await fetch(`${url}/block?height=5`)).text(), '5');
  });

  test('a write is not repeated at a servicer or the fallback URL, but a read is', async () => {
    const fallback_url = `${three.backendUrls[3]!.replace('//', '//user:secret@')}/rpc?key=0123456789abcdef`;
    const { url, root } = await startGateway({
      services: { '0021': { fallback_url, hedge: true }, x001: { fallback_url } },
    });
    three.reset(({ backend, request, response }) =>
      backend < 3 ? response.writeHead(502).end() : response.end(JSON.stringify({ id: 7, result: request.url })),
    );
    await post(url, callOf('sendTransaction'));
    await fetch(`${url}/broadcast_tx_sync?tx=0x01`);
    assert.equal(three.received.length, 2);
    assert.match((await post(url, callOf('eth_call'))).json.result, /^\/rpc\?\*+$/);
    assert.equal(
      three.received.find(({ backend }) => backend === 3)!.request.headers.authorization,
      `Basic ${btoa('user:secret')}`,
    );
    assert.equal((await post(`${root}/v1/x001`, callOf('eth_sendRawTransaction'))).status, 200, 'without a session');
  });

  test("an error of the fallback URL shows neither a short password nor the provider's machines", async () => {
    const fallback_url = three.backendUrls[3]!.replace('//', '//user:secret@');
    const { root } = await startGateway({ services: { x001: { fallback_url } } });
    three.reset(({ response }) => response.setHeader('x-served-by', 'node-7').end('{"id":7,"error":"secret"}'));
    const { json, headers } = await post(`${root}/v1/x001`, callOf('eth_call'));
    assert.deepEqual([json.error, headers.get('x-served-by')], ['******', null]);
  });

  test('the deadline and a client that leaves both cancel the backend call', async () => {
    const { url, reload } = await startGateway();
    const leave = new AbortController();
    three.reset(({ call }) => call?.id === 'left' && leave.abort());
    await assert.rejects(post(url, callOf('eth_call', [], 'left'), { signal: leave.signal }));
    const { response } = three.received.find(({ call }) => call?.id === 'left')!;
    if (!response.destroyed) await once(response, 'close');
    await reload({ services: { '0021': { timeout_ms: 100 } } });
    const late = await post(url, [callOf('eth_call', [], 'a'), callOf('eth_call', [], 'b')]);
    assert.deepEqual([late.status, late.json.map(({ id }: { id: string }) => id)], [502, ['a', 'b']]);
    assert.equal(three.received.filter(({ call }) => call?.id === 'left').length, 1);
  });

  test('a hedge answers while the first servicer hangs', async () => {
    const { url } = await startGateway({ services: { '0021': { hedge: true, preferred_servicers: three.addresses } } });
    three.reset(({ backend, answer }) => backend > 0 && answer());
    assert.equal((await post(url, callOf('eth_call'))).json.result, 1);
  });

  test('only allowed_servicers get relays, even if they fail or another is preferred', async () => {
    const [first, second] = three.addresses as [string, string];
    const { url } = await startGateway({
      services: { '0021': { allowed_servicers: [second], preferred_servicers: [first] } },
    });
    assert.equal((await post(url, callOf('eth_gasPrice'))).json.result, 1);
    assert.equal((await post(url, callOf('eth_gasPrice'), { headers: { 'relay-servicer': first } })).status, 409);
    three.reset(({ backend, response, answer }) => (backend === 1 ? response.writeHead(502).end() : answer()));
    assert.equal((await post(url, callOf('eth_gasPrice'))).status, 502);
  });

  test('relay-servicer selects a servicer that cannot tell, and returns the record', async () => {
    const [first, second, third] = three.addresses as [string, string, string];
    const { url } = await startGateway({
      services: { '0021': { denied_servicers: [third], preferred_servicers: [first] } },
    });
    const pinned = await post(url, callOf('eth_gasPrice'), { headers: { 'relay-servicer': second } });
    const { meta } = decodeCountedRelay(Buffer.from(pinned.headers.get('relay-record')!, 'base64'));
    assert.deepEqual([pinned.json.result, toHex(decodeRelayMeta(meta).servicer)], [1, second]);
    const usual = await post(url, callOf('eth_gasPrice'));
    assert.deepEqual([usual.json.result, usual.headers.get('relay-record')], [0, null]);
    // A cancelled call of an earlier test can still arrive.
    const own = three.received.filter(({ call }) => call?.method === 'eth_gasPrice');
    const [pinnedHeaders, usualHeaders] = own.map(({ request }) => ({ ...request.headers, host: '' }));
    assert.deepEqual(pinnedHeaders, usualHeaders);
    assert.equal((await post(url, callOf('eth_call'), { headers: { 'relay-servicer': third } })).status, 409);
  });
});

describe('quality of service', () => {
  test('clients do not notice a servicer that in turn refuses, is 100 blocks behind, and is slow', async () => {
    const { url, root } = await startGateway({
      services: { '0021': { sync_check: true, check_interval_ms: 100, preferred_servicers: [three.addresses[0]!] } },
    });
    const ask = async (): Promise<number> => (await post(url, callOf('eth_chainId'))).json.result;
    const expectOthers = async (): Promise<void> => {
      for (let i = 0; i < 10; i++) assert.ok([1, 2].includes(await ask()));
    };
    three.reset(({ backend, response, answer }) => (backend === 0 ? response.writeHead(429).end() : answer()));
    await expectOthers();
    three.reset(({ backend, answer }) => answer(backend === 0 ? 100 : 0));
    await waitForState(root, 0, 'state', 'behind', () => sleep(50).then(ask));
    await expectOthers();
    three.reset();
    await waitForState(root, 0, 'state', 'healthy', () => sleep(50).then(ask));
    // Each slow response is slower than the last, so that it stands out on a busy machine too.
    let delayMs = 200;
    three.reset(async ({ backend, call, answer }) => {
      if (backend === 0 && call?.method === 'eth_chainId') delayMs *= 1.3;
      if (backend === 0) await sleep(delayMs);
      answer();
    });
    await waitForState(root, 0, 'state', 'slow', ask);
  });

  test("a client's wrong path, or its choice of a servicer, costs no servicer its traffic", async () => {
    const [first] = three.addresses as [string];
    const { url, root } = await startGateway({ services: { '0021': { preferred_servicers: [first] } } });
    await waitForState(root, 0, 'state', 'healthy', () => post(url, callOf('eth_chainId')));
    await fetch(`${url}/known`);
    three.reset(({ request, response }) => response.writeHead(request.method === 'GET' ? 403 : 404).end());
    assert.equal((await post(`${url}/wrong`, callOf('eth_chainId'))).status, 404);
    assert.equal((await fetch(`${url}/admin`)).status, 403);
    assert.equal((await post(url, callOf('eth_chainId'), { headers: { 'relay-servicer': first } })).status, 404);
    assert.doesNotMatch(JSON.stringify(await readReadiness(root)), /failing/);
    await fetch(`${url}/known`);
    assert.equal((await readReadiness(root)).services['0021'].servicers[first].state, 'failing');
  });

  test('calls for old state go to the archive, and a service that has not opted in is not probed', async () => {
    const { url, root, reload } = await startGateway();
    await post(url, callOf('eth_chainId'));
    assert.equal(three.received.length, 1);
    await reload({ services: { '0021': { archival_check: true } } });
    three.reset(({ backend, call, response, answer }) => {
      if (call?.method !== 'eth_getBalance') return answer();
      const fields = backend === 2 ? { result: '0x5' } : { error: { message: 'missing trie node' } };
      return response.end(JSON.stringify({ id: call.id, ...fields }));
    });
    await waitForState(root, 2, 'archival', true, () => post(url, callOf('eth_chainId')));
    for (let i = 0; i < 8; i++)
      assert.equal((await post(url, callOf('eth_getBalance', ['0x0', 'earliest']))).json.result, '0x5');
  });

  test('state is archival once it is more than archival_depth blocks old', async () => {
    const { url, root } = await startGateway({
      services: { '0021': { archival_check: true, archival_depth: 10, preferred_servicers: three.addresses } },
    });
    three.reset(({ backend, call, response, answer }) => {
      if (call?.method !== 'eth_getBalance') return answer();
      const isPruned = backend < 2 && call.params?.[1] === '0x1';
      const fields = isPruned ? { error: { message: 'missing trie node' } } : { result: hex(backend) };
      return response.end(JSON.stringify({ id: call.id, ...fields }));
    });
    await waitForState(root, 2, 'archival', true, () => post(url, callOf('eth_chainId')));
    const height = Number((await post(url, callOf('eth_blockNumber'))).json.result);
    const backendAt = async (depth: number): Promise<number> =>
      Number((await post(url, callOf('eth_getBalance', ['0x0', hex(height - depth)]))).json.result);
    assert.deepEqual([await backendAt(10), await backendAt(11)], [0, 2]);
  });

  test('/v1/ready reports each service, and applications that cannot pay', async () => {
    const applications = [{ address: three.world.application }, { address: 'f'.repeat(40) }];
    const { url, root } = await startGateway({ applications, services: { x001: {} } });
    while ((await readReadiness(root)).applications.unstaked !== 1) await sleep(10);
    const { status, services } = await readReadiness(root);
    assert.deepEqual([status, services['0021'].ready, services.x001.cause], [503, true, 'NO_APPLICATION']);
    assert.equal((await fetch(`${root}/v1/ready/0021`)).status, 200);
    three.reset(({ response }) => response.writeHead(403).end());
    assert.equal((await post(url, callOf('eth_call'))).status, 403, 'nobody has anything better');
    assert.equal((await fetch(`${root}/v1/ready/0021`)).status, 503);
  });
});

describe('limits', () => {
  const batchOf = (calls: number) => Array.from({ length: calls }, (_, id) => callOf('eth_chainId', [], id));
  const limited = () => [{ address: three.world.application, api_keys: [KEY], requests_per_s: 0.001, burst: 5 }];
  const send = async (url: string, calls: number): Promise<number> =>
    (await post(`${url}?api_key=${KEY}`, batchOf(calls))).status;

  test('each call of a batch counts, and a reload keeps the count and revokes keys', async () => {
    const { url, reload } = await startGateway({ applications: limited(), max_batch_calls: 6 });
    assert.deepEqual([await send(url, 7), await send(url, 6), await send(url, 4)], [413, 429, 200]);
    await reload({ applications: limited() });
    assert.deepEqual([await send(url, 2), await send(url, 1)], [429, 200]);
    await reload({});
    assert.equal(await send(url, 1), 401);
  });

  test('gateways share a rate limit on Valkey, and keep their own while it is down', { skip: NO_VALKEY }, async (t) => {
    const valkey = await ValkeyServer.start();
    t.after(() => valkey.stop());
    const config = { applications: limited(), valkey_url: valkey.url };
    const [first, second] = [await startGateway(config), await startGateway(config)];
    assert.deepEqual([await send(first.url, 3), await send(second.url, 3), await send(second.url, 2)], [200, 429, 200]);
    await valkey.kill();
    assert.deepEqual([await send(first.url, 5), await send(first.url, 1)], [200, 429]);
  });
});

describe('filters', () => {
  test('a pending-transaction filter stays with its backend, and moves when that fails', async () => {
    const { url } = await startGateway();
    let lost = -1;
    three.reset(({ backend, call, response }) => {
      const result = call?.method === 'eth_getFilterChanges' ? [backend, call.params?.[0]] : `0x${backend}`;
      return backend === lost ? response.destroy() : response.end(JSON.stringify({ id: call?.id, result }));
    });
    const id = (await post(url, callOf('eth_newPendingTransactionFilter'))).json.result;
    const poll = async (): Promise<[number, string]> =>
      (await post(url, callOf('eth_getFilterChanges', [id]))).json.result;
    const [first] = await poll();
    for (let i = 0; i < 4; i++) assert.deepEqual(await poll(), [first, `0x${first}`]);
    lost = first;
    assert.deepEqual(await poll(), []);
    const [second, remoteId] = await poll();
    assert.deepEqual([second === first, remoteId], [false, `0x${second}`]);
  });

  test('log and block filters lose and repeat nothing, whatever happens to chain, session and servicers', async () => {
    const { url } = await startGateway();
    const { chain } = three;
    const created = await post(url, [
      callOf('eth_newFilter', [{}]),
      callOf('eth_chainId', [], 8),
      callOf('eth_newBlockFilter'),
    ]);
    assert.deepEqual(
      created.json.map(({ id }: { id: number }) => id),
      [7, 8, 7],
    );
    const [logFilter, , blockFilter] = created.json.map(({ result }: { result: string }) => result);
    const polls = [logFilter, blockFilter].map((id) => callOf('eth_getFilterChanges', [id]));
    const expect = async (blocks: string[], removed: string[] = []): Promise<void> => {
      const [logs, hashes]: [string[], string[]] = [[], []];
      while (logs.length < removed.length + blocks.length || hashes.length < blocks.length) {
        const { json } = await post(url, polls);
        logs.push(
          ...json[0].result.map((log: { data: string; removed?: true }) => (log.removed ? `-${log.data}` : log.data)),
        );
        hashes.push(...json[1].result);
      }
      assert.deepEqual({ logs, hashes }, { logs: [...removed.map((hash) => `-${hash}`), ...blocks], hashes: blocks });
    };
    three.reset(({ backend, answer }) => answer(backend));
    await expect(chain.mine(3));
    const reverted = chain.revert(2);
    await expect(chain.mine(4), reverted);
    three.world.node.height = 29;
    await expect(chain.mine(110));
    // The first backend that is asked for logs dies in the middle of its poll.
    let dead: number | undefined;
    three.reset(({ backend, call, response, answer }) => {
      if (call?.method === 'eth_getLogs') dead ??= backend;
      return backend === dead ? response.destroy() : answer();
    });
    await expect(chain.mine(2));
    assert.equal((await post(url, callOf('eth_uninstallFilter', [logFilter]))).json.result, true);
    assert.equal((await post(url, callOf('eth_getFilterChanges', [logFilter]))).json.error.message, 'filter not found');
    assert.equal((await post(url, callOf('eth_newFilter', [{ address: 5 }]))).json.error.code, -32_602);
  });
});
