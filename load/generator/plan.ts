import type { Kind, Mix } from '../record/run.ts';

/** What the requests are. It is copied to the signing threads. */
export interface WorkloadPlan {
  readonly networkId: string;
  readonly txWindowBlocks: number;
  /** The secret from which the accounts are derived. */
  readonly seed: Uint8Array;
  /** At least 2. */
  readonly accounts?: number | undefined;
  /** Default: only transfers. */
  readonly mix?: Mix | undefined;
  readonly mixSeed?: number | undefined;
  /** For one whole transaction. Absent if the protocol version has no maximum fee. */
  readonly maxFees?: Readonly<Partial<Record<Kind, bigint>>> | undefined;
  /** An account always delegates to the same validator, so that it pays for one position. */
  readonly delegation?: { readonly validators: readonly Uint8Array[]; readonly amount: bigint } | undefined;
  /** Every vote on it abstains. */
  readonly referendum?: bigint | undefined;
}

export interface Plan extends WorkloadPlan {
  readonly urls: readonly string[];
  /** Default: bulk. */
  readonly send?: 'bulk' | 'wallets' | undefined;
  /** The most connections that submit transactions, to all nodes together. */
  readonly connections?: number | undefined;
  /** Default: 1. */
  readonly intervalSeconds?: number | undefined;
  /** When the first request is due, in ms since the epoch. A time that has passed means now. */
  readonly startAtMs?: number | undefined;
}

export interface StepPlan {
  /** Requests per second. `max` is a closed loop, which replaces each transaction when it is committed. */
  readonly rate: number | 'max';
  /** May be infinite. */
  readonly seconds: number;
  readonly isWarmUp?: boolean | undefined;
  /** The most transactions without an outcome. `max` maintains this number, and a fixed rate sends none beyond it. */
  readonly pending?: number | undefined;
}

export interface SignedTransaction {
  /** Hex, as are the bytes. */
  readonly hash: string;
  readonly bytes: string;
}

export interface TransferSupply {
  /** @param height the latest known committed height */
  next(height: bigint): SignedTransaction;
}

/** For callers that need more than the results. */
export interface Hooks {
  /** Replaces the plan's accounts. Its transfers are not checked for failures. */
  readonly source?: TransferSupply;
  onAccepted?(hash: string): void;
  onCommit?(latencyMs: number): void;
  /** A wallet has received this response, which has its commit. */
  onReceipt?(node: number, body: string): void;
  /** A transaction was refused, or must be sent again. */
  onSetback?(reason: string): void;
  /** Called once for each new height. */
  onBlock?(transactions: number): void;
}
