import type { Journal } from './resource.ts';

/** Everything that the planner knows. It is read afresh for each pass. */
export interface Observation {
  readonly name: string;
  readonly desired: Desired;
  readonly journal: Journal;
  /** The address of the key in the treasury Secret. */
  readonly treasury: string | undefined;
  readonly genesis: { readonly hash: string; readonly revision: string; readonly treasury: string } | undefined;
  /** Whether the nodes' ConfigMap lists exactly the members as peers. */
  readonly isConfigCurrent: boolean;
  readonly hasRpcService: boolean;
  readonly budget: DisruptionBudget | undefined;
  /** By validator ID, including validators that have been retired. */
  readonly objects: ReadonlyMap<number, ValidatorObjects>;
  /** The nodes that answered a health request, by validator ID. */
  readonly nodes: ReadonlyMap<number, NodeHealth>;
  /** Undefined if no ready node has reached the journal's height. */
  readonly chain: ChainState | undefined;
  /** Why the cluster refused a dry run of the pod that a rollout would create next. */
  readonly dryRunRefusal?: string | undefined;
}

interface Desired {
  readonly validators: number;
  readonly stake: bigint;
  readonly isSuspended: boolean;
  /** The hash of the pod template. */
  readonly revision: string;
  /** The hash of `spec.genesis`. */
  readonly genesisRevision: string;
}

export interface ValidatorObjects {
  readonly key?: { readonly address: string; readonly publicKey: string };
  readonly volume?: { readonly uid: string; readonly isTerminating: boolean };
  readonly hasService?: boolean;
  readonly workload?: Workload;
  readonly pod?: Pod;
  /** Why the cluster does not create its pod or volume, or does not start the pod, in the cluster's words. */
  readonly refusal?: string | undefined;
}

/** A StatefulSet. */
export interface Workload {
  readonly resourceVersion: string;
  readonly revision: string;
  readonly replicas: number;
  /** Whether its controller has seen the latest template. Until then it would recreate the pod from the old one. */
  readonly isObserved: boolean;
}

export interface DisruptionBudget {
  readonly resourceVersion: string;
  /** False if it lets a drain evict no validator. */
  readonly allowsEviction: boolean;
}

export interface Pod {
  readonly uid: string;
  readonly revision: string;
  readonly image: string;
  readonly ip: string | undefined;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
  /** A user has annotated it, so its node is stopped or stopping. */
  readonly isInMaintenance: boolean;
  /** Why Kubernetes cannot run it, such as `ImagePullBackOff`, with its explanation. */
  readonly problem: string | undefined;
}

export interface NodeHealth {
  readonly isReady: boolean;
  readonly height: bigint;
  /** As in `/v1/health`. */
  readonly reasons: readonly string[];
}

/** The state of the chain after one block. */
export interface ChainState {
  readonly height: bigint;
  /** By address. It includes validators that the operator does not run. */
  readonly stakes: ReadonlyMap<string, Stake>;
  /** The validators that were in the set for any of the last few blocks. */
  readonly recentMembers: ReadonlySet<string>;
  /** Those that signed any of these blocks. */
  readonly recentSigners: ReadonlySet<string>;
  readonly minimumPauseBlocks: bigint;
  readonly maxPauseBlocks: bigint;
  readonly minimumStake: bigint;
  /** True if the treasury can stake a validator only with the consent of its key. */
  readonly needsKeyProof: boolean;
  readonly treasuryBalance: bigint;
  /** The result of the journal's transaction, if it is committed up to `height`. The error is empty on success. */
  readonly receipt: { readonly error: string } | undefined;
}

export interface Stake {
  /** Its voting power. Absent if each validator has one vote. */
  readonly power?: bigint;
  readonly pausedHeight: bigint | undefined;
  readonly isUnstaking: boolean;
  /** The height of its last double-signing, or 0. */
  readonly punishedHeight: bigint;
}
