import { type SnapshotUse, snapshotUse } from '#chain/sync/snapshot-policy.ts';
import { getKnownBlock, type State } from '../state.ts';
import { isAvailable, serves } from './peers.ts';
import { prunedUpTo } from './pruned.ts';
import { highestOffer } from './window.ts';

/** How long a node looks for a peer with its next block before it gives up history that its retention covers. */
const LAST_RESORT_MS = 20_000;
/** How long a new node waits for a snapshot, or for its next verified header, before it starts from genesis. */
const NEW_NODE_WAIT_MS = 20_000;

/** Rules C6 and C8. The height of the snapshot to fetch, or null if none is worthwhile and permitted. */
export function chooseSnapshot(s: State): bigint | null {
  // A decided block that is still missing may be pruned everywhere, so only one that is at hand goes first.
  const isCommitting = s.decided && getKnownBlock(s, s.decided.qc.blockHash);
  if (isCommitting || s.nowMs < s.sync.noSnapshotUntilMs) return null;
  const best = bestOffer(s);
  if (!best) return null;
  const { height } = best;
  switch (useOf(s, height)) {
    case 'allowed': {
      const isUseful = isFarBehind(s) && 2n * (height - s.tip.height) > BigInt(s.settings.snapshotThresholdBlocks);
      return isUseful || !isServed(s) ? height : null;
    }
    case 'last_resort':
      return s.nowMs - s.sync.enteredMs >= LAST_RESORT_MS && prunedUpTo(s) !== null ? height : null;
    case 'forbidden':
      return null;
  }
}

export function useOf(s: State, height: bigint): SnapshotUse {
  return snapshotUse(s.sync.history, s.tip.height, height);
}

/** The highest snapshot among the peers with the fewest abandoned ones, so that a false claim cannot block others. */
export function bestOffer(s: State): { height: bigint; letDowns: number } | null {
  let best = null;
  for (const peer of s.sync.peers.values()) {
    if (!peer.known || !isAvailable(s, peer)) continue;
    const { letDowns } = peer;
    for (const height of peer.snapshots) {
      if (height > (s.settings.haltHeight ?? height)) continue;
      if (isReached(s, height)) continue;
      const isBetter = !best || letDowns < best.letDowns || (letDowns === best.letDowns && height > best.height);
      if (isBetter) best = { height, letDowns };
    }
  }
  return best;
}

/** A snapshot is not needed for the block after the tip, which is fetched as a block. */
export function isReached(s: State, height: bigint): boolean {
  return height <= s.tip.height + 1n;
}

/**
 * A new node that keeps its history could not use a snapshot after its first block. If it is far behind, it fetches no
 * block until persistence has recorded that it joins from a snapshot, or until the wait is over. It waits only once.
 */
export function holdFirstBlock(s: State) {
  const { sync } = s;
  if (s.tip.height > 0n || sync.holdUntilMs > 0 || !isFarBehind(s)) return;
  const top = highestOffer(s);
  if (useOf(s, top) !== 'allowed' || snapshotUse(sync.history, 1n, top) === 'allowed') return;
  sync.holdUntilMs = s.nowMs + NEW_NODE_WAIT_MS;
}

/** A header on the way to the snapshot was verified. */
export function extendHold(s: State) {
  if (s.tip.height === 0n && s.sync.holdUntilMs > s.nowMs) s.sync.holdUntilMs = s.nowMs + NEW_NODE_WAIT_MS;
}

/** Persistence has accepted the manifest of this height. */
export function releaseHold(s: State, height: bigint) {
  if (s.tip.height > 0n) return;
  s.sync.history = { ...s.sync.history, joiningUntil: height };
  s.sync.holdUntilMs = s.nowMs;
}

function isFarBehind(s: State): boolean {
  const threshold = BigInt(s.settings.snapshotThresholdBlocks);
  return threshold > 0n && highestOffer(s) - s.tip.height > threshold;
}

/** True if an available peer serves the next block. */
function isServed(s: State): boolean {
  return [...s.sync.peers.values()].some((peer) => isAvailable(s, peer) && serves(peer, s.height));
}
