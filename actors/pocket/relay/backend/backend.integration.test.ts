// @own-process: it counts all timers.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { brotliCompressSync, createGzip, gzipSync } from 'node:zlib';
import { Registry } from 'prom-client';
import { WebSocketServer } from 'ws';
import { servicerConfigSchema } from '#actors/pocket/servicer/config.ts';
import { openBackends } from '#actors/pocket/servicer/io/open-backends.ts';
import { servicerMetrics } from '#actors/pocket/servicer/metrics.ts';
import { ANSWER, type HttpRequest } from '#chain/relays/relay.ts';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { createCertificate } from '#test/support/certificate.ts';
import { until } from '#test/support/command.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import type { CallOptions } from './backend.ts';
import { DEFAULT_TIMEOUT_MS } from './config.ts';

const KEY = 'k3y0123456789abcdef';

type Answer = (response: ServerResponse, request: IncomingMessage, body: string) => unknown;
type RequestFields = Partial<Pick<HttpRequest, 'method' | 'path'>> & {
  headers?: Record<string, string>;
  body?: string;
};

async function listen(t: TestContext, answer: Answer, server: Server = createServer()) {
  const seen: { url: string; headers: IncomingMessage['headers']; body: string }[] = [];
  server.on('request', async (request, response) => {
    const body = await text(request);
    seen.push({ url: request.url!, headers: request.headers, body });
    answer(response, request, body);
  });
  const port = await listenOnFreePort(server);
  t.after(() => closeHttp(server));
  return { host: `127.0.0.1:${port}`, port, seen, server };
}

function servicesOf(config: object) {
  return servicerConfigSchema.parse({ services: { '0021': config } }).services;
}

function open(t: TestContext, config: object) {
  const { log, lines } = recordLog();
  const backends = openBackends(
    servicerConfigSchema.parse({ services: servicesOf(config) }),
    servicerMetrics(new Registry()),
    log,
  );
  t.after(() => backends.close());
  const backend = backends.byService.get('0021')!;
  const call = async ({ headers = {}, body = '', ...fields }: RequestFields = {}, options?: CallOptions) => {
    const list = Object.entries(headers).map(([name, value]) => ({ name, value }));
    const request = { method: body ? 'POST' : 'GET', path: '/', ...fields, headers: list, body: Buffer.from(body) };
    const { code, stream, ...outcome } = await backend.call(request, options);
    const { response = { status: 0, headers: [], body: Buffer.alloc(0) } } = outcome;
    return {
      code,
      stream,
      status: response.status,
      body: Buffer.from(response.body).toString(),
      headers: Object.fromEntries(response.headers.map(({ name, value }) => [name, value])),
    };
  };
  return { backends, backend, call, lines };
}

const rpc = (method: string, id: string, params = '[]'): string =>
  `{"jsonrpc":"2.0","id":${id},"method":"${method}","params":${params}}`;

/** Answers calls and batches, the latter in reverse order. The result has more digits than a double. */
function rpcAnswer(body: string): string {
  const one = ({ id, params }: { id: unknown; params: unknown[] }) =>
    `{"id":${JSON.stringify(id)},"result":{"id":1,"n":18446744073709551617.0,"of":"é${params}"}}`;
  const json = JSON.parse(body);
  return Array.isArray(json) ? `[ ${json.map(one).reverse().join(' , ')} ]` : one(json);
}

test("the URL's path, query and login reach the backend, and a client cannot override them", async (t) => {
  const { host, seen } = await listen(t, (response) => response.end());
  const { call } = open(t, { url: `http://us%65r:p%40ss%@${host}/rpc/?api-key=abc` });
  await call({ path: '/a?page=2&API_KEY=x&api%2Dkey[]=y&z=1;api-key=w', headers: { authorization: 'mine' } });
  await call({ method: 'GET', body: 'query', headers: { connection: 'X-Hop', 'x-hop': '1', 'x-end': '1' } });
  assert.deepEqual(
    seen.map(({ url }) => url),
    ['/rpc/a?api-key=abc&page=2', '/rpc/?api-key=abc'],
  );
  assert.equal(seen[0]!.headers.authorization, `Basic ${btoa('user:p@ss%')}`);
  assert.deepEqual([seen[1]!.body, seen[1]!.headers['x-hop'], seen[1]!.headers['x-end']], ['query', undefined, '1']);
});

