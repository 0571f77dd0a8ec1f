import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as z from 'zod';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { submitReply, submitted } from '#actors/pocket/utility/testing/submit.ts';
import { BINARY_TYPE, HEIGHT_HEADER, NETWORK_HEADER } from '#api/routes/route.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { CodedError } from '#runtime/errors.ts';
import { closeHttp, listenHttp } from '#runtime/io/http/listen.ts';
import { buildCommit } from '#runtime/io/process/build-commit.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import { type RpcConfig, rpcConfigSchema } from './config.ts';
import { getHttpStatus, RPC_ERRORS } from './errors.ts';
import { ALL_ROUTES } from './testing/check-response.ts';
import { dereference } from './testing/dereference.ts';
import {
  call,
  GENESIS,
  HEALTH,
  healthyPeers,
  nodesOfEachTest,
  type Peers,
  refused,
  startNode,
  type TestNode,
} from './testing/node.ts';

const ADDRESS = 'da034209758b78eaea06dd99c07909ab54c99b45';
const BATCH = '/v1/client/broadcast_txs_sync';
const SINGLE = '/v1/client/broadcast_tx_sync';
const COMMIT = '/v1/client/broadcast_tx_commit';

const startTestNode = nodesOfEachTest();
const start = (peers = healthyPeers(), config: Partial<RpcConfig> = {}) => startTestNode(peers, config);
const submit = (node: TestNode) => node.post(SINGLE, { raw_hex_bytes: 'ab' });
const failWith = (code: string, message: string) => () => Promise.reject(new CodedError(code, message));

/** The URL of a port that another program listens on. */
async function takenUrl(t: TestContext): Promise<string> {
  const other = createServer();
  t.after(() => closeHttp(other));
  return listenHttp(other, { host: '127.0.0.1', port: 0, section: '', address_file: '' });
}

/** Holds submissions until `release`. */
function holdSubmits(peers: Peers): { inWork(count: number): Promise<void>; release(): void } {
  const original = peers.utility.submit;
  const arrivals = new EventEmitter();
  let arrived = 0;
  peers.utility.submit = async (body) => {
    arrivals.emit('arrived', ++arrived);
    await released;
    return original(body);
  };
  const released = once(arrivals, 'release');
  return {
    async inWork(count) {
      while (arrived < count) await once(arrivals, 'arrived');
    },
    release: () => arrivals.emit('release'),
  };
}

/** Waits until the node has noticed that a request or a connection has ended. */
async function untilServed(node: TestNode): Promise<void> {
  while ((await node.get('/v1/version').catch(() => undefined))?.status !== 200);
}

/** Sends bytes on a bare connection and collects what comes back until it closes. */
function raw(url: string, bytes: string | Buffer): Promise<string> {
  const { hostname, port } = new URL(url);
  return new Promise((resolve) => {
    let text = '';
    const socket = connect(Number(port), hostname, () => socket.write(bytes));
    socket.on('data', (chunk) => {
      text += chunk;
    });
    socket.on('error', () => {});
    socket.on('close', () => resolve(text));
  });
}

test('the genesis file is served unchanged, with its SHA-256', async () => {
  const node = await start();
  const { status, text, headers } = await node.get('/v1/genesis');
  assert.deepEqual([status, text], [200, GENESIS]);
  assert.equal(headers.get('etag'), `"${createHash('sha256').update(GENESIS).digest('hex')}"`);
  assert.match(headers.get('content-type') ?? '', /^application\/json/);
  refused(await node.get('/v1/genesis/state'), 404, 'STATE_FILE_NOT_FOUND');
});

