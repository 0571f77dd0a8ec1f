import type { MessageShape } from '@bufbuild/protobuf';
import { CodedError } from '#runtime/errors.ts';
import type { verify } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { addressOf } from '../encoding/address.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../encoding/canonical.ts';
import { compareBytes, equalBytes } from '../encoding/hex.ts';
import { SIGNATURE_BYTES } from '../encoding/sizes.ts';
import { CountedRelaySchema, type BatchSignature as WireSignature } from '../gen/relay_pb.ts';
import { type BatchSignature, verifyLeaf } from './batch-signature.ts';
import { ANSWER, decodeRelayMeta, decodeRelayResult, MAX_RELAYS, type RelayMeta } from './relay.ts';

/** Two batches of MAX_RELAYS have paths of eight digests each: some 900 bytes. */
export const MAX_RECORD_BYTES = 1_024;

const RECORD = defineFormat(CountedRelaySchema, 'record of a relay', 'RELAY', MAX_RECORD_BYTES);

/** Proof that a relay was requested and answered. It does not contain the payloads. */
export interface CountedRelay {
  /** Canonical RelayMeta. */
  readonly meta: Uint8Array;
  readonly request: BatchSignature;
  /** Canonical RelayResult. */
  readonly result: Uint8Array;
  readonly response: BatchSignature;
}

/** The values, from the claimed session, that a record must match. */
export interface RecordTerms {
  readonly sessionId: Uint8Array;
  /** Public key of the servicer. */
  readonly servicer: Uint8Array;
  /** The addresses of the application and of its gateways at the start of the session. */
  readonly signers: readonly Uint8Array[];
  /** Lowest price of a relay of the service. */
  readonly minUnits: bigint;
  /** 32 bytes; a relay counts where its digest is below. Null: all count. */
  readonly target: Uint8Array | null;
  /** Of servicer and session, from its VRF; empty where all relays count. */
  readonly secret: Uint8Array;
}

export interface VerifiedRecord {
  /** Key of the record in the trie of its claim. */
  readonly digest: Uint8Array;
  /** Its weight there. */
  readonly computeUnits: bigint;
}

export function encodeCountedRelay(record: CountedRelay): Uint8Array {
  return encodeCanonical(CountedRelaySchema, record as unknown as MessageShape<typeof CountedRelaySchema>);
}

/** @throws RELAY_MALFORMED, RELAY_NOT_CANONICAL, RELAY_TOO_LARGE */
export function decodeCountedRelay(bytes: Uint8Array): CountedRelay {
  const { meta, request, result, response } = decodeCanonical(RECORD, bytes);
  return { meta, request: readSignature('request', request), result, response: readSignature('response', response) };
}

/**
 * The digest that decides whether a relay counts, and its key in the claim's trie. It covers only the request, so a
 * signed request yields at most one leaf, and includes the secret, so neither side can grind for a relay that counts.
 */
export function relayDigest(secret: Uint8Array, requestHash: Uint8Array): Uint8Array {
  return sha256(Buffer.concat([secret, requestHash]));
}

/**
 * Verifies a record in isolation. The caller checks that it is the selected leaf of the claim.
 * @param isValid verifies a signature. A caller may collect them instead, and use the result once they are verified
 * @throws RELAY_RECORD_INVALID, RELAY_MALFORMED, RELAY_NOT_CANONICAL, RELAY_TOO_LARGE
 */
export function verifyRecord(bytes: Uint8Array, terms: RecordTerms, isValid?: typeof verify): VerifiedRecord {
  const record = decodeCountedRelay(bytes);
  const meta = decodeRelayMeta(record.meta);
  const result = decodeRelayResult(record.result);
  const requestHash = sha256(record.meta);
  requireThat(result.code === ANSWER.SERVED, 'the relay was refused');
  requireThat(equalBytes(result.requestHash, requestHash), 'the response belongs to another relay');
  requireTerms(meta, terms);
  const digest = relayDigest(terms.secret, requestHash);
  requireThat(
    terms.target === null || compareBytes(digest, terms.target) < 0,
    'the relay does not count: its digest is not below the target',
  );
  // The expensive checks come last.
  requireThat(
    verifyLeaf('request', meta.signer, record.meta, record.request, isValid),
    'the signature of the relay is invalid',
  );
  requireThat(
    verifyLeaf('response', terms.servicer, record.result, record.response, isValid),
    'the signature of the response is invalid',
  );
  return { digest, computeUnits: meta.computeUnits };
}

function requireTerms(meta: RelayMeta, { sessionId, servicer, signers, minUnits }: RecordTerms): void {
  requireThat(equalBytes(meta.sessionId, sessionId), 'the relay belongs to another session');
  requireThat(equalBytes(meta.servicer, addressOf(servicer)), 'the relay is for another servicer');
  const signer = addressOf(meta.signer);
  requireThat(
    signers.some((one) => equalBytes(one, signer)),
    'neither the application nor one of its gateways signed the relay',
  );
  requireThat(meta.computeUnits >= minUnits, 'the relay has fewer compute units than the service requires');
}

function requireThat(ok: boolean, problem: string): void {
  if (!ok) throw new CodedError('RELAY_RECORD_INVALID', `invalid relay record: ${problem}`, { problem });
}

function readSignature(field: string, wire: WireSignature | undefined): BatchSignature {
  ensure(wire !== undefined, 'RELAY', field, 'is missing');
  const { signature, index, size, path } = wire;
  ensure(signature.length === SIGNATURE_BYTES, 'RELAY', field, `must have a signature of ${SIGNATURE_BYTES} bytes`);
  ensure(size >= 1 && size <= MAX_RELAYS && index < size, 'RELAY', field, `must cover 1 to ${MAX_RELAYS} relays`);
  return { signature, index, size, path };
}