test('HEAD and 304 keep the length of the resource, 204 has none, and hop-by-hop headers are dropped', async (t) => {
  const { host } = await listen(t, (response, { url }) =>
    response
      .writeHead(Number(url!.slice(1)), { 'content-length': url === '/204' ? 0 : 5, connection: 'x-hop', 'x-hop': '1' })
      .end('hello'),
  );
  const { call } = open(t, { url: `http://${host}` });
  const answers = [
    await call({ method: 'HEAD', path: '/200' }),
    await call({ path: '/304' }),
    await call({ path: '/204' }),
  ];
  assert.deepEqual(
    answers.map(({ status, headers, body }) => [status, headers['content-length'], headers['x-hop'], body]),
    [
      [200, '5', undefined, ''],
      [304, '5', undefined, ''],
      [204, undefined, undefined, ''],
    ],
  );
});

test('redirects are not followed, and links lose the address, path and query of the backend', async (t) => {
  const { host, seen } = await listen(t, (response, { headers }) =>
    response.writeHead(302, { location: String(headers['x-to']), link: `<${headers['x-to']}>; rel="a,b"` }).end(),
  );
  const { call } = open(t, { url: `http://${host}/v3/${KEY}?token=abc` });
  const links = [
    [`http://${host}/v3/${KEY}/new?token=abc&page=2`, '/new?page=2'],
    [`//${host}/v3/${KEY}`, '/'],
    ['sibling', '/dir/sibling'],
    [`/v3/${KEY}//evil.example`, '/evil.example'],
    [`https://cdn.example/a?k=${KEY}`, `https://cdn.example/a?k=${'*'.repeat(KEY.length)}`],
    ...['/login', 'http://10.0.0.5/a', 'http://geth:8545/', 'http://['].map((link) => [link, undefined]),
  ];
  for (const [link, expected] of links) {
    const { status, headers } = await call({ path: '/dir/old', headers: { 'x-to': link! } });
    assert.deepEqual([status, headers.location, headers.link], [302, expected, expected && `<${expected}>; rel="a,b"`]);
  }
  assert.equal(seen.length, links.length);
});

