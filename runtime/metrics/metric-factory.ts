import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import * as plain from './plain-metrics.ts';

/** Declares a module's metrics. Each name gets the prefix, and a counter's name also gets `_total`. */
export function metricFactory(registry: Registry, prefix: string) {
  const options = optionsOf(registry, prefix);
  return {
    counter: <L extends string = never>(name: string, help: string, ...labels: L[]) =>
      new Counter<L>(options(`${name}_total`, help, labels)),
    gauge: <L extends string = never>(name: string, help: string, ...labels: L[]) =>
      new Gauge<L>(options(name, help, labels)),
    histogram: <L extends string = never>(name: string, help: string, buckets: number[], ...labels: L[]) =>
      new Histogram<L>({ ...options(name, help, labels), buckets }),

    /** A gauge whose value is read at each scrape. */
    observed(name: string, help: string, read: () => number): void {
      new Gauge({
        ...options(name, help, []),
        collect() {
          this.set(read());
        },
      });
    },

    /** A gauge whose series `update` sets before each scrape. The others keep their values unless it resets them. */
    collected<L extends string>(
      name: string,
      help: string,
      labels: readonly L[],
      update: (gauge: Gauge<L>) => void | Promise<void>,
    ): Gauge<L> {
      const gauge: Gauge<L> = new Gauge({ ...options(name, help, labels), collect: () => update(gauge) });
      return gauge;
    },
  };
}

/** The same, with the cheap counters and histograms of plain-metrics.ts. */
export function plainMetricFactory(registry: Registry, prefix: string) {
  const options = optionsOf(registry, prefix);
  return {
    ...metricFactory(registry, prefix),
    counter: <L extends string = never>(name: string, help: string, ...labels: L[]) =>
      new plain.Counter<L>(options(`${name}_total`, help, labels)),
    histogram: <L extends string = never>(name: string, help: string, buckets: number[], ...labels: L[]) =>
      new plain.Histogram<L>({ ...options(name, help, labels), buckets }),
  };
}

function optionsOf(registry: Registry, prefix: string) {
  return <L extends string>(name: string, help: string, labelNames: readonly L[]) => ({
    name: `${prefix}_${name}`,
    help,
    labelNames,
    registers: [registry],
  });
}
