import type { ChaosStats } from './chaos/recorder.ts';
import type { LoadStats } from './load.ts';
import type { ChainVerification } from './verify.ts';

/** The `--json` output. Field names and order are stable. */
export interface LocalnetReport {
  readonly validators: number;
  readonly height: number;
  readonly state_hashes_equal: boolean;
  readonly txs_submitted: number;
  readonly txs_committed: number;
  readonly lost_txs: number;
  readonly tps: number;
  readonly block_interval_ms: { readonly p50: number; readonly p99: number };
  readonly commit_latency_ms: { readonly p50: number; readonly p99: number };
  readonly actor_restarts: number;
  readonly node_restarts: number;
  readonly rss_mb: number;
  /** Each is present only if the network has such nodes. */
  readonly sentries?: number;
  readonly full_nodes?: number;
  /** Present only in a run with --chaos. */
  readonly chaos?: ChaosStats;
}

export interface RunResults {
  readonly validators: number;
  readonly sentries?: number;
  readonly fullNodes?: number;
  readonly verdict: ChainVerification;
  readonly load: LoadStats;
  readonly accepted: number;
  readonly actorRestarts: number;
  readonly nodeRestarts: number;
  readonly rss_mb: number;
  readonly chaos?: ChaosStats | undefined;
}

export function buildReport(results: RunResults): LocalnetReport {
  const { verdict, load, accepted } = results;
  const { activeSeconds } = load;
  return {
    validators: results.validators,
    height: Math.max(0, verdict.height),
    state_hashes_equal: verdict.equal,
    txs_submitted: accepted,
    txs_committed: verdict.committed,
    lost_txs: accepted - verdict.committed,
    tps: activeSeconds > 0 ? round(verdict.committed / activeSeconds) : 0,
    block_interval_ms: { p50: percentile(verdict.intervalsMs, 50), p99: percentile(verdict.intervalsMs, 99) },
    commit_latency_ms: { p50: round(load.latency_ms.p50), p99: round(load.latency_ms.p99) },
    actor_restarts: results.actorRestarts,
    node_restarts: results.nodeRestarts,
    rss_mb: round(results.rss_mb),
    ...(results.sentries ? { sentries: results.sentries } : {}),
    ...(results.fullNodes ? { full_nodes: results.fullNodes } : {}),
    ...(results.chaos === undefined ? {} : { chaos: results.chaos }),
  };
}

/** Describes each violated guarantee. Empty if all of them held. */
export function brokenGuarantees(results: RunResults): string[] {
  const { verdict, accepted } = results;
  const lost = accepted - verdict.committed;
  return [
    ...(verdict.equal ? [] : [`the chains differ: ${verdict.difference}`]),
    ...(lost > 0 ? [`${lost} accepted transactions were not committed exactly once on every node`] : []),
    ...(verdict.repeated > 0 ? [`${verdict.repeated} transactions were committed more than once`] : []),
  ];
}

/** The nearest-rank percentile, or 0 if there are no values. */
export function percentile(values: readonly number[], percent: number): number {
  if (values.length === 0) return 0;
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil((percent / 100) * sorted.length) - 1)]!;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
