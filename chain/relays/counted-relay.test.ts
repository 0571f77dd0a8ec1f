import assert from 'node:assert/strict';
import { test } from 'node:test';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { addressOf } from '../encoding/address.ts';
import { type BatchSide, leafSignature, signBatch, verifyBatch } from './batch-signature.ts';
import {
  type CountedRelay,
  decodeCountedRelay,
  encodeCountedRelay,
  MAX_RECORD_BYTES,
  type RecordTerms,
  verifyRecord,
} from './counted-relay.ts';
import { encodeRelayMeta, encodeRelayResult, MAX_RELAYS, type RelayMeta, type RelayResult } from './relay.ts';

const GATEWAY = new Uint8Array(32).fill(1);
const SERVICER = new Uint8Array(32).fill(2);
const signer = publicKeyOf(GATEWAY);
const servicer = publicKeyOf(SERVICER);
const sessionId = new Uint8Array(32).fill(3);
const TERMS: RecordTerms = {
  sessionId,
  servicer,
  signers: [new Uint8Array(20), addressOf(signer)],
  minUnits: 5n,
  target: null,
  secret: new Uint8Array(),
};

const META: RelayMeta = {
  sessionId,
  servicer: addressOf(servicer),
  signer,
  computeUnits: 5n,
  payloadHash: new Uint8Array(32).fill(4),
  nonce: new Uint8Array(16).fill(5),
};

/** The record of a relay in a batch of `size`, with changes to what is signed. */
function record(meta: Partial<RelayMeta> = {}, result: Partial<RelayResult> = {}, size = 1): CountedRelay {
  const metas = Array.from({ length: size }, (_, i) =>
    encodeRelayMeta({ ...META, nonce: new Uint8Array(16).fill(i), ...meta }),
  );
  const results = metas.map((bytes) =>
    encodeRelayResult({ requestHash: sha256(bytes), code: 0, payloadHash: new Uint8Array(32).fill(6), ...result }),
  );
  const proof = (side: BatchSide, seed: Uint8Array, leaves: Uint8Array[]) =>
    leafSignature(signBatch(side, seed, leaves), size - 1);
  return {
    meta: metas.at(-1)!,
    request: proof('request', GATEWAY, metas),
    result: results.at(-1)!,
    response: proof('response', SERVICER, results),
  };
}

test('a record from a maximum-size batch proves its relay', () => {
  const bytes = encodeCountedRelay(record({}, {}, MAX_RELAYS));
  assert.ok(bytes.length <= MAX_RECORD_BYTES);
  assert.equal(verifyRecord(bytes, TERMS).computeUnits, 5n);
});

test('a record that does not prove the claim is rejected, and the error names the mismatch', () => {
  const good = record();
  const foreign = record({}, {}, 2);
  const cases: [string, CountedRelay, Partial<RecordTerms>?][] = [
    ['was refused', record({}, { code: 5 })],
    ['another relay', record({}, { requestHash: new Uint8Array(32) })],
    ['another session', record({ sessionId: new Uint8Array(32).fill(9) })],
    ['another servicer', record({ servicer: new Uint8Array(20).fill(9) })],
    ['neither the application', good, { signers: [] }],
    ['fewer compute units', record({ computeUnits: 4n })],
    ['does not count', good, { target: new Uint8Array(32) }],
    ['signature of the relay', { ...good, request: foreign.request }],
    ['signature of the response', { ...good, response: foreign.response }],
    [
      'signature of the response',
      { ...good, response: leafSignature(signBatch('request', SERVICER, [good.result]), 0) },
    ],
  ];
  for (const [problem, one, terms] of cases) {
    const refusal = { code: 'RELAY_RECORD_INVALID', message: new RegExp(problem) };
    assert.throws(() => verifyRecord(encodeCountedRelay(one), { ...TERMS, ...terms }), refusal);
  }
});

test('malformed records are refused with their codes', () => {
  const good = record();
  const bytes = encodeCountedRelay(good);
  assert.deepEqual(decodeCountedRelay(bytes), good);
  const cases: [string, Uint8Array][] = [
    ['RELAY_MALFORMED', new Uint8Array()],
    ['RELAY_MALFORMED', bytes.slice(0, -1)],
    ['RELAY_MALFORMED', encodeCountedRelay({ ...good, request: { ...good.request, index: 1 } })],
    ['RELAY_MALFORMED', encodeCountedRelay({ ...good, meta: new Uint8Array(4) })],
    ['RELAY_NOT_CANONICAL', Buffer.concat([bytes, bytes])],
    ['RELAY_TOO_LARGE', new Uint8Array(MAX_RECORD_BYTES + 1)],
  ];
  for (const [code, one] of cases) assert.throws(() => verifyRecord(one, TERMS), { code }, code);
});

test('the signature of a batch covers every relay and their order', () => {
  const leaves = [1, 2, 3].map((i) => new Uint8Array(40).fill(i));
  const { signature } = signBatch('request', GATEWAY, leaves);
  assert.ok(verifyBatch('request', signer, leaves, signature));
  assert.equal(verifyBatch('request', signer, [...leaves].reverse(), signature), false);
  assert.equal(verifyBatch('request', signer, leaves.slice(1), signature), false);
  assert.equal(verifyBatch('response', signer, leaves, signature), false);
  assert.equal(verifyBatch('request', servicer, leaves, signature), false);
});
