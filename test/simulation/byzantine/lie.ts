import type { SyncedBlock } from '../../../actors/pocket/chain/blocks/sync.ts';
import { MESSAGE_PROPOSE, STEP_NEWROUND, STEP_PRECOMMIT } from '../../../actors/pocket/chain/consensus/consensus.ts';
import type { Rules } from '../../../actors/pocket/consensus/core/rules.ts';
import { forgeBlocks } from '../../../actors/pocket/consensus/testing/forged-blocks.ts';
import type { BlockRange } from '../node/node.ts';
import type { Coalition } from './coalition.ts';
import type { Behaviour, Liar } from './liar.ts';

/** Heights more than it has, that a liar claims: more than a run ever has. */
const CLAIMED = 1_000n;

/**
 * Reports an old prepareQC or none, whatever it has seen, and keeps every other one that it makes to itself; its core goes
 * on with the stalest one that it knows. Of blocks it serves some with
 * a wrong certificate, or it claims heights to come and makes them up.
 */
export function lie(liar: Liar): Behaviour {
  let view = '';
  let hoards = false;
  // One that is known to serve what is wrong is not asked any more.
  const plants = liar.node.index % 2 === 0;
  return {
    says(letter) {
      const { message } = letter;
      if (message.type !== MESSAGE_PROPOSE) return [letter];
      if (view !== `${message.height}/${message.round}`) {
        view = `${message.height}/${message.round}`;
        hoards = liar.chance.happens(0.7);
      }
      if (hoards && message.step >= STEP_PRECOMMIT) return [];
      if (message.step !== STEP_NEWROUND) return [letter];
      const { state } = liar.node;
      if (!state || message.height !== state.height) return [letter];
      const stale = liar.chance.happens(0.3) ? liar.coalition.stalest(message.height) : null;
      const justify = stale && stale.qc.round < message.round ? stale.bytes : state.tip.commitQc;
      if (justify === message.justify) return [letter];
      return [{ to: letter.to, message: liar.node.forge({ ...message, justify }) }];
    },
    claims: (height) => (plants ? height + CLAIMED : height),
    serves: (blocks, asked) => (plants ? planted(liar, asked) : miscertified(liar, blocks)),
  };
}

/** Each second one with a certificate of another block. */
function miscertified({ node, chance }: Liar, blocks: readonly SyncedBlock[]): SyncedBlock[] {
  const first = node.disk.committed[0];
  return blocks.map(({ block, commitQc }) => ({
    block,
    commitQc: first && chance.happens(0.5) ? first.commitQc : commitQc,
  }));
}

/** No block that there is; made-up ones of heights to come. */
function planted({ node }: Liar, { height, count }: BlockRange): SyncedBlock[] {
  const { committed } = node.disk;
  const last = committed.at(-1);
  if (!last || height <= committed.length + 1) return [];
  return forgeBlocks({ block: last.bytes, commitQc: last.commitQc }, height, count);
}

/**
 * What the core of a liar believes: any lock may be broken, and the stalest prepareQC of all is the one to go on with,
 * where there is one; else the block of an earlier round is passed over.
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
