import { referendumMessageOf } from '#chain/transactions/message-kinds.ts';
import type { PreparedTransaction } from '../ledger/prepared-transaction.ts';
import type { Entry } from './entry-store.ts';
import { GovernanceLane } from './governance-lane.ts';
import { ReferendumLane } from './referendum-lane.ts';
import { ActorLane, DelegatorLane, isOwnVoteOrExit, type LaneTip, statusChangeOf } from './stake-lanes.ts';

/** The lanes of a mempool. A transaction is in at most one. */
export class Lanes {
  readonly governance = new GovernanceLane();
  readonly referenda = new ReferendumLane();
  readonly actors = new ActorLane();
  readonly delegators = new DelegatorLane();
  readonly #all = [this.governance, this.referenda, this.actors, this.delegators];

  get isEmpty(): boolean {
    return this.#all.every((lane) => lane.isEmpty);
  }

  /** Call with the state that was read for the transactions that are about to be added. */
  setTip(tip: LaneTip): void {
    for (const lane of [this.referenda, this.actors, this.delegators]) lane.setTip(tip);
  }

  /** @param isFirst true if its sender has nothing pending */
  hasRoomFor(prepared: PreparedTransaction, isFirst: boolean): boolean {
    return this.#openTo(prepared, isFirst).some((lane) => lane.hasRoomFor(prepared));
  }

  /** Returns false for an ordinary transaction. */
  add(prepared: PreparedTransaction, entry: Entry, isFirst: boolean): boolean {
    return this.#openTo(prepared, isFirst).some((lane) => lane.add(prepared, entry));
  }

  remove(entry: Entry): void {
    for (const lane of this.#all) lane.remove(entry);
  }

  entries(): Entry[] {
    return this.#all.flatMap((lane) => lane.entries());
  }

  /**
   * An exit must not overtake its sender's earlier messages, which could then fail. A pause or an unpause may: it is
   * urgent, and an edit of the stake has the same result before and after it.
   */
  #openTo(prepared: PreparedTransaction, isFirst: boolean) {
    if (isFirst) return this.#all;
    if (statusChangeOf(prepared)?.type === 'utility.MessageUnstake') return [];
    return [this.governance, this.referenda, this.actors];
  }
}

/** True if only the tip tells whether the transaction has a lane, and so whether it enters a full mempool. */
export function mayHaveLane(prepared: PreparedTransaction): boolean {
  const isOnReferendum = referendumMessageOf(prepared.transaction.message) !== null;
  return isOnReferendum || statusChangeOf(prepared) !== null || isOwnVoteOrExit(prepared);
}
