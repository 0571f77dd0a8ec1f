import { toHex } from '#chain/encoding/hex.ts';
import type { SyncMetadata } from '#chain/sync/sync.ts';
import { invariant } from '#runtime/errors.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { blockSources, otherValidators } from '../commit/blocks.ts';
import type { FetchOutcome, SyncPeerRequest } from '../effect.ts';
import { ask, emit, findPendingRequest, report, type State } from '../state.ts';
import { GOSSIP_MS } from '../voting/schedule.ts';
import { type PendingRequest, type SyncPeer, smoothed } from './state.ts';

/** Concurrent requests per peer. With two, one response arrives while the next is being prepared. */
const MAX_REQUESTS_PER_PEER = 2;
/** Concurrent requests in total. The p2p actor allows eight. */
const MAX_REQUESTS = 6;
/** The requests that block download leaves to a snapshot in progress: half, or one while it verifies headers. */
const SNAPSHOT_REQUESTS = MAX_REQUESTS / 2;
const HEADER_REQUESTS = 1;
/** Concurrent metadata requests. */
const MAX_METADATA_REQUESTS = 4;
/** The poll interval of a full node or a node that is behind, so that it learns of a block within a second. */
const POLL_MS = 1_000;
/** The poll interval for a peer that announces its blocks. A poll shows what it has pruned, and if it is silent. */
const POLL_ANNOUNCING_MS = 10_000;
/** The poll interval of a voting validator, which learns of blocks through consensus. Each poll opens a stream. */
const POLL_IN_ROUNDS_MS = 60_000;
/** A chain that stays silent for this long has halted. Its peers are then polled like those that announce. */
const HALT_MS = 30_000;
/** Hundreds of messages arrive per second, so the peer table is scanned at most this often. */
const POLL_PAUSE_MS = 100;
/** The timeout for a peer whose speed is unknown. */
const FIRST_TIMEOUT_MS = 4_000;
/** A request times out if the peer is this many times slower than its measured rate. */
const TIMEOUT_FACTOR = 4;
const MIN_TIMEOUT_MS = 1_000;
const MAX_TIMEOUT_MS = 10_000;
/** The backoff after a failure. It doubles with each consecutive failure. */
const BACKOFF_MS: Record<Exclude<FetchOutcome, 'ok' | 'lie'>, { first: number; last: number }> = {
  unreachable: { first: 500, last: 4_000 },
  empty: { first: 1_000, last: 60_000 },
  stalled: { first: 2_000, last: 60_000 },
};
/** The backoff after provably false data. It doubles with each further offence. */
const PENALTY_BACKOFF_MS = 30_000;
const MAX_PENALTY_BACKOFF_MS = 600_000;
/** Each offence multiplies the peer's cost in `choosePeer` by this factor. */
const LIE_FACTOR = 4;
const MAX_EXPONENT = 6;
/** After this many consecutive failures, the claims of a peer are doubted. */
const DOUBTED_FAILURES = 4;
/** How long anything is held against a peer, counted from the end of the backoff that it caused. */
const MEMORY_MS = 120_000;

/** Updates the peer table to hold the current validators and the connected peers. */
export function refreshPeers(s: State) {
  const { sync } = s;
  if (sync.set === s.validators) return;
  sync.set = s.validators;
  const wanted = new Map(otherValidators(s).map(({ address }) => [toHex(address), address]));
  for (const address of sync.connected) wanted.set(toHex(address), address);
  // The active node of a chain's only validator is the only source of its standby.
  if (!s.isStandby) wanted.delete(s.selfHex);
  const before = new Map(sync.peers);
  sync.peers.clear();
  for (const [hex, address] of wanted) sync.peers.set(hex, before.get(hex) ?? newPeer(address, hex));
  const reachable = new Set(blockSources(s).map(toHex));
  for (const peer of sync.peers.values()) peer.isReachable = reachable.has(peer.hex);
}

function newPeer(address: Uint8Array, hex: string): SyncPeer {
  return {
    address,
    hex,
    isReachable: false,
    known: false,
    min: 0n,
    max: 0n,
    snapshots: [],
    askedMs: Number.NEGATIVE_INFINITY,
    inFlight: 0,
    rate: null,
    measuredMs: 0,
    failures: 0,
    lies: 0,
    penaltyEndMs: 0,
    letDowns: 0,
    restUntilMs: 0,
    delivered: false,
    announced: [],
    leads: 0,
    misses: 0,
    missedMs: 0,
  };
}

