import { validatorName } from './names.ts';
import type { ChainState, Observation } from './observation.ts';
import type { Journal, PlannedTransaction } from './resource.ts';
import { act, record, type Step, stall, wait } from './step.ts';
import type { Validator } from './validators.ts';

/** Long enough for a busy chain, and short enough that the facts behind the decision still hold when it commits. */
const VALID_BLOCKS = 30n;
/** A failed transaction pays its fee, so retries back off from 4 blocks to 1,024. */
const MAX_BACKOFF_DOUBLINGS = 9;
/** Fewer failures can result from races, such as with a slash. */
const STALLED_FAILURES = 3;

const REASONS = { stake: 'Staking', unstake: 'Unstaking', pause: 'Pausing', unpause: 'Unpausing' } as const;

/** Records a transaction. A later pass submits it. */
export function planTransaction(
  { failure }: Journal,
  chain: ChainState,
  { id, name }: Validator,
  content: Pick<PlannedTransaction, 'type' | 'stake'>,
): Step {
  if (failure !== undefined && chain.height < failure.retryHeight) {
    const message = `${failure.message}. The next attempt is at height ${failure.retryHeight}`;
    return (failure.count < STALLED_FAILURES ? wait : stall)('TransactionFailed', message);
  }
  const transaction = { ...content, id, validUntilHeight: chain.height + VALID_BLOCKS };
  return record(REASONS[content.type], `${REASONS[content.type]} ${name}`, { transaction });
}

/** Submits the recorded transaction until it is committed or can no longer be. */
export function planPendingTransaction({ name, journal }: Observation, chain: ChainState): Step | undefined {
  const { transaction, failure } = journal;
  if (transaction === undefined) return undefined;
  const reason = REASONS[transaction.type];
  const subject = `${transaction.type} transaction of ${validatorName(name, transaction.id)}`;
  const { receipt, height } = chain;
  if (receipt === undefined && height < transaction.validUntilHeight) {
    return act(reason, `Waiting for the ${subject} to be committed`, { kind: 'submit', transaction });
  }
  if (receipt?.error === '') {
    return record(reason, `The ${subject} is committed`, { transaction: undefined, failure: undefined });
  }
  const count = (failure?.count ?? 0) + 1;
  const message = `The ${subject} ${receipt === undefined ? 'expired' : `failed: ${receipt.error}`}`;
  const retryHeight = height + (2n << BigInt(Math.min(count, MAX_BACKOFF_DOUBLINGS)));
  return record('TransactionFailed', message, { transaction: undefined, failure: { count, message, retryHeight } });
}
