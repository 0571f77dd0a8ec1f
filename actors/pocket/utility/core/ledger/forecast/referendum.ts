import type { DryRunReply } from '#actors/pocket/utility/protocol.ts';
import { readsOf } from '#chain/transactions/message-codecs.ts';
import { referendumMessageOf } from '#chain/transactions/message-kinds.ts';
import type { MessageReferendumExecute } from '#chain/transactions/messages.ts';
import { RESULT_OK } from '#chain/transactions/submission-codes.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import { toResult } from '../result-codes.ts';
import { beginBlock, type NextBlock } from './forecast.ts';

/** The execution of the referendum that a transaction submits or executes, also for a group. */
function executionIn({ transaction }: PreparedTransaction): MessageReferendumExecute | null {
  const message = referendumMessageOf(transaction.message);
  if (message === null || message.type === 'utility.MessageReferendumVote') return null;
  return { type: 'utility.MessageReferendumExecute', id: 1n, signer: message.signer, messages: message.messages };
}

/** The transactions whose state a dry run must read. A submission alone names nothing that its messages touch. */
export function withExecution(prepared: PreparedTransaction): PreparedTransaction[] {
  const message = executionIn(prepared);
  if (message === null) return [prepared];
  return [prepared, { ...prepared, transaction: { ...prepared.transaction, message }, reads: readsOf(message) }];
}

/**
 * What the messages of a referendum would do if it could be executed now. Undefined for other transactions.
 * Only a dry run asks this. Admission does not, because the state can change before the vote ends.
 */
export function forecastExecution(prepared: PreparedTransaction, next: NextBlock): DryRunReply['execution'] {
  const execution = executionIn(prepared);
  if (execution === null || next.view.stakes === undefined) return undefined;
  try {
    beginBlock(next).tryOutReferendum(execution);
    return { code: RESULT_OK, message: '' };
  } catch (error) {
    return toResult(error, next.rules.token);
  }
}
