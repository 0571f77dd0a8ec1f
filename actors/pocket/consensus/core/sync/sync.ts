import type { SyncStatus } from '../../protocol.ts';
import type { FetchOutcome, RestoreRequest, SyncPeerRequest, SyncPhase } from '../effect.ts';
import type { Input } from '../input.ts';
import { hasPendingRequest, report, type State } from '../state.ts';
import { rankAnnouncers, updateSource } from './announcements.ts';
import { decideFetchedBlock, endCatchup } from './catchup.ts';
import { applyLiveBlocks } from './live-blocks.ts';
import {
  backOffPeer,
  completeRequest,
  forgivePeers,
  measureRate,
  onMetadata,
  pollPeers,
  refreshPeers,
} from './peers.ts';
import { prunedUpTo } from './pruned.ts';
import {
  isSnapshotExclusive,
  onChunk,
  onChunkStored,
  onHeader,
  onManifest,
  onRestoreBegun,
  onRestored,
  onRestoreFailed,
  onSnapshotRequestFailed,
  syncSnapshot,
} from './snapshot.ts';
import { type PendingRequest, type SnapshotSync, smoothed } from './state.ts';
import { isTrailing, lacksFirstBlock, trackTipAge } from './tip-age.ts';
import { certifyWindow, fetchBlocks, onBlocks } from './window.ts';

/** How often progress is logged. */
const REPORT_MS = 10_000;
/** The minimum period over which the sync rate is measured. */
const SAMPLE_MS = 1_000;
/** A full node may trail by this many blocks and still count as synced. */
const FOLLOWER_LAG = 3n;
/** Sync counts as progressing if a block arrived within this time. */
const MOVING_MS = 5_000;
/** The outcome of a failed request, by error code. Any other failure is this node's, and counts as `unreachable`. */
const OUTCOMES: Readonly<Record<string, Exclude<FetchOutcome, 'ok' | 'lie'>>> = {
  PEER_PROTOCOL: 'stalled',
  DEADLINE_EXCEEDED: 'stalled',
};

/** Processes fetched data, sends further requests and updates the sync phase. */
export function synchronize(s: State) {
  const { sync } = s;
  if (sync.height !== s.height) heightEntered(s);
  refreshPeers(s);
  decideFetchedBlock(s);
  applyLiveBlocks(s);
  updateSource(s);
  pollPeers(s);
  // Blocks go first, up to their share. Otherwise chunk requests would use up every peer's request slots.
  if (sync.snapshot && !isSnapshotExclusive(s)) fetchBlocks(s);
  syncSnapshot(s);
  if (!sync.snapshot) fetchBlocks(s);
  endCatchup(s);
  const phase = phaseOf(s);
  if (phase !== sync.phase) enterPhase(s, phase);
}

function heightEntered(s: State) {
  const { sync } = s;
  if (s.height > sync.height) sync.progress.blocks += Number(s.height - sync.height);
  sync.height = s.height;
  sync.enteredMs = s.nowMs;
  trackTipAge(s);
  forgivePeers(s);
  // The validator set may have changed.
  certifyWindow(s);
  rankAnnouncers(s);
}

/** Handles the response to a sync request to a peer, or to a snapshot request to persistence. */
export function onSyncResponse(
  s: State,
  request: SyncPeerRequest | RestoreRequest,
  input: Extract<Input, { id: number }>,
) {
  const flight = completeRequest(s, input.id);
  if (input.kind === 'failed') {
    if (flight) requestFailed(s, flight, input.code);
    else onRestoreFailed(s, request as RestoreRequest, input.code);
    return;
  }
  if (!flight) return restoreAnswered(s, input);
  switch (input.kind) {
    case 'metadata':
      return onMetadata(s, flight.peer, input.metadata);
    case 'blocks':
      return onBlocks(s, flight, input.blocks);
    case 'headers':
      return onHeader(s, flight, input.headers);
    case 'manifest':
      return onManifest(s, flight, input.manifest);
    case 'chunk':
      return onChunk(s, flight, input.chunk);
    default:
  }
}

function restoreAnswered(s: State, input: Extract<Input, { id: number }>) {
  if (input.kind === 'missing') onRestoreBegun(s, input.missing);
  else if (input.kind === 'stored') onChunkStored(s);
  else if (input.kind === 'tip') onRestored(s, input.tip);
}

function requestFailed(s: State, flight: PendingRequest, code: string) {
  const { peer, ask } = flight;
  const outcome = OUTCOMES[code] ?? 'unreachable';
  if (ask.kind === 'fetchBlocks') report(s, { kind: 'fetched', address: peer.hex, blocks: 0, outcome });
  backOffPeer(s, peer, outcome);
  // A stall lowers the peer's estimated rate.
  if (outcome === 'stalled' && peer.rate !== null) measureRate(s, flight, 0);
  onSnapshotRequestFailed(s, flight);
}

