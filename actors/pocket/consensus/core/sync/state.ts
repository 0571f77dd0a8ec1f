import type { Header } from '#chain/blocks/block.ts';
import type { TrustedHeader } from '#chain/blocks/light-client.ts';
import type { ValidatorSet } from '#chain/consensus/validators.ts';
import type { Announcement } from '#chain/sync/announcement.ts';
import type { SnapshotManifest } from '#chain/sync/snapshot.ts';
import type { HistoryPolicy } from '#chain/sync/snapshot-policy.ts';
import type { SyncedHeader } from '#chain/sync/sync.ts';
import type { SyncPeerRequest, SyncPhase } from '../effect.ts';
import type { VerifiedQc } from '../rules.ts';

/** A peer to sync from: what it claims to have, and how reliable it has been. */
export interface SyncPeer {
  readonly address: Uint8Array;
  readonly hex: string;
  /** False for a validator that is not connected. Polling those would keep a sentry waiting behind the whole set. */
  isReachable: boolean;
  /** True once it has sent its metadata. */
  known: boolean;
  /** The range of block heights that it claims to serve. */
  min: bigint;
  max: bigint;
  /** The heights of the snapshots that it claims to have. */
  snapshots: readonly bigint[];
  /** When its metadata was last requested. */
  askedMs: number;
  /** Pending requests, excluding those for metadata. */
  inFlight: number;
  /** Smoothed throughput in bytes per millisecond, or null before the first measurement. */
  rate: number | null;
  /** When the rate was last measured. */
  measuredMs: number;
  /** Consecutive failures. */
  failures: number;
  /** How often it has served false data. The last penalty for that ends at `penaltyEndMs`. */
  lies: number;
  penaltyEndMs: number;
  /** The number of snapshots that it offered and that were abandoned. */
  letDowns: number;
  /** The end of its backoff. It gets no requests before then. */
  restUntilMs: number;
  /** True once it has served a block with a valid certificate. */
  delivered: boolean;
  /** Its latest announcements with their arrival times, oldest first. Empty if it does not announce. */
  announced: readonly (Omit<Announcement, 'block'> & { readonly atMs: number })[];
  /** Consecutive blocks that it announced well before the source. */
  leads: number;
  /** How often it was dropped as the source without having pushed the block that was due. */
  misses: number;
  missedMs: number;
}

/** The peer that pushes its new blocks to this full node. */
export interface BlockSource {
  readonly peer: SyncPeer;
  /** When it was chosen. */
  readonly sinceMs: number;
  /** The height of the last block that it pushed, or 0. */
  pushed: bigint;
}

/** A pending request to a peer. */
export interface PendingRequest {
  readonly peer: SyncPeer;
  readonly ask: SyncPeerRequest;
  readonly sentMs: number;
}

/** A fetched block that is waiting for its height to be reached. */
export interface FetchedBlock {
  readonly bytes: Uint8Array;
  /** As the peer sent it. */
  readonly commitQc: Uint8Array;
  readonly header: Header;
  readonly hash: Uint8Array;
  readonly peer: SyncPeer;
  /** Its proven commit QC. Null until the validator set that `header.valSetHash` names is the current one. */
  certified: VerifiedQc | null;
  /** True once it is executed in a run, on top of its staged parent. */
  executed: boolean;
}

/** The progress of verifying a later header, starting from the local tip. */
export interface Anchor {
  /** The height of the header to verify. */
  readonly goal: bigint;
  trusted: TrustedHeader;
  /** The validator set that the trusted header names for the next height. */
  validators: ValidatorSet;
  /** A height above the trusted one at which, according to this peer, the validator set is different. */
  changed: { readonly height: bigint; readonly peer: SyncPeer } | null;
  /** True once a peer has listed the changes up to the goal. */
  isListed: boolean;
  /** The peers that list no further changes. */
  readonly listed: Set<SyncPeer>;
  /** The peers that lack the change after the trusted header. */
  readonly lacking: Set<SyncPeer>;
  /** The verified changes that persistence does not have yet. It has those up to `storedTo`. */
  readonly changes: SyncedHeader[];
  storedTo: bigint;
}