/** A newly connected peer is polled at once and its backoff is cleared, unless that is a penalty. */
export function onPeersConnected(s: State, addresses: readonly Uint8Array[]) {
  const { sync } = s;
  const before = new Set(sync.connected.map(toHex));
  sync.connected = addresses;
  sync.set = null;
  refreshPeers(s);
  // A validator stays in the table when it disconnects.
  const connected = new Set(addresses.map(toHex));
  for (const peer of sync.peers.values()) if (!connected.has(peer.hex)) peer.announced = [];
  for (const address of addresses) {
    const peer = sync.peers.get(toHex(address));
    if (!peer || before.has(peer.hex) || isPenalized(s, peer)) continue;
    peer.restUntilMs = Math.min(peer.restUntilMs, s.nowMs);
    pollSoon(s, peer);
  }
}

export function pollSoon(s: State, peer: SyncPeer) {
  peer.askedMs = Number.NEGATIVE_INFINITY;
  s.sync.pollAtMs = 0;
}

/** Requests metadata from peers, starting with those polled least recently. */
export function pollPeers(s: State) {
  const { peers, flights } = s.sync;
  if (s.nowMs < s.sync.pollAtMs) return;
  s.sync.pollAtMs = s.nowMs + POLL_PAUSE_MS;
  let free = MAX_METADATA_REQUESTS;
  const waiting = new Set<SyncPeer>();
  for (const { peer, ask } of flights.values()) {
    if (ask.kind !== 'fetchMetadata') continue;
    free--;
    waiting.add(peer);
  }
  if (free <= 0) return;
  const due = [...peers.values()].filter(
    (peer) =>
      peer.isReachable &&
      isAvailable(s, peer) &&
      !waiting.has(peer) &&
      s.nowMs - peer.askedMs >= pollIntervalOf(s, peer),
  );
  due.sort((a, b) => a.askedMs - b.askedMs || (a.hex < b.hex ? -1 : 1));
  for (const peer of limitPolls(s, due).slice(0, free)) {
    peer.askedMs = s.nowMs;
    send(s, peer, { kind: 'fetchMetadata', from: peer.address, timeoutMs: extendTimeout(peer, FIRST_TIMEOUT_MS) });
  }
}

function pollIntervalOf(s: State, peer: SyncPeer): number {
  if (s.catchup || !s.sync.heard || (isSilent(s) && !isSilent(s, HALT_MS))) return POLL_MS;
  // A sentry has a peer for each validator, and polls one per second.
  const slowMs = Math.max(POLL_ANNOUNCING_MS, s.sync.connected.length * POLL_MS);
  if (s.isValidator) return isSilent(s) ? POLL_ANNOUNCING_MS : POLL_IN_ROUNDS_MS;
  // A peer that reports a block which it has not announced is polled like one that does not announce.
  const isAnnouncing = peer.known && peer.announced.at(-1)?.height === peer.max;
  return isAnnouncing && s.sync.phase === 'synced' ? slowMs : POLL_MS;
}

/**
 * A validator with many peers polls one per second, or a few while it is behind. Each poll opens a stream. If every
 * validator of a stalled network polled every other, that load alone could keep the network stalled. During a halt,
 * other nodes have the same limit, because a peer that has not announced the last block would be polled every second.
 * @param due in polling order. Those that `pollSoon` has marked are not limited
 */
function limitPolls(s: State, due: readonly SyncPeer[]): readonly SyncPeer[] {
  const { sync } = s;
  const isLimited = s.isValidator || (sync.phase === 'synced' && isSilent(s, HALT_MS));
  if (!isLimited || sync.connected.length <= MAX_METADATA_REQUESTS || due.length === 0) return due;
  const urgent = due.filter(({ askedMs }) => askedMs === Number.NEGATIVE_INFINITY);
  if (s.nowMs - sync.polledMs < POLL_MS) return urgent;
  sync.polledMs = s.nowMs;
  const routine = due.slice(urgent.length);
  return [...urgent, ...routine.slice(0, s.catchup ? MAX_METADATA_REQUESTS : 1)];
}

/**
 * Rule C12. True if no height was decided for longer than a round should take. The peers may have decided it without
 * this node, and on an idle chain they send nothing more.
 */
