import type { Role } from '#actors/pocket/signer/protocol.ts';
import type { HealthCause } from '#api/health-reason.ts';
import { defineProtocol, message, request } from '#runtime/messaging/protocol.ts';

export interface ConsensusState {
  /** The height being decided: the last committed height + 1. */
  height: bigint;
  round: number;
  step: number;
  /** The hex address of the leader of this round. */
  leader: string;
  isLeader: boolean;
  manual: boolean;
  /** True while the node is missing blocks and does not take part in the current height. */
  syncing: boolean;
  /** True if more than two thirds of the validators, including this one, are reachable. Always true on a full node. */
  quorum: boolean;
  sync: SyncStatus;
  /** The error of a signer that is unreachable or refuses all requests. */
  signer: HealthCause | null;
  /** Null unless a remote signer allows several nodes, and responds to this one. */
  role: Role | null;
  /** Seconds since the last commit if the chain is stalled, otherwise 0. */
  stalledSeconds: number;
  /** Seconds without an authenticated peer, if that has lasted too long and this node needs peers. Otherwise 0. */
  aloneSeconds: number;
  /** How far a wrong local clock is ahead of the proposers' clocks. Negative if it is behind, and 0 if it is right. */
  clockErrorMs: number;
  /** Why sync cannot continue, if no peer serves the next block. Empty otherwise. */
  missingBlock: string;
  /** Why a stalled chain, or one with overdue transactions, decides no block. */
  halt: HealthCause | null;
  /** Null until this node's validator has had a block to sign. */
  uptime: Uptime | null;
}

/** The latest blocks that this node's validator had to sign, among those committed since this actor started. */
export interface Uptime {
  blocks: number;
  missed: number;
  /** The most that it missed in a row. */
  longestOutage: number;
  /** Why it missed them, the most frequent cause first. */
  causes: { cause: string; blocks: number }[];
}

/** The progress of catching up with the network. */
export interface SyncStatus {
  /**
   * - `unsynced`: the network's height is unknown, or no peer serves the missing blocks.
   * - `sync_mode`: blocks or a snapshot are being fetched.
   * - `pacemaker`: a validator is synced and voting.
   * - `synced`: a full node is synced and following the chain.
   */
  state: 'unsynced' | 'sync_mode' | 'pacemaker' | 'synced';
  /** The highest height that is known to be decided. */
  target: bigint;
  rate_blocks_per_s: number;
  /** Estimated seconds until the target. 0 once it is reached, and null if it is unknown or there is no progress. */
  eta_s: number | null;
  /** The number of peers available for block requests. */
  peers: number;
  /** The height of the snapshot being fetched, or null. */
  snapshot: bigint | null;
}

/** How long a subscription to `step` events lasts. A subscriber renews it before it expires. */
export const STEP_SUBSCRIPTION_MS = 5_000;

/** The messages of the consensus actor. A lost message costs at most a round: the pacemaker resends the last one. */
export const consensusProtocol = defineProtocol('consensus', {
  tell: {
    /** Subscribes to `step` events for STEP_SUBSCRIPTION_MS. */
    follow: message<object>('control'),
  },
  ask: {
    state: request<object, ConsensusState>('control', 5_000),
    /** Starts the next view in manual mode. Fails with NOT_MANUAL in automatic mode. */
    trigger: request<object, { height: bigint; round: number }>('control', 5_000),
    /**
     * Makes this node a standby. The height is that at which another node took over, or null if one already had.
     * @throws SIGNER_NO_STANDBY, SIGNER_STANDBY_NOT_READY, SIGNER_NO_ACTIVE_NODE, SIGNER_UNREACHABLE
     */
    handOver: request<object, { height: bigint | null }>('control', 12_000),
    setManual: request<{ manual: boolean }, { manual: boolean }>('control', 5_000),
  },
  emit: {
    /** A view was entered. */
    view: message<{ height: bigint; round: number; leader: string }>('control'),
    /** A step was entered. Emitted only while there is a subscription (see `follow`). */
    step: message<{ height: bigint; round: number; step: number; leader: string }>('control'),
  },
});
export type ConsensusProtocol = typeof consensusProtocol;
