import { CodedError } from '#runtime/errors.ts';
import { errorWithFix } from '../errors.ts';
import type { PendingTransaction } from './pending.ts';

/** Invariant: an error about a transaction that a node may have either states its outcome, or says that it is unknown. */

type Sent = Pick<PendingTransaction, 'hash'> & Partial<Pick<PendingTransaction, 'lastHeight'>>;

/** The outcomes, and a call that is refused before its first request. */
const CONCLUSIVE_CODES = ['TX_REFUSED', 'TX_EXPIRED', 'ARGUMENT_INVALID'];

/** @param isCommitted true if a node has reported that a block contains it */
export function unknownOutcome({ hash, lastHeight }: Sent, cause: string, isCommitted = false): CodedError {
  const reason = isCommitted ? `a node says that it is committed, but ${cause}` : cause;
  const problem = `The outcome of transaction ${hash} is unknown: ${reason}.`;
  if (lastHeight === undefined)
    return errorWithFix('TX_NOT_COMMITTED', problem, 'It may still be committed, or be in a pruned block.', { hash });
  const fix = 'Look it up by its hash after that height, on a node that has every block, before you send it again.';
  return errorWithFix('TX_NOT_COMMITTED', `${problem} It is valid up to height ${lastHeight}.`, fix, {
    hash,
    lastHeight,
  });
}

/** Makes the error of a request say that the outcome is unknown, and how to learn it. It keeps its code and data. */
export async function orUnknownOutcome<T>(sent: Sent, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof CodedError) || CONCLUSIVE_CODES.includes(error.code) || isUnknownOutcome(error)) throw error;
    const { message, data } = unknownOutcome(sent, error.message.replace(/\.$/, ''));
    throw new CodedError(error.code, message, { ...error.data, ...data }, { cause: error.cause });
  }
}

export function isUnknownOutcome({ data }: CodedError): boolean {
  return data.hash !== undefined && data.problem !== undefined;
}
