import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterEach, beforeEach, test } from 'node:test';
import { WebSocket } from 'ws';
import { RelayLog } from '#actors/pocket/miner/io/relay-log.ts';
import { signBatch } from '#chain/relays/batch-signature.ts';
import {
  ANSWER,
  decodeHttpResponse,
  decodeRelayBatch,
  encodeHttpRequest,
  encodeRelayBatch,
  type HttpRequest,
  type RelayBatch,
} from '#chain/relays/relay.ts';
import { encodeMetas } from '#chain/relays/relay-leaves.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { until } from '#test/support/command.ts';
import { type TestKey, testKey } from '#test/support/relays/relay-node.ts';
import { postBatch } from '#test/support/relays/relay-transport.ts';
import { RelayWorld, type TestServicer } from '#test/support/relays/relay-world.ts';
import { sha256 } from '#wasm/hash/hash.ts';

let world: RelayWorld;
let servicer: TestServicer;
/** The requests that reached the backend. */
let reached: string[];

/** A backend that does what the path says, and returns the headers that it received. */
const backend: RequestListener = (request, response) => {
  reached.push(`${request.method} ${request.url}`);
  if (request.url === '/slow') return;
  if (request.url === '/huge') response.end(Buffer.alloc(4_000));
  else if (request.url === '/cut') response.destroy();
  else
    response.writeHead(request.url === '/missing' ? 404 : 200, { 'x-own': 'yes' }).end(JSON.stringify(request.headers));
};

beforeEach(async () => {
  reached = [];
  world = await RelayWorld.start();
  const url = await world.backend(backend);
  const headers = { authorization: 'secret', 'x-backend-key': 'secret' };
  servicer = await world.servicer(1, url, {
    services: {
      '0021': { url, timeout_ms: 3_000, max_answer_bytes: 2_000, max_queue: 4, headers },
      '0098': { url },
      '0099': { url: `http://127.0.0.1:${await refusingPort()}` },
    },
    max_body_bytes: 20_000,
  });
  await until('the servicer', async () => (await fetch(`${servicer.url}/v1/ready/0021`)).ok);
});
afterEach(() => world.stop());

interface BatchOptions {
  readonly paths: readonly string[];
  readonly method: string;
  readonly start: number;
  readonly service: string;
  readonly signer: TestKey;
  /** The key that signs, if it is not `signer`. */
  readonly signed: TestKey;
  readonly units: bigint;
  readonly body: string;
  readonly nonce: Uint8Array;
  readonly change: Partial<RelayBatch>;
}

function batchOf(options: Partial<BatchOptions> = {}): Uint8Array {
  const { paths = ['/'], start = 20, service = '0021', signer = world.node.delegate, units = 1n, body = '' } = options;
  const sessionId = world.node.sessionId(start, service);
  const relays = paths.map((path) => {
    const headers = ['cookie', 'authorization', 'host', 'x-kept', 'X-HTTP-Method-Override', 'X_Backend_Key'].map(
      (name) => ({ name, value: 'client' }),
    );
    const request: HttpRequest = { method: options.method ?? 'POST', path, headers, body: Buffer.from(body) };
    return { computeUnits: units, nonce: options.nonce ?? randomBytes(16), payload: encodeHttpRequest(request) };
  });
  const own = { servicer: servicer.key.address, signer: signer.publicKey };
  const metas = encodeMetas({ ...own, relays }, sessionId);
  const { signature } = signBatch('request', (options.signed ?? signer).seed, metas);
  const about = { id: 7n, application: world.node.application.address, service, sessionHeight: BigInt(start) };
  return encodeRelayBatch({ ...about, ...own, signature, relays, ...options.change });
}

const send = (batch: Uint8Array) => postBatch(servicer, batch);

/** Sends new batches until one has the status: the servicer has seen what the test changed at the node. */
function sendUntil(status: number, options: Partial<BatchOptions> = {}) {
  return until(`status ${status}`, async () => {
    const found = await send(batchOf(options));
    return found.status === status && found;
  });
}

