import type { Tip } from '#actors/pocket/persistence/protocol.ts';
import { blockHash } from '#chain/blocks/block.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import { decodeSnapshotManifest, isSnapshotChunk, type SnapshotManifest } from '#chain/sync/snapshot.ts';
import type { SyncedHeader } from '#chain/sync/sync.ts';
import { invariant } from '#runtime/errors.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { RequestKind, RestoreRequest, SnapshotStage } from '../effect.ts';
import { ask, cancelRequests, canRequest, hasPendingRequest, report, type State } from '../state.ts';
import { enterHeight } from '../voting/pacemaker.ts';
import { anchorAtTip, nextQuery, verifyHeaders } from './anchor.ts';
import { startCatchup } from './catchup.ts';
import {
  backOffPeer,
  choosePeer,
  isAvailable,
  isPenalized,
  measureRate,
  penalizePeer,
  send,
  timeoutFor,
} from './peers.ts';
import {
  bestOffer,
  chooseSnapshot,
  extendHold,
  holdFirstBlock,
  isReached,
  releaseHold,
  useOf,
} from './snapshot-choice.ts';
import type { Anchor, Offer, PendingRequest, RestoreStage, SnapshotSync, SyncPeer } from './state.ts';

/** The most chunks that persistence writes concurrently. */
const STORING = 4;
/** A peer is given up after this many consecutive failures, which take one or two minutes. */
const GIVE_UP_FAILURES = 6;
/** The delay after an abandoned snapshot. It doubles each time that all peers offering one have failed. */
const RETRY_MS = 5_000;
const MAX_RETRY_MS = 160_000;
/** After this time, blocks are fetched in parallel, because a malicious peer may be trickling the snapshot. */
const EXCLUSIVE_MS = 60_000;
/** A snapshot with an unverified header is only a claim, so it delays block sync only briefly. */
const UNVERIFIED_EXCLUSIVE_MS = 1_000;
/** The assumed size of a chunk, a manifest or a page of changes, if the real size is unknown. */
const CHUNK_BYTES = 1_000_000;
/** The assumed size of a header with its certificates. */
const HEADER_BYTES = 4_000;

/**
 * Rule C8. Syncs from a snapshot if that is faster than fetching all blocks, or if no peer serves them any more.
 * Nothing is trusted: certificates link the local tip to the snapshot's header, and the data must produce that header's
 * state hash.
 */
export function syncSnapshot(s: State) {
  holdFirstBlock(s);
  s.sync.snapshot ??= begin(s);
  const { snapshot } = s.sync;
  if (!snapshot) return;
  const isObsolete = isReached(s, snapshot.height) || useOf(s, snapshot.height) === 'forbidden';
  if (snapshot.stage.kind !== 'closing' && isObsolete) return abandon(s, snapshot);
  const { stage } = snapshot;
  switch (stage.kind) {
    case 'headers':
      return askHeader(s, snapshot, stage.anchor);
    case 'manifests':
      return askManifests(s, snapshot, stage.offers);
    case 'opening':
      return open(s, snapshot, stage.chosen);
    case 'chunks':
      return askChunks(s, snapshot, stage.chosen);
    case 'closing':
      return close(s);
  }
}

/** True while a snapshot is being fetched instead of the blocks up to it. */
export function isSnapshotExclusive(s: State): boolean {
  const { snapshot } = s.sync;
  if (!snapshot) return false;
  return s.nowMs - snapshot.begunMs < (snapshot.stage.kind === 'headers' ? UNVERIFIED_EXCLUSIVE_MS : EXCLUSIVE_MS);
}

function begin(s: State): SnapshotSync | null {
  const height = chooseSnapshot(s);
  // The response to a request of an abandoned attempt must not be taken for one of this attempt.
  if (height === null || isPending(s, 'fetchHeader')) return null;
  const snapshot: SnapshotSync = {
    height,
    begunMs: s.nowMs,
    stage: { kind: 'headers', anchor: anchorAtTip(s, height) },
    asked: new Set(),
    missing: [],
    storing: 0,
  };
  reportStage(s, snapshot, 'headers');
  return snapshot;
}

