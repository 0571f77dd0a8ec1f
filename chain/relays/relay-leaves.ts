import { hashMany } from '#wasm/hash/hash-many.ts';
import { HASH_BYTES } from '../encoding/sizes.ts';
import { encodeRelayMeta, type RelayBatch } from './relay.ts';

/** The encoded RelayMeta of each relay. The batch's signature covers these. */
export function encodeMetas(
  { servicer, signer, relays }: Pick<RelayBatch, 'servicer' | 'signer' | 'relays'>,
  sessionId: Uint8Array,
): Uint8Array[] {
  const payloadHashes = sha256Each(relays.map(({ payload }) => payload));
  return relays.map(({ computeUnits, nonce }, i) =>
    encodeRelayMeta({ sessionId, servicer, signer, computeUnits, payloadHash: payloadHashes[i]!, nonce }),
  );
}

/** The SHA-256 digest of each message. */
export function sha256Each(messages: readonly Uint8Array[]): Uint8Array[] {
  const digests = hashMany('sha256', messages);
  return messages.map((_, i) => digests.subarray(i * HASH_BYTES, (i + 1) * HASH_BYTES));
}