test('invalid bodies get a status and a code, and the node keeps running', async () => {
  const node = await start();
  refused(await node.post(SINGLE, '{"raw_hex_bytes":'), 400, 'BODY_NOT_JSON');
  refused(await node.post(SINGLE, ''), 400, 'BODY_NOT_JSON');
  refused(await node.post(SINGLE, '{"__proto__": {"a": 1}}'), 400, 'BODY_NOT_JSON');
  refused(await node.post(SINGLE, '[]'), 400, 'INVALID_REQUEST');
  refused(await node.post(SINGLE, 'null'), 400, 'INVALID_REQUEST');
  refused(await node.post(SINGLE, '7'), 400, 'INVALID_REQUEST');
  refused(await node.post(SINGLE, { raw_hex_bytes: 'zz' }), 400, 'HEX_INVALID');
  refused(await node.post(SINGLE, { raw_hex_bytes: 'abc' }), 400, 'HEX_INVALID');
  refused(await node.post(SINGLE, { raw_hex_bytes: '' }), 400, 'HEX_INVALID');
  refused(await node.post(SINGLE, { raw_hex_bytes: 5 }), 400, 'INVALID_REQUEST');
  refused(await node.post(SINGLE, { raw_hex_bytes: 'ab', address: 'ab' }), 400, 'HEX_INVALID');
  refused(await node.post(SINGLE, { raw_hex_bytes: 'ab', surprise: 1 }), 400, 'INVALID_REQUEST');
  refused(await node.post(BATCH, { raw_hex_bytes: [] }), 400, 'INVALID_REQUEST');
  refused(await node.post(BATCH, { raw_hex_bytes: Array(1001).fill('ab') }), 400, 'INVALID_REQUEST');
  refused(await node.post(BATCH, `{"raw_hex_bytes":${'['.repeat(10_000)}${']'.repeat(10_000)}}`), 400, 'BODY_NOT_JSON');
  refused(await node.post(BATCH, { raw_hex_bytes: [Array(50_000).fill({})] }), 400, 'INVALID_REQUEST');
  // The low byte of U+0130 is the digit 0.
  for (const bad of ['x', '', 'abc', 'abxx', 'ab ', '0xab', 'a\u0130', 'a\u00e9'])
    refused(await node.post(BATCH, { raw_hex_bytes: ['ab', bad] }), 400, 'HEX_INVALID');
  refused(await node.post(BATCH, { raw_hex_bytes: ['ab', {}] }), 400, 'HEX_INVALID');
  refused(await node.post(BATCH, { raw_hex_bytes: { length: 2 } }), 400, 'INVALID_REQUEST');
  refused(await node.post(SINGLE, { raw_hex_bytes: 'ab'.repeat(270_000) }), 413, 'BODY_TOO_LARGE');
  // Each time: a connection cut while the client still writes would sometimes lose the answer.
  for (let times = 0; times < 5; times++) {
    refused(await node.post(BATCH, { raw_hex_bytes: ['ab'.repeat(5 << 20)] }), 413, 'BODY_TOO_LARGE');
  }
  const xml = { method: 'POST', headers: { 'content-type': 'text/xml' }, body: '<a/>' };
  refused(await call(node.url + SINGLE, xml), 415, 'UNSUPPORTED_MEDIA_TYPE');
  const plain = { method: 'POST', headers: { 'content-type': 'text/plain' }, body: '{}' };
  refused(await call(node.url + SINGLE, plain), 415, 'UNSUPPORTED_MEDIA_TYPE');
  refused(await call(node.url + SINGLE, { method: 'POST' }), 400, 'INVALID_REQUEST');
  refused(await node.get('/v1/nothing'), 404, 'ROUTE_NOT_FOUND');
  for (const { method, path } of ALL_ROUTES.values()) {
    const answer = await (method === 'GET' ? node.post(`${path}?a=1`, {}) : node.get(`${path}?a=1`));
    refused(answer, 404, 'ROUTE_NOT_FOUND');
    assert.match(answer.body.message, new RegExp(`: use ${method}`));
  }
  refused(await node.get('/%zz'), 400, 'BAD_HTTP');
  assert.equal((await node.get('/v1/version')).text, '1.2.3');
  assert.deepEqual((await node.get('/v1/version/build')).body, { version: '1.2.3', commit: buildCommit() ?? '' });
});

