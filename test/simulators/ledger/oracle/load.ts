import type { Message } from '#chain/transactions/messages.ts';
import { hex, partsOf } from './facts.ts';
import type { NodeFacts, Observation, StateFacts } from './observation.ts';
import { expect } from './violation.ts';

/** The limits on what a flood can cost a node. */

/** The node's `max_proposed_transactions`. */
export const PROPOSAL_LIMIT = 64;
/** A block may cost this many times as much as a full one of transfers. */
const TOLERANCE = 3;
/** Measured: a vote with 16 positions takes about nine times as long as a transfer. */
const COST_PER_POSITION = 0.5;
/** About 100 ms of work. */
const ANSWERS_PER_TURN = 5_000;

/** In transfers. It goes by the records that a message reads, and knows nothing of the product's weights. */
function costOf(message: Message, { records }: StateFacts): number {
  const readsDelegator = /^utility\.Message(Stake.+|ReferendumVote)$/.test(message.type) && 'signer' in message;
  if (!readsDelegator) return 1;
  const delegator = records.delegator.get(hex('delegator' in message ? message.delegator : message.signer));
  return 1 + COST_PER_POSITION * (delegator?.positions.length ?? 0);
}

export function checkLoad({ before, transactions }: Observation, { longestTurn }: NodeFacts): void {
  expect(longestTurn <= ANSWERS_PER_TURN, 'stall', () => `${longestTurn} transactions were answered without yielding`);
  const costs = transactions.map(({ message }) => partsOf(message).reduce((sum, one) => sum + costOf(one, before), 0));
  // A batch cannot be split, so a block may have one of any size.
  const cost = costs.reduce((sum, one) => sum + one, 0) - Math.max(0, ...costs);
  const describe = (): string => `the block costs ${cost} transfers, and the node's limit is ${PROPOSAL_LIMIT}`;
  expect(cost <= TOLERANCE * PROPOSAL_LIMIT, 'weight', describe);
}

export function checkTwin({ refusals, proposal, twin }: NodeFacts): void {
  if (twin === null) return;
  for (const [index, refusal] of refusals.entries()) {
    const expected = twin.refusals[index];
    const describe = (): string => `the node answered ${refusal ?? 'OK'}, and a new one ${expected ?? 'OK'}`;
    expect(refusal === expected, 'recovery', describe);
  }
  expect(
    proposal.join() === twin.proposal.join(),
    'recovery',
    () => `the node's proposal of ${proposal.length} transactions differs from a new node's of ${twin.proposal.length}`,
  );
}
