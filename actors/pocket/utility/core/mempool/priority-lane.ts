import type { PreparedTransaction } from '../ledger/prepared-transaction.ts';
import type { Entry } from './entry-store.ts';

/** Enough for a few related messages in one block, and too few for one holder to fill it. */
const PRIORITY_PER_HOLDER = 8;

/**
 * Pending transactions with a privilege. Each holder's oldest enter a full mempool and go early in a block, so paying
 * for full blocks cannot keep them out.
 */
export abstract class PriorityLane {
  /** Oldest first, by hex address. */
  readonly #byHolder = new Map<string, Set<Entry>>();
  readonly #holders = new Map<Entry, string>();

  get isEmpty(): boolean {
    return this.#holders.size === 0;
  }

  /** True if the transaction would have priority. Admission checks that a group's message comes from a member. */
  hasRoomFor(prepared: PreparedTransaction): boolean {
    const holder = this.holderOf(prepared);
    return holder !== null && (this.#byHolder.get(holder)?.size ?? 0) < PRIORITY_PER_HOLDER;
  }

  /** Returns false, and adds nothing, for an ordinary transaction. */
  add(prepared: PreparedTransaction, entry: Entry): boolean {
    const holder = this.holderOf(prepared);
    if (holder === null) return false;
    this.#holders.set(entry, holder);
    this.#byHolder.set(holder, (this.#byHolder.get(holder) ?? new Set<Entry>()).add(entry));
    return true;
  }

  remove(entry: Entry): void {
    const holder = this.#holders.get(entry);
    if (holder === undefined) return;
    const entries = this.#byHolder.get(holder)!;
    this.#holders.delete(entry);
    entries.delete(entry);
    if (entries.size === 0) this.#byHolder.delete(holder);
  }

  /** The entries that have priority now. In order of arrival, because one may depend on another. */
  entries(): Entry[] {
    const oldest = new Set(
      [...this.#byHolder.values()].flatMap((entries) => [...entries].slice(0, PRIORITY_PER_HOLDER)),
    );
    return [...this.#holders.keys()].filter((entry) => oldest.has(entry));
  }

  /** The hex address whose quota the transaction uses. Null for an ordinary one. */
  protected abstract holderOf(prepared: PreparedTransaction): string | null;
}