/** Runs at every tick: updates the sync rate and periodically reports progress. */
export function measureProgress(s: State) {
  const { progress } = s.sync;
  const passedMs = s.nowMs - progress.sinceMs;
  if (passedMs < SAMPLE_MS) return;
  const rate = (1_000 * progress.blocks) / passedMs;
  progress.rate = smoothed(progress.rate || null, rate);
  progress.sinceMs = s.nowMs;
  progress.blocks = 0;
  if (s.sync.phase !== 'sync_mode' || s.nowMs - progress.reportedMs < REPORT_MS) return;
  progress.reportedMs = s.nowMs;
  const { target, rate_blocks_per_s, eta_s } = getSyncStatus(s);
  report(s, { kind: 'progress', height: s.tip.height, target, rate_blocks_per_s, eta_s });
}

/** The sync status shown to operators. */
export function getSyncStatus(s: State): SyncStatus {
  const { phase, peers, progress, snapshot } = s.sync;
  const target = targetOf(s);
  const missing = Number(target - s.tip.height);
  const rate = Math.round(10 * progress.rate) / 10;
  return {
    state: phase,
    target,
    rate_blocks_per_s: rate,
    eta_s: phase === 'unsynced' || (missing === 0 && isTrailing(s)) ? null : etaOf(missing, rate),
    peers: [...peers.values()].filter(({ known, restUntilMs }) => known && restUntilMs <= s.nowMs).length,
    snapshot: snapshot?.height ?? null,
  };
}

/** Seconds until the target is reached, or null if there is no progress. */
function etaOf(missing: number, rateBlocksPerSecond: number): number | null {
  if (missing === 0) return 0;
  return rateBlocksPerSecond > 0 ? Math.ceil(missing / rateBlocksPerSecond) : null;
}

/** The highest height that is proven to be decided, or is claimed by a peer that has served valid blocks. */
function targetOf(s: State): bigint {
  let target = s.tip.height;
  if (s.catchup && s.catchup.target > target) target = s.catchup.target;
  for (const { delivered, max } of s.sync.peers.values()) if (delivered && max > target) target = max;
  return target;
}

/** True while this node is not keeping up with the current height of the network. */
export function isSyncing(s: State): boolean {
  if (!s.isValidator) return s.sync.phase !== 'synced';
  return s.catchup !== null || isTrailing(s) || (s.sync.snapshot !== null && !isClaimed(s.sync.snapshot));
}

/** True if certificates or the age of the tip show that more than a few blocks are missing. */
export function isFarFromTip(s: State): boolean {
  const isRestoring = s.sync.snapshot !== null && !isClaimed(s.sync.snapshot);
  return (s.catchup !== null && s.catchup.target - s.tip.height > FOLLOWER_LAG) || isTrailing(s) || isRestoring;
}

/** True while the header of the snapshot is not yet verified. */
function isClaimed({ stage }: SnapshotSync): boolean {
  return stage.kind === 'headers';
}

function phaseOf(s: State): SyncPhase {
  const { sync } = s;
  const isInRounds = sync.phase === 'pacemaker' && !s.catchup;
  if (sync.snapshot && !(isInRounds && isClaimed(sync.snapshot))) return 'sync_mode';
  if (!s.isValidator && sync.phase === 'unsynced' && prunedUpTo(s) !== null) return 'unsynced';
  if (s.catchup && isFarBehind(s, s.catchup.target)) return isMoving(s) ? 'sync_mode' : 'unsynced';
  if (!s.catchup && sync.phase === 'unsynced' && sync.peers.size > 0 && !isSettled(s)) return 'unsynced';
  if (isTrailing(s)) return 'sync_mode';
  if (s.isValidator) return 'pacemaker';
  return sync.phase === 'unsynced' && lacksFirstBlock(s) ? 'unsynced' : 'synced';
}

/** True if a peer has reported its height and no block request is pending. */
function isSettled(s: State): boolean {
  return s.sync.heard && ![...s.sync.flights.values()].some(({ ask }) => ask.kind === 'fetchBlocks');
}

function isFarBehind(s: State, target: bigint): boolean {
  return s.isValidator || s.sync.phase !== 'synced' || target - s.tip.height > FOLLOWER_LAG;
}

function isMoving(s: State): boolean {
  const { window, flights, arrivedMs } = s.sync;
  if (window.size > 0 || hasPendingRequest(s, 'execute', 'executeRun', 'commit')) return true;
  if (s.nowMs - arrivedMs < MOVING_MS) return true;
  return [...flights.values()].some(({ ask }) => ask.kind === 'fetchBlocks');
}

function enterPhase(s: State, to: SyncPhase) {
  const { sync } = s;
  report(s, { kind: 'phase', from: sync.phase, to, height: s.tip.height, target: targetOf(s) });
  sync.phase = to;
  if (to !== 'sync_mode') return;
  sync.progress.sinceMs = s.nowMs;
  sync.progress.reportedMs = s.nowMs;
  sync.progress.blocks = 0;
  sync.progress.rate = 0;
}
