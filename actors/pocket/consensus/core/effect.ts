import type { SignRequest } from '#actors/pocket/signer/protocol.ts';
import type { Header } from '#chain/blocks/block.ts';
import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import type { SyncedHeader } from '#chain/sync/sync.ts';
import type { Evidence } from '#chain/transactions/evidence.ts';
import type { BlockTimestamp } from './clock-estimator.ts';
import type { TimerName } from './input.ts';
import type { VerifiedQc } from './rules.ts';

/** A block header with its commit QC. */
export interface DecidedBlock {
  readonly header: Header;
  readonly certified: VerifiedQc;
}

/** An encoded block of a run. */
export interface RunBlock {
  readonly hash: Uint8Array;
  readonly bytes: Uint8Array;
}

/** Selects headers, which come with their commit QCs. */
export interface HeaderQuery {
  /**
   * - `exact`: the header of the height.
   * - `next`: the first header that a pruned peer has kept from the height on.
   * - `changes`: a page of the headers from the height on that change the validator set.
   */
  readonly select: 'exact' | 'next' | 'changes';
  readonly height: bigint;
}

/**
 * A request to another actor. The response comes back as an input with the same id. The shell retries while that actor
 * is restarting or overloaded and the core still wants the response. Any other error comes back as `failed`.
 */
export type CoreRequest =
  | { kind: 'sign'; request: SignRequest }
  /** This validator's VRF proof for the leader election of a view. */
  | { kind: 'prove'; height: bigint; round: number; parentHash: Uint8Array }
  | {
      kind: 'propose';
      parent: Uint8Array;
      height: bigint;
      timestamp_ms: bigint;
      proposer: Uint8Array;
      quorumCertificate: Uint8Array;
      lateVotes?: Uint8Array;
      /** A limit for the transactions, if this validator's uplink is slow. */
      maxBytes?: number;
      /** That of round 0. A later round is longer so that the same work fits, and gets no larger block. */
      timeoutMs: number;
      /** See `blockShare`. `maxBytes` already includes it. */
      share: number;
      /** The parent's beacon, if the block needs a beacon proof from the signer. */
      previousBeacon?: Uint8Array;
    }
  /** With `isDecided`, the block is about to be committed and can be fetched again, so staging need not be durable. */
  | { kind: 'execute'; block: Uint8Array; blockHash: Uint8Array; isDecided: boolean }
  /** Makes a staged block durable. `propose` leaves that out, so that the broadcast does not wait for the disk. */
  | { kind: 'save'; blockHash: Uint8Array }
  /** Executes consecutive decided blocks on top of each other, up to the first that fails. */
  | { kind: 'executeRun'; blocks: readonly RunBlock[] }
  /** Commits the block of this height and the executed blocks in `after`. The hash and QC are those of the last. */
  | { kind: 'commit'; blockHash: Uint8Array; commitQc: Uint8Array; after: readonly DecidedBlock[] }
  /** A staged or committed block from persistence. */
  | { kind: 'load'; blockHash: Uint8Array }
  /** A block of this height from a peer. */
  | { kind: 'fetchBlock'; from: Uint8Array; blockHash: Uint8Array }
  /** Committed blocks from a peer. */
  | { kind: 'fetchBlocks'; from: Uint8Array; height: bigint; count: number; timeoutMs: number }
  /** The blocks and snapshots that a peer can serve. */
  | { kind: 'fetchMetadata'; from: Uint8Array; timeoutMs: number }
  | ({ kind: 'fetchHeader'; from: Uint8Array; timeoutMs: number } & HeaderQuery)
  | { kind: 'fetchManifest'; from: Uint8Array; height: bigint; timeoutMs: number }
  | { kind: 'fetchChunk'; from: Uint8Array; height: bigint; index: number; timeoutMs: number }
  /** The validator set changes above `after` that were verified on the way to a snapshot. */
  | { kind: 'restoreChanges'; after: bigint; changes: SyncedHeader[] }
  /** Restoring a snapshot in persistence: begin (returns the missing chunks), store each chunk, finish. */
  | { kind: 'restoreBegin'; manifest: Uint8Array }
  | { kind: 'restoreChunk'; index: number; chunk: Uint8Array }
  | { kind: 'restoreEnd' }
  | { kind: 'tip' };
export type RequestKind = CoreRequest['kind'];
/** Requests to a peer. All except `fetchBlock` are part of sync. */
export type PeerRequest = Extract<CoreRequest, { kind: `fetch${string}` }>;
export type SyncPeerRequest = Exclude<PeerRequest, { kind: 'fetchBlock' }>;
export type RestoreRequest = Extract<CoreRequest, { kind: `restore${string}` }>;

