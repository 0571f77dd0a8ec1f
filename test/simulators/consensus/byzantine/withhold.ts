import { MESSAGE_VOTE, STEP_COMMIT, STEP_DECIDE, STEP_NEWROUND, STEP_PRECOMMIT } from '#chain/consensus/consensus.ts';
import { type Behaviour, type Liar, oncePerView } from './liar.ts';

/**
 * Sends a decision to a third of the validators and its proposals to most, and omits some votes. In some views it
 * withholds its prepareQC, and in others it lets validators lock but not decide.
 */
export function withhold(liar: Liar): Behaviour {
  const planFor = oncePerView(() => ({ hoards: liar.random.happens(0.3), stalls: liar.random.happens(0.5) }));
  return {
    onSend(outgoing) {
      const { type, step } = outgoing.message;
      if (step === STEP_NEWROUND) return [outgoing];
      const { hoards, stalls } = planFor(outgoing.message);
      if (hoards && step >= STEP_PRECOMMIT) return [];
      if (stalls && type === MESSAGE_VOTE && step === STEP_COMMIT) return [];
      const share = type === MESSAGE_VOTE ? 0.8 : step === STEP_DECIDE ? 0.3 : 0.7;
      return liar.random.happens(share) ? [outgoing] : [];
    },
    onForward: (message) => (liar.random.happens(0.5) ? message : null),
    serves: (blocks) => (liar.random.happens(0.5) ? [...blocks] : []),
  };
}
