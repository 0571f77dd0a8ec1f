import { Registry } from 'prom-client';
import { findModules, GENERATED, markdownTable } from './modules.ts';

/** An exported function `…Metrics(registry, …)` that creates a module's metrics. */
type Factory = (registry: Registry, rest: unknown) => unknown;

/** A placeholder for a factory's other arguments, which are used only when a metric is read. */
const ANYTHING: unknown = new Proxy(() => 0, { get: () => () => 0 });

/** Lists every metric, grouped by the module that creates it. */
export async function metricsReference(root: string): Promise<string> {
  const sections: string[] = [];
  for (const { directory, exports } of await findModules(root, /metrics\.ts$/)) {
    const registry = new Registry();
    for (const [name, factory] of Object.entries(exports)) {
      if (name.endsWith('Metrics') && typeof factory === 'function') (factory as Factory)(registry, ANYTHING);
    }
    const rows = registry.getMetricsAsArray().map((metric) => {
      const { name, help, type, labelNames } = metric as unknown as Described;
      return [`\`${name}\``, type ?? metric.constructor.name.toLowerCase(), labelNames.join(', '), help];
    });
    if (rows.length > 0)
      sections.push(`## ${directory}\n\n${markdownTable(['name', 'type', 'labels', 'meaning'], rows)}\n`);
  }
  return `${GENERATED}# Metrics

The telemetry actor serves these metrics at \`/metrics\`. Every sample also has an \`actor\` label that names the thread it comes from.
Names and labels are stable.

${sections.join('\n')}`;
}

/** A metric's definition, as prom-client stores it. */
interface Described {
  readonly name: string;
  readonly help: string;
  readonly type?: string;
  readonly labelNames: readonly string[];
}
