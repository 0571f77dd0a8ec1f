import type { Cursor, LogCriteria } from './chain-cursor.ts';

/** A filter that is not polled for this long is dropped, as in geth. */
const IDLE_MS = 5 * 60_000;
const MAX_FILTERS = 4_096;
const MAX_PER_APPLICATION = 1_024;

/** The gateway follows the chain for logs and blocks. Other filters live on one backend. */
export type Filter =
  | { readonly kind: 'blocks'; cursor: Cursor }
  | { readonly kind: 'logs'; cursor: Cursor; readonly criteria: LogCriteria }
  | {
      readonly kind: 'remote';
      readonly method: string;
      readonly wantsTransactions: boolean;
      servicer: string;
      id: string;
    };

/** Only the application and service that created a filter can use it. */
export interface FilterOwner {
  readonly application: string;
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
    this.#expire(nowMs);
    return this.#entries.size;
  }

  /** Returns false if there is no room. */
  add(id: string, { application, service }: FilterOwner, filter: Filter, nowMs: number): boolean {
    if (this.count(nowMs) >= MAX_FILTERS) return false;
    const own = [...this.#entries.values()].filter((entry) => entry.application === application);
    if (own.length >= MAX_PER_APPLICATION) return false;
    this.#entries.set(id, { application, service, filter, usedMs: nowMs });
    return true;
  }

  /** Returns the filter, and restarts its idle time. */
  use(id: string, { application, service }: FilterOwner, nowMs: number): Filter | undefined {
    this.#expire(nowMs);
    const entry = this.#entries.get(id);
    if (entry?.application !== application || entry.service !== service) return undefined;
    this.#entries.delete(id);
    this.#entries.set(id, { ...entry, usedMs: nowMs });
    return entry.filter;
  }

  delete(id: string): void {
    this.#entries.delete(id);
  }

  #expire(nowMs: number): void {
    for (const [id, { usedMs }] of this.#entries) {
      if (nowMs - usedMs < IDLE_MS) return;
      this.#entries.delete(id);
    }
  }
}
