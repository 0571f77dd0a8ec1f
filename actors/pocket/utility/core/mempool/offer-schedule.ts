import { ABSENT, fitted } from '#wasm/key-table.ts';
import { getOffence, ibcBytesOf, type PreparedTransaction } from '../ledger/prepared-transaction.ts';
import type { Entry } from './entry-store.ts';

/** Blocks with room before the first repeat, doubled for each later one. Gossip needs one or two to reach a leader. */
const FIRST_WAIT_BLOCKS = 3;
/** The longest wait is 24 blocks, so that a transaction with a short validity gets several attempts. */
const MAX_DOUBLINGS = 3;
/** A full block counts as this share of a block with room, so that an always full chain strands nothing. */
const FULL_BLOCK = 1 / 16;
/** Orders a connection after the offers before it, without bringing any other offer noticeably closer. */
const INSTANT = 2 ** -16;

/** Proposers fill these in order of arrival, but independently of each other. */
const QUEUES = { ordinary: 0, ibc: 1, claims: 2, evidence: 3, governance: 4 } as const;
const QUEUE_COUNT = Object.keys(QUEUES).length;

/** `full` includes blocks that are at least half full. */
export type BlockLoad = 'empty' | 'has_room' | 'full';

/**
 * Decides when a pending transaction is gossiped again. Time is counted in blocks that had room. A transaction is not
 * overdue while blocks take earlier arrivals of its queue, because it is then only waiting for its turn.
 */
export class OfferSchedule {
  /** The number of blocks with room so far. */
  #now = 0;
  #arrivals = 0;
  /** When a peer last connected. Everything that was offered before is due. */
  #connectedAt = 0;
  /** The latest arrival that was ever repeated. */
  #lastRepeated = -1;
  #isLastBlockFull = false;
  /** By entry: its number in order of arrival, its queue, the time of its last offer, and its doublings of the wait. */
  #arrival = new Float64Array();
  #queue = new Uint8Array();
  #offeredAt = new Float64Array();
  #doublings = new Uint8Array();
  /** By queue, the earliest arrival in the block that is being committed. */
  #earliest = noArrivals();
  /** The same for the last few blocks. */
  #recent: Float64Array[] = [];
  /** The times of the repeats from which the block that is being committed has a transaction. */
  readonly #successful = new Set<number>();

  /** The number of transactions that have arrived. */
  get arrivals(): number {
    return this.#arrivals;
  }

  get isLastBlockFull(): boolean {
    return this.#isLastBlockFull;
  }

  arrivalOf(entry: Entry): number {
    return this.#arrival[entry]!;
  }

  grow(capacity: number): void {
    this.#arrival = fitted(this.#arrival, capacity);
    this.#queue = fitted(this.#queue, capacity);
    this.#offeredAt = fitted(this.#offeredAt, capacity);
    this.#doublings = fitted(this.#doublings, capacity);
  }

  /** Admission counts as the first offer. @param other null for a plain transfer */
  onAdded(entry: Entry, other: PreparedTransaction | null, isGovernance = false): void {
    this.#arrival[entry] = this.#arrivals++;
    this.#queue[entry] = isGovernance ? QUEUES.governance : queueOf(other);
    this.#offeredAt[entry] = this.#now;
    this.#doublings[entry] = 0;
  }

