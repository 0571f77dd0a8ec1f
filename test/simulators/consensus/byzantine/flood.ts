import {
  type ConsensusMessage,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { Behaviour, Liar } from './liar.ts';

/** Messages at a time. */
const BURST = 6;

/** Floods peers with messages of random views, which carry invalid blocks and certificates. */
export function flood(liar: Liar): Behaviour {
  return {
    onTick() {
      const { state } = liar.node;
      if (!state) return;
      for (let i = 0; i < BURST; i++) {
        liar.send(randomMessage(liar, state.height, state.view.round), liar.random.sample(liar.others, 3));
      }
    },
  };
}

function randomMessage(liar: Liar, height: bigint, round: number): ConsensusMessage {
  const { random } = liar;
  const position = {
    height: height + BigInt(random.pick([0, 0, 1, 1_000])),
    round: round + random.pick([0, 1, 2, 1_000_000]),
  };
  const garbage = sha256(Uint8Array.of(random.between(0, 256)));
  const vote = random.happens(0.4);
  if (vote) {
    const step = random.between(STEP_PREPARE, STEP_COMMIT + 1);
    return liar.node.forge({ ...position, type: MESSAGE_VOTE, step, blockHash: garbage });
  }
  const step = random.between(STEP_NEWROUND, STEP_DECIDE + 1);
  return liar.node.forge({
    ...position,
    type: MESSAGE_PROPOSE,
    step,
    blockHash: step === STEP_NEWROUND ? null : garbage,
    block: step === STEP_PREPARE ? garbage : null,
    timeout: step === STEP_PREPARE && position.round > 0 ? garbage : null,
    justify: random.happens(0.5) || step > STEP_PREPARE ? garbage : null,
  });
}