test('query parameters are validated before the database is queried', async () => {
  const node = await start();
  const page = (part: object) => node.post('/v1/query/block_txs', part);
  refused(await page({ page: 0 }), 400, 'INVALID_REQUEST');
  refused(await page({ page: 1.5 }), 400, 'INVALID_REQUEST');
  refused(await page({ per_page: 1001 }), 400, 'INVALID_REQUEST');
  refused(await page({ per_page: 0 }), 400, 'INVALID_REQUEST');
  refused(await page({ sort: 'up' }), 400, 'INVALID_REQUEST');
  refused(await page({ height: -1 }), 400, 'INVALID_REQUEST');
  refused(await page({ height: '1' }), 400, 'INVALID_REQUEST');
  refused(await node.post('/v1/query/block', '{"height": 9007199254740993}'), 400, 'INVALID_REQUEST');
  refused(await node.post('/v1/query/block', '{"height": 1e400}'), 400, 'INVALID_REQUEST');
  refused(await node.post('/v1/query/tx', { hash: 'ab' }), 400, 'HEX_INVALID');
  refused(await node.post('/v1/query/tx', {}), 400, 'INVALID_REQUEST');
  refused(await node.post('/v1/query/balance', { address: "'; drop table block; --" }), 400, 'HEX_INVALID');
  for (const range of ['', '?from=1', '?from=2&to=1', '?from=1&to=201', '?from=a&to=b', '?from=1&x=1']) {
    refused(await node.get(`/v1/query/tx_hashes${range}`), 400, 'INVALID_REQUEST');
  }
});

test('malformed HTTP gets a coded error response', async () => {
  const node = await start();
  const garbage = await raw(node.url, Buffer.from('\x16\x03\x01 garbage\r\n\r\n'));
  assert.match(garbage, /^HTTP\/1\.1 400 .*"code":"BAD_HTTP"/s);
  const long = await raw(node.url, `GET / HTTP/1.1\r\nhost: x\r\nbig: ${'a'.repeat(20_000)}\r\n\r\n`);
  assert.match(long, /^HTTP\/1\.1 431 .*"code":"BAD_HTTP"/s);
  assert.equal((await node.get('/v1/version')).status, 200);
});

test('a request that is sent too slowly is disconnected', async () => {
  const node = await start(healthyPeers(), { request_timeout_ms: 300, headers_timeout_ms: 200 });
  const answer = await raw(node.url, 'POST / HTTP/1.1\r\nhost: x\r\n');
  assert.match(answer, /^HTTP\/1\.1 408 .*"code":"REQUEST_TIMEOUT"/s);
});

test('the API answers with every number of its configuration at the highest value', async () => {
  const properties = z.toJSONSchema(rpcConfigSchema, { io: 'input' }).properties as Record<
    string,
    { maximum?: number }
  >;
  const highest = Object.entries(properties).filter(([key, { maximum }]) => maximum !== undefined && key !== 'port');
  assert.ok(highest.some(([key]) => key === 'headers_timeout_ms'));
  const node = await start(healthyPeers(), Object.fromEntries(highest.map(([key, { maximum }]) => [key, maximum])));
  assert.equal((await node.get('/v1/version')).status, 200);
});

test('a silent connection is closed after idle_timeout_ms, and a used one after keep_alive_timeout_ms', async () => {
  const [idle, kept] = [
    await start(healthyPeers(), { idle_timeout_ms: 50 }),
    await start(healthyPeers(), { keep_alive_timeout_ms: 50 }),
  ];
  assert.equal(await raw(idle.url, ''), '', 'a later timeout would send status 408');
  const answer = await raw(kept.url, 'GET /v1/version HTTP/1.1\r\nhost: x\r\n\r\n');
  assert.match(answer, /^HTTP\/1\.1 200 .*Keep-Alive: timeout=0\b/s);
});

test('submissions that wait for a block reach the mempool once in each submit_interval_ms', async () => {
  const node = await start(healthyPeers(), { submit_interval_ms: 400 });
  const beganMs = performance.now();
  // The first four after a pause do not wait.
  for (let sent = 0; sent < 4; sent++) await submit(node);
  assert.equal((await node.post(COMMIT, { raw_hex_bytes: 'ab', wait_ms: 0 })).status, 200);
  assert.ok(performance.now() - beganMs >= 390);
});

