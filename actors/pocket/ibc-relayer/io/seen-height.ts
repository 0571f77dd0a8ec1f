import { CodedError } from '#runtime/errors.ts';

/** A height that no node has shown again for this long was false, or was rolled back. */
const LIFETIME_MS = 300_000;

/**
 * The greatest height that a chain's nodes have shown. An older response would show paid work as undone, or a client
 * without its latest consensus state, so it is refused.
 */
export class SeenHeight {
  #height = 0n;
  #atMs = 0;

  /** Read it before a request is sent, so that later responses do not make that one look old. */
  get height(): bigint {
    return performance.now() - this.#atMs < LIFETIME_MS ? this.#height : 0n;
  }

  record(height: bigint): void {
    if (height < this.height) return;
    this.#height = height;
    this.#atMs = performance.now();
  }

  forget(): void {
    this.#height = 0n;
  }
}

/** @throws NODE_BEHIND */
export function requireHeight(height: bigint, seen: bigint): void {
  if (height >= seen) return;
  const problem = `The node is at height ${height}, but the relayer has seen height ${seen}`;
  throw new CodedError('NODE_BEHIND', `${problem}. If that goes on, add fallback_urls.`);
}
