import {
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
} from '../../../actors/pocket/chain/consensus/consensus.ts';
import type { Behaviour, Liar } from './liar.ts';

/**
 * Sends a decision to a third of the validators and its proposals to most, and omits some votes. In some views it
 * withholds its prepareQC, and in others it lets validators lock but not decide.
 */
export function withhold(liar: Liar): Behaviour {
  let view = '';
  let hoards = false;
  let stalls = false;
  return {
    says(letter) {
      const { type, step, height, round } = letter.message;
      if (step === STEP_NEWROUND) return [letter];
      if (view !== `${height}/${round}`) {
        view = `${height}/${round}`;
        hoards = liar.chance.happens(0.3);
        stalls = liar.chance.happens(0.5);
      }
      if (hoards && step >= STEP_PRECOMMIT) return [];
      if (stalls && type === MESSAGE_VOTE && step === STEP_COMMIT) return [];
      const told = type === MESSAGE_VOTE ? 0.8 : step === STEP_DECIDE ? 0.3 : 0.7;
      return liar.chance.happens(told) ? [letter] : [];
    },
    passes: (message) => (liar.chance.happens(0.5) ? message : null),
    serves: (blocks) => (liar.chance.happens(0.5) ? [...blocks] : []),
  };
}
