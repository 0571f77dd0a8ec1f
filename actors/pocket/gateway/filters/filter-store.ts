import type { Account } from '../accounts/account.ts';
import type { Topic } from '../events/catch-up.ts';
import type { EventHistory } from '../events/core/event-history.ts';

/** A filter that is not polled for this long is dropped, as in geth. */
const IDLE_MS = 5 * 60_000;

/** The large criteria of all filters may take this share of `max_buffered_bytes`, and so may their undelivered events. */
const MEMORY_SHARE = 1 / 4;
/** Criteria up to this size are not counted, because `max_filters` bounds them. */
const SMALL_CRITERIA_BYTES = 2_048;

/** The gateway follows the chain for logs and blocks. Other filters live on one backend. */
export type Filter =
  | {
      readonly kind: 'chain';
      readonly topic: Topic;
      /** The memory of the topic. */
      readonly criteriaBytes: number;
      readonly history: EventHistory;
      /** The source text of the events that a poll has fetched, until a client has received them. */
      undelivered: readonly string[];
    }
  | {
      readonly kind: 'remote';
      readonly method: string;
      readonly wantsTransactions: boolean;
      servicer: string;
      id: string;
    };

/** A filter counts for one account. Every key of that account's application can use it, for the same service. */
export interface FilterOwner {
  readonly account: Account;
  readonly service: string;
}

interface Entry extends FilterOwner {
  readonly filter: Filter;
  readonly usedMs: number;
}

/** The filters of all clients, by id. */
export class FilterStore {
  /** In order of last use. */
  readonly #entries = new Map<string, Entry>();

  count(nowMs: number): number {
    this.expire(nowMs);
    return this.#entries.size;
  }

  /** Returns false if there is no room. @param capacity the limit for all accounts together */
  add(id: string, { account, service }: FilterOwner, filter: Filter, capacity: number, nowMs: number): boolean {
    const isFull = this.count(nowMs) >= capacity;
    if (account.isRevoked || !account.hasRoom('filters')) return false;
    if (isFull && !this.#evictFor(account)) return false;
    account.acquire('filters');
    this.#entries.set(id, { account, service, filter, usedMs: nowMs });
    return true;
  }

  hasRoomForCriteria(bytes: number, maxBufferedBytes: number): boolean {
    if (bytes <= SMALL_CRITERIA_BYTES) return true;
    let total = bytes;
    for (const { filter } of this.#entries.values())
      if (filter.kind === 'chain' && filter.criteriaBytes > SMALL_CRITERIA_BYTES) total += filter.criteriaBytes;
    return total <= MEMORY_SHARE * maxBufferedBytes;
  }

  /** Drops the filters whose undelivered events no longer fit. Their clients learn that from "filter not found". */
  limitUndelivered(maxBufferedBytes: number): void {
    let roomBytes = MEMORY_SHARE * maxBufferedBytes;
    for (const [id, { filter }] of this.#entries) {
      const bytes = filter.kind === 'chain' ? filter.undelivered.reduce((sum, { length }) => sum + length, 0) : 0;
      if (bytes > roomBytes) this.delete(id);
      else roomBytes -= bytes;
    }
  }

  /** Restarts the filter's idle time. It moves to this account if there is room, so it survives a change of keys. */
  use(id: string, { account, service }: FilterOwner, nowMs: number): Filter | undefined {
    this.expire(nowMs);
    const entry = this.#entries.get(id);
    if (entry?.service !== service || entry.account.client.application !== account.client.application) return undefined;
    this.#entries.delete(id);
    const owner = account.hasRoom('filters') ? account : entry.account;
    if (owner !== entry.account) {
      entry.account.release('filters');
      owner.acquire('filters');
    }
    this.#entries.set(id, { ...entry, account: owner, usedMs: nowMs });
    return entry.filter;
  }

  delete(id: string): void {
    this.#entries.get(id)?.account.release('filters');
    this.#entries.delete(id);
  }

  deleteRevoked(): void {
    for (const [id, { account }] of this.#entries) if (account.isRevoked) this.delete(id);
  }

  /** Evicts the least recently used filter of the largest holder, unless that leaves it fewer than the newcomer. */
  #evictFor(newcomer: Account): boolean {
    let most = newcomer.held.filters + 1;
    let victim: string | undefined;
    for (const [id, { account }] of this.#entries) {
      if (account.held.filters > most) [most, victim] = [account.held.filters, id];
    }
    if (victim !== undefined) this.delete(victim);
    return victim !== undefined;
  }

  expire(nowMs: number): void {
    for (const [id, { usedMs }] of this.#entries) {
      if (nowMs - usedMs < IDLE_MS) return;
      this.delete(id);
    }
  }
}
