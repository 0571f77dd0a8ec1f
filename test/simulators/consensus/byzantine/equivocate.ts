import { isLeader } from '#actors/pocket/consensus/core/state.ts';
import { stepAfter } from '#actors/pocket/consensus/core/voting/phases.ts';
import { decodeBlock } from '#chain/blocks/block.ts';
import {
  type ConsensusMessage,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { type Behaviour, type Liar, oncePerView } from './liar.ts';

/**
 * Proposes different blocks to different validators, continues with each one that gets a quorum, and votes for every
 * proposal.
 */
export function equivocate(liar: Liar): Behaviour {
  const { address } = liar.node.options;
  const alternativeIn = oncePerView((message) => alternative(liar, message));
  return {
    onSend(outgoing) {
      const { type, step } = outgoing.message;
      if (type !== MESSAGE_PROPOSE || step !== STEP_PREPARE) return [outgoing];
      const other = alternativeIn(outgoing.message);
      return [other && liar.random.happens(0.5) ? { to: outgoing.to, message: other } : outgoing];
    },
    onReceive(message) {
      const { type, step, height, round } = message;
      if (step < STEP_PREPARE || step > STEP_COMMIT || !message.blockHash) return;
      if (type === MESSAGE_PROPOSE) {
        const vote = liar.node.forge({ type: MESSAGE_VOTE, height, round, step, blockHash: message.blockHash });
        liar.send(vote, [message.address]);
        return;
      }
      const { state } = liar.node;
      const leads = state && isLeader(state) && state.height === height && state.view.round === round;
      if (!leads) return;
      const certified = liar.coalition.collect(message, state.validators);
      if (!certified) return;
      const content = { height, round, blockHash: message.blockHash, justify: certified.bytes };
      liar.send(liar.node.forge({ ...content, type: MESSAGE_PROPOSE, step: stepAfter(state, message) }), liar.others);
    },
  };

  function alternative(from: Liar, message: ConsensusMessage): ConsensusMessage | null {
    const { header } = decodeBlock(message.block!);
    const { disk } = from.node;
    if (!equalBytes(header.parentHash, disk.tip().blockHash) || !equalBytes(header.proposerAddress, address)) {
      return null;
    }
    const plan = { ...header, parent: header.parentHash, proposer: address };
    return from.node.forge({ ...message, ...disk.propose(plan, [Uint8Array.of(1, from.random.between(0, 256))]) });
  }
}