async function codesOf(options: Partial<BatchOptions>): Promise<number[]> {
  return (await send(batchOf(options))).codes;
}

test('relays signed by the application or its gateway are served in one batch, and all are logged', async () => {
  const { status, answers } = await send(batchOf({ paths: ['/', '/missing'] }));
  assert.equal(status, 200);
  const [first, second] = answers.map(({ payload }) => decodeHttpResponse(payload));
  assert.deepEqual([first?.status, second?.status], [200, 404], 'an error of the service is an answer');
  const seen = JSON.parse(Buffer.from(first!.body).toString());
  assert.deepEqual([seen.cookie, seen.authorization, seen['x-kept']], [undefined, 'secret', 'client']);
  assert.notEqual(seen.host, 'client');
  assert.deepEqual(
    [seen['x-http-method-override'], seen.x_backend_key, seen['x-backend-key']],
    [undefined, undefined, 'secret'],
  );
  assert.deepEqual(await codesOf({ signer: world.node.application }), [ANSWER.SERVED]);
  const [name] = readdirSync(servicer.logs).filter((one) => one.startsWith('20-0021-'));
  const log = await RelayLog.reopen(join(servicer.logs, name!));
  log.close();
  assert.deepEqual([log.relays, log.units], [3, 3n]);
});

test("relays are refused while the node's latest block is older than max_chain_age_ms", async () => {
  world.node.ageMs = 700_000;
  servicer = await world.servicer(1, await world.backend(backend), { max_chain_age_ms: 600_000 });
  assert.equal((await send(batchOf())).refusal, 'RELAY_NODE_BEHIND');
  world.node.ageMs = 500_000;
  world.node.height++;
  await sendUntil(200);
});

test('each batch validation failure has its own status and code', async () => {
  const unknown = testKey(99);
  const { node } = world;
  const cases: [number, string, Uint8Array][] = [
    [413, 'RELAY_TOO_LARGE', Buffer.alloc(30_000)],
    [400, 'RELAY_MALFORMED', Buffer.from('{}')],
    [400, 'RELAY_MALFORMED', batchOf({ change: { relays: [] } })],
    [421, 'RELAY_WRONG_SERVICER', batchOf({ change: { servicer: unknown.address } })],
    [404, 'RELAY_SERVICE_UNKNOWN', batchOf({ service: '0077' })],
    [409, 'RELAY_SESSION_UNKNOWN', batchOf({ start: 30 })],
    [409, 'RELAY_SESSION_UNKNOWN', batchOf({ start: 23 })],
    [410, 'RELAY_SESSION_OVER', batchOf({ start: 10 })],
    [403, 'RELAY_APPLICATION_UNKNOWN', batchOf({ change: { application: unknown.address } })],
    [403, 'RELAY_SIGNER_UNKNOWN', batchOf({ signer: unknown })],
    [403, 'RELAY_SIGNATURE_INVALID', batchOf({ signed: unknown })],
  ];
  for (const [status, code, body] of cases) {
    const found = await send(body);
    assert.deepEqual([found.status, found.refusal], [status, code]);
  }
  node.ageMs = 7_200_000;
  node.height++;
  assert.equal((await sendUntil(503)).refusal, 'RELAY_NODE_BEHIND');
  node.ageMs = 0;
  node.height++;
  await sendUntil(200);
  assert.equal((await fetch(`${servicer.url}/elsewhere`)).status, 404);
});

test('each relay rejection has its own code, and does not affect other relays in the batch', async () => {
  assert.deepEqual(await codesOf({ paths: ['/', '/slow', '/huge', '/cut'] }), [
    ANSWER.SERVED,
    ANSWER.BACKEND_TIMEOUT,
    ANSWER.ANSWER_TOO_LARGE,
    ANSWER.BACKEND_TIMEOUT,
  ]);
  const nonce = randomBytes(16);
  assert.deepEqual(await codesOf({ nonce }), [ANSWER.SERVED]);
  assert.deepEqual(await codesOf({ nonce }), [ANSWER.REPEATED]);
  const body = '[{"id":1},{"id":2}]';
  assert.deepEqual(await codesOf({ body }), [ANSWER.UNITS_TOO_LOW]);
  assert.deepEqual(await codesOf({ body, units: 2n }), [ANSWER.SERVED]);
  const codes = await codesOf({ paths: Array.from({ length: 6 }, () => '/') });
  assert.deepEqual(codes.sort(), [0, 0, 0, 0, ANSWER.BUSY, ANSWER.BUSY]);
});

