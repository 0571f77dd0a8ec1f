import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { telemetryConfigSchema } from '#actors/telemetry/config.ts';
import { sumMetric } from './exposition.ts';
import { nodeUsage, toReading } from './node-usage.ts';
import { checkMetricsUrl, Observer } from './observer.ts';

/** The metrics of a node that has worked for `seconds`, and whose consensus actor has for `actorSeconds`. */
function metricsAt(seconds: number, actorSeconds = seconds): string {
  return `
potoroo_protocol_version 6
process_cpu_user_seconds_total ${seconds}
process_cpu_children_seconds_total ${seconds / 2}
process_resident_memory_bytes NaN
potoroo_thread_cpu_seconds{actor="consensus"} ${actorSeconds / 4}
potoroo_consensus_blocks_total{how="vote"} ${4 * seconds}
potoroo_consensus_phase_seconds_sum{phase="propose"} ${seconds / 8}
potoroo_consensus_phase_seconds_count{phase="propose"} ${seconds}`;
}

test('sums metrics of exactly one name', () => {
  const text = '# HELP a x\na{actor="p"} 2\na 3\na_total 100\nab 7\na{x="y"} 1e3\n';
  assert.deepEqual([sumMetric(text, 'a'), sumMetric(text, 'b')], [1_005, 0]);
});

test('rates survive the restart of an actor and of its node', () => {
  const texts = [metricsAt(10), metricsAt(12), metricsAt(14, 1), metricsAt(0.5), metricsAt(2.5)];
  const { cores, stages, memory_bytes } = nodeUsage(
    'a',
    texts.map((text, index) => toReading(text, 2_000 * index)),
  );
  assert.deepEqual(cores, { consensus: 0.25, database: 0.5, other: 0.75 });
  assert.deepEqual([stages.propose, stages.execute, memory_bytes], [0.5, 0, 0]);
  const inOnePart = nodeUsage('a', [toReading(metricsAt(10), 0), toReading(metricsAt(1), 2_000)]);
  assert.equal(inOnePart.cores.consensus, 0.125);
  const withoutActor = metricsAt(12).replace(/^potoroo_thread_cpu_seconds.*/gm, '');
  const whileDown = nodeUsage('a', [toReading(metricsAt(10), 0), toReading(withoutActor, 2_000)]);
  assert.deepEqual(Object.keys(whileDown.cores), ['database', 'other']);
});

test('a wrong or huge response fails the check of its URL, and is left out of a run', async (t) => {
  const bodies: Record<string, string> = { good: metricsAt(1), other: 'up 1\n', huge: metricsAt(1).repeat(10_000) };
  const server = createServer(({ url }, response) => response.end(bodies[url!.split('/')[1]!])).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await checkMetricsUrl(`${base}/good/metrics`);
  for (const url of [`${base}/other`, `${base}/huge`, 'no URL'])
    await assert.rejects(checkMetricsUrl(url), { code: 'METRICS_URL_INVALID' });
  const metrics = Object.keys(bodies).map((name) => ({ name, url: `${base}/${name}` }));
  const usage = await (await Observer.open({ nodeUrls: [base], metrics, isLocal: false })).measure(0.02);
  assert.deepEqual(
    [usage.nodes.map(({ name }) => name), usage.block_fullness, usage.machine_busy],
    [['good'], null, null],
  );
});

test('a node that takes as long to collect its metrics as it may passes the check of its URL', async (t) => {
  const server = createServer((_request, response) => {
    t.mock.timers.tick(2 * telemetryConfigSchema.parse({}).collect_timeout_ms + 5_000);
    response.end(metricsAt(1));
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  t.mock.timers.enable({ apis: ['setTimeout'] });
  await assert.doesNotReject(checkMetricsUrl(`http://127.0.0.1:${(server.address() as AddressInfo).port}`));
});
