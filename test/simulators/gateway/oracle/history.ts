/** What clients and backends record for the oracle. */
import type { Block, BlockTree } from './block-tree.ts';

export const CHECKS = {
  'one-node': 'a single correct node could have given each answer',
  backwards: 'a gateway never answers from before a block that it has shown',
  ranges: 'a range of logs is complete and from one branch',
  events: 'each canonical event arrives once, and replaced logs are withdrawn',
  reuse: 'a relay of its own could have given a cached or shared answer',
  writes: 'a write runs at most once, keeps its result, and no error invites a retry',
  progress: 'valid reads succeed despite one broken backend, and are fresh after all faults',
  direct: 'what works against each healthy backend also works through the gateway',
  history: 'what one backend has is not hidden by those that lack it',
  cost: 'without faults, a result takes at most 1.3 paid calls, a poll 1.5 and a mistake 2',
  load: 'without faults, no servicer of 24 gets over a quarter of the calls',
  crash: 'the gateway has no internal error',
} as const;
export type Check = keyof typeof CHECKS;

export interface Call {
  readonly method: string;
  readonly params: readonly unknown[];
}

export type Tag = 'latest' | 'safe' | 'finalized';

/** A call, and what its client means by it. */
export interface ClientCall extends Call {
  /**
   * - `chain`: the block tree determines the answer.
   * - `local`, `opaque`: the answer is a `Stamp`. Only that of an opaque read can reveal a change to other reads.
   * - `write`: the first parameter is unique, and is also the result.
   * - `stream`: it creates or polls a filter or a subscription.
   */
  readonly kind: 'chain' | 'local' | 'opaque' | 'write' | 'stream';
  /** The tag at which it reads, also if that is only implied. */
  readonly tag?: Tag | 'earliest' | undefined;
}

/** The answer to a read that has no block. */
export interface Stamp {
  /** Counts the calls that all backends have run. */
  readonly order: number;
  readonly subject: unknown;
}

export interface RpcError {
  readonly code: number;
  readonly message: string;
  readonly data?: string;
}

export interface Outcome {
  readonly result?: unknown;
  readonly error?: RpcError;
}

export interface Reply {
  /** One for each call. Undefined if the response has none for it. */
  readonly outcomes: readonly (Outcome | undefined)[];
  readonly status: number;
  /** The `relay-cache` header. */
  readonly cache?: string | undefined;
}

export interface WriteRun {
  readonly order: number;
  /** True once the result has reached the gateway. */
  isReported: boolean;
}

/** What the backends have done. */
export class BackendRecords {
  calls = 0;
  readonly writes = new Map<unknown, WriteRun[]>();
  /** When a backend last answered with this block as its head. */
  readonly servedMs = new Map<Block, number>();
  /** The same, while it lacked the block's logs. */
  readonly unindexedMs = new Map<Block, number>();
  /** The heads at which a load-balanced backend has answered. */
  readonly balanced = new Set<Block>();
  /** The blocks whose events one node of such a backend has sent. */
  readonly balancedEvents = new Set<Block>();
  /** The heads at which a backend that refuses block numbers, always or at times, has served state by tag. */
  readonly tagsOnly = new Set<Block>();
  /** By servicer. */
  readonly paidCalls = new Map<number, number>();
  /** Those of them that ask for the height on the gateway's own account, for all clients. */
  sharedProbes = 0;
}

/** All that the checks read. */
export interface Facts {
  readonly tree: BlockTree;
  readonly records: BackendRecords;
  readonly blockMs: number;
  /** True if at most one backend among four or more owners is broken. */
  readonly mustProgress: boolean;
  /** A minute after the last fault. */
  readonly recoveredMs: number;
  /** The longest one without faults. */
  readonly roundTripMs: number;
  readonly hasPrunedNodes: boolean;
  readonly unsealedHash: string | undefined;
  readonly syncAllowance: number;
  /** The present state of the session's backends. `height` is that of a backend's lowest node. */
  listBackends(): { readonly owner: number; readonly height: number; readonly mayFail: boolean }[];
  nowMs(): number;
  report(check: Check, message: string): void;
}

export function describe({ method, params }: Call): string {
  return `${method}(${JSON.stringify(params).slice(1, -1)})`;
}
