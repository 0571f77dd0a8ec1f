import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import type { Behaviour, Liar } from './liar.ts';

/** The number of messages kept, which covers a few heights. */
const KEPT = 64;

/** Replays old messages of any author to random nodes. */
export function replay(liar: Liar): Behaviour {
  const kept: ConsensusMessage[] = [];
  const keep = (message: ConsensusMessage) => {
    if (kept.length < KEPT) kept.push(message);
    else if (liar.random.happens(0.2)) kept[liar.random.between(0, KEPT)] = message;
  };
  return {
    onSend(outgoing) {
      keep(outgoing.message);
      return [outgoing];
    },
    onReceive: keep,
    onTick() {
      for (let i = 0; i < 3 && kept.length > 0; i++) {
        liar.send(liar.random.pick(kept), liar.random.sample(liar.others, 2));
      }
    },
  };
}