export function isSilent(s: State, marginMs = 0): boolean {
  const { timeoutMs, blockIntervalMs, emptyBlockIntervalMs } = s.settings;
  const { enteredMs } = s.sync;
  const neededMs = s.mempool > 0 ? Math.max(s.mempoolEmptyMs, enteredMs + blockIntervalMs) : Number.POSITIVE_INFINITY;
  const dueMs = Math.min(neededMs + GOSSIP_MS, enteredMs + emptyBlockIntervalMs);
  return s.nowMs - dueMs > 2 * timeoutMs + marginMs;
}

/** Polls this peer soon, because it referred to a height that cannot be verified yet. */
export function suspectAhead(s: State, address: Uint8Array) {
  const peer = s.sync.peers.get(toHex(address));
  if (peer && s.nowMs - peer.askedMs >= POLL_MS) pollSoon(s, peer);
}

export function onMetadata(s: State, peer: SyncPeer, metadata: SyncMetadata) {
  s.sync.heard = true;
  peer.known = true;
  peer.min = metadata.minHeight;
  // An announcement can overtake the response.
  const announced = peer.announced.at(-1)?.height ?? 0n;
  peer.max = announced > metadata.maxHeight ? announced : metadata.maxHeight;
  peer.snapshots = metadata.snapshots;
}

/** Picks the eligible peer with a free slot that should respond soonest. Ties go to the preferred source. */
export function choosePeer(s: State, isEligible: (peer: SyncPeer) => boolean): SyncPeer | null {
  if (inFlight(s) >= MAX_REQUESTS) return null;
  const list = [...s.sync.peers.values()];
  const fastest = Math.max(...list.map(({ rate }) => rate ?? 0)) || 1;
  let best: SyncPeer | null = null;
  let bestCost = Number.POSITIVE_INFINITY;
  for (let at = 0; at < list.length; at++) {
    const peer = list[(at + s.source) % list.length]!;
    if (!isAvailable(s, peer) || peer.inFlight >= MAX_REQUESTS_PER_PEER || !isEligible(peer)) continue;
    // An unmeasured peer is assumed to be fast, so that it gets tried.
    const lies = LIE_FACTOR ** Math.min(peer.lies, MAX_EXPONENT);
    const cost = ((peer.inFlight + 1) * lies) / (peer.rate ?? fastest);
    if (cost >= bestCost) continue;
    best = peer;
    bestCost = cost;
  }
  return best;
}

/**
 * Rule C7. Picks a peer for the blocks from this height. A snapshot in progress keeps its share of the requests, and
 * one request at each peer that it may need. Otherwise a block download that is limited by the link would take every
 * slot as it comes free.
 */
export function choosePeerForBlocks(s: State, from: bigint): SyncPeer | null {
  const { snapshot, flights } = s.sync;
  if (!snapshot) return choosePeer(s, (peer) => serves(peer, from));
  const ranges = [...flights.values()].filter(({ ask }) => ask.kind === 'fetchBlocks');
  const reserved = snapshot.stage.kind === 'headers' ? HEADER_REQUESTS : SNAPSHOT_REQUESTS;
  if (ranges.length >= MAX_REQUESTS - reserved) return null;
  // Any peer may be the one that has the next header.
  const needsHeader = snapshot.stage.kind === 'headers' && !findPendingRequest(s, 'fetchHeader');
  const isReserved = (peer: SyncPeer) =>
    (needsHeader || peer.snapshots.includes(snapshot.height)) &&
    ranges.filter((range) => range.peer === peer).length >= MAX_REQUESTS_PER_PEER - 1;
  return choosePeer(s, (peer) => serves(peer, from) && !isReserved(peer));
}

/** Rule C6. True if the peer has reported that it has the block of this height. */
export function serves(peer: SyncPeer, height: bigint): boolean {
  return peer.known && peer.min <= height && height <= peer.max;
}

export function isAvailable(s: State, peer: SyncPeer): boolean {
  return peer.restUntilMs <= s.nowMs;
}

/** The number of pending requests for blocks, headers, manifests and chunks. */
function inFlight(s: State): number {
  let count = 0;
  for (const { ask } of s.sync.flights.values()) if (ask.kind !== 'fetchMetadata') count++;
  return count;
}

