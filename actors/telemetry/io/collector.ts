import { Registry } from 'prom-client';
import type { Observation } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import type { TelemetryConfig } from '../config.ts';
import { formatExposition } from '../core/exposition.ts';
import type { Totals } from '../core/totals.ts';
import { processMetrics, type TelemetryMetrics } from '../metrics.ts';

interface CollectorOptions {
  readonly clock: Clock;
  readonly config: TelemetryConfig;
  readonly metrics: TelemetryMetrics;
  readonly observe: (timeoutMs: number) => Promise<Observation[]>;
  /** Totals across all incarnations. */
  readonly totals: Totals;
  /** Saves the totals for the next incarnation. */
  readonly keep: () => Promise<void>;
}

/** The number of actor names that are tracked to detect a missing actor. A node has about ten. */
const MAX_TARGETS = 64;

/**
 * Collects the metrics of all threads, and caches the result for `cache_ms`. An actor that does not respond in
 * time is omitted, so that a stuck actor cannot hide the others. With `isFresh`, the collection begins after the call.
 */
export function createCollector(options: CollectorOptions): (isFresh?: boolean) => Promise<string> {
  const { clock, config, metrics, totals } = options;
  const own = new Registry();
  processMetrics(own);
  const known = new Set(totals.actors);
  let cached: Promise<string> | null = null;
  let untilMs = 0;

  const collect = async (): Promise<string> => {
    const done = metrics.duration.startTimer();
    const timeoutMs = config.collect_timeout_ms;
    // The outer deadline discards every response, so it must come after the one that omits a late actor.
    const observations = await withDeadline(clock, 2 * timeoutMs, options.observe(timeoutMs));
    done();
    recordTargets(known, observations, metrics);
    const sums = totals.add(observations);
    metrics.untracked.set(totals.refused);
    // Save before responding: the next incarnation must know every value that a scraper has seen.
    await options.keep();
    // Process metrics survive actor restarts and need no totals.
    const node: Observation = { actor: 'node', incarnation: 1, metrics: await own.getMetricsAsJSON() };
    const { text, conflicts } = formatExposition([node, ...sums]);
    if (conflicts > 0) metrics.conflicts.inc(conflicts);
    return text;
  };

  return async (isFresh = false) => {
    metrics.scrapes.inc();
    if (isFresh) {
      // Waiting keeps it at one collection at a time.
      const earlier = cached;
      await Promise.allSettled([earlier]);
      if (cached === earlier) cached = null;
    }
    if (cached !== null && clock.monotonicMs() < untilMs) return cached;
    const collecting = collect();
    cached = collecting;
    untilMs = Number.POSITIVE_INFINITY;
    const settle = (keep: boolean) => () => {
      untilMs = keep ? clock.monotonicMs() + config.cache_ms : 0;
    };
    collecting.then(settle(true), settle(false));
    return collecting;
  };
}

/** Gives up at the timeout. A failed observation is treated as a missing one. */
function withDeadline(clock: Clock, limitMs: number, observations: Promise<Observation[]>): Promise<Observation[]> {
  return new Promise((resolve) => {
    const cancel = clock.after(limitMs, () => resolve([]));
    observations.then(resolve, () => resolve([])).finally(cancel);
  });
}

function recordTargets(known: Set<string>, observations: readonly Observation[], metrics: TelemetryMetrics): void {
  const present = new Set(observations.map((one) => one.actor));
  for (const actor of present) if (known.size < MAX_TARGETS) known.add(actor);
  for (const actor of known) {
    metrics.up.set({ actor }, present.has(actor) ? 1 : 0);
    if (!present.has(actor)) metrics.missing.inc({ actor });
  }
}