test('credentials and the address are masked wherever the backend echoes them', async (t) => {
  const { host } = await listen(t, (response, { url, headers }) => {
    const echo = JSON.stringify({ url, headers, again: encodeURIComponent(`http://${headers.host}${url}`) });
    const status = url!.includes('/fail') ? 401 : 200;
    response
      .writeHead(status, { 'x-echo': echo, 'content-encoding': 'gzip' })
      .end(gzipSync(`${echo} abc 0xabc mainnet-archive`));
  });
  const url = `http://user:long-password@${host}/${KEY}?apikey=abc&network=mainnet-archive`;
  const { call, backend } = open(t, { url, headers: { 'x-token': 'Bearer a/b+c/secret' } });
  const [failed, served] = [await call({ path: '/fail' }), await call()];
  for (const secret of [KEY, 'apikey=abc', btoa('user:long-password'), 'c/secret'])
    assert.ok(!JSON.stringify([failed, served]).includes(secret), secret);
  for (const address of [host, encodeURIComponent(host)]) {
    assert.ok(!JSON.stringify([failed, served.headers]).includes(address), address);
    assert.ok(served.body.includes(address), 'a result may quote a loopback address');
  }
  assert.match(failed.body, / \*\*\* 0xabc mainnet-archive$/);
  const rpcError = backend.redact(Buffer.from('{"id":1,"error":{"message":"unknown key abc"}}'));
  assert.match(Buffer.from(rpcError).toString(), /unknown key \*\*\*"/);
  assert.match(served.body, / abc 0xabc mainnet-archive$/, 'a result is not changed by a coincidence');
});

test('without mask_results, results are unchanged, but headers and errors are masked, also in a batch', async (t) => {
  const { host } = await listen(t, (response, _request, body) => response.writeHead(200, { 'x-key': KEY }).end(body));
  const { call } = open(t, { url: `http://${host}/${KEY}`, mask_results: false });
  const hidden = '*'.repeat(KEY.length);
  const result = `{"id":1,"result":"é ${KEY}"}`;
  const error = `{"id":2,"error":{"message":"bad key ${KEY}"}}`;
  for (const body of [result, error, `[${result},${error},${error}]`, ` [\n ${error},\n ${result}\n]`]) {
    const response = await call({ body });
    assert.equal(response.body, body.replaceAll(`key ${KEY}`, `key ${hidden}`));
    assert.equal(response.headers['x-key'], hidden);
  }
});

test('compressed answers are inflated within the size limit', async (t) => {
  const bodies: Record<string, [string, Buffer]> = {
    '/both': ['GZIP, br', brotliCompressSync(gzipSync('hello'))],
    '/bomb': ['gzip', gzipSync(Buffer.alloc(500_000))],
    '/broken': ['gzip', Buffer.from('hello')],
    '/unknown': ['compress', Buffer.from('hello')],
  };
  const { host, seen } = await listen(t, (response, { url }) =>
    response.writeHead(200, { 'content-encoding': bodies[url!]![0], etag: '"1"' }).end(bodies[url!]![1]),
  );
  const { call } = open(t, { url: `http://${host}`, max_answer_bytes: 2_000 });
  const { body, headers } = await call({ path: '/both', headers: { 'accept-encoding': 'zstd' } });
  assert.deepEqual([body, headers['content-encoding'], headers.etag], ['hello', undefined, 'W/"1"']);
  assert.equal(seen[0]!.headers['accept-encoding'], 'identity');
  assert.equal((await call({ path: '/bomb' })).code, ANSWER.ANSWER_TOO_LARGE);
  for (const path of ['/broken', '/unknown']) assert.equal((await call({ path })).code, ANSWER.BACKEND_TIMEOUT);
});

test('an untrusted certificate counts as down and is logged once; ca_file makes HTTP and WebSocket work', async (t) => {
  const { certFile, keyFile } = createCertificate();
  const secure = createSecureServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) });
  const { host, seen } = await listen(t, (response) => response.end('ok'), secure);
  new WebSocketServer({ server: secure }).on('connection', (socket, { url, headers }) =>
    socket.send(`${url} ${headers.authorization === `Basic ${btoa('user:hunter2')}`}`),
  );
  const url = `https://user:hunter2@${host}/rpc?key=${KEY}`;
  const untrusting = open(t, { url });
  for (let i = 0; i < 3; i++) assert.equal((await untrusting.call()).code, ANSWER.BACKEND_DOWN);
  assert.deepEqual(
    untrusting.lines.map(({ service, cause }) => [service, cause]),
    [['0021', 'DEPTH_ZERO_SELF_SIGNED_CERT']],
  );
  assert.equal((await untrusting.backend.dial({ path: '/', headers: [] })).code, ANSWER.BACKEND_DOWN);
  assert.doesNotMatch(JSON.stringify(untrusting.lines), new RegExp(`hunter2|${KEY}`));
  assert.equal(seen.length, 0);

  const { call, backend } = open(t, { url, ca_file: certFile });
  assert.equal((await call()).body, 'ok');
  const { socket } = await backend.dial({
    path: '/sub?key=mine',
    headers: [{ name: 'Sec-WebSocket-Protocol', value: 'graphql-ws, b, b' }],
  });
  assert.equal(socket?.protocol, 'graphql-ws');
  const message = once(socket!, 'message');
  socket!.resume();
  assert.equal(
    Buffer.from(backend.redact((await message)[0])).toString(),
    `/rpc/sub?${'*'.repeat(KEY.length + 4)} true`,
  );
  socket!.terminate();
  assert.throws(() => open(t, { url, ca_file: keyFile }), { code: 'BACKEND_CA_UNREADABLE' });
});

test('a dead backend is noticed without a relay, and so is its recovery', async (t) => {
  const { host, port, server } = await listen(t, (response) => response.end());
  await closeHttp(server);
  const { backend, lines } = open(t, { url: `http://${host}` });
  await until('the failure', () => backend.health.cause === 'ECONNREFUSED');
  server.listen(port, '127.0.0.1');
  await until('the recovery', () => backend.health.state === 'up');
  assert.deepEqual(
    lines.map(({ msg }) => msg),
    ['backend is down', 'backend recovered'],
  );
});

test('a failing health check marks the backend as down, even while calls succeed', async (t) => {
  const { host } = await listen(t, (response, { url }) => response.writeHead(url === '/synced' ? 500 : 200).end());
  const { backend, call } = open(t, { url: `http://${host}`, health_check: { path: '/synced' } });
  await until('the check', () => backend.health.cause === 'STATUS_500');
  assert.deepEqual([(await call()).status, backend.health.state], [200, 'down']);
});

test('a call that ends in the queue was not executed, and leaving aborts the request', async (t) => {
  const held: ServerResponse[] = [];
  const { host, seen } = await listen(t, (response) => held.push(response));
  const { call } = open(t, { url: `http://${host}`, connections: 1 });
  const [first, second] = [new AbortController(), new AbortController()];
  const [sent, queued] = [call({}, { signal: first.signal }), call({}, { signal: second.signal })];
  await until('the request', () => held[0]);
  second.abort();
  assert.equal((await queued).code, ANSWER.BACKEND_DOWN);
  first.abort();
  await once(held[0]!, 'close');
  assert.deepEqual([(await sent).code, seen.length], [ANSWER.BACKEND_TIMEOUT, 1]);
});

