import { snapshotUse } from '#chain/sync/snapshot-policy.ts';
import { report, type State } from '../state.ts';
import { isDoubted, isSilent } from './peers.ts';

/** The next block, which no peer serves. */
export interface MissingBlock {
  readonly height: bigint;
  /** The first block that any peer has. */
  readonly earliest: bigint;
  /** True if this node may not use a snapshot instead. */
  readonly keepsHistory: boolean;
}

/**
 * The lowest height that any peer serves, if all peers that are ahead have pruned the next block. Null if one has it,
 * or if none is ahead.
 */
export function prunedUpTo(s: State): bigint | null {
  let earliest: bigint | null = null;
  for (const peer of s.sync.peers.values()) {
    const { known, min, max } = peer;
    if (!known || max < s.height) continue;
    if (min <= s.height && !isDoubted(peer)) return null;
    if (min > s.height && (earliest === null || min < earliest)) earliest = min;
  }
  return earliest;
}

/** Rule C6. Null unless the node makes no progress because neither its next block nor a snapshot is available to it. */
export function findMissingBlock(s: State): MissingBlock | null {
  const earliest = isSilent(s) && !s.sync.snapshot ? prunedUpTo(s) : null;
  if (earliest === null) return null;
  const keepsHistory = snapshotUse(s.sync.history, s.tip.height, earliest) === 'forbidden';
  return { height: s.height, earliest, keepsHistory };
}

/** Runs at every tick. */
export function reportPruned(s: State) {
  const missing = findMissingBlock(s);
  if (missing) report(s, { kind: 'pruned', height: missing.height, earliest: missing.earliest });
}
