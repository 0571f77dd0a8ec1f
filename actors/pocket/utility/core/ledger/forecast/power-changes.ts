import { EPOCH_ABSENT_AFTER_BLOCKS } from '#chain/consensus/epoch-schedule.ts';
import { messagesRunBy, powerChangesOf } from '#chain/transactions/message-codecs.ts';
import type { Message, PowerChange } from '#chain/transactions/messages.ts';

/** Which messages can change the voting powers, and when a validator no longer counts towards the quorum. */

/** Admission refuses only for a validator that has missed this many blocks in a row, which no late one does. */
export const MISSED_TO_REFUSE = BigInt(EPOCH_ABSENT_AFTER_BLOCKS);
/** A proposer can wait and see: a late validator is in a certificate again within a few blocks. */
export const MISSED_TO_HOLD = 3n;

export function canChangePowers(message: Message): boolean {
  return powerChangesRunBy(message).length > 0;
}

/** Those of the message, and of the messages that it may execute. */
export function powerChangesRunBy(message: Message): PowerChange[] {
  return messagesRunBy(message).flatMap(powerChangesOf);
}

export function validatorsChangedBy(change: PowerChange): Uint8Array[] {
  if (change.kind === 'delegation') return [change.from, change.to].filter((one) => one !== null);
  return change.kind === 'rules' ? [] : [change.validator];
}
