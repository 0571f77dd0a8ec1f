import { keepShape } from '#wasm/keep-shape.ts';
import { type BlockLimits, BlockSpace, isHeavy } from '../ledger/block-space.ts';
import type { Entry, EntryStore } from './entry-store.ts';

/** The part of a contested block that each lane has. A lane always gets one transaction in, if it fits. */
const LANE_SHARE = 1 / 10;

/** More than a block can take of one sender. Entries with later turns go by age. */
const LAST_TURN = 2 ** 14;

const OPEN = 0;
const TAKEN = 1;
const SKIPPED = 2;

/** The mempool, as one selection sees it. */
interface Pending {
  readonly store: Pick<EntryStore, 'capacity' | 'lengthOf' | 'other'>;
  /** By entry. A sender's number is below the store's capacity. */
  readonly senders: Int32Array;
  /** By entry. */
  readonly weights: Uint32Array;
  /** Sets the funds for an entry aside. Returns false if it cannot be proposed. */
  reserve(entry: Entry): boolean;
}

/** Chooses the transactions of one proposal. It does not decide their order in the block. */
export class Selection {
  readonly #pending: Pending;
  readonly #space: BlockSpace;
  /** By entry. */
  readonly #states: Uint8Array;
  /** The part of the block that heavy transactions have, apart from those that go first. */
  #heavyShare = 0;

  constructor(pending: Pending, limits: BlockLimits) {
    this.#pending = pending;
    this.#space = new BlockSpace(limits);
    this.#states = new Uint8Array(pending.store.capacity);
    keepShape(this);
  }

  takenOf(entries: ArrayLike<Entry>): Entry[] {
    const taken: Entry[] = [];
    for (let at = 0; at < entries.length; at++) if (this.#has(entries[at]!)) taken.push(entries[at]!);
    return taken;
  }

  #has(entry: Entry): boolean {
    return this.#states[entry] === TAKEN;
  }

  /** Takes entries in order, up to the first for which the block is too full. Returns false if there is one. */
  takeAll(entries: readonly Entry[] | Int32Array): boolean {
    return entries.every((entry) => this.#offer(entry));
  }

  takeLane(entries: readonly Entry[]): void {
    const end = this.#space.fullness + LANE_SHARE;
    for (const entry of entries) {
      if (this.#space.fullness >= end || !this.#offer(entry)) return;
      if (this.#has(entry)) this.#heavyShare += this.#heavyShareOf(entry);
    }
  }

  /**
   * Gives half of the remaining space to the oldest entries, so that none waits for ever, and the other half to the
   * senders in turn, so that none waits for another's backlog. Heavy ones get half of each, and what nobody else needs.
   * @param entries oldest first
   */
  takeFairly(entries: Int32Array): void {
    this.#fill(entries, (1 + this.#space.fullness) / 2, 1 / 4);
    const turns = this.#inTurns(entries);
    this.#fill(turns, 1, 1 / 2);
    this.#fill(turns, 1, Number.POSITIVE_INFINITY);
  }

  /** A sender's later entries wait with the first that has no room. One heavy entry is exempt from `maxHeavyShare`. */
  #fill(entries: Int32Array, fullness: number, maxHeavyShare: number): void {
    const isWaiting = new Uint8Array(this.#states.length);
    const heavyBefore = this.#heavyShare;
    for (const entry of entries) {
      if (this.#space.fullness >= fullness) return;
      const sender = this.#pending.senders[entry]!;
      if (this.#states[entry] !== OPEN || isWaiting[sender] === 1) continue;
      const share = this.#heavyShareOf(entry);
      const isOverShare = share > 0 && this.#heavyShare > heavyBefore && this.#heavyShare + share > maxHeavyShare;
      if (isOverShare || !this.#offer(entry)) isWaiting[sender] = 1;
      else if (this.#has(entry)) this.#heavyShare += share;
    }
  }

  /** The entries by their sender's weight up to and including them, and then by age. This is a counting sort. */
  #inTurns(entries: Int32Array): Int32Array {
    const { senders, weights } = this.#pending;
    const latestTurns = new Uint16Array(this.#states.length);
    const turns = new Uint16Array(entries.length);
    const starts = new Uint32Array(LAST_TURN + 2);
    for (let at = 0; at < entries.length; at++) {
      const sender = senders[entries[at]!]!;
      const turn = Math.min(LAST_TURN, latestTurns[sender]! + weights[entries[at]!]!);
      latestTurns[sender] = turn;
      turns[at] = turn;
      starts[turn + 1]!++;
    }
    for (let turn = 1; turn <= LAST_TURN; turn++) starts[turn]! += starts[turn - 1]!;
    const sorted = new Int32Array(entries.length);
    for (let at = 0; at < entries.length; at++) sorted[starts[turns[at]!]!++] = entries[at]!;
    return sorted;
  }

  #heavyShareOf(entry: Entry): number {
    const { store } = this.#pending;
    const other = store.other(entry);
    return isHeavy(other) ? this.#space.shareOf(store.lengthOf(entry), other) : 0;
  }

  /** Takes or skips an entry. Returns false, and leaves it open, if the block is too full for it. */
  #offer(entry: Entry): boolean {
    const { store } = this.#pending;
    const length = store.lengthOf(entry);
    const other = store.other(entry);
    const fit = this.#space.fit(length, other);
    if (fit === 'full') return false;
    this.#states[entry] = fit === 'fits' && this.#pending.reserve(entry) ? TAKEN : SKIPPED;
    if (this.#has(entry)) this.#space.take(length, other);
    return true;
  }
}