test('transactions reach the mempool in order, and their results are returned', async () => {
  const peers = healthyPeers();
  const seen: string[] = [];
  peers.utility.submit = async (body) => {
    const transactions = submitted(body);
    seen.push(...transactions.map((one) => Buffer.from(one).toString('hex')));
    return submitReply(
      transactions.map((one, index) => ({ code: index === 1 ? 35 : 0, hash: `${one[0]}`, message: '' })),
    );
  };
  const node = await start(peers);
  const single = await node.post(SINGLE, { address: ADDRESS, raw_hex_bytes: 'ABcd' });
  const resultOf = (code: number, byte: string) => ({ code, hash: byte.padStart(64, '0'), message: '' });
  assert.deepEqual([single.status, single.body], [200, resultOf(0, '171')]);
  const batch = await node.post(BATCH, { raw_hex_bytes: ['01', '02'] });
  assert.deepEqual(batch.body.results, [resultOf(0, '1'), resultOf(35, '2')]);
  assert.deepEqual(seen, ['abcd', '01', '02']);
  assert.match(await node.metrics.metrics(), /potoroo_rpc_transactions_total\{code="35"\} 1/);
});

test('a binary batch is submitted like the same batch in JSON, and a malformed one is refused', async () => {
  const peers = healthyPeers();
  const seen: string[][] = [];
  peers.utility.submit = async (body) => {
    seen.push(submitted(body).map((one) => Buffer.from(one).toString('hex')));
    return submitReply(submitted(body).map((one) => ({ code: 0, hash: `${one[0]}`, message: '' })));
  };
  const node = await start(peers, { max_body_bytes: 1 << 20 });
  const post = (body: Uint8Array, path = BATCH) =>
    call(node.url + path, { method: 'POST', headers: { 'content-type': BINARY_TYPE }, body: new Uint8Array(body) });
  const items = (count: number) => Array.from({ length: count }, (_, i) => Buffer.alloc(1 + (i % 200), i));
  for (const count of [1, 3, 1_000]) {
    const raw_hex_bytes = items(count).map((one) => one.toString('hex'));
    const { status, text } = await post(joinByteList(items(count)));
    assert.deepEqual([status, seen.at(-1)], [200, raw_hex_bytes]);
    assert.equal(text, (await node.post(BATCH, { raw_hex_bytes })).text);
  }
  for (const bad of ['', '00', '00000000', '00000002ab', '00000001ab00', '00000001ab00000000', 'ffffffffab'])
    refused(await post(Buffer.from(bad, 'hex')), 400, 'INVALID_REQUEST');
  refused(await post(joinByteList(items(1_001))), 400, 'INVALID_REQUEST');
  refused(await post(joinByteList([new Uint8Array(1 << 20)])), 413, 'BODY_TOO_LARGE');
  for (const path of [SINGLE, '/v1/query/tx'])
    refused(await post(joinByteList(items(1)), path), 415, 'UNSUPPORTED_MEDIA_TYPE');
  const { paths } = dereference((await node.get('/v1/openapi.json')).body);
  const { content, required } = paths[BATCH].post.requestBody;
  assert.deepEqual([required, ...Object.keys(content)], [true, 'application/json', BINARY_TYPE]);
  assert.deepEqual(content['application/json'].schema.required, ['raw_hex_bytes']);
});

test('a large batch is accepted', async () => {
  const node = await start();
  const answer = await node.post(BATCH, { raw_hex_bytes: Array(1000).fill('ab'.repeat(3_500)) });
  assert.equal(answer.status, 200);
  assert.equal(answer.body.results.length, 1000);
});

test('the failure of another actor gets a status and a code, and a retry delay if it is transient', async () => {
  const peers = healthyPeers();
  const node = await start(peers);
  for (const [theirs, status, ours] of [
    ['ACTOR_RESTARTED', 503, 'ACTOR_RESTARTED'],
    ['DEADLINE_EXCEEDED', 504, 'DEADLINE_EXCEEDED'],
    ['INTAKE_FULL', 503, 'BACKPRESSURE'],
    ['JOURNAL_FULL', 503, 'BACKPRESSURE'],
    ['JOURNAL_IO', 503, 'STORAGE_UNAVAILABLE'],
    ['DATABASE_UNREACHABLE', 503, 'DATABASE_UNAVAILABLE'],
    ['DEAD_LETTER', 422, 'DEAD_LETTER'],
  ] as const) {
    peers.utility.submit = failWith(theirs, 'not now');
    const answer = await submit(node);
    refused(answer, status, ours);
    assert.equal(answer.headers.get('retry-after'), status === 422 ? null : '1');
  }
  peers.utility.ready = false;
  refused(await submit(node), 503, 'BACKPRESSURE');
  peers.persistence.prove = failWith('DATABASE_UNREACHABLE', 'not now');
  refused(await node.post('/v1/proof/account', { address: ADDRESS }), 503, 'DATABASE_UNAVAILABLE');
});

