import { report, type State } from '../state.ts';
import { isSilent } from './peers.ts';

/**
 * The lowest height that any peer serves, if all peers that are ahead have pruned the next block. Null if one has it, or
 * if none is ahead.
 */
export function prunedUpTo(s: State): bigint | null {
  let earliest: bigint | null = null;
  for (const { known, min, max } of s.sync.peers.values()) {
    if (!known || max < s.height) continue;
    if (min <= s.height) return null;
    if (earliest === null || min < earliest) earliest = min;
  }
  return earliest;
}

/** Runs at every tick. Reports a node that makes no progress because neither blocks nor a snapshot are available. */
export function reportPruned(s: State) {
  const earliest = isSilent(s) && !s.sync.snapshot ? prunedUpTo(s) : null;
  if (earliest !== null) report(s, { fact: 'pruned', height: s.height, earliest });
}