/** Any peer may supply the headers, because one that offers the snapshot may lack earlier validator set changes. */
function askHeader(s: State, snapshot: SnapshotSync, anchor: Anchor) {
  if (isPending(s, 'fetchHeader') || snapshot.storing > 0) return;
  if (anchor.trusted.header.height === snapshot.height) {
    const offers = new Map<string, Offer>();
    enter(s, snapshot, { kind: 'manifests', blockHash: anchor.trusted.hash, offers });
    return askManifests(s, snapshot, offers);
  }
  const canHelp = (peer: SyncPeer) => nextQuery(anchor, peer) !== null;
  const peer = choosePeer(s, canHelp);
  if (peer) {
    const query = nextQuery(anchor, peer)!;
    const timeoutMs = timeoutFor(peer, query.select === 'changes' ? CHUNK_BYTES : HEADER_BYTES);
    send(s, peer, { kind: 'fetchHeader', from: peer.address, ...query, timeoutMs });
  } else if (![...s.sync.peers.values()].some((one) => isAvailable(s, one) && canHelp(one))) abandon(s, snapshot);
}

/** Rule C9. Verifies headers and stores the set changes among them. The snapshot's header proves its height decided. */
export function onHeader(s: State, { peer, ask: request }: PendingRequest, headers: readonly SyncedHeader[]) {
  const { snapshot } = s.sync;
  if (snapshot?.stage.kind !== 'headers' || request.kind !== 'fetchHeader') return;
  const { anchor } = snapshot.stage;
  const before = anchor.trusted;
  verifyHeaders(s, anchor, request, headers, peer);
  if (anchor.trusted === before) return;
  extendHold(s);
  const { height } = anchor.trusted.header;
  if (height === snapshot.height) startCatchup(s, height);
  // The last request is sent even without a change, because it drops those of an earlier attempt.
  else if (anchor.changes.length === 0) return;
  snapshot.storing++;
  ask(s, { kind: 'restoreChanges', after: anchor.storedTo, changes: anchor.changes.splice(0) });
  anchor.storedTo = height;
}

/** Requests the manifest from every peer that offers the snapshot. Peers with the same manifest share its chunks. */
function askManifests(s: State, snapshot: SnapshotSync, offers: ReadonlyMap<string, Offer>) {
  const isDue = (one: SyncPeer) => isOffering(one, snapshot) && !snapshot.asked.has(one);
  for (let peer = choosePeer(s, isDue); peer; peer = choosePeer(s, isDue)) {
    snapshot.asked.add(peer);
    const { height } = snapshot;
    const timeoutMs = timeoutFor(peer, CHUNK_BYTES);
    send(s, peer, { kind: 'fetchManifest', from: peer.address, height, timeoutMs });
  }
  const isLeft = [...s.sync.peers.values()].some((one) => isAvailable(s, one) && isDue(one));
  if (isLeft || isPending(s, 'fetchManifest')) return;
  // Only the state hash authenticates a chunk list, after the whole download. So prefer one that several peers offer.
  const liesOf = ({ peers }: Offer) => Math.min(...peers.map(({ lies }) => lies));
  const [best] = [...offers.values()].sort((a, b) => liesOf(a) - liesOf(b) || b.peers.length - a.peers.length);
  if (!best) return abandon(s, snapshot);
  enter(s, snapshot, { kind: 'opening', chosen: best });
}

/** Rule C8. Accepts only a manifest of the verified header. */
export function onManifest(s: State, { peer }: PendingRequest, bytes: Uint8Array | null) {
  const { snapshot } = s.sync;
  if (snapshot?.stage.kind !== 'manifests') return;
  if (!bytes) return withdraw(s, snapshot, peer);
  const manifest = manifestOf(s, bytes);
  const isOfHeader = manifest && equalBytes(blockHash(manifest.header), snapshot.stage.blockHash);
  if (!isOfHeader) return penalizePeer(s, peer, 'manifest_forged');
  const key = toHex(sha256(bytes));
  const offer: Offer = snapshot.stage.offers.get(key) ?? { bytes, manifest, peers: [] };
  offer.peers.push(peer);
  snapshot.stage.offers.set(key, offer);
}