test('every code that a response can have names its status', () => {
  const serverFaults = Object.keys(RPC_ERRORS).filter((code) => getHttpStatus(code) === 500);
  assert.deepEqual(serverFaults, ['REPORT_UNREADABLE', 'SUBSCRIBER_TOO_SLOW', 'SERVER_STOPPING', 'INTERNAL_ERROR']);
});

test('consensus waiting for its signer returns 503 with that reason, and health reports it too', async () => {
  const peers = healthyPeers();
  const reason = 'Consensus waits for its signer: SIGNER_UNREACHABLE: away';
  peers.consensus.state = failWith('CONSENSUS_STARTING', reason);
  const node = await start(peers);
  const answer = await node.get('/v1/consensus/state');
  refused(answer, 503, 'CONSENSUS_STARTING');
  assert.equal(answer.body.message, reason);
  const { reasons } = (await node.get('/v1/health')).body;
  assert.ok(reasons.includes(`consensus: CONSENSUS_STARTING: ${reason}`), reasons.join());
});

test('health keeps the protocol version and the prices while persistence is busy, and is not ready without them', async () => {
  const peers = healthyPeers();
  const params = Object.entries({ protocol_version: '4', max_state_bytes: '3200', state_byte_price: '40' });
  const firstAnswer = Promise.withResolvers<object>();
  peers.persistence.params = () => firstAnswer.promise;
  const node = await start(peers);
  const health = async () => (await node.get('/v1/health')).body;
  assert.ok((await health()).reasons.includes('persistence: DEADLINE_EXCEEDED'));

  // The answer comes too late for its own probe, and all later ones fail.
  peers.persistence.params = failWith('MAILBOX_FULL', 'busy');
  firstAnswer.resolve({ params, stateBytes: 100 });
  const busy = await until('the late answer', async () => {
    const found = await health();
    return found.protocol_version !== undefined && found;
  });
  assert.deepEqual([busy.protocol_version, busy.state_size.bytes], [4, 100]);
  assert.doesNotMatch(busy.reasons.join(), /persistence/);
});

test('health warns of configured peers that have not followed a relaunch', async () => {
  const peers = healthyPeers();
  peers.p2p.peers = async () => ({ self: { address: '' }, peers: [], otherNetworks: ['old-1', 'old-1', 'other'] });
  const { warnings } = (await (await start(peers)).get('/v1/health')).body;
  assert.match(warnings.join(), /^this node is on test, but 2 configured peers are on "old-1".*genesis relaunch/);
});

test('health warns about an open network with one vote per validator, and gives no reason for it', async () => {
  const healthWith = async (power: bigint) => {
    const peers = healthyPeers();
    peers.persistence.tip = async () => ({ validators: Array(3).fill({ power, serviceUrl: 'localhost:1' }) });
    peers.persistence.params = async () => ({
      params: [
        ['validator_minimum_stake', '7'],
        ['protocol_version', '5'],
      ],
    });
    return (await (await start(peers)).get('/v1/health')).body;
  };
  const [open, weighted] = [await healthWith(1n), await healthWith(7n)];
  assert.match(open.warnings[0], /costs 14 uPOKT/);
  assert.deepEqual([weighted.warnings, open.reasons], [undefined, weighted.reasons]);
});

test('an internal error returns 500 without details', async () => {
  const peers = healthyPeers();
  peers.utility.submit = () => Promise.reject(new TypeError('secret detail'));
  const answer = await submit(await start(peers));
  refused(answer, 500, 'INTERNAL_ERROR');
  assert.doesNotMatch(answer.text, /secret/);
});

test('submissions over the limit are rejected immediately', async () => {
  const peers = healthyPeers();
  const submits = holdSubmits(peers);
  const node = await start(peers, { max_concurrent_submits: 2 });
  const first = [1, 2].map(() => submit(node));
  await submits.inWork(2);
  refused(await submit(node), 503, 'RPC_BUSY');
  submits.release();
  for (const answer of await Promise.all(first)) assert.equal(answer.status, 200);
  assert.equal((await submit(node)).status, 200);
});

