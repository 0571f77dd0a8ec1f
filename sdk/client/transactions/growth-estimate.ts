import { BOND_BYTES, DELEGATOR_BYTES, ENTRY_BYTES, POSITION_BYTES, PROFILE_BYTES } from '#chain/state/state-size.ts';
import { carriedBy, encodeMessage, growthOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';

/** The fixed sizes of the entries that one message adds, such as an actor with its terms. */
const FIXED_BYTES = 4_096;
const BYTES_BY_GROWTH = {
  none: 0,
  account: ENTRY_BYTES,
  profile: BOND_BYTES + PROFILE_BYTES,
  position: BOND_BYTES + DELEGATOR_BYTES + POSITION_BYTES,
};

/** A generous estimate of the bytes of state that a message pays for. The real number depends on the state. */
export function estimateGrowth(message: Message): number {
  const growth = growthOf(message);
  const own =
    typeof growth === 'string' ? BYTES_BY_GROWTH[growth] : FIXED_BYTES + growth.perByte * encodeMessage(message).length;
  const carried = carriedBy(message).reduce((sum, one) => sum + estimateGrowth(one), 0);
  // A member's message either stores something about the proposal or executes it.
  return Math.max(own, carried);
}