/** The sync state of a node. A validator ends in `pacemaker`, and a full node in `synced`. */
export type SyncPhase = 'unsynced' | 'sync_mode' | 'pacemaker' | 'synced';

/** Why a view was entered. `recovery` means that a restarted actor resumed it from the journal. */
export type ViewCause = 'height' | 'timeout' | 'invalid' | 'jump' | 'trigger' | 'recovery';

/** An event for operators, which the shell turns into logs and metrics. The protocol does not depend on it. */
export type CoreEvent =
  | { kind: 'view'; height: bigint; round: number; leader: string; cause: ViewCause }
  | { kind: 'elected'; height: bigint; round: number; leader: string }
  | { kind: 'step'; step: number }
  | { kind: 'timeout'; height: bigint; round: number; timeout_ms: number }
  | { kind: 'committed'; height: bigint; round: number; blockHash: string; synced: boolean }
  | ({ kind: 'timestamp' } & BlockTimestamp)
  | { kind: 'drop'; reason: string }
  | { kind: 'rejected'; reason: string; leader: string; height: bigint; round: number }
  /** Another process is signing with this validator's key. */
  | { kind: 'ownKey'; height: bigint; round: number; step: number }
  | { kind: 'equivocation'; address: string; height: bigint; round: number; step: number }
  | { kind: 'refused'; code: string; step: number; height: bigint; round: number }
  | { kind: 'failed'; ask: RequestKind; code: string; message: string }
  /** The signer's record lacks a message that this validator has sent. */
  | { kind: 'recordBehind'; height: bigint; round: number; step: number }
  | { kind: 'undecidable'; blockHash: string; code: string; message: string }
  | { kind: 'behind'; height: bigint; target: bigint }
  | { kind: 'caughtUp'; height: bigint }
  | { kind: 'phase'; from: SyncPhase; to: SyncPhase; height: bigint; target: bigint }
  /** Reported every few seconds while syncing. `eta_s` is null if unknown. */
  | { kind: 'progress'; height: bigint; target: bigint; rate_blocks_per_s: number; eta_s: number | null }
  | { kind: 'fetched'; address: string; blocks: number; outcome: FetchOutcome | 'pushed' }
  | { kind: 'snapshot'; stage: SnapshotStage; height: bigint; chunks: number; missing: number }
  /** Every peer that is ahead has pruned the block of `height`, and none offers a snapshot that can be used. */
  | { kind: 'pruned'; height: bigint; earliest: bigint }
  /** A peer served false data or stalled, and is skipped for `rest_ms`. */
  | { kind: 'badPeer'; address: string; reason: string; rest_ms: number };

/** How a request to a peer ended. */
export type FetchOutcome = 'ok' | 'empty' | 'unreachable' | 'stalled' | 'lie';
export type SnapshotStage = 'headers' | 'manifests' | 'opening' | 'chunks' | 'closing' | 'restored' | 'abandoned';

export type Effect =
  | { kind: 'ask'; id: number; ask: CoreRequest }
  | { kind: 'send'; to: readonly Uint8Array[]; message: ConsensusMessage }
  /** Repeats a proposal to validators whose vote is missing. Its block travels again only if they lack it. */
  | { kind: 'remind'; to: readonly Uint8Array[]; message: ConsensusMessage }
  | { kind: 'broadcast'; message: ConsensusMessage }
  /** Forwards another validator's message to the peers that cannot reach it, except to `from`. */
  | { kind: 'forward'; message: ConsensusMessage; from: Uint8Array }
  /** A verified certificate that a NEWROUND can carry. Peers may refer to it instead of sending it again. */
  | { kind: 'verified'; certificate: Uint8Array }
  /** A peer served provably false data, and p2p may ban it. */
  | { kind: 'accuse'; address: Uint8Array; reason: string }
  /** Replaces any timer with the same name. */
  | { kind: 'setTimer'; timer: TimerName; token: number; delayMs: number }
  | { kind: 'cancelTimer'; timer: TimerName }
  /** A message of this validator that is missing from the signer's record. It proves that the record is stale. */
  | { kind: 'recognize'; message: ConsensusMessage }
  /** Double-sign evidence to submit to the ledger. */
  | { kind: 'evidence'; evidence: Evidence }
  | { kind: 'event'; event: CoreEvent }
  /** This node contradicts the chain. Continuing would only hide the problem. */
  | { kind: 'fatal'; code: string; message: string; data: Record<string, unknown> };