test('the request limit is enforced, and aborted requests release their slot', async () => {
  const peers = healthyPeers();
  let release = () => {};
  const controller = new AbortController();
  const inWork = new Promise<void>((reached) => {
    peers.consensus.state = () => {
      reached();
      return new Promise((resolve) => {
        release = () => resolve(healthyPeers().consensus.state({}));
      });
    };
  });
  const node = await start(peers, { max_concurrent_requests: 1 });
  const aborted = fetch(`${node.url}/v1/consensus/state`, { signal: controller.signal }).catch(() => 'aborted');
  await inWork;
  refused(await node.get('/v1/version'), 503, 'RPC_BUSY');
  peers.consensus.state = healthyPeers().consensus.state;
  assert.equal((await node.get('/v1/health')).status, 200);
  controller.abort();
  assert.equal(await aborted, 'aborted');
  await untilServed(node);
  release();
});

test('bodies beyond the memory limit are refused before they are read', async () => {
  const peers = healthyPeers();
  const submits = holdSubmits(peers);
  const node = await start(peers, { max_buffered_bytes: 50_000 });
  const first = node.post(BATCH, { raw_hex_bytes: ['ab'.repeat(20_000)] });
  await submits.inWork(1);
  refused(await node.post(BATCH, { raw_hex_bytes: ['ab'.repeat(20_000)] }), 503, 'RPC_BUSY');
  submits.release();
  assert.equal((await first).status, 200);
});

test('without a database, queries report the outage and everything else works', async () => {
  const node = await start();
  refused(await node.get('/v1/query/height'), 503, 'DATABASE_UNAVAILABLE');
  refused(await node.post('/v1/query/block', { height: 1 }), 503, 'DATABASE_UNAVAILABLE');
  const health = await node.get('/v1/health');
  const outage = { ready: false, degraded: true, reasons: ['database: DATABASE_UNAVAILABLE'], block_time: '' };
  assert.deepEqual([health.status, health.body], [200, { ...HEALTH, ...outage, height: -1 }]);
  assert.equal((await node.get('/v1/health/ready')).status, 503);
  assert.deepEqual((await node.get('/v1/consensus/state')).body, {
    height: 8,
    round: 1,
    step: 2,
    sync: { state: 'pacemaker', target: 7, rate_blocks_per_s: 0.5, eta_s: 0, peers: 1, snapshot: null },
  });
  assert.equal((await node.get('/v1/p2p/peers')).body.peers[0].peer_id, 'you');
});

test('HEAD is answered like GET without a body, for probes and uptime monitors', async () => {
  const node = await start();
  for (const [path, status] of [
    ['/v1/health', 200],
    ['/v1/health/ready', 503],
    ['/v1/version', 200],
    ['/v1/nowhere', 404],
  ] as const) {
    const answer = await fetch(`${node.url}${path}`, { method: 'HEAD' });
    assert.deepEqual([path, answer.status, await answer.text()], [path, status, '']);
  }
});

test('a cross-origin request is allowed only from a configured origin', async () => {
  const [page, other] = ['https://explorer.example', 'https://other.example'];
  const allowed = async (node: TestNode, origin: string) =>
    (await call(`${node.url}/v1/version`, { headers: { origin } })).headers.get('access-control-allow-origin');
  assert.equal(await allowed(await start(), page), null);
  const node = await start(healthyPeers(), { cors_origins: [page] });
  assert.deepEqual([await allowed(node, page), await allowed(node, other)], [page, null]);
  assert.equal(await allowed(await start(healthyPeers(), { cors_origins: ['*'] }), other), '*');
  // What a browser asks before it posts JSON.
  const headers = {
    origin: page,
    'access-control-request-method': 'POST',
    'access-control-request-headers': 'content-type',
  };
  const preflight = await call(`${node.url}/v1/query/balance`, { method: 'OPTIONS', headers });
  assert.equal(preflight.status, 204);
  assert.equal(preflight.headers.get('access-control-allow-headers'), 'content-type');
  assert.match(preflight.headers.get('access-control-allow-methods') ?? '', /POST/);
});

