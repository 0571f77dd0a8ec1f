import type { Unbonding } from '#api/routes/transactions/effects.ts';
import { divideUp } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Bond } from '#chain/state/bond.ts';
import type { Position, UnbondingEntry } from '#chain/state/delegation/delegator.ts';
import { shareValue } from '#chain/state/delegation/shares.ts';
import { carriedBy, messagesRunBy, powerChangesOf, signerOf } from '#chain/transactions/message-codecs.ts';
import { decodeTransaction } from '#chain/transactions/transaction.ts';
import type { Serializable } from './json.ts';
import { hasRun } from './payments.ts';
import type { IndexedTransaction } from './render.ts';

/**
 * No receipt says what an undelegation took. But each appends one entry to its position, so the entries that a block
 * added belong to its undelegations, in order.
 */

/** An undelegation or a redelegation that has run. Addresses are in hex. */
export interface Exit {
  readonly height: bigint;
  /** Of its transaction in the block. */
  readonly index: number;
  /** Its index in a batch. */
  readonly message: number;
  readonly delegator: string;
  readonly validator: string;
  readonly amount: bigint | 'all';
  readonly isRedelegation: boolean;
}

/** A position around a block. It is undefined where it does not exist. */
export interface PositionChange {
  readonly before: Position | undefined;
  readonly after: Position | undefined;
  /** Before the block. */
  readonly bond: Pick<Bond, 'tokens' | 'shares'>;
  /** `double_sign_burn_percentage` before the block. */
  readonly riskPercentage: bigint;
}

export function exitsOf(transaction: IndexedTransaction): Exit[] {
  const { height, index } = transaction;
  const outer = decodeTransaction(transaction.bytes).message;
  if (!hasRun(outer, transaction)) return [];
  return messagesRunBy(outer)
    .filter((one) => carriedBy(one).length === 0)
    .flatMap((one, message) =>
      powerChangesOf(one).flatMap((change) => {
        if (change.kind !== 'delegation' || change.from === null) return [];
        const parties = { delegator: toHex(signerOf(one)!), validator: toHex(change.from) };
        return { height, index, message, ...parties, amount: change.amount, isRedelegation: change.to !== null };
      }),
    );
}

/** A block can withdraw only the entries that were released before it, so all others are still there. */
export function addedEntries({ before, after }: PositionChange, height: bigint): UnbondingEntry[] {
  const unreleased = (position: Position | undefined) => position?.entries.filter((one) => one.release >= height) ?? [];
  return unreleased(after).slice(unreleased(before).length);
}

/** @param entry the one that the exit added */
export function renderUnbonding(exit: Exit, entry: UnbondingEntry, change: PositionChange): Serializable<Unbonding> {
  const taken = exit.isRedelegation ? takenBy(exit, entry, change) : null;
  return {
    message: exit.message,
    validator: exit.validator,
    amount: String(entry.amount),
    release_height: entry.release,
    ...(taken !== null && { redelegated: String(taken - entry.amount) }),
  };
}

/**
 * Rewards are paid at the end of a block, so `all` is what the delegation was worth before it. Null if the entry does
 * not confirm that, because the block had already changed the delegation.
 */
function takenBy({ amount }: Exit, { atRisk }: UnbondingEntry, change: PositionChange): bigint | null {
  if (amount !== 'all') return amount;
  const value = shareValue(change.bond, change.before?.shares ?? 0n);
  return atRisk > 0n && divideUp(value * change.riskPercentage, 100n) === atRisk ? value : null;
}
