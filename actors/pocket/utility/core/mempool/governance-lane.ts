import type { Params } from '#chain/governance/protocol-state.ts';
import { isGovernanceByOwner, ownersIn } from '../ledger/governance/owners.ts';
import type { PreparedTransaction } from '../ledger/prepared-transaction.ts';
import { PriorityLane } from './priority-lane.ts';

/** The pending governance of the owners. Anyone else's governance message is an ordinary transaction. */
export class GovernanceLane extends PriorityLane {
  #owners: ReadonlySet<string> = new Set();

  setOwners(params: Params): void {
    this.#owners = ownersIn(params);
  }

  protected holderOf({ transaction, sender }: PreparedTransaction): string | null {
    return isGovernanceByOwner(transaction.message, this.#owners) ? sender : null;
  }
}