test('a stream arrives event by event, masked, without blocking other calls, and ends with its reader', async (t) => {
  const gzip = createGzip();
  let streaming: ServerResponse;
  const { host } = await listen(t, (response, { url }) => {
    if (!url!.startsWith('/events'))
      return response.writeHead(200, { 'content-type': 'application/x-ndjson' }).end('1\n');
    streaming = response.writeHead(200, {
      'content-type': 'text/event-stream; charset=utf-8',
      'content-encoding': 'gzip',
    });
    response.flushHeaders();
    return gzip.pipe(response);
  });
  const { call, backend } = open(t, { url: `http://${host}?key=${KEY}`, connections: 1 });
  const { stream } = await call({ path: '/events' }, { canStream: true });
  const chunks = stream![Symbol.asyncIterator]();
  const send = async (part: string): Promise<string> => {
    gzip.write(part);
    gzip.flush();
    return String((await chunks.next()).value);
  };
  assert.equal(await send(`data: ${KEY.slice(0, 9)}`), 'data: ');
  assert.equal(await send(`${KEY.slice(9)}\n\n`), `${'*'.repeat(KEY.length)}\n\n`);
  assert.equal((await call()).body, '1\n', 'a caller that cannot stream gets the whole answer');
  stream!.destroy();
  await once(streaming!, 'close');
  assert.equal(backend.streams, 0);
});

test('by default, any request on either transport lasts while the gateway waits', async (t) => {
  const held: ServerResponse[] = [];
  const { host } = await listen(t, (response) => held.push(response));
  const timers = t.mock.method(globalThis, 'setTimeout');
  const passTimeout = async (
    { call }: ReturnType<typeof open>,
    body = '{"prompt":"hello"}',
    options: CallOptions = {},
  ) => {
    timers.mock.resetCalls();
    const outcome = call({ body }, options);
    const timer = timers.mock.calls.find(({ arguments: [, delayMs] }) => delayMs === DEFAULT_TIMEOUT_MS)!;
    clearTimeout(timer.result);
    const response = await until('the request', () => held.pop());
    (timer.arguments[0] as () => void)();
    return { outcome, response };
  };
  const answer = async ({ outcome, response }: Awaited<ReturnType<typeof passTimeout>>): Promise<number> => {
    response.end();
    return (await outcome).code;
  };
  const usual = open(t, { url: `http://${host}`, connections: 2 });
  const first = await passTimeout(usual);
  assert.equal(await answer(await passTimeout(usual)), ANSWER.BACKEND_TIMEOUT, 'half of the connections stay free');
  assert.equal(await answer(first), ANSWER.SERVED);
  for (const body of ['{}', rpc('eth_call', '1'), `[${rpc('eth_sendRawTransactionSync', '1')}]`]) {
    for (const canStream of [true, false])
      assert.equal(await answer(await passTimeout(usual, body, { canStream })), ANSWER.SERVED);
    for (let i = 0; i < 5; i++) {
      const gateway = new AbortController();
      const { outcome } = await passTimeout(usual, body, { signal: gateway.signal });
      gateway.abort();
      assert.equal((await outcome).code, ANSWER.BACKEND_TIMEOUT);
    }
    assert.equal(usual.backend.health.cause, 'HTTP_TIMEOUT', 'a node that hangs is noticed');
  }
  const configured = open(t, { url: `http://${host}`, timeout_ms: DEFAULT_TIMEOUT_MS });
  assert.equal(await answer(await passTimeout(configured)), ANSWER.BACKEND_TIMEOUT);
});

test('streams never take all connections from ordinary calls', async (t) => {
  const { host } = await listen(t, (response, { url }) =>
    url === '/' ? response.end('ok') : response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders(),
  );
  const { call } = open(t, { url: `http://${host}`, connections: 2, max_streams: 1 });
  const codes = [];
  for (let i = 0; i < 4; i++) codes.push((await call({ path: '/events' }, { canStream: true })).code);
  assert.deepEqual(codes, [ANSWER.SERVED, ANSWER.SERVED, ANSWER.NO_ROOM, ANSWER.NO_ROOM]);
  assert.equal((await call()).body, 'ok');
});