/** Decodes a manifest and verifies its certificate, which becomes the tip's commit QC and is served to peers. */
function manifestOf(s: State, bytes: Uint8Array): SnapshotManifest | null {
  return nullIfInvalid(() => {
    const manifest = decodeSnapshotManifest(bytes);
    s.rules.verifyQc(s.rules.decodeQc(manifest.commitQc), manifest.voters, s.settings.networkId);
    return manifest;
  });
}

function open(s: State, { height }: SnapshotSync, chosen: Offer) {
  // The verified header started the catch-up. If the tip reaches that height, the snapshot is abandoned first.
  invariant(s.catchup && s.catchup.target >= height, 'only the snapshot of a proven height is restored');
  if (canRequest(s, 'restoreBegin')) ask(s, { kind: 'restoreBegin', manifest: chosen.bytes });
}

/** Chunks that persistence stored before a restart are not fetched again. */
export function onRestoreBegun(s: State, missing: readonly number[]) {
  const { snapshot } = s.sync;
  if (snapshot?.stage.kind !== 'opening') return;
  releaseHold(s, snapshot.height);
  snapshot.missing.splice(0, snapshot.missing.length, ...missing);
  enter(s, snapshot, { kind: 'chunks', chosen: snapshot.stage.chosen });
}

function askChunks(s: State, snapshot: SnapshotSync, chosen: Offer) {
  const { missing } = snapshot;
  while (missing.length > 0 && snapshot.storing < STORING && !s.paused.has('restoreChunk')) {
    const peer = choosePeer(s, (one) => chosen.peers.includes(one));
    if (!peer) break;
    const index = missing.shift()!;
    const { height } = snapshot;
    const bytes = chosen.manifest.chunks[index]?.bytes ?? CHUNK_BYTES;
    const timeoutMs = timeoutFor(peer, bytes);
    send(s, peer, { kind: 'fetchChunk', from: peer.address, height, index, timeoutMs });
  }
  if (isPending(s, 'fetchChunk') || snapshot.storing > 0) return;
  if (missing.length === 0) enter(s, snapshot, { kind: 'closing', chosen });
  else if (!chosen.peers.some((peer) => isWorthWaitingFor(s, peer))) abandon(s, snapshot);
}

/** A peer that has reconnected has a new entry. The next attempt uses it, and keeps the chunks that are stored. */
function isWorthWaitingFor(s: State, peer: SyncPeer): boolean {
  return s.sync.peers.get(peer.hex) === peer && !isPenalized(s, peer) && peer.failures < GIVE_UP_FAILURES;
}

/** Rule C8. Stores a chunk that matches the manifest. Any other is requested again. */
export function onChunk(s: State, flight: PendingRequest, chunk: Uint8Array | null) {
  const { snapshot } = s.sync;
  const { peer, ask: request } = flight;
  if (snapshot?.stage.kind !== 'chunks' || request.kind !== 'fetchChunk' || request.height !== snapshot.height) return;
  const info = snapshot.stage.chosen.manifest.chunks[request.index];
  if (chunk && info && isSnapshotChunk(info, chunk)) {
    measureRate(s, flight, chunk.length);
    peer.failures = 0;
    snapshot.storing++;
    ask(s, { kind: 'restoreChunk', index: request.index, chunk });
    return;
  }
  snapshot.missing.push(request.index);
  if (chunk) penalizePeer(s, peer, 'chunk_forged');
  else withdraw(s, snapshot, peer);
}

export function onChunkStored(s: State) {
  if (s.sync.snapshot) s.sync.snapshot.storing--;
}

/** Rule C8. Finishes the restore. No other ledger request may be pending while the state is replaced. */
function close(s: State) {
  if (hasPendingRequest(s, 'commit', 'execute', 'executeRun', 'propose', 'save')) return;
  if (canRequest(s, 'restoreEnd')) ask(s, { kind: 'restoreEnd' });
}

