import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_COMPUTE_UNITS } from '../pricing/price.ts';
import {
  ANSWER,
  decodeHttpRequest,
  decodeHttpResponse,
  decodeRelayAnswers,
  decodeRelayBatch,
  encodeHttpRequest,
  encodeHttpResponse,
  encodeRelayAnswers,
  encodeRelayBatch,
  type HttpRequest,
  MAX_RELAYS,
  type RelayBatch,
} from './relay.ts';

const bytes = (length: number, value = 7): Uint8Array => new Uint8Array(length).fill(value);
const relay = { computeUnits: 1n, nonce: bytes(16), payload: bytes(5) };
const BATCH: RelayBatch = {
  id: 1n,
  application: bytes(20),
  service: '0001',
  sessionHeight: 0n,
  servicer: bytes(20),
  signer: bytes(32),
  signature: bytes(64),
  relays: [relay],
};
const REQUEST: HttpRequest = {
  method: 'POST',
  path: '/a?b=c',
  headers: [{ name: 'content-type', value: 'application/json' }],
  body: bytes(100_000),
};

/** Strips the type names that a decoder adds. */
const plain = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (key, one) => (key === '$typeName' ? undefined : (one?.toString?.() ?? one))));

test('payloads of any size round-trip unchanged', () => {
  const full = { ...BATCH, relays: Array.from({ length: MAX_RELAYS }, () => ({ ...relay, payload: bytes(1_000) })) };
  for (const batch of [BATCH, full]) {
    const read = decodeRelayBatch(encodeRelayBatch(batch));
    assert.deepEqual(read.relays.map(plain), batch.relays.map(plain));
    assert.deepEqual([read.service, read.signer], [batch.service, batch.signer]);
  }
  const { method, path, headers, body } = decodeHttpRequest(encodeHttpRequest(REQUEST));
  assert.deepEqual([method, path, plain(headers), body], ['POST', '/a?b=c', plain(REQUEST.headers), REQUEST.body]);
  const answers = [{ index: 0, code: ANSWER.SERVED, payload: encodeHttpResponse({ status: 404, headers: [], body }) }];
  const read = decodeRelayAnswers(encodeRelayAnswers({ id: 1n, signature: bytes(64), answers, error: '' }));
  assert.deepEqual(decodeHttpResponse(read.answers[0]!.payload).body, body);
  const refused = encodeRelayAnswers({ id: 1n, signature: new Uint8Array(), answers: [], error: 'RELAY_NODE_BEHIND' });
  assert.equal(decodeRelayAnswers(refused).error, 'RELAY_NODE_BEHIND');
});

test('a batch with a malformed field is rejected', () => {
  const wrong: Partial<RelayBatch>[] = [
    { application: bytes(19) },
    { service: '001' },
    { servicer: bytes(0) },
    { signer: bytes(33) },
    { signature: bytes(63) },
    { relays: [] },
    { relays: Array.from({ length: MAX_RELAYS + 1 }, () => relay) },
    { relays: [{ ...relay, computeUnits: 0n }] },
    { relays: [{ ...relay, computeUnits: MAX_COMPUTE_UNITS + 1n }] },
    { relays: [{ ...relay, nonce: bytes(15) }] },
  ];
  for (const change of wrong) {
    const encoded = encodeRelayBatch({ ...BATCH, ...change });
    assert.throws(() => decodeRelayBatch(encoded), { code: 'RELAY_MALFORMED' }, Object.keys(change)[0]);
  }
  assert.throws(() => decodeRelayBatch(Buffer.from('{"jsonrpc":"2.0"}')), { code: 'RELAY_MALFORMED' });
});

test('a message of very many tiny fields is rejected before it is decoded', () => {
  const headers = Array.from({ length: 5_000 }, () => ({ name: 'a', value: '' }));
  const tooMany = { code: 'RELAY_MALFORMED', message: /at most 2048 fields/ };
  assert.throws(() => decodeHttpRequest(encodeHttpRequest({ ...REQUEST, headers })), tooMany);
  assert.throws(() => decodeHttpResponse(encodeHttpResponse({ status: 200, headers, body: bytes(0) })), tooMany);
  const emptyFields = new Uint8Array(1_000_000).map((_, i) => (i % 2 === 0 ? 0x1a : 0));
  assert.throws(() => decodeRelayAnswers(emptyFields), tooMany);
  assert.throws(() => decodeRelayBatch(emptyFields), tooMany);
  const body = new Uint8Array(100_000);
  assert.equal(decodeHttpRequest(encodeHttpRequest({ ...REQUEST, body })).body.length, body.length);
});

test('a malformed HTTP request, or one that would smuggle a second request, is rejected', () => {
  const wrong: Partial<HttpRequest>[] = [
    { method: 'GET / HTTP/1.1\r\n' },
    { method: '' },
    { path: 'http://elsewhere/' },
    { path: '/a b' },
    { path: '/a\r\nx: y' },
    { headers: [{ name: 'a b', value: '' }] },
    { headers: [{ name: 'a', value: 'b\r\nc: d' }] },
  ];
  for (const change of wrong) {
    const encoded = encodeHttpRequest({ ...REQUEST, ...change });
    assert.throws(() => decodeHttpRequest(encoded), { code: 'RELAY_MALFORMED' }, JSON.stringify(change));
  }
  const answer = encodeHttpResponse({ status: 99, headers: [], body: bytes(0) });
  assert.throws(() => decodeHttpResponse(answer), { code: 'RELAY_MALFORMED' });
});