test('a forbidden path or method never reaches the backend, and the rest of its batch is served', async () => {
  const { REQUEST_FORBIDDEN: forbidden } = ANSWER;
  const paths = ['/../admin', '/%2e%2e/admin', '/..\\admin', '//other.example/a'];
  assert.deepEqual(await codesOf({ paths }), [forbidden, forbidden, forbidden, ANSWER.SERVED]);
  for (const method of ['CONNECT', 'TRACE']) assert.deepEqual(await codesOf({ method }), [forbidden]);
  assert.deepEqual(reached, ['POST /other.example/a']);
});

test('heights without an open session cost no node query', async () => {
  const lookups = () => world.node.queries.get('/v1/client/get_session');
  const before = lookups();
  for (const [status, height] of [
    [409, 10n ** 18n],
    [409, 21n],
    [409, 7n],
    [410, 0n],
  ] as const) {
    assert.equal((await send(batchOf({ change: { sessionHeight: height } }))).status, status);
  }
  assert.equal(lookups(), before);
});

test('unknown applications cause a bounded number of node queries, and do not lock out a real one', async () => {
  const lookups = () => world.node.queries.get('/v1/client/get_session') ?? 0;
  const [before, startMs] = [lookups(), performance.now()];
  const invented = Array.from({ length: 300 }, (_, i) => sha256(Buffer.from(`${i}`)).subarray(0, 20));
  const batch = decodeRelayBatch(batchOf());
  const answers = await Promise.all(invented.map((application) => send(encodeRelayBatch({ ...batch, application }))));
  assert.deepEqual(new Set(answers.map(({ status }) => status)), new Set([403]));
  // This session has not been looked up before.
  assert.equal((await send(batchOf({ service: '0098' }))).status, 200);
  const seconds = (performance.now() - startMs) / 1_000;
  assert.ok(lookups() - before <= 51 + 20 * seconds, `${lookups() - before} lookups in ${seconds} s`);
});

test('no relays are served beyond what the stake pays for', async () => {
  // A quarter of it, for one service and servicer, is worth two units of 42 uPOKT.
  world.node.stake = String(4 * 42 * 2);
  world.node.height = 35;
  const { codes } = await sendUntil(200, { start: 30, paths: ['/', '/', '/'] });
  assert.deepEqual(codes, [ANSWER.SERVED, ANSWER.SERVED, ANSWER.ALLOWANCE_SPENT]);
});

test('readiness is reported by service without naming a backend, and HEAD is answered like GET', async () => {
  const statusOf = async (path: string, method: string) => (await fetch(servicer.url + path, { method })).status;
  assert.deepEqual(await codesOf({ service: '0099' }), [ANSWER.BACKEND_DOWN]);
  for (const method of ['GET', 'HEAD']) {
    const paths = ['/v1/health', '/v1/ready', '/v1/ready/0021', '/v1/ready/0099', '/v1/ready/0077'];
    assert.deepEqual(await Promise.all(paths.map((path) => statusOf(path, method))), [200, 503, 200, 503, 503]);
  }
  const text = await (await fetch(`${servicer.url}/v1/ready`)).text();
  const backend = { state: 'down', cause: 'ECONNREFUSED', calls: 0, streams: 0 };
  assert.deepEqual(JSON.parse(text).services['0099'], { ready: false, backend });
  assert.doesNotMatch(text, /127\.0\.0\.1|secret/);
});

test('a WebSocket handshake on any path but that of relays is answered as an ordinary request', async () => {
  const [, response] = await once(new WebSocket(`${servicer.url}/v1/ready`), 'unexpected-response');
  assert.ok('services' in ((await json(response)) as object));
  response.socket?.destroy();
});
