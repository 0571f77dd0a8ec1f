import type { Observation } from '#runtime/actor/actor.ts';
import type { TotalsCheckpoint } from './checkpoint-schema.ts';

/**
 * The maximum number of series that are preserved across actor restarts. A node has about 800. A series beyond the
 * limit shows only the count of the current incarnation.
 */
const MAX_SERIES = 10_000;

type Metric = Observation['metrics'][number];
/** Buckets, sums and counts of histograms and summaries carry their own name. */
type Value = Metric['values'][number] & { readonly metricName?: string };

/** One counter, or one bucket, sum or count. */
interface Series {
  /** The total of all earlier incarnations. */
  base: number;
  /** The last observed value of the current incarnation. */
  last: number;
}

interface Actor {
  incarnation: number;
  /** Keyed by metric name, then by series key. */
  readonly metrics: Map<string, Map<string, Series>>;
}

/**
 * Counter totals across actor restarts. A restarted actor counts from 0, so its values are added to the last values
 * observed from its earlier incarnations. Exposed counters therefore never decrease.
 */
export class Totals {
  readonly #actors = new Map<string, Actor>();
  #series = 0;
  #refused = 0;

  /** Restores the totals that an earlier incarnation of telemetry saved. */
  constructor(note?: TotalsCheckpoint) {
    for (const [name, incarnation] of note?.actors ?? []) this.#actors.set(name, { incarnation, metrics: new Map() });
    for (const [actor, metric, key, base, last] of note?.rows ?? []) {
      const [name] = note?.actors[actor] ?? [];
      const known = name === undefined ? undefined : this.#actors.get(name);
      const family = note?.metrics[metric];
      if (known && family !== undefined) this.#create(familyOf(known, family), key, { base, last });
    }
  }

  /** Actors that were ever seen. */
  get actors(): string[] {
    return [...this.#actors.keys()];
  }

  /** The number of series in the last observations that exceeded the limit. */
  get refused(): number {
    return this.#refused;
  }

  /** Adds the earlier totals to every monotonic series. Gauges and quantiles are unchanged. */
  add(observations: readonly Observation[]): Observation[] {
    this.#refused = 0;
    return observations.map((observation) => {
      const actor = this.#present(observation);
      const metrics = observation.metrics.map((metric) => this.#addMetric(actor, metric));
      return { ...observation, metrics };
    });
  }

  /** Builds the checkpoint for the next incarnation of telemetry. Values that cannot be observed again come first. */
  note(): TotalsCheckpoint {
    const actors: TotalsCheckpoint['actors'] = [];
    const metrics = new Map<string, number>();
    const rows: TotalsCheckpoint['rows'] = [];
    for (const [name, { incarnation, metrics: families }] of this.#actors) {
      const actor = actors.push([name, incarnation]) - 1;
      for (const [family, series] of families) {
        const index = metrics.getOrInsert(family, metrics.size);
        for (const [key, { base, last }] of series) rows.push([actor, index, key, base, last]);
      }
    }
    // Earlier incarnations are gone. The current one can be observed again, unless it also crashes.
    rows.sort(([, , , a], [, , , b]) => Number(b > 0) - Number(a > 0));
    return { version: 1, actors, metrics: [...metrics.keys()], rows };
  }

  /** Returns the actor's entry, with the observed incarnation as the current one. */
  #present({ actor: name, incarnation }: Observation): Actor {
    const known = this.#actors.get(name);
    if (!known) {
      const fresh: Actor = { incarnation, metrics: new Map() };
      this.#actors.set(name, fresh);
      return fresh;
    }
    if (known.incarnation !== incarnation) {
      known.incarnation = incarnation;
      for (const series of known.metrics.values()) for (const one of series.values()) bury(one);
    }
    return known;
  }

  #addMetric(actor: Actor, metric: Metric): Metric {
    const values = metric.values as readonly Value[];
    if (!values.some((value) => onlyGrows(metric, value)) && !actor.metrics.has(metric.name)) return metric;
    const series = familyOf(actor, metric.name);
    const seen = new Set<string>();
    const sums = values.map((value) => {
      if (!onlyGrows(metric, value)) return value;
      const key = keyOf(metric.name, value);
      const one = series.get(key) ?? this.#create(series, key, { base: 0, last: 0 });
      seen.add(key);
      if (!one) return value;
      one.last = value.value;
      return one.base === 0 ? value : { ...value, value: one.base + one.last };
    });
    // Series that the current incarnation has not created yet.
    for (const [key, one] of series) {
      if (!seen.has(key)) sums.push(sampleOf(metric.name, key, one.base + one.last));
    }
    return { ...metric, values: sums };
  }

  #create(series: Map<string, Series>, key: string, one: Series): Series | undefined {
    if (this.#series >= MAX_SERIES) {
      this.#refused++;
      return undefined;
    }
    this.#series++;
    series.set(key, one);
    return one;
  }
}

function familyOf(actor: Actor, name: string): Map<string, Series> {
  return actor.metrics.getOrInsertComputed(name, () => new Map());
}

/** Moves the counts of the current incarnation into the earlier totals. */
function bury(one: Series): void {
  one.base += one.last;
  one.last = 0;
}

function onlyGrows(metric: Metric, value: Value): boolean {
  const type = String(metric.type);
  if (type === 'counter' || type === 'histogram') return true;
  // The quantiles of a summary have no name of their own.
  return type === 'summary' && value.metricName !== undefined;
}

/** The key of a series within its metric: its name suffix and its sorted labels. */
function keyOf(metric: string, { metricName = metric, labels }: Value): string {
  const key: unknown[] = [metricName.slice(metric.length)];
  for (const name of Object.keys(labels).sort()) key.push(name, labels[name]);
  return JSON.stringify(key);
}

function sampleOf(metric: string, key: string, value: number): Value {
  const [ending, ...pairs] = JSON.parse(key) as [string, ...(string | number)[]];
  const labels: Record<string, string | number> = {};
  for (let at = 0; at < pairs.length; at += 2) labels[String(pairs[at])] = pairs[at + 1]!;
  return { value, labels, metricName: metric + ending };
}
