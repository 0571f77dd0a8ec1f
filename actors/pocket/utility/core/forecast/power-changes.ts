import { EPOCH_ABSENT_AFTER_BLOCKS } from '../../../chain/consensus/epoch-schedule.ts';
import { VOTING_PARAMS } from '../../../chain/consensus/voting-rules.ts';
import { addressOf } from '../../../chain/encoding/address.ts';
import { ACTOR_VALIDATOR } from '../../../chain/state/actor.ts';
import { messagesRunBy } from '../../../chain/transactions/message-codecs.ts';
import { isStakingMessage } from '../../../chain/transactions/message-kinds.ts';
import type { Message } from '../../../chain/transactions/messages.ts';

/** Which messages can change the voting powers, and when a validator no longer counts towards the quorum. */

/** Admission refuses only for a validator that has missed this many blocks in a row, which no late one does. */
export const MISSED_TO_REFUSE = BigInt(EPOCH_ABSENT_AFTER_BLOCKS);
/** A proposer can wait and see: a late validator is in a certificate again within a few blocks. */
export const MISSED_TO_HOLD = 3n;

/** Evidence does not count. If it could be held, an offender would escape by stopping another of its validators. */
export function canChangePowers(message: Message): boolean {
  return messagesRunBy(message).some(
    (one) =>
      validatorsChangedBy(one).length > 0 ||
      (one.type === 'utility.MessageChangeParameter' && VOTING_PARAMS.includes(one.name)),
  );
}

/** The validators whose stake or status the message itself can change, apart from the messages inside it. */
export function validatorsChangedBy(message: Message): Uint8Array[] {
  if (message.type === 'utility.MessageStakeRedelegate') return [message.validator, message.destination];
  if (message.type === 'utility.MessageStakeDelegate' || message.type === 'utility.MessageStakeUndelegate')
    return [message.validator];
  if (!isStakingMessage(message) || message.actorType !== ACTOR_VALIDATOR) return [];
  return [message.type === 'utility.MessageStake' ? addressOf(message.publicKey) : message.address];
}
