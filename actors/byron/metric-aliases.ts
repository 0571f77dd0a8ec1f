import { Counter, Gauge, type Registry } from 'prom-client';

/** The prefix of cardano-node's metrics since 2021. */
const PREFIX = 'cardano_node_metrics_';

/**
 * Creates metrics under each name that cardano-node's releases have used for them. A name without `cardano_` gets
 * today's prefix.
 */
export class MetricAliases {
  readonly #registers: Registry[];

  constructor(registry: Registry) {
    this.#registers = [registry];
  }

  gauge(help: string, ...names: readonly string[]): { set(value: number): void } {
    const gauges = names.map((name) => new Gauge(this.#options(name, help)));
    return {
      set(value) {
        for (const gauge of gauges) gauge.set(value);
      },
    };
  }

  /** A count of events. Only the names that end in `_counter` have the Prometheus type counter. */
  counter(help: string, ...names: readonly string[]): { inc(amount?: number): void } {
    const counters = names.map((name) => new (name.endsWith('_counter') ? Counter : Gauge)(this.#options(name, help)));
    return {
      inc(amount = 1) {
        for (const counter of counters) counter.inc(amount);
      },
    };
  }

  /** A gauge that is read at scrape time. */
  observe(help: string, read: () => number, ...names: readonly string[]): void {
    for (const name of names)
      new Gauge({
        ...this.#options(name, help),
        collect() {
          this.set(read());
        },
      });
  }

  #options(name: string, help: string) {
    return { name: name.startsWith('cardano_') ? name : `${PREFIX}${name}`, help, registers: this.#registers };
  }
}
