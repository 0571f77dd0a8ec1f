import { addressOf } from '#chain/encoding/address.ts';
import { leafSignature, signBatch } from '#chain/relays/batch-signature.ts';
import { encodeCountedRelay } from '#chain/relays/counted-relay.ts';
import { encodeRelayMeta, encodeRelayResult } from '#chain/relays/relay.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';

export const [GATEWAY, SERVICER] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
const [signer, servicer] = [publicKeyOf(GATEWAY), publicKeyOf(SERVICER)];
export const SESSION_ID = new Uint8Array(32).fill(3);

/** Records of one batch; relay i costs i + 1 units. */
export function recordsOf(count: number, number: number, sessionId: Uint8Array = SESSION_ID): Uint8Array[] {
  const metas = Array.from({ length: count }, (_, i) =>
    encodeRelayMeta({
      sessionId,
      servicer: addressOf(servicer),
      signer,
      computeUnits: BigInt(i + 1),
      payloadHash: sha256(Uint8Array.of(i)),
      nonce: new Uint8Array(16).fill(number),
    }),
  );
  const results = metas.map((meta) =>
    encodeRelayResult({ requestHash: sha256(meta), code: 0, payloadHash: new Uint8Array(32) }),
  );
  const [request, response] = [signBatch('request', GATEWAY, metas), signBatch('response', SERVICER, results)];
  return metas.map((meta, i) =>
    encodeCountedRelay({
      meta,
      request: leafSignature(request, i),
      result: results[i]!,
      response: leafSignature(response, i),
    }),
  );
}
