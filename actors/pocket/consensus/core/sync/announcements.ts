import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import type { Announcement } from '#chain/sync/announcement.ts';
import type { State } from '../state.ts';
import { isAvailable, isPenalized } from './peers.ts';
import type { BlockSource, SyncPeer } from './state.ts';
import { discardPeerBlocks, onPushedBlock } from './window.ts';

/**
 * Following the chain. Every peer announces its new blocks, and one of them, the source, also pushes them. An
 * announcement is a claim like a peer's metadata, and a pushed block is verified like a fetched one.
 */

/** Pushes are of use within this distance of the tip. It is also the number of announcements kept per peer. */
const PUSH_RANGE = 16;
/** A new source must be nearer, or a node that lags by about the range would subscribe again at every block. */
const PICK_RANGE = PUSH_RANGE / 2;
/** The time for a new subscription to start, during which the source is not blamed for a block that it did not push. */
const SUBSCRIBE_MS = 2_000;
/** A peer becomes the source if it announces this many blocks in a row earlier by this margin. */
const LEADS = 3;
const LEAD_MS = 100;
/** Each block that a peer missed as the source doubles the leads that it needs, up to this exponent. */
const MAX_EXPONENT = 10;

/** Rule C2. Records an announcement, or takes a block that the source has pushed. */
export function onAnnouncement(s: State, from: Uint8Array, { height, blockHash, pushBytes, block }: Announcement) {
  const peer = s.sync.peers.get(toHex(from));
  if (!peer || s.isValidator || isPenalized(s, peer)) return;
  const { source } = s.sync;
  if (!block) {
    const earlier = peer.announced.filter((one) => one.height !== height).slice(1 - PUSH_RANGE);
    peer.announced = [...earlier, { height, blockHash, pushBytes, atMs: s.nowMs }];
    peer.max = height;
  } else if (source?.peer === peer && isWithin(s, height, PUSH_RANGE)) {
    source.pushed = height;
    onPushedBlock(s, peer, height, block);
  }
}

/** Rule C2. Drops a source that is of no use any more, and picks one if there is none. */
export function updateSource(s: State) {
  const { sync } = s;
  if (sync.source && !canPush(s, sync.source.peer, PUSH_RANGE)) {
    // Otherwise a source that holds this node back until it is out of range would be picked again.
    if (hasMissed(s, sync.source, s.height)) countMiss(s, sync.source.peer);
    sync.source = null;
  }
  if (sync.source || s.isValidator) return;
  const candidates = [...sync.peers.values()].filter((peer) => isAvailable(s, peer) && canPush(s, peer, PICK_RANGE));
  // A peer that gets its blocks from this node misses every one, and is never ahead.
  setSource(
    s,
    candidates.filter(({ misses, announced }) => misses === 0 || announced.at(-1)!.height >= s.height),
  );
}

/**
 * Rule C2. Compares the announcements of the new tip, whose hash is now known. A peer cannot announce the right hash
 * before the block exists, so it cannot become the source by an early guess.
 */
export function rankAnnouncers(s: State) {
  if (s.isValidator) return;
  const { source, peers } = s.sync;
  const sourceMs = (source && findTipAnnouncement(s, source.peer)?.atMs) ?? s.nowMs;
  const rivals: SyncPeer[] = [];
  for (const peer of peers.values()) {
    const announced = findTipAnnouncement(s, peer);
    const isTrue = announced !== undefined && equalBytes(announced.blockHash, s.tip.blockHash);
    if (announced && !isTrue) discardPeerBlocks(s, peer, 'announcement_false');
    peer.leads = isTrue && announced.atMs + LEAD_MS <= sourceMs ? peer.leads + 1 : 0;
    if (isTrue && peer !== source?.peer && canPush(s, peer, PUSH_RANGE)) rivals.push(peer);
  }
  if (!source) return;
  const isMissed = hasMissed(s, source, s.tip.height);
  if (isMissed) {
    countMiss(s, source.peer);
    s.sync.source = null;
  }
  setSource(s, isMissed ? rivals : rivals.filter(isLeading));
}

function findTipAnnouncement(s: State, peer: SyncPeer): SyncPeer['announced'][number] | undefined {
  return peer.announced.find(({ height }) => height === s.tip.height);
}

function hasMissed(s: State, { pushed, sinceMs }: BlockSource, height: bigint): boolean {
  return pushed < height && s.nowMs - sinceMs >= SUBSCRIBE_MS;
}

function countMiss(s: State, peer: SyncPeer) {
  peer.misses++;
  peer.missedMs = s.nowMs;
}

function isLeading({ leads, misses }: SyncPeer): boolean {
  return leads >= LEADS * 2 ** Math.min(misses, MAX_EXPONENT);
}

/** Picks the candidate with the fewest misses, then the one furthest ahead. Without one, nothing changes. */
function setSource(s: State, candidates: SyncPeer[]) {
  const [peer] = candidates.sort((a, b) => {
    const [first, second] = [a.announced.at(-1)!, b.announced.at(-1)!];
    return a.misses - b.misses || Number(second.height - first.height) || first.atMs - second.atMs;
  });
  if (!peer) return;
  s.sync.source = { peer, sinceMs: s.nowMs, pushed: 0n };
  for (const one of s.sync.peers.values()) one.leads = 0;
}

function canPush(s: State, peer: SyncPeer, range: number): boolean {
  const last = peer.announced.at(-1);
  return !s.isValidator && s.sync.peers.get(peer.hex) === peer && last !== undefined && isWithin(s, last.height, range);
}

function isWithin(s: State, height: bigint, range: number): boolean {
  return Math.abs(Number(height - s.tip.height)) <= range;
}
