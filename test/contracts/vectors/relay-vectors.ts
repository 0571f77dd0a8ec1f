import assert from 'node:assert/strict';
import { addressOf } from '#chain/encoding/address.ts';
import { compareBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { leafSignature, signBatch } from '#chain/relays/batch-signature.ts';
import { encodeCountedRelay, relayDigest, verifyRecord } from '#chain/relays/counted-relay.ts';
import { decodeHttpRequest, decodeHttpResponse, encodeRelayMeta, encodeRelayResult } from '#chain/relays/relay.ts';
import { proveRelaySecret, verifyRelaySecret } from '#chain/relays/relay-secret.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { Tally } from './tally.ts';

/** The file's own form; its `meta` explains the fields. Byte strings are hex. */
interface BatchVector {
  gateway_seed: string;
  servicer_seed: string;
  session_id: string;
  expected: {
    signer: string;
    servicer: string;
    request_root: string;
    request_signature: string;
    response_root: string;
    response_signature: string;
    session_proof: string;
    session_secret: string;
  };
  relays: {
    request_payload: string;
    response_payload: string;
    compute_units: number;
    nonce: string;
    expected: {
      meta: string;
      request_hash: string;
      request_path: string[];
      result: string;
      response_path: string[];
      digest: string;
      record: string;
    };
  }[];
}
interface CountingVector {
  session_secret: string;
  request_hash: string;
  target: string;
  expected: { digest: string; counts: boolean };
}
export interface RelayVectors {
  readonly batches: readonly BatchVector[];
  readonly counting: readonly CountingVector[];
}

export function isRelayVectors(content: object): content is RelayVectors {
  return 'batches' in content && 'counting' in content;
}

export function checkRelayVectors({ batches, counting }: RelayVectors, tally: Tally): void {
  for (const batch of batches) tally.check('batch of relays', batch.session_id, () => checkBatch(batch));
  for (const vector of counting) tally.check('counting', vector.request_hash, () => checkCounting(vector));
}

/** Checks every byte that both ends derive from a batch, and that the resulting records verify. */
function checkBatch({ gateway_seed, servicer_seed, session_id, relays, expected }: BatchVector): void {
  const gateway = fromHex(gateway_seed);
  const signer = publicKeyOf(gateway);
  const servicerKey = publicKeyOf(fromHex(servicer_seed));
  const servicer = addressOf(servicerKey);
  const sessionId = fromHex(session_id);
  assert.deepEqual([toHex(signer), toHex(servicer)], [expected.signer, expected.servicer]);
  const metas = relays.map((relay) => {
    const payload = fromHex(relay.request_payload);
    decodeHttpRequest(payload);
    const payloadHash = sha256(payload);
    const computeUnits = BigInt(relay.compute_units);
    return encodeRelayMeta({ sessionId, servicer, signer, computeUnits, payloadHash, nonce: fromHex(relay.nonce) });
  });
  const results = relays.map((relay, i) => {
    const payload = fromHex(relay.response_payload);
    decodeHttpResponse(payload);
    return encodeRelayResult({ requestHash: sha256(metas[i]!), code: 0, payloadHash: sha256(payload) });
  });
  const request = signBatch('request', gateway, metas);
  const response = signBatch('response', fromHex(servicer_seed), results);
  assert.equal(toHex(request.tree.at(-1)!), expected.request_root);
  assert.equal(toHex(request.signature), expected.request_signature);
  assert.equal(toHex(response.tree.at(-1)!), expected.response_root);
  assert.equal(toHex(response.signature), expected.response_signature);
  const secret = fromHex(expected.session_secret);
  assert.deepEqual(verifyRelaySecret(servicerKey, sessionId, fromHex(expected.session_proof)), secret);
  const own = proveRelaySecret(fromHex(servicer_seed), sessionId);
  assert.deepEqual([own.proof, own.secret].map(toHex), [expected.session_proof, expected.session_secret]);
  for (const [i, relay] of relays.entries()) {
    assert.equal(toHex(metas[i]!), relay.expected.meta);
    assert.equal(toHex(results[i]!), relay.expected.result);
    const shown = { request: leafSignature(request, i), response: leafSignature(response, i) };
    assert.deepEqual(shown.request.path.map(toHex), relay.expected.request_path);
    assert.deepEqual(shown.response.path.map(toHex), relay.expected.response_path);
    const record = encodeCountedRelay({ meta: metas[i]!, result: results[i]!, ...shown });
    assert.equal(toHex(record), relay.expected.record);
    const terms = {
      sessionId,
      servicer: servicerKey,
      signers: [addressOf(signer)],
      minUnits: 1n,
      target: null,
      secret,
    };
    const { digest, computeUnits } = verifyRecord(record, terms);
    assert.deepEqual([toHex(digest), computeUnits], [relay.expected.digest, BigInt(relay.compute_units)]);
  }
}

function checkCounting({ session_secret, request_hash, target, expected }: CountingVector): void {
  const digest = relayDigest(fromHex(session_secret), fromHex(request_hash));
  assert.equal(toHex(digest), expected.digest);
  assert.equal(compareBytes(digest, fromHex(target)) < 0, expected.counts);
}
