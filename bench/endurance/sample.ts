/** What the run records every few seconds. */

/** The kinds of values that must not grow, with their titles and units. */
export const KINDS = {
  heap: ['Live heap', 'MB'],
  external: ['External memory', 'MB'],
  memory: ['Memory of processes', 'MB'],
  descriptors: ['Descriptors', ''],
  threads: ['Threads', ''],
  files: ['Files on disk', 'MB'],
  counts: ['Numbers of files and metric series', ''],
  tables: ['Tables with their indexes', 'MB'],
  block: ['Time per block', 'ms'],
} as const;
export type Kind = keyof typeof KINDS;

/** The values of one node, by kind and name. Null means not measured, and an absent name means 0. */
export type Gauges = Readonly<Record<Kind, Readonly<Record<string, number | null>>>>;

/** The parts of the load, and what each one counts. */
export const WORK = {
  blocks: 'Blocks',
  transfers: 'Transfers among a fixed set of accounts',
  accounts: 'Transfers to new accounts',
  expiring: 'Transfers that expire soon after their block',
  expired: 'Expired transfers that were rejected',
  relays: 'Relays',
  paid_relays: 'Relays that were paid, at the servicer with the fewest',
  paid_reports: 'Paid reports of the fisherman',
  subscriptions: 'Subscriptions to a node',
  relayed_subscriptions: 'Subscriptions through the gateway',
  queries: 'API queries',
  pruned: 'Pruned blocks, at the node with the fewest',
  snapshot_height: 'Height of the latest snapshot, at the node with the oldest',
  rejoins: 'Rejoins of the full node after a stop',
  restores: 'Rejoins of the wiped full node from a snapshot',
  crashes: 'Crashes of an actor',
} as const;
export type Work = keyof typeof WORK;

/** The options of a run. */
export interface Settings {
  readonly seconds: number;
  /** Selects the search for leaks, which ends at this height. */
  readonly blocks?: number;
  /** True if the validators' actors are crashed in turn. */
  readonly crashes?: boolean;
  readonly validators: number;
  readonly interval: number;
  readonly every: number;
}

export interface Sample {
  readonly settings: Settings;
  /** Since the load began. */
  readonly at_s: number;
  /** CPU time so far of all nodes, their databases and the load. */
  readonly cpu_s: number;
  /** CPU time so far of the whole machine. */
  readonly machine_cpu_s: number;
  /** Totals so far. */
  readonly work: Readonly<Partial<Record<Work, number>>>;
  /** In the search for leaks, the full node follows them. */
  readonly validators: readonly Gauges[];
  /** Restarts, warnings and failed requests since the previous sample. */
  readonly problems: readonly Problem[];
}

export interface Problem {
  /** Equal for repetitions of the same problem. */
  readonly what: string;
  readonly detail: string;
}

/** The share of the run that is done. */
export function progressOf({ settings: { blocks, seconds }, at_s, work }: Sample): number {
  return blocks ? (work.blocks ?? 0) / blocks : at_s / seconds;
}
