/** The review without a node, which finds the hazards that need no state. */

import type { Message } from '#chain/transactions/messages.ts';
import { checkAllPayees } from '#chain/transactions/payees.ts';
import type { Notation } from '#chain/transactions/signed-text.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { findRecipientHazards } from '../review/addresses.ts';
import { messagesDecidedBy } from '../review/decided-messages.ts';
import { findHazards } from '../review/find-hazards.ts';
import type { Hazard } from '../review/types.ts';
import type { Signer } from '../signer.ts';
import { type SignedTransaction, signReviewed } from '../transactions/sign.ts';
import { knowledgeOf } from './knowledge.ts';
import { type HazardOptions, refuseHazards } from './refuse.ts';

/**
 * The hazards that `prepare` has left open. Without the state, a review would suspect what it has cleared, such as a hex
 * address that the chain knows.
 */
const preparedMessages = new WeakMap<Message, readonly Hazard[]>();

export function markPrepared(message: Message, open: readonly Hazard[]): void {
  preparedMessages.set(message, open);
}

/**
 * Signs a transaction. It needs no network. The result has its `hash` and `bytes`. With `signsText`, the signer gets
 * the transaction's text, which needs the network's `notation`. It refuses a transaction that `client.prepare` has seen
 * fail. In any other message, it refuses the hazards that need no state.
 * @throws the code of a hazard, TX_WRONG_KEY, TX_*, and what the signer throws
 */
export async function signTransaction(
  transaction: UnsignedTransaction,
  signer: Signer,
  notation?: Notation,
  options: HazardOptions = {},
): Promise<SignedTransaction> {
  const { message } = transaction;
  checkAllPayees(message);
  refuseHazards(preparedMessages.get(message) ?? findHazards([message], knowledgeOf(message, options)), options);
  return signReviewed(transaction, signer, notation);
}

/** Refuses what the text of an address alone shows, which no state can clear. @throws ADDRESS_UNSPENDABLE */
export function refuseUnspendable(message: Message, options: HazardOptions): void {
  checkAllPayees(message);
  const hazards = findRecipientHazards(messagesDecidedBy(message), knowledgeOf(message, options));
  refuseHazards(
    hazards.filter(({ code }) => code === 'ADDRESS_UNSPENDABLE'),
    options,
  );
}