test('every response names the network, and the height once it is known, also to other origins', async () => {
  const sharedTip = SharedTip.createMemory();
  const tip = new SharedTip(sharedTip);
  const node = await start({ ...healthyPeers(), sharedTip });
  const positions = async (): Promise<string[]> => {
    const answers = [
      await node.get('/v1/version'),
      await node.get('/v1/nothing'),
      await node.post('/v1/query/tx', '{'),
      await node.post(SINGLE, { raw_hex_bytes: '00' }),
      await node.get('/v1/query/tx_hashes?from=50&to=50'),
    ];
    return [...new Set(answers.map(({ headers }) => `${headers.get(NETWORK_HEADER)} ${headers.get(HEIGHT_HEADER)}`))];
  };
  assert.deepEqual(await positions(), ['test null']);
  tip.show(7n);
  assert.deepEqual(await positions(), ['test 7']);
  assert.equal((await node.get('/v1/genesis')).headers.get(HEIGHT_HEADER), null, 'a cache would keep it');
  tip.hide();
  assert.deepEqual(await positions(), ['test 7']);
  node.behaviour.rebound?.('persistence');
  assert.deepEqual(await positions(), ['test null']);
  const open = await start(healthyPeers(), { cors_origins: ['*'] });
  const { headers } = await call(`${open.url}/v1/version`, { headers: { origin: 'https://explorer.example' } });
  assert.equal(
    headers.get('access-control-expose-headers'),
    'potoroo-network, potoroo-height, potoroo-syncing, potoroo-params-height, retry-after',
  );
});

test('the server has exactly the routes of the table', async () => {
  const { paths } = (await (await start()).get('/v1/openapi.json')).body;
  assert.deepEqual(
    Object.keys(paths).sort(),
    [...ALL_ROUTES.keys()].map((path) => path.replace(/:(\w+)/, '{$1}')).sort(),
  );
});

test('the OpenAPI document describes every route', async () => {
  const node = await start();
  const body = dereference((await node.get('/v1/openapi.json')).body);
  assert.equal(body.openapi, '3.1.0');
  const { schema } = body.paths['/v1/query/block_txs'].post.requestBody.content['application/json'];
  assert.deepEqual(schema.properties.per_page.maximum, 1000);
  assert.equal(schema.additionalProperties, false);
  const hashes: { name: string; required: boolean }[] = body.paths['/v1/query/tx_hashes'].get.parameters;
  assert.deepEqual(Object.fromEntries(hashes.map(({ name, required }) => [name, required])), { from: true, to: true });
  const balance = body.paths['/v1/query/balance'].post.responses['200'].content['application/json'].schema;
  assert.equal(balance.properties.balance.type, 'string');
});

test('the error for a busy port names the port and the configuration key', async (t) => {
  const { port } = new URL(await takenUrl(t));
  const message = new RegExp(`127\\.0\\.0\\.1:${port}.*rpc\\.port`);
  await assert.rejects(start(healthyPeers(), { port: Number(port) }), { code: 'PORT_BUSY', message });
  const foreign = start(healthyPeers(), { host: '192.0.2.1' });
  await assert.rejects(foreign, { code: 'HOST_UNKNOWN', message: /change rpc\.host$/ });
});

test('the address is published, and the same port is reused after a restart', async () => {
  const addressFile = join(temporaryDirectory(), 'rpc.url');
  const first = await startNode(healthyPeers(), { address_file: addressFile });
  const { url } = first;
  assert.equal(readFileSync(addressFile, 'utf8'), `${url}\n`);
  await first.behaviour.stop();
  const second = await start(healthyPeers(), { address_file: addressFile });
  assert.equal(second.url, url);
});

test('a published port that another process has taken is replaced by a free one', async (t) => {
  const taken = await takenUrl(t);
  const addressFile = join(temporaryDirectory(), 'rpc.url');
  writeFileSync(addressFile, `${taken}\n`);
  const node = await start(healthyPeers(), { address_file: addressFile });
  assert.notEqual(node.url, taken);
  assert.equal((await node.get('/v1/version')).status, 200);
  assert.equal(readFileSync(addressFile, 'utf8'), `${node.url}\n`);
});

