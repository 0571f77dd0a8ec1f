import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { DELEGATOR_BYTES, POSITION_BYTES } from '#chain/state/state-size.ts';
import { growthOf } from '#chain/transactions/message-codecs.ts';
import type { CodedError } from '#runtime/errors.ts';
import type { Accounts } from '../balances.ts';
import { BlockLedger, costOf } from '../ledger.ts';
import { accountPrice, maxFeeError } from '../max-fee.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import type { LedgerRules } from '../rules.ts';
import type { StateView } from '../state-view.ts';
import { countNewAccounts, needsGrowthForecast } from './growth.ts';
import { canChangePowers, MISSED_TO_REFUSE } from './power-changes.ts';
import type { QuorumGuard } from './quorum-guard.ts';

/** The block that would follow the tip, as far as some transactions need it. */
export interface NextBlock {
  readonly height: bigint;
  readonly timestampMs: bigint;
  readonly rules: LedgerRules;
  readonly view: StateView;
  readonly accounts: Accounts;
}

/** What admission must know of a transaction's effect as the first of the next block. */
export interface Forecast {
  /** The uPOKT that it needs for the growth of the state. */
  readonly growthPrice: bigint;
  /** QUORUM_AT_RISK, or null. */
  readonly quorumError: CodedError | null;
}

/** A sender that could pay for this many new positions is charged for one in the mempool, whether or not it adds one. */
const AMPLE_POSITIONS = 16n;

const NO_EFFECT: Forecast = { growthPrice: 0n, quorumError: null };

/** A block that is never ended. */
export function beginBlock({ height, timestampMs, rules, view, accounts }: NextBlock): BlockLedger {
  const terms = { height, timestamp_ms: timestampMs, elapsedMs: 0n, proposer: new Uint8Array(), parentSigners: null };
  return new BlockLedger(view, accounts, rules, terms, MISSED_TO_REFUSE);
}

/**
 * The forecast of a transaction that need not be executed, else null.
 * @param guard of the tip. Null if the transaction cannot change voting powers.
 */
export function quickForecast(
  prepared: PreparedTransaction,
  balance: bigint,
  rules: LedgerRules,
  guard: QuorumGuard | null,
): Forecast | null {
  const { message } = prepared.transaction;
  const isHarmless = guard === null || guard.isHarmless(message);
  if (isHarmless && !isPriced(prepared, rules)) return NO_EFFECT;
  const left = balance - costOf(prepared, rules);
  // Otherwise an empty account could have its messages executed.
  if (left < 0n) return NO_EFFECT;
  if (!isHarmless || growthOf(message) !== 'position') return null;
  const most = rules.space!.bytePrice * BigInt(DELEGATOR_BYTES + POSITION_BYTES);
  return left >= AMPLE_POSITIONS * most && maxFeeError(prepared, rules, most) === null
    ? { ...NO_EFFECT, growthPrice: most }
    : null;
}

/** Executes each transaction by itself, and leaves the state as it was. */
export function forecastEach(transactions: readonly PreparedTransaction[], next: NextBlock): Forecast[] {
  const { rules, accounts } = next;
  const ledger = beginBlock(next);
  return transactions.map((prepared) => {
    const { message } = prepared.transaction;
    if (!isPriced(prepared, rules) && !canChangePowers(message)) return NO_EFFECT;
    if (accounts.get(prepared.sender) < costOf(prepared, rules)) return NO_EFFECT;
    if (message.type === 'utility.MessageBatch' && message.messages.every(({ type }) => type === 'utility.MessageSend'))
      return { ...NO_EFFECT, growthPrice: accountPrice(rules) * countNewAccounts(message, accounts) };
    try {
      return { ...NO_EFFECT, growthPrice: ledger.tryOut(prepared).growthPrice };
    } catch (error) {
      if (!isInvalidData(error)) throw error;
      // Admission has its own checks for what keeps a transaction out of a block.
      return error.code === 'QUORUM_AT_RISK' ? { ...NO_EFFECT, quorumError: error } : NO_EFFECT;
    }
  });
}

function isPriced({ transaction }: PreparedTransaction, rules: LedgerRules): boolean {
  return accountPrice(rules) > 0n && needsGrowthForecast(transaction.message);
}
