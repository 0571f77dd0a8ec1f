import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import type { Intent } from '../oracle/observation.ts';
import type { Draft } from '../world/chain.ts';
import type { World } from '../world/world.ts';

export interface Request {
  readonly transaction: PreparedTransaction;
  readonly intent: Intent;
}

/** One behaviour of the adversary or of honest participants. Its methods are called in this order for each block. */
export interface Tactic {
  /** True if the adversary hides a lock at every height where it can. */
  readonly hidesLocks?: boolean;
  /** The next height at which it does anything. The blocks in which all tactics are idle can be skipped. */
  idleUntil?(): bigint;
  restartsNode?(): boolean;
  /** True while the node must behave like one that never had a flood. */
  expectsRecovery?(): boolean;
  /** Transactions for the mempool. */
  submit?(): PreparedTransaction[];
  /** Transactions of honest users, who ask for a dry run first. It is called only in a network with a node. */
  request?(): Request[];
  /**
   * The adversary lets all rounds fail but those that propose this leader's block.
   * @param leaders its own of the first rounds, an honest one, and with a hidden lock its own that follow
   */
  chooseProposer?(leaders: readonly string[]): string | undefined;
  /** The validators that the header proves present, whoever proposes. */
  limitVotes?(signers: ReadonlySet<string>, proposer: string): ReadonlySet<string>;
  /** Changes a block that the adversary proposes. */
  propose?(draft: Draft): Draft;
}

export function appended(draft: Draft, transactions: readonly PreparedTransaction[]): Draft {
  return { ...draft, transactions: [...draft.transactions, ...transactions] };
}

/** Submits a message in a fraction of all blocks. */
export function sometimes(world: World, random: RandomSource, fraction: number, make: () => Message): Tactic {
  return { submit: () => (random.happens(fraction) ? [world.sign(make())] : []) };
}

/** Submits messages in every block whose parent has version 5. */
export function fromVersion5(world: World, make: () => Message[]): Tactic {
  return { submit: () => (world.state.epoch === null ? [] : make().map((message) => world.sign(message))) };
}