test('a stream that the backend breaks off fails its reader', async (t) => {
  let streaming: ServerResponse;
  const { host } = await listen(t, (response) => {
    streaming = response.writeHead(200, { 'content-type': 'text/event-stream' });
    response.flushHeaders();
  });
  const { stream } = await open(t, { url: `http://${host}` }).call({}, { canStream: true });
  streaming!.destroy();
  await assert.rejects(text(stream!), { code: 'HTTP_BROKEN' });
});

test('a denied method never reaches the backend', async (t) => {
  const { host, seen } = await listen(t, (response) => response.end());
  const { call, backend } = open(t, { url: `http://${host}`, denied_methods: ['admin_*'] });
  const bodies = [
    rpc('ADMIN_peers', '1'),
    `[${rpc('eth_call', '1')},${rpc('admin_peers', '2')}]`,
    '{"method":"admin_peers","method":"eth_call"}',
  ];
  for (const fields of [...bodies.map((body) => ({ body })), { path: '/admin%5Fpeers' }])
    assert.equal((await call(fields)).code, ANSWER.REQUEST_FORBIDDEN);
  assert.equal(backend.canSend(Buffer.from(rpc('admin_peers', '1'))), false);
  assert.deepEqual([(await call({ body: rpc('eth_call', '1') })).status, seen.length], [200, 1]);
});

test('cheap reads with the same headers are joined, and each gets its own id and the exact result', async (t) => {
  const { host, seen } = await listen(t, (response, _request, body) => response.end(rpcAnswer(body)));
  const { call } = open(t, { url: `http://${host}`, backend_batch: 3, timeout_ms: 600_000 });
  const ids = ['7', '7', '90071992547409931', '"a"', '"b"'];
  const answers = await Promise.all([
    ...ids.map((id, i) => call({ body: rpc('eth_getBalance', id, `[${i}]`) })),
    call({ body: rpc('eth_getBalance', '1'), headers: { 'x-tenant': 'other' } }),
    ...['eth_sendRawTransaction', 'eth_getLogs'].map((method) => call({ body: rpc(method, '1') })),
  ]);
  for (const [i, id] of ids.entries())
    assert.equal(answers[i]!.body, `{"id":${id},"result":{"id":1,"n":18446744073709551617.0,"of":"é${i}"}}`);
  const batches = seen.filter(({ body }) => body.startsWith('['));
  assert.deepEqual(batches.map(({ body }) => JSON.parse(body).length).sort(), [2, 3]);
  assert.ok(batches.every(({ headers }) => headers['x-tenant'] === undefined));
});

test('when a joined call is refused, slow or huge, its calls are sent singly and joining stops', async (t) => {
  const faults: Answer[] = [
    (response) => response.end('{"id":null,"error":{"code":-32600,"message":"no batches"}}'),
    (response) => response.end('[{"id":1,"result":1},{"id":1,"result":2}]'),
    (response) => response.end('[{"id":1,"error":{}},{"id":2,"error":{}}]'),
    (response) => response.writeHead(429).end(),
    (response) => response.end(' '.repeat(5_000)),
    () => undefined,
  ];
  for (const fault of faults) {
    const { host, seen } = await listen(t, (response, request, body) =>
      body.startsWith('[') ? fault(response, request, body) : response.end(rpcAnswer(body)),
    );
    const { call } = open(t, { url: `http://${host}`, max_answer_bytes: 2_000 });
    for (let round = 0; round < 2; round++) {
      const answers = await Promise.all(['5', '6'].map((id) => call({ body: rpc('eth_chainId', id) })));
      assert.deepEqual(
        answers.map(({ body }) => JSON.parse(body).id),
        [5, 6],
      );
    }
    assert.equal(seen.filter(({ body }) => !body.startsWith('[')).length, 4);
    assert.ok(seen.length <= 5);
  }
});

test('replacing a backend lets its calls finish, and a bad configuration changes nothing', async (t) => {
  const held: ServerResponse[] = [];
  const { host } = await listen(t, (response) => held.push(response));
  const config = { url: `http://${host}` };
  const { backends, backend, call } = open(t, config);
  const answer = call();
  backends.replace(servicesOf(config));
  assert.throws(() => backends.replace(servicesOf({ ...config, ca_file: '/missing.pem' })), {
    code: 'BACKEND_CA_UNREADABLE',
  });
  assert.equal(backends.byService.get('0021'), backend);
  backends.replace(servicesOf({ url: `http://${host}/new` }));
  assert.notEqual(backends.byService.get('0021'), backend);
  (await until('the request', () => held[0])).end('late');
  assert.equal((await answer).body, 'late');
});