/** Rule C8. The snapshot has replaced the local state. */
export function onRestored(s: State, tip: Tip) {
  const { snapshot } = s.sync;
  if (!snapshot) return;
  reportStage(s, snapshot, 'restored');
  s.sync.snapshot = null;
  s.sync.history = { ...s.sync.history, stateFrom: tip.height, joiningUntil: 0n };
  enterHeight(s, tip);
}

/** Rules C7 and C8. Handles a restore request that persistence rejected or could not complete. */
export function onRestoreFailed(s: State, request: RestoreRequest, code: string) {
  const { snapshot } = s.sync;
  if (!snapshot) return;
  s.paused.add(request.kind);
  if (request.kind === 'restoreChunk') {
    snapshot.storing--;
    snapshot.missing.push(request.index);
    if (code === 'SNAPSHOT_NOT_BEGUN') openAgain(s, snapshot);
    return;
  }
  // If the data does not produce the verified state hash, every peer that served this manifest has lied.
  const isFalse = code === 'STATE_HASH_MISMATCH' || code === 'SNAPSHOT_INVALID';
  if (isFalse) for (const peer of chosenOffer(snapshot)?.peers ?? []) penalizePeer(s, peer, 'snapshot_false');
  abandon(s, snapshot);
  // If only the response was lost, the restore may have succeeded.
  if (canRequest(s, 'tip')) ask(s, { kind: 'tip' });
}

/** Persistence restarted. It still has the chunks but needs the manifest again. */
function openAgain(s: State, snapshot: SnapshotSync) {
  if (snapshot.stage.kind !== 'chunks') return;
  cancelRequests(s, 'restoreChunk');
  snapshot.storing = 0;
  enter(s, snapshot, { kind: 'opening', chosen: snapshot.stage.chosen });
}

/** Requeues the chunk of a failed request. */
export function onSnapshotRequestFailed(s: State, { ask: request }: PendingRequest) {
  const { snapshot } = s.sync;
  if (request.kind === 'fetchChunk' && request.height === snapshot?.height) snapshot.missing.push(request.index);
}

/** The peer does not have the snapshot that it offered. */
function withdraw(s: State, snapshot: SnapshotSync, peer: SyncPeer) {
  peer.snapshots = peer.snapshots.filter((height) => height !== snapshot.height);
  const peers = chosenOffer(snapshot)?.peers ?? [];
  const at = peers.indexOf(peer);
  if (at >= 0) peers.splice(at, 1);
  backOffPeer(s, peer, 'empty');
}

/** The requests that end with their snapshot. */
export const SNAPSHOT_WRITES: readonly RequestKind[] = ['restoreChanges', 'restoreBegin', 'restoreChunk'];

/** Gives up the snapshot. Blocks are fetched instead, and another snapshot may be started later. */
function abandon(s: State, snapshot: SnapshotSync) {
  reportStage(s, snapshot, 'abandoned');
  cancelRequests(s, ...SNAPSHOT_WRITES);
  s.sync.snapshot = null;
  for (const peer of s.sync.peers.values()) if (isOffering(peer, snapshot) || snapshot.asked.has(peer)) peer.letDowns++;
  s.sync.noSnapshotUntilMs = s.nowMs + exponentialDelayMs(bestOffer(s)?.letDowns ?? 0, RETRY_MS, MAX_RETRY_MS);
}

function enter(s: State, snapshot: SnapshotSync, stage: RestoreStage) {
  snapshot.stage = stage;
  reportStage(s, snapshot, stage.kind);
}

function reportStage(s: State, snapshot: SnapshotSync, stage: SnapshotStage) {
  const { height, missing } = snapshot;
  const chunks = chosenOffer(snapshot)?.manifest.chunks.length ?? 0;
  report(s, { kind: 'snapshot', stage, height, chunks, missing: missing.length });
}

function chosenOffer({ stage }: SnapshotSync): Offer | null {
  return stage.kind === 'headers' || stage.kind === 'manifests' ? null : stage.chosen;
}

function isOffering(peer: SyncPeer, { height }: SnapshotSync): boolean {
  return peer.snapshots.includes(height);
}

function isPending(s: State, kind: PendingRequest['ask']['kind']): boolean {
  for (const { ask: request } of s.sync.flights.values()) if (request.kind === kind) return true;
  return false;
}
