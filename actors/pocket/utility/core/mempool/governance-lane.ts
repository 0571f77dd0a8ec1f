import type { Params } from '../../../chain/governance/protocol-state.ts';
import { isGovernanceByOwner, ownersIn } from '../governance/owners.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import type { Entry } from './entry-store.ts';

/** Enough for a few related changes in one block, and too few for one owner or member to fill it. */
const PRIORITY_PER_SENDER = 8;

/**
 * The pending governance of the owners. Each sender's oldest messages enter a full mempool and go first in a block, so
 * paying for full blocks cannot keep the owners from responding. Anyone else's governance message is an ordinary
 * transaction.
 */
export class GovernanceLane {
  #owners: ReadonlySet<string> = new Set();
  /** Oldest first, by hex address. */
  readonly #bySender = new Map<string, Set<Entry>>();

  get isEmpty(): boolean {
    return this.#bySender.size === 0;
  }

  setOwners(params: Params): void {
    this.#owners = ownersIn(params);
  }

  /** True if the transaction would have priority. Admission checks later that a group's message comes from a member. */
  hasRoomFor(prepared: PreparedTransaction): boolean {
    return this.#belongs(prepared) && (this.#bySender.get(prepared.sender)?.size ?? 0) < PRIORITY_PER_SENDER;
  }

  /** Returns false, and adds nothing, for an ordinary transaction. */
  add(prepared: PreparedTransaction, entry: Entry): boolean {
    if (!this.#belongs(prepared)) return false;
    this.#bySender.set(prepared.sender, (this.#bySender.get(prepared.sender) ?? new Set<Entry>()).add(entry));
    return true;
  }

  remove({ sender }: PreparedTransaction, entry: Entry): void {
    const entries = this.#bySender.get(sender);
    if (entries?.delete(entry) && entries.size === 0) this.#bySender.delete(sender);
  }

  /** The entries that have priority now. */
  entries(): Entry[] {
    return [...this.#bySender.values()].flatMap((entries) => [...entries].slice(0, PRIORITY_PER_SENDER));
  }

  #belongs({ transaction }: PreparedTransaction): boolean {
    return isGovernanceByOwner(transaction.message, this.#owners);
  }
}
