import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as prom from 'prom-client';
import * as plain from './plain-metrics.ts';

async function scrape({ Counter, Histogram }: typeof plain): Promise<string> {
  const registry = new prom.Registry();
  const common = { help: 'A metric', registers: [registry] };
  new Counter({ ...common, name: 'unused' });
  const counter = new Counter({ ...common, name: 'counter', labelNames: ['a', 'b'] });
  const histogram = new Histogram({ ...common, name: 'histogram', labelNames: ['a'], buckets: [1, 2] });
  const bare = new Histogram({ ...common, name: 'bare', buckets: [1] });
  for (const value of [0, 1, 1.5, 2, 3]) {
    counter.inc({ a: 'x', b: value > 1 ? 'y' : 'z' }, value);
    counter.inc({ b: 'y', a: 'x' });
    histogram.observe({ a: value > 0 ? 'x' : 'y' }, value);
    bare.observe(value);
  }
  const metrics = await registry.getMetricsAsJSON();
  return JSON.stringify(
    metrics.map(({ name, help, type, aggregator, values }) => [
      name,
      help,
      type,
      aggregator,
      values.map((one) => [(one as { metricName?: string }).metricName, one.labels, one.value]),
    ]),
  );
}

test('a scrape gives the same samples as with prom-client', async () => {
  assert.equal(await scrape(plain), await scrape(prom as unknown as typeof plain));
});
