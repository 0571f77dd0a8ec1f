import { verifyAll } from '#wasm/ed25519/ed25519.ts';
import { LruMap } from '#wasm/lru.ts';
import { toHex } from '../encoding/hex.ts';

/** A height has up to three steps with votes, and a COMMIT vote can return two heights later. */
export const KEPT_STATEMENTS = 10;

export interface KeySignature {
  readonly publicKey: Uint8Array;
  readonly signature: Uint8Array;
}

/**
 * The valid vote signatures that an actor has seen last. A vote returns in a QC, and again in the next header's variant
 * of that QC. A signature counts as known only if its key, its signed bytes and all its own bytes are equal, so the
 * result is always that of a verification. A validator that signs many statements can only cause misses.
 */
export class VerifiedVotes {
  /** Signatures by signed bytes and by key, all in hex. Keys come from validator sets, which limits the inner maps. */
  readonly #statements = new LruMap<string, Map<string, string>>(KEPT_STATEMENTS);
  readonly #verifyAll: typeof verifyAll;

  constructor(verify = verifyAll) {
    this.#verifyAll = verify;
  }

  /** True if all are valid signatures of these bytes. Only the unknown ones are verified. */
  areValid(message: Uint8Array, votes: readonly KeySignature[]): boolean {
    const known = this.#statements.get(toHex(message));
    const unknown = known ? votes.filter((one) => known.get(toHex(one.publicKey)) !== toHex(one.signature)) : votes;
    if (unknown.length === 0) return true;
    if (!this.#verifyAll(unknown.map(({ publicKey, signature }) => ({ publicKey, message, signature })))) return false;
    this.add(message, unknown);
    return true;
  }

  /** Remembers signatures without verifying them. Only for those that the caller has made itself. */
  add(message: Uint8Array, votes: readonly KeySignature[]): void {
    const statement = toHex(message);
    const known = this.#statements.get(statement) ?? new Map<string, string>();
    for (const { publicKey, signature } of votes) known.set(toHex(publicKey), toHex(signature));
    this.#statements.set(statement, known);
  }
}
