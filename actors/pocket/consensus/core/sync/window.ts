import { decodeBlock, type Header, verifiedHeader } from '#chain/blocks/block.ts';
import { splitBlock } from '#chain/blocks/body.ts';
import { isInvalidData, nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import type { SyncedBlock } from '#chain/sync/sync.ts';
import { hasCode, invariant } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { getKnownBlock, report, type State, setTimer } from '../state.ts';
import { certifyBlock, isOfCurrentSet } from './certify.ts';
import {
  backOffPeer,
  choosePeerForBlocks,
  isAvailable,
  isSilent,
  measureRate,
  penalizePeer,
  pollSoon,
  send,
  timeoutFor,
} from './peers.ts';
import { type FetchedBlock, type PendingRequest, type SyncPeer, smoothed } from './state.ts';

/** The most blocks fetched above the tip: a run that is committed, one that executes, and two that arrive. */
const WINDOW_BLOCKS = 256;
/** The size limit of the window, including requested blocks: eight full blocks of 4 MB. */
const WINDOW_BYTES = 32_000_000;
/** The most blocks per request. Peers do not serve more. */
const MAX_REQUEST_BLOCKS = 64;
/** The number of blocks in the first request, while the block size is unknown. */
const FIRST_REQUEST_BLOCKS = 16;
/** The target response size: small enough to spread over peers and to retry, large enough to be efficient. */
const RESPONSE_BYTES = 1_000_000;

/** How long a full node waits for its source to announce a block that another peer has: one long round trip. */
const SOURCE_GRACE_MS = 300;
/** A block that the source is pushing is awaited as on a link of 2 Mbit/s, up to a limit. */
const PUSH_BYTES_PER_MS = 250;
const LONGEST_PUSH_MS = 5_000;

const NEWER_VERSION = 'newer_version';

/** Rule C3. Requests the blocks that are missing from the window, as separate ranges from different peers. */
export function fetchBlocks(s: State) {
  if (s.sync.holdUntilMs > s.nowMs) return;
  for (;;) {
    const top = highestOffer(s);
    if (top < s.height || !mayFetch(s, top)) return;
    const from = firstGap(s);
    if (from === null || from > top || waitForPush(s, from, top)) return;
    const peer = choosePeerForBlocks(s, from);
    if (!peer) return;
    const count = rangeLength(s, from, peer.max);
    if (count === 0) return;
    const timeoutMs = timeoutFor(peer, count * (s.sync.blockBytes ?? 0));
    send(s, peer, { kind: 'fetchBlocks', from: peer.address, height: from, count, timeoutMs });
  }
}

/** The highest height that is proven to be decided, or that a peer claims to serve. */
export function highestOffer(s: State): bigint {
  let top = s.catchup?.target ?? 0n;
  for (const peer of s.sync.peers.values()) if (isAvailable(s, peer) && peer.max > top) top = peer.max;
  return top;
}

/**
 * Rule C1. A peer's claim does not suspend the rounds, but it justifies a request. A voting validator skips the request
 * if it is about to decide that block itself.
 */
function mayFetch(s: State, top: bigint): boolean {
  return s.catchup !== null || !s.isValidator || top > s.height || isSilent(s);
}

/** Rule C2. Puts off the request for a block that the source should push. Returns false if it must be fetched now. */
function waitForPush(s: State, height: bigint, top: bigint): boolean {
  const { sync } = s;
  if (!sync.source) return false;
  const { peer, pushed } = sync.source;
  if (sync.awaited?.height !== height) sync.awaited = { height, sinceMs: s.nowMs };
  const announced = peer.announced.find((one) => one.height === height);
  let untilMs = 0;
  if (announced && announced.pushBytes > 0 && pushed < height) {
    untilMs = announced.atMs + Math.min(LONGEST_PUSH_MS, SOURCE_GRACE_MS + announced.pushBytes / PUSH_BYTES_PER_MS);
  } else if (peer.max < height && top <= height + 1n) untilMs = sync.awaited.sinceMs + SOURCE_GRACE_MS;
  const delayMs = Math.ceil(untilMs - s.nowMs);
  if (delayMs <= 0) return false;
  const timer = s.timers.get('push');
  if (!timer || timer.setMs + timer.delayMs > s.nowMs + delayMs) setTimer(s, 'push', delayMs);
  return true;
}

/** The first height in the window that is neither fetched nor requested. */
function firstGap(s: State): bigint | null {
  const { window } = s.sync;
  const first = s.decided && getKnownBlock(s, s.decided.qc.blockHash) ? s.height + 1n : s.height;
  const end = s.height + BigInt(WINDOW_BLOCKS);
  for (let height = first; height < end; height++) {
    if (!window.has(height) && !isRequested(s, height)) return height;
  }
  return null;
}

function isRequested(s: State, height: bigint): boolean {
  for (const { ask } of s.sync.flights.values()) {
    if (ask.kind === 'fetchBlocks' && height >= ask.height && height < ask.height + BigInt(ask.count)) return true;
  }
  return false;
}

/** How many blocks to request from `from`, limited by the gap, the window and the target response size. */
function rangeLength(s: State, from: bigint, last: bigint): number {
  const { window, windowBytes, blockBytes, flights } = s.sync;
  const size = blockBytes ?? RESPONSE_BYTES / FIRST_REQUEST_BLOCKS;
  let asked = 0;
  for (const { ask } of flights.values()) if (ask.kind === 'fetchBlocks') asked += ask.count;
  const room = Math.floor((WINDOW_BYTES - windowBytes) / size) - asked;
  // The block of the current height is always requested, whatever its size.
  const least = from === s.height ? 1 : 0;
  const most = Math.min(MAX_REQUEST_BLOCKS, Math.max(1, Math.floor(RESPONSE_BYTES / size)));
  const limit = Math.min(most, Math.max(least, room));
  const end = s.height + BigInt(WINDOW_BLOCKS);
  let count = 0;
  while (count < limit) {
    const height = from + BigInt(count);
    if (height > last || height >= end || window.has(height) || isRequested(s, height)) break;
    count++;
  }
  // Near its far end, wait until a request of a useful size fits.
  const isFar = from > s.height + BigInt(WINDOW_BLOCKS / 2);
  const isLast = from + BigInt(count) > last;
  return isFar && !isLast && count < most / 2 ? 0 : count;
}

export function onBlocks(s: State, flight: PendingRequest, blocks: readonly SyncedBlock[]) {
  const { peer, ask } = flight;
  if (ask.kind !== 'fetchBlocks') return;
  if (blocks.length === 0) return onNotServed(s, peer, ask.height);
  measureRate(s, flight, sizeOf(blocks));
  addBlocks(s, peer, { from: ask.height, blocks: blocks.slice(0, ask.count) }, 'ok');
}

export function onPushedBlock(s: State, peer: SyncPeer, height: bigint, block: SyncedBlock) {
  const hasRoom = height === s.height || s.sync.windowBytes + block.block.length <= WINDOW_BYTES;
  if (hasRoom && s.sync.holdUntilMs <= s.nowMs) addBlocks(s, peer, { from: height, blocks: [block] }, 'pushed');
}

function sizeOf(blocks: readonly SyncedBlock[]): number {
  return blocks.reduce((sum, { block, commitQc }) => sum + block.length + commitQc.length, 0);
}

/** Adds consecutive blocks to the window. Stops at the first block that is provably invalid. */
function addBlocks(
  s: State,
  peer: SyncPeer,
  { from, blocks }: { from: bigint; blocks: readonly SyncedBlock[] },
  outcome: 'ok' | 'pushed',
) {
  s.sync.arrivedMs = s.nowMs;
  s.sync.blockBytes = smoothed(s.sync.blockBytes, sizeOf(blocks) / blocks.length);
  for (const [index, one] of blocks.entries()) {
    const height = from + BigInt(index);
    if (height < s.height || s.sync.window.has(height)) continue;
    const arrival = examine(s, peer, height, one);
    // The network has upgraded. The earlier blocks are still needed, because the last one names the version.
    if (arrival === NEWER_VERSION) {
      certifyWindow(s);
      return onNotServed(s, peer, height);
    }
    if (typeof arrival === 'string') return discardPeerBlocks(s, peer, arrival);
    keep(s, height, arrival);
  }
  const { lies } = peer;
  certifyWindow(s);
  if (peer.lies === lies) report(s, { kind: 'fetched', address: peer.hex, blocks: blocks.length, outcome });
}

/** The peer did not serve a block that it claimed to have, so its range is reduced. It may have pruned the block. */
function onNotServed(s: State, peer: SyncPeer, height: bigint) {
  report(s, { kind: 'fetched', address: peer.hex, blocks: 0, outcome: 'empty' });
  if (peer.max >= height) peer.max = height - 1n;
  peer.announced = [];
  backOffPeer(s, peer, 'empty');
  pollSoon(s, peer);
}

function keep(s: State, height: bigint, arrival: FetchedBlock) {
  // `examine` has refused a block of another height.
  invariant(arrival.header.height === height, 'a fetched block waits at its own height');
  s.sync.window.set(height, arrival);
  s.sync.windowBytes += arrival.bytes.length;
}

function remove({ sync }: State, { header, bytes }: FetchedBlock) {
  sync.window.delete(header.height);
  sync.windowBytes -= bytes.length;
  invariant(sync.windowBytes >= 0, 'a block leaves the window once');
}

/** Records that the peer has served a valid certificate. */
function markReliable(peer: SyncPeer) {
  peer.delivered = true;
  peer.failures = 0;
}

/** Checks the form of a fetched block. Returns its window entry, or the reason why it is invalid. */
function examine(s: State, peer: SyncPeer, height: bigint, { block, commitQc }: SyncedBlock): FetchedBlock | string {
  if (block.length > s.settings.maxBlockBytes) return 'block_too_large';
  const header = headerOf(block);
  if (typeof header === 'string') return header;
  if (header.height !== height || header.networkId !== s.settings.networkId) return 'wrong_block';
  const hash = sha256(splitBlock(block).header);
  return { bytes: block, commitQc, header, hash, peer, certified: null, executed: false };
}

function headerOf(block: Uint8Array): Header | string {
  try {
    // Only the full decoder tells a non-canonical block from a malformed one.
    return nullIfInvalid(() => verifiedHeader(block)) ?? decodeBlock(block).header;
  } catch (error) {
    if (!isInvalidData(error)) throw error;
    // Unknown fields make a block non-canonical before its version is read.
    const mayBeNewer = hasCode(error, 'BLOCK_VERSION_UNSUPPORTED') || hasCode(error, 'BLOCK_NOT_CANONICAL');
    return mayBeNewer ? NEWER_VERSION : 'block_malformed';
  }
}

/**
 * Rule C3. Certifies the fetched blocks of the current validator set, newest first so that each can rely on its child.
 * Blocks of another set wait until it is the current one.
 */
export function certifyWindow(s: State) {
  const { window } = s.sync;
  const waiting = [...window.values()].filter(
    (one) => !one.certified && one.header.height >= s.height && isOfCurrentSet(s, one),
  );
  for (const block of waiting.sort((a, b) => Number(b.header.height - a.header.height))) {
    if (!window.has(block.header.height)) continue;
    const certified = certifyBlock(s, block);
    if (typeof certified === 'string') discardPeerBlocks(s, block.peer, certified);
    else {
      block.certified = certified;
      markReliable(block.peer);
    }
  }
}

/** Removes and returns the block of the current height, and drops all lower ones. */
export function takeFromWindow(s: State): FetchedBlock | undefined {
  const { window } = s.sync;
  const next = window.get(s.height);
  for (const [height, block] of window) if (height <= s.height) remove(s, block);
  return next;
}

/** Penalizes a peer that served false data. Its other blocks are discarded and fetched from other peers. */
export function discardPeerBlocks(s: State, peer: SyncPeer, reason: string) {
  for (const block of s.sync.window.values()) if (block.peer === peer) remove(s, block);
  penalizePeer(s, peer, reason);
}