export function send(s: State, peer: SyncPeer, request: SyncPeerRequest) {
  const id = ask(s, request);
  s.sync.flights.set(id, { peer, ask: request, sentMs: s.nowMs });
  if (request.kind !== 'fetchMetadata') peer.inFlight++;
  // Every counted request goes to a peer from `choosePeer`.
  invariant(peer.inFlight <= MAX_REQUESTS_PER_PEER, 'a peer gets no more requests than its budget');
}

/** The timeout in milliseconds for a response of this size, based on the peer's measured rate. */
export function timeoutFor(peer: SyncPeer, bytes: number): number {
  if (peer.rate === null) return extendTimeout(peer, FIRST_TIMEOUT_MS);
  return extendTimeout(peer, Math.round(MIN_TIMEOUT_MS + (TIMEOUT_FACTOR * bytes) / peer.rate));
}

/** Each failure doubles the timeout. Otherwise a peer that is only slow would miss every one. */
function extendTimeout({ failures }: SyncPeer, timeoutMs: number): number {
  return exponentialDelayMs(failures, timeoutMs, MAX_TIMEOUT_MS);
}

/** Removes and returns a pending request, or undefined if it is no longer tracked. */
export function completeRequest(s: State, id: number): PendingRequest | undefined {
  const flight = s.sync.flights.get(id);
  if (!flight) return undefined;
  s.sync.flights.delete(id);
  if (flight.ask.kind !== 'fetchMetadata') flight.peer.inFlight--;
  invariant(flight.peer.inFlight >= 0, 'a request completes once');
  return flight;
}

/** Updates the peer's rate from a response. */
export function measureRate(s: State, { peer, sentMs }: PendingRequest, bytes: number) {
  const rate = bytes / Math.max(1, s.nowMs - sentMs);
  peer.rate = smoothed(peer.rate, rate);
  peer.measuredMs = s.nowMs;
}

/** Rule C7. Backs off from a peer that sent no response or a useless one. */
export function backOffPeer(s: State, peer: SyncPeer, outcome: keyof typeof BACKOFF_MS) {
  const { first, last } = BACKOFF_MS[outcome];
  const backoffMs = exponentialDelayMs(peer.failures, first, last);
  peer.failures++;
  peer.restUntilMs = Math.max(peer.restUntilMs, s.nowMs + backoffMs);
  if (outcome === 'stalled') report(s, { kind: 'badPeer', address: peer.hex, reason: outcome, rest_ms: backoffMs });
}

/** Rule C7. Penalizes a peer that served provably false data, and discards its claims. */
export function penalizePeer(s: State, peer: SyncPeer, reason: string) {
  const backoffMs = exponentialDelayMs(peer.lies, PENALTY_BACKOFF_MS, MAX_PENALTY_BACKOFF_MS);
  peer.lies++;
  peer.known = false;
  peer.max = 0n;
  peer.snapshots = [];
  peer.announced = [];
  peer.restUntilMs = s.nowMs + backoffMs;
  peer.penaltyEndMs = peer.restUntilMs;
  report(s, { kind: 'fetched', address: peer.hex, blocks: 0, outcome: 'lie' });
  report(s, { kind: 'badPeer', address: peer.hex, reason, rest_ms: backoffMs });
  emit(s, { kind: 'accuse', address: peer.address, reason });
}

export function isPenalized(s: State, peer: SyncPeer): boolean {
  return peer.penaltyEndMs > s.nowMs;
}

/** True if its claim to have a block no longer counts: it has left, or it lies. */
export function isDoubted({ failures }: SyncPeer): boolean {
  return failures >= DOUBTED_FAILURES;
}

/** Rule C10. Runs at every tick and every height, because a busy validator has no ticks. */
export function forgivePeers({ sync, catchup, nowMs }: State) {
  const oldMs = nowMs - MEMORY_MS;
  for (const peer of sync.peers.values()) {
    if (peer.restUntilMs <= oldMs) peer.failures = 0;
    if (peer.missedMs <= oldMs) peer.misses = 0;
    // A peer with a low rate gets no request that could correct it.
    if (peer.measuredMs <= oldMs) peer.rate = null;
    // These two last while the node needs them. Otherwise liars could take turns with long, false snapshots.
    if (peer.penaltyEndMs <= oldMs && !catchup) peer.lies = 0;
    if (sync.noSnapshotUntilMs <= oldMs && !sync.snapshot) peer.letDowns = 0;
  }
}
