import {
  BOND_BYTES,
  DELEGATOR_BYTES,
  ENTRY_BYTES,
  POSITION_BYTES,
  PROFILE_BYTES,
} from '../../../actors/pocket/chain/state/state-size.ts';
import { encodeMessage, kindOf } from '../../../actors/pocket/chain/transactions/message-codecs.ts';
import {
  isGovernanceMessage,
  isMemberMessage,
  isSubmission,
} from '../../../actors/pocket/chain/transactions/message-kinds.ts';
import type { Message } from '../../../actors/pocket/chain/transactions/messages.ts';

/** The fixed sizes of the entries that one message adds, such as an actor with its terms. */
const FIXED_BYTES = 4_096;
/** The state counts this many bytes for each byte of a message, unless its type is listed below. */
const USUAL_EXPANSION = 8;
const EXPANSIONS: Partial<Record<Message['type'], number>> = {
  'utility.MessageStake': 64,
  'utility.MessageEditStake': 64,
  'utility.MessageService': 64,
  'utility.MessageRevenueShare': 128,
};

/** A generous estimate of the bytes of state that a message pays for. The real number depends on the state. */
export function estimateGrowth(message: Message): number {
  if (message.type === 'utility.MessageSend') return ENTRY_BYTES;
  if (message.type === 'utility.MessageBatch')
    return message.messages.reduce((sum, one) => sum + estimateGrowth(one), 0);
  if (kindOf(message) === 'delegation') return BOND_BYTES + Math.max(PROFILE_BYTES, DELEGATOR_BYTES + POSITION_BYTES);
  if (kindOf(message) === 'referendum' || isGovernanceMessage(message) || isSubmission(message)) return 0;
  const own = FIXED_BYTES + (EXPANSIONS[message.type] ?? USUAL_EXPANSION) * encodeMessage(message).length;
  // A member's message either stores something about the proposal or executes it.
  return isMemberMessage(message) ? Math.max(own, estimateGrowth(message.message)) : own;
}
