import { type IbcMessage, packIbcMessage } from '#chain/ibc/messages.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import type { TransactionLimits } from './chain.ts';

/** A message's type URL, framing and signer. */
const OVERHEAD_BYTES = 160;

/** The data of an error that a smaller transaction may avoid. No fee was paid. */
export const MAY_BE_TOO_LARGE = { mayBeTooLarge: true } as const;

export function mayBeTooLarge(error: unknown): boolean {
  return error instanceof CodedError && error.data.mayBeTooLarge === true;
}

/** How many of the first messages fit into one transaction. One that is too large by itself goes alone. */
export function countFitting(messages: readonly IbcMessage[], { maxMessages, maxBytes }: TransactionLimits): number {
  let bytes = 0;
  const firstBeyond = messages.findIndex((message, i) => {
    bytes += packIbcMessage(message).value.length + OVERHEAD_BYTES;
    return i === maxMessages || (i > 0 && bytes > maxBytes);
  });
  return firstBeyond < 0 ? messages.length : firstBeyond;
}

/** Sizes the transactions of one batch by what the chain does with them. */
export class TransactionSizer {
  #limits: TransactionLimits;
  #wasLost = false;

  constructor(limits: TransactionLimits) {
    this.#limits = limits;
  }

  count(messages: readonly IbcMessage[]): number {
    return countFitting(messages, this.#limits);
  }

  recordSuccess(): void {
    this.#wasLost = false;
  }

  /**
   * Returns true if another attempt may pass. A refusal halves the size. A mempool can lose any transaction, and
   * smaller ones would give it more to lose, so only the second loss in a row does.
   */
  recordFailure(error: unknown, count: number): boolean {
    if (!mayBeTooLarge(error)) return false;
    this.#wasLost = hasCode(error, 'IBC_TX_UNCONFIRMED') && !this.#wasLost;
    if (this.#wasLost) return true;
    this.#limits = { ...this.#limits, maxMessages: Math.ceil(count / 2) };
    return count > 1;
  }
}