  /** Call `onBlock` after the last one of a block. */
  onCommitted(entry: Entry): void {
    const queue = this.#queue[entry]!;
    if (this.#arrival[entry]! < this.#earliest[queue]!) this.#earliest[queue] = this.#arrival[entry]!;
    if (this.#doublings[entry]! > 0) this.#successful.add(this.#offeredAt[entry]!);
  }

  /** @param isLive false for a block that is fetched to catch up: it is older than the pending transactions */
  onBlock(load: BlockLoad, isLive: boolean): void {
    this.#isLastBlockFull = load === 'full';
    if (isLive) this.#now += this.#isLastBlockFull ? FULL_BLOCK : 1;
    // The leader of an empty block had no queue.
    this.#recent = load === 'empty' ? [] : [...this.#recent, this.#earliest].slice(-FIRST_WAIT_BLOCKS);
    this.#earliest = noArrivals();
    if (this.#successful.size === 0) return;
    // The validators took a part of a repeat, so they had no room for the rest. It does not back off.
    for (let entry = 0; entry < this.#doublings.length; entry++) {
      if (this.#successful.has(this.#offeredAt[entry]!)) this.#doublings[entry] = 0;
    }
    this.#successful.clear();
  }

  /** The new peer has missed all offers. That does not matter while blocks are full. */
  onPeerConnected(): void {
    if (this.#isLastBlockFull) return;
    this.#now += INSTANT;
    this.#connectedAt = this.#now;
  }

  /** No block comes, so nothing is waiting for room or for its turn. A validator may have lost the offers. */
  onIdle(): void {
    this.#recent = [];
    this.#isLastBlockFull = false;
    this.onPeerConnected();
  }

  resetBackoff(entry: Entry): void {
    this.#doublings[entry] = 0;
  }

  /** False if at most evidence, governance and claims are due, so a busy node need not scan its mempool. */
  mayBeDue(oldest: Entry): boolean {
    if (oldest === ABSENT) return false;
    const offeredAt = this.#offeredAt[oldest]!;
    const isRepeated = this.#arrival[oldest]! <= this.#lastRepeated;
    return isRepeated || offeredAt < this.#connectedAt || this.#now - offeredAt >= FIRST_WAIT_BLOCKS;
  }

  isDue(entry: Entry): boolean {
    const offeredAt = this.#offeredAt[entry]!;
    // Evidence, governance and claims go first in a block, so a full block had room for them too.
    const goesFirst = this.#goesFirst(entry);
    const block = goesFirst && this.#isLastBlockFull ? FULL_BLOCK : 1;
    const waitBlocks = (FIRST_WAIT_BLOCKS << this.#doublings[entry]!) * block;
    return (offeredAt < this.#connectedAt || this.#now - offeredAt >= waitBlocks) && !this.isQueued(entry);
  }

  #goesFirst(entry: Entry): boolean {
    return this.#queue[entry] !== QUEUES.ordinary && this.#queue[entry] !== QUEUES.ibc;
  }

  /** True if a recent block has an earlier arrival of the same queue. */
  isQueued(entry: Entry): boolean {
    for (const earliest of this.#recent) if (earliest[this.#queue[entry]!]! < this.#arrival[entry]!) return true;
    return false;
  }

  /**
   * Records an offer of as many of these entries as `fits` allows, and returns them. After those that go first in a
   * block come those that have waited longest, so a backlog of any size is offered in turn.
   */
  offer(due: readonly Entry[], fits: (entry: Entry) => boolean): Entry[] {
    const offered: Entry[] = [];
    const rankOf = (entry: Entry): number => (this.#goesFirst(entry) ? 0 : 1);
    this.#now += INSTANT;
    for (const entry of due.toSorted((a, b) => rankOf(a) - rankOf(b) || this.#offeredAt[a]! - this.#offeredAt[b]!)) {
      if (!fits(entry)) break;
      this.#offeredAt[entry] = this.#now;
      this.#doublings[entry] = Math.min(MAX_DOUBLINGS, this.#doublings[entry]! + 1);
      this.#lastRepeated = Math.max(this.#lastRepeated, this.#arrival[entry]!);
      offered.push(entry);
    }
    // A transaction may depend on an earlier one.
    return offered.sort((a, b) => this.#arrival[a]! - this.#arrival[b]!);
  }
}

function noArrivals(): Float64Array {
  return new Float64Array(QUEUE_COUNT).fill(Number.POSITIVE_INFINITY);
}

function queueOf(other: PreparedTransaction | null): number {
  if (other === null) return QUEUES.ordinary;
  if (other.claim !== null) return QUEUES.claims;
  if (getOffence(other) !== null) return QUEUES.evidence;
  return ibcBytesOf(other) > 0 ? QUEUES.ibc : QUEUES.ordinary;
}
