/** The format of `run.json`. Every `*_s` that names a moment counts from `started_at`, when the first request was due. */
import * as z from 'zod';

/** A longer run has longer intervals, so that its memory and its report have a fixed size. */
export const MAX_INTERVALS = 600;

const count = z.int().nonnegative();
const amount = z.number().nonnegative();
/** Latencies from the time at which a request was due, as encoded by histogram.ts. */
const latency = z.base64();
/** An amount in the smallest unit of the token. */
const tokens = z.string().regex(/^\d+$/);

export const KINDS = ['transfer', 'batch', 'delegation', 'vote', 'read'] as const;
export type Kind = (typeof KINDS)[number];
/** The weight of each kind of request. */
const mix = z.partialRecord(z.enum(KINDS), amount);
export type Mix = z.infer<typeof mix>;

/**
 * What became of the transactions that were due.
 * offered = unsent + refused + unanswered + accepted, and accepted = committed + lost + pending.
 */
const counts = z.object({
  offered: count,
  /** The generator had reached a limit of its own. */
  unsent: count,
  /** By error code. */
  refused: z.record(z.string(), count),
  /** Sent, but neither answered nor seen in a block. */
  unanswered: count,
  accepted: count,
  committed: count,
  /** Accepted, and now neither in a block nor in the mempool of the node that accepted it. */
  lost: count,
  /** Still in that mempool when the run stopped waiting. */
  pending: count,
});
export type Counts = z.infer<typeof counts>;

/** A period at one rate. Its figures are those of the requests that were due in it, whenever they ended. */
const step = z.object({
  /** Requests per second, including reads. */
  rate: amount,
  from_s: amount,
  seconds: amount,
  /** Counted and plotted, but not part of the result. */
  is_warm_up: z.boolean(),
  transactions: counts,
  latency,
  reads: z.object({ offered: count, answered: count, latency }),
  generator: z.object({
    /** CPU time of all its threads, per second. */
    cores: amount,
    /** The 99th percentile of how late it had a request ready. Waiting for a node does not count. */
    lag_ms: amount,
  }),
});
export type Step = z.infer<typeof step>;

/** One point of the plots over time. Counts are by the time of the event, and latencies by the due time. */
const interval = z.object({
  offered: count,
  accepted: count,
  committed: count,
  refused: count,
  latency,
  blocks: count,
  /** In those blocks, from all senders. */
  block_transactions: count,
  /** The longest time before one of those blocks. */
  block_gap_ms: amount,
});
export type Interval = z.infer<typeof interval>;

/** What the nodes used during one step. */
const usage = z.object({
  /** How full the median block was, from 0 to 1, by the limit to which it came closest. */
  block_fullness: amount.nullable(),
  /** The busy part of this machine's CPU time, from 0 to 1. Null if the nodes run elsewhere. */
  machine_busy: amount.nullable(),
  /** The CPU time per second of `nodes` together, in up to ten equal parts of the step. It gives the mean's error. */
  cores_by_part: z.array(amount),
  /** Only the nodes whose metrics were reachable. */
  nodes: z.array(
    z.object({
      name: z.string(),
      /** CPU time per second, by actor. */
      cores: z.record(z.string(), amount),
      /** The part of the time that each stage of a block took, from 0 to 1. */
      stages: z.record(z.string(), amount),
      memory_bytes: count,
    }),
  ),
});
export type Usage = z.infer<typeof usage>;

const crash = z.object({
  at_s: amount,
  node: z.string(),
  actor: z.string(),
  /** Null if the actor had not recovered when the run ended. */
  recovery_ms: amount.nullable(),
});
export type Crash = z.infer<typeof crash>;

const funds = z.object({
  payer: z.string(),
  /** The name of the smallest unit. */
  denom: z.string(),
  /** The most that the run could have cost, as stated before it. */
  max_cost: tokens,
  fees: tokens,
  /** What is still in the run's accounts, or unbonding from them. */
  outstanding: tokens,
});
export type Funds = z.infer<typeof funds>;

const environment = z.object({
  potoroo: z.string(),
  nodejs: z.string(),
  /** The machine of the generator. */
  machine: z.object({ cpu: z.string(), cores: count, memory_bytes: count, platform: z.string() }),
  network: z.object({
    id: z.string(),
    protocol_version: count,
    validators: count,
    /** The shortest mean interval that the network allows under load. */
    block_interval_ms: amount,
    /** It is a local network, on the generator's machine. */
    is_local: z.boolean(),
  }),
  nodes: z.array(z.object({ name: z.string(), url: z.string(), version: z.string() })),
});
export type Environment = z.infer<typeof environment>;

const settings = z.object({
  mix,
  seed: count,
  send: z.enum(['bulk', 'wallets']),
  accounts: count,
  /** The steps were a search for the highest rate that holds `max_p99_ms`. */
  is_search: z.boolean(),
  max_p99_ms: amount.nullable(),
  /** The least committed transactions per second. */
  min_rate: amount.nullable(),
  /** The shards that this record has, of `count`. Null for a run without shards. */
  shards: z.object({ indexes: z.array(count), count }).nullable(),
});
export type Settings = z.infer<typeof settings>;

export const runSchema = z.object({
  format: z.literal(1),
  name: z.string(),
  started_at: z.iso.datetime(),
  settings,
  environment,
  steps: z.array(step.extend({ usage: usage.nullable() })).min(1),
  interval_s: z.number().positive(),
  intervals: z.array(interval).max(MAX_INTERVALS),
  crashes: z.array(crash),
  /** Null if the run started its own network. */
  funds: funds.nullable(),
});
export type Run = z.infer<typeof runSchema>;
export type RunStep = Run['steps'][number];
