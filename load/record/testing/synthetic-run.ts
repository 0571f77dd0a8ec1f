import { seededRandom } from '#runtime/random.ts';
import { createHistogram, decodeHistograms, encodeHistogram, recordMs } from '../histogram.ts';
import type { Interval, Run, RunStep } from '../run.ts';

interface Model {
  readonly seed?: number;
  /** Also that of the network and of its node. */
  readonly name?: string;
  /** One step for each. Several are a search. */
  readonly rates?: readonly number[];
  /** Of each step. */
  readonly seconds?: number;
  /** The median without a queue. */
  readonly latencyMs?: number;
  /** Per transaction. */
  readonly cpuMs?: number;
  /** The most transactions that a second commits. The others wait. */
  readonly capacity?: number;
  /** Whole seconds without a block. */
  readonly stall?: { readonly at_s: number; readonly seconds: number };
}

const WARM_UP_S = 5;

/** A run on a queue whose speed drifts, so that neighbouring intervals are correlated as on a real machine. */
export function syntheticRun(model: Model = {}): Run {
  const { seed = 1, name = 'example', rates = [500], latencyMs = 400, cpuMs = 1, capacity = 5_000 } = model;
  const [stallFrom, stallTo] = model.stall ? [model.stall.at_s, model.stall.at_s + model.stall.seconds] : [-1, -1];
  const { fraction } = seededRandom(BigInt(seed));
  const intervals: Interval[] = [];
  let [drift, queue] = [0, 0];

  function addInterval(rate: number): number {
    const at = intervals.length;
    const stallS = at >= stallFrom && at < stallTo ? stallTo - at : 0;
    drift = 0.6 * drift + 0.2 * (fraction() - 0.5);
    const histogram = createHistogram();
    const waitMs = 1_000 * (stallS + queue / capacity);
    for (let left = rate; left > 0; left--) recordMs(histogram, waitMs + latencyMs * (1 + drift) * (0.5 + fraction()));
    const committed = stallS > 0 ? 0 : Math.min(capacity, queue + rate);
    queue += rate - committed;
    const gapMs = 500 * (1 + drift) + (at === stallTo ? 1_000 * (stallTo - stallFrom) : 0);
    const blocks = stallS > 0 ? { blocks: 0, block_gap_ms: 0 } : { blocks: 2, block_gap_ms: gapMs };
    const counts = { offered: rate, accepted: rate, committed, refused: 0, block_transactions: committed };
    intervals.push({ ...counts, ...blocks, latency: encodeHistogram(histogram) });
    return (Math.min(rate, capacity) * cpuMs * (1 + drift)) / 1_000;
  }

  function addStep(rate: number, seconds: number, is_warm_up: boolean): RunStep {
    const from_s = intervals.length;
    const used = Array.from({ length: seconds }, () => addInterval(rate));
    const mean = (values: number[]): number => values.reduce((sum, one) => sum + one) / values.length;
    const [all, total] = [rate * seconds, mean(used)];
    const cores = { utility: 0.5 * total, persistence: 0.3 * total, rpc: 0.2 * total };
    return {
      ...{ rate, from_s, seconds, is_warm_up, generator: { cores: 0.1, lag_ms: 2 } },
      transactions: {
        offered: all,
        accepted: all,
        committed: all,
        refused: {},
        unsent: 0,
        unanswered: 0,
        lost: 0,
        pending: 0,
      },
      latency: encodeHistogram(decodeHistograms(...intervals.slice(from_s).map(({ latency }) => latency))),
      reads: { offered: 0, answered: 0, latency: encodeHistogram(createHistogram()) },
      usage: {
        block_fullness: Math.min(rate, capacity) / 20_000,
        machine_busy: Math.min(1, total / 8),
        cores_by_part: used.flatMap((_, at) => (at % 3 === 0 ? mean(used.slice(at, at + 3)) : [])),
        nodes: [{ name, cores, stages: { propose: 0.1, execute: 0.3, commit: 0.2 }, memory_bytes: 3e8 }],
      },
    };
  }

  const is_search = rates.length > 1;
  const limits = { is_search, max_p99_ms: is_search ? 2_000 : null, min_rate: null };
  return {
    ...{ format: 1, name, started_at: '2026-01-01T12:00:00.000Z', crashes: [], funds: null },
    settings: { mix: { transfer: 100 }, seed: 1, send: 'bulk', accounts: 1_000, shards: null, ...limits },
    environment: {
      potoroo: '2.0.0',
      nodejs: '26.0.0',
      machine: { cpu: 'Example CPU', cores: 8, memory_bytes: 16e9, platform: 'linux x64' },
      network: { id: name, protocol_version: 6, validators: 4, block_interval_ms: 500, is_local: true },
      nodes: [{ name, url: 'http://127.0.0.1:26657', version: '2.0.0' }],
    },
    steps: [addStep(rates[0]!, WARM_UP_S, true), ...rates.map((rate) => addStep(rate, model.seconds ?? 30, false))],
    interval_s: 1,
    intervals,
  };
}
