import { Gauge, type Registry } from 'prom-client';
import { Counter, Histogram } from './plain-metrics.ts';

/** Declares a module's metrics. Each name gets the prefix, and a counter's name also gets `_total`. */
export function metricFactory(registry: Registry, prefix: string) {
  const options = <L extends string>(name: string, help: string, labelNames: readonly L[]) => ({
    name: `${prefix}_${name}`,
    help,
    labelNames,
    registers: [registry],
  });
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
