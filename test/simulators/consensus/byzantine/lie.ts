import type { Rules } from '#actors/pocket/consensus/core/rules.ts';
import { forgeBlocks } from '#actors/pocket/consensus/testing/forged-blocks.ts';
import { MESSAGE_PROPOSE, STEP_NEWROUND, STEP_PRECOMMIT } from '#chain/consensus/consensus.ts';
import type { SyncedBlock } from '#chain/sync/sync.ts';
import type { BlockRange } from '../node/node.ts';
import type { Coalition } from './coalition.ts';
import { type Behaviour, type Liar, oncePerView } from './liar.ts';

/** The extra heights that a liar claims. No run is that long. */
const CLAIMED = 1_000n;

/**
 * Reports an old prepareQC or none, withholds half of those that it builds, and builds on the oldest that it knows. In
 * block sync, it serves wrong certificates, or claims future heights and forges their blocks.
 */
export function lie(liar: Liar): Behaviour {
  const hoardsIn = oncePerView(() => liar.random.happens(0.7));
  // Each liar uses one method, because it gets no more requests after it is caught.
  const plants = liar.node.index % 2 === 0;
  return {
    onSend(outgoing) {
      const { message } = outgoing;
      if (message.type !== MESSAGE_PROPOSE) return [outgoing];
      if (hoardsIn(message) && message.step >= STEP_PRECOMMIT) return [];
      if (message.step !== STEP_NEWROUND) return [outgoing];
      const { state } = liar.node;
      if (!state || message.height !== state.height) return [outgoing];
      const stale = liar.random.happens(0.3) ? liar.coalition.stalest(message.height) : null;
      const justify = stale && stale.qc.round < message.round ? stale.bytes : state.tip.commitQc;
      if (justify === message.justify) return [outgoing];
      return [{ to: outgoing.to, message: liar.node.forge({ ...message, justify }) }];
    },
    claims: (height) => (plants ? height + CLAIMED : height),
    serves: (blocks, asked) => (plants ? planted(liar, asked) : miscertified(liar, blocks)),
  };
}

/** Gives half of the blocks another block's certificate. */
function miscertified({ node, random }: Liar, blocks: readonly SyncedBlock[]): SyncedBlock[] {
  const first = node.disk.committed[0];
  return blocks.map(({ block, commitQc }) => ({
    block,
    commitQc: first && random.happens(0.5) ? first.commitQc : commitQc,
  }));
}

/** Serves no real block, and forges those of future heights. */
function planted({ node }: Liar, { height, count }: BlockRange): SyncedBlock[] {
  const { committed } = node.disk;
  const last = committed.at(-1);
  if (!last || height <= committed.length + 1) return [];
  return forgeBlocks({ block: last.bytes, commitQc: last.commitQc }, height, count);
}

/**
 * A liar's rules: any lock may be broken, and the oldest prepareQC is preferred. Without one, it ignores the block of
 * an earlier round.
 */
export function lyingRules(coalition: Coalition): Partial<Rules> {
  return {
    highest: (reported) => {
      const height = reported[0]?.qc.height;
      return height === undefined ? null : coalition.stalest(height);
    },
    mayPrepare: () => true,
  };
}
