import { leafSignature, type SignedBatch, signBatch, unverifiedBatch } from '#chain/relays/batch-signature.ts';
import { encodeCountedRelay } from '#chain/relays/counted-relay.ts';
import { encodeRelayBatch, NONCE_BYTES } from '#chain/relays/relay.ts';
import { encodeMetas, sha256Each } from '#chain/relays/relay-leaves.ts';
import type { Random } from '#runtime/random.ts';
import { SignatureBatcher } from '#wasm/ed25519/signature-batcher.ts';
import type { PendingRelay } from './pending-relay.ts';

/** Random bytes are drawn for this many nonces at a time, because each draw has a fixed cost of some microseconds. */
const POOLED_NONCES = 256;

export interface SignedRelay {
  readonly pending: PendingRelay;
  /** The canonical RelayMeta. */
  readonly meta: Uint8Array;
  /** SHA-256 of `meta`. */
  readonly hash: Uint8Array;
  readonly batch: SignedBatch;
  /** The relay's position in its batch. */
  readonly index: number;
}

/** Answers whose signature is valid. */
export interface VerifiedAnswers {
  /** The canonical RelayResults. */
  readonly results: readonly Uint8Array[];
  readonly batch: SignedBatch;
}

/** Signs batches of relays, and verifies the signatures of their answers. */
export class RelaySigner {
  readonly #random: Random;
  readonly #signatures = new SignatureBatcher();
  #nonces: Uint8Array = new Uint8Array();

  constructor(random: Random) {
    this.#random = random;
  }

  /** @param pending 1 to MAX_RELAYS relays with the same route. @returns them, and the encoded RelayBatch */
  sign(id: number, pending: readonly PendingRelay[]): { relays: SignedRelay[]; bytes: Uint8Array } {
    const { session, service, servicer, signer } = pending[0]!.route;
    const relays = pending.map(({ payload, units }) => ({ computeUnits: units, nonce: this.#nextNonce(), payload }));
    const metas = encodeMetas({ servicer: servicer.address, signer: signer.publicKey, relays }, session.session_id);
    const batch = signBatch('request', signer.seed, metas);
    const bytes = encodeRelayBatch({
      id: BigInt(id),
      application: session.application.address,
      service,
      sessionHeight: session.session_height,
      servicer: servicer.address,
      signer: signer.publicKey,
      signature: batch.signature,
      relays,
    });
    return {
      relays: sha256Each(metas).map((hash, index) => ({
        pending: pending[index]!,
        meta: metas[index]!,
        hash,
        batch,
        index,
      })),
      bytes,
    };
  }

  /** Null if the signature is invalid. The signatures of all servicers that arrive in one turn are verified at once. */
  async verify(
    publicKey: Uint8Array,
    results: readonly Uint8Array[],
    signature: Uint8Array,
  ): Promise<VerifiedAnswers | null> {
    const { batch, signed } = unverifiedBatch('response', publicKey, results, signature);
    return (await this.#signatures.isValid(signed)) ? { results, batch } : null;
  }

  #nextNonce(): Uint8Array {
    if (this.#nonces.length === 0) this.#nonces = this.#random.bytes(POOLED_NONCES * NONCE_BYTES);
    const nonce = this.#nonces.subarray(0, NONCE_BYTES);
    this.#nonces = this.#nonces.subarray(NONCE_BYTES);
    return nonce;
  }
}

/** The encoded CountedRelay, if the relay's sender wants it. @param position of the relay's answer in `answers` */
export function recordOf(relay: SignedRelay, answers: VerifiedAnswers, position: number): Uint8Array | undefined {
  if (!relay.pending.wantsRecord) return undefined;
  return encodeCountedRelay({
    meta: relay.meta,
    request: leafSignature(relay.batch, relay.index),
    result: answers.results[position]!,
    response: leafSignature(answers.batch, position),
  });
}
