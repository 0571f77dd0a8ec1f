import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { parseHash } from '../../core/rpc/block-number.ts';

const MAX_HASHES = 4_096;
/** How long after a move the new backend may report transactions that the previous one has reported. */
const OVERLAP_MS = 10_000;

/** The pending transactions that a subscription has delivered. It recognizes those that a move repeats. */
export class RecentTransactions {
  readonly #hashes = new BoundedMap<string, true>(MAX_HASHES);
  #movedMs = Number.NEGATIVE_INFINITY;
  #eventMs = Number.NEGATIVE_INFINITY;

  noteMove(nowMs: number): void {
    this.#movedMs = nowMs;
  }

  /** True if the current socket has sent transactions, and then none for this long. */
  isSilent(nowMs: number, limitMs: number): boolean {
    return this.#eventMs >= this.#movedMs && this.#hashes.size > 0 && nowMs - this.#eventMs >= limitMs;
  }

  /** @param event a transaction or its hash */
  isRepeat(event: unknown, nowMs: number): boolean {
    const hash = parseHash(isObject(event) ? event.hash : event);
    if (hash === null) return false;
    this.#eventMs = nowMs;
    if (this.#hashes.has(hash)) return nowMs - this.#movedMs < OVERLAP_MS;
    this.#hashes.set(hash, true);
    return false;
  }
}