/** One manifest of a snapshot and the peers that serve it. Peers can offer conflicting manifests for one height. */
export interface Offer {
  readonly bytes: Uint8Array;
  readonly manifest: SnapshotManifest;
  readonly peers: SyncPeer[];
}

/** The stages of a snapshot, in order. Only a restart of persistence leads back, from `chunks` to `opening`. */
export type RestoreStage =
  /** The snapshot is only a peer's claim, until the anchor reaches its header. */
  | { readonly kind: 'headers'; readonly anchor: Anchor }
  /** The header is verified. `offers` has the manifests that match it, by their hash. */
  | { readonly kind: 'manifests'; readonly blockHash: Uint8Array; readonly offers: Map<string, Offer> }
  /** Persistence takes the chosen manifest, then its chunks, and then replaces the state. */
  | { readonly kind: 'opening' | 'chunks' | 'closing'; readonly chosen: Offer };

export interface SnapshotSync {
  readonly height: bigint;
  readonly begunMs: number;
  stage: RestoreStage;
  /** The peers that were asked for their manifest. */
  readonly asked: Set<SyncPeer>;
  /** The indexes of the chunks still to be fetched. */
  readonly missing: number[];
  /** The number of chunks, or lists of changes, that persistence is writing. */
  storing: number;
}

/** The rate at which blocks are committed while catching up. */
interface Progress {
  sinceMs: number;
  blocks: number;
  /** Blocks per second, smoothed. */
  rate: number;
  reportedMs: number;
}

export interface Sync {
  phase: SyncPhase;
  readonly peers: Map<string, SyncPeer>;
  /** The validator set from which `peers` was built. */
  set: ValidatorSet | null;
  /** Connected peers with an authenticated address. */
  connected: readonly Uint8Array[];
  /** Pending requests by id. */
  readonly flights: Map<number, PendingRequest>;
  /** Fetched blocks, from the current height upwards. */
  readonly window: Map<bigint, FetchedBlock>;
  windowBytes: number;
  /** The smoothed block size, or null before the first block. */
  blockBytes: number | null;
  /** When a validator with many peers last made a routine poll. */
  polledMs: number;
  /** The earliest time of the next metadata poll. */
  pollAtMs: number;
  /** True once any peer has reported its height. */
  heard: boolean;
  /** The height that was entered last. `enteredMs` is when. */
  height: bigint;
  enteredMs: number;
  /** The hash of the current validator set, computed on first use. */
  setHash: { readonly set: ValidatorSet; readonly hash: Uint8Array } | null;
  /** Block fetching pauses until then: a block contradicted the chain, or a new node waits for a snapshot. */
  holdUntilMs: number;
  /** When the last block arrived. */
  arrivedMs: number;
  source: BlockSource | null;
  /** The last block whose request was put off because the source should push it, and when that began. */
  awaited: { readonly height: bigint; readonly sinceMs: number } | null;
  snapshot: SnapshotSync | null;
  /** Follows the policy in persistence as snapshots are begun and restored. */
  history: HistoryPolicy;
  /** After an abandoned snapshot, no new one is started before this time. */
  noSnapshotUntilMs: number;
  readonly progress: Progress;
}

/** The weight of the newest sample. */
const SMOOTHING = 0.3;

/** An exponential moving average that starts at the first sample. */
export function smoothed(before: number | null, sample: number): number {
  return before === null ? sample : before + SMOOTHING * (sample - before);
}

export function newSync(height: bigint, nowMs: number, history: HistoryPolicy): Sync {
  return {
    phase: 'unsynced',
    peers: new Map(),
    set: null,
    connected: [],
    flights: new Map(),
    window: new Map(),
    windowBytes: 0,
    blockBytes: null,
    polledMs: Number.NEGATIVE_INFINITY,
    pollAtMs: 0,
    heard: false,
    height,
    enteredMs: nowMs,
    setHash: null,
    holdUntilMs: 0,
    arrivedMs: 0,
    source: null,
    awaited: null,
    snapshot: null,
    history,
    noSnapshotUntilMs: 0,
    progress: { sinceMs: nowMs, blocks: 0, rate: 0, reportedMs: nowMs },
  };
}