test('connections over the limit are refused and counted, but can check the health', async () => {
  const node = await start(healthyPeers(), { max_connections: 2 });
  const { hostname, port } = new URL(node.url);
  const held = [1, 2].map(() => connect(Number(port), hostname).on('error', () => {}));
  await Promise.all(held.map((socket) => once(socket, 'connect')));
  const get = (path: string) => raw(node.url, `GET ${path} HTTP/1.1\r\nhost: x\r\n\r\n`);
  assert.match(await get('/v1/version'), /^HTTP\/1.1 503.*RPC_BUSY.*rpc\.max_connections = 2/s);
  for (const path of ['/v1/health', '/v1/health/ready']) assert.match(await get(path), /"live":true/);
  assert.match(await node.metrics.metrics(), /potoroo_rpc_connections_dropped_total 1/);
  for (const socket of held) socket.destroy();
  await untilServed(node);
});

// The test's timeout is below those of the drain and of an idle connection, neither of which may hold up a stop.
test('shutdown waits for in-flight requests, up to a timeout', { timeout: 50_000 }, async () => {
  // A stop that went by the default would cut this request.
  const workMs = rpcConfigSchema.parse({}).drain_timeout_ms + 300;
  const peers = healthyPeers();
  let reached = (): void => {};
  const inWork = () => new Promise<void>((resolve) => (reached = resolve));
  peers.consensus.state = () => {
    reached();
    return new Promise((resolve) => setTimeout(() => resolve(healthyPeers().consensus.state({})), workMs));
  };
  const node = await startNode(peers, { drain_timeout_ms: 60_000 });
  const first = inWork();
  const pending = node.get('/v1/consensus/state');
  await first;
  await node.behaviour.stop();
  assert.equal((await pending).status, 200);

  peers.consensus.state = () => {
    reached();
    return new Promise(() => {});
  };
  const stuck = await startNode(peers, { drain_timeout_ms: 100 });
  const second = inWork();
  const cut = stuck.get('/v1/consensus/state').catch(() => 'cut');
  await second;
  await stuck.behaviour.stop();
  assert.equal(await cut, 'cut');
});

test('hundreds of concurrent clients are all served', async () => {
  const node = await start(healthyPeers(), { max_concurrent_requests: 50 });
  const answers = await Promise.all(Array.from({ length: 400 }, () => node.post(BATCH, { raw_hex_bytes: ['ab'] })));
  for (const answer of answers) assert.ok(answer.status === 200 || answer.body.code === 'RPC_BUSY');
});

for (const cors_origins of [[], ['*'], ['https://a.example'], ['https://b.example']])
  test(`the fast path answers and counts exactly as the general one, with the origins [${cors_origins}]`, async () => {
    const peers = healthyPeers();
    const config = { cors_origins, max_commit_wait_ms: 0, submit_interval_ms: 0 };
    const [fast, general] = [await start(peers, config), await start(peers, config)];
    const send = async ({ url }: TestNode, path: string, body: string, type: string) => {
      const { status, headers, text } = await call(`${url}${path}`, {
        method: 'POST',
        headers: { 'content-type': type, origin: 'https://a.example' },
        body,
      });
      return [status, [...headers].filter(([name]) => name !== 'date').sort(), text];
    };
    const values = [
      '"00ff"',
      '"00ff","__proto__":{}',
      '"00ff","wait_ms":-1',
      '["00ff","01"]',
      '["0A"]',
      '[]',
      '["0"]',
      '""',
      '[',
      JSON.stringify(Array(1_001).fill('00')),
    ];
    const bodies = ['', `{"address":"${ADDRESS}"}`, ...values.map((value) => `{"raw_hex_bytes":${value}}`)];
    for (const isReady of [true, false]) {
      peers.utility.ready = isReady;
      for (const [path, body] of [SINGLE, BATCH, COMMIT, '/v1/query/address'].flatMap((path) =>
        bodies.map((body) => [path, body] as const),
      )) {
        const expected = await send(general, `${path}?general`, body, 'application/json');
        assert.deepEqual(await send(fast, path, body, 'application/json'), expected, `${path} ${body.slice(0, 40)}`);
      }
    }
    const counts = async ({ metrics }: TestNode) =>
      (await metrics.metrics()).match(/^potoroo_rpc\w+(_total|_count|_in_work)\b.*/gm);
    assert.deepEqual(await counts(fast), await counts(general));
  });
