/** The ledger takes the vote of anyone who has a position, even if all of it is unbonding. */

import { toHex } from '#chain/encoding/hex.ts';
import { powerChangesOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Delegation } from '../queries/types.ts';
import type { Hazard, ReviewState } from './types.ts';

export function isDelegatorVote(
  message: Message,
): message is Extract<Message, { type: 'utility.MessageReferendumVote' }> {
  return message.type === 'utility.MessageReferendumVote' && message.validator === undefined;
}

/** The uPOKT that a delegator's vote counts with. */
export function votingStakeOf(positions: readonly Delegation[]): bigint {
  return positions.reduce((sum, one) => (one.validatorStatus === 'retired' ? sum : sum + one.value), 0n);
}

/** Without any position, the dry run fails. */
export function findEmptyVotes(messages: readonly Message[], { chain }: ReviewState): Hazard[] {
  // A delegation counts for a vote that was cast before it, too.
  if (messages.flatMap(powerChangesOf).some((change) => change.kind === 'delegation' && change.to !== null)) return [];
  return messages.filter(isDelegatorVote).flatMap(({ signer, id }): Hazard[] => {
    const positions = chain?.delegations.filter(({ delegator }) => delegator === toHex(signer)) ?? [];
    if (positions.length === 0 || votingStakeOf(positions) > 0n) return [];
    const problem = 'the vote would pay its fee and count for nothing, because undelegated tokens do not vote';
    return [{ code: 'VOTE_WITHOUT_STAKE', problem, remedy: 'Delegate first', subject: `referendum-${id}` }];
  });
}
