// Serves the metrics of a pool to Prometheus, until Ctrl-C. The pool's threads load this file too.
// Usage: node examples/prometheus.mjs [PORT]
import { scryptSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import { control, spawn } from 'potoroo/actors';

export function hash(password) {
  return scryptSync(password, 'salt', 32);
}

const METRICS = [
  ['actor_up', 'gauge', 'Whether all its threads run.', ({ up }) => Number(up)],
  ['actor_restarts_total', 'counter', 'Restarts of its threads.', ({ restarts }) => restarts],
  ['actor_errors_total', 'counter', 'Calls that threw.', ({ errors }) => errors],
  ['actor_cpu_seconds_total', 'counter', 'CPU time.', ({ cpuMs }) => cpuMs / 1000],
  ['actor_heap_bytes', 'gauge', 'Used heap.', ({ heapBytes }) => heapBytes],
  ['actor_external_bytes', 'gauge', 'Buffers and WebAssembly memory.', ({ externalBytes }) => externalBytes],
  ['actor_waiting_seconds', 'histogram', 'Time until a call begins.', ({ waiting }) => waiting],
  ['actor_running_seconds', 'histogram', 'Time for which a call runs.', ({ running }) => running],
];

/** Returns Prometheus's text format. It also takes the result of `system.status()`. */
function formatMetrics(statuses) {
  const lines = METRICS.flatMap(([metric, type, help, read]) => [
    `# HELP ${metric} ${help}`,
    `# TYPE ${metric} ${type}`,
    ...statuses.flatMap((status) => {
      const [label, value] = [`actor="${status.name}"`, read(status)];
      return type === 'histogram' ? formatHistogram(metric, label, value) : `${metric}{${label}} ${value}`;
    }),
  ]);
  return `${lines.join('\n')}\n`;
}

function formatHistogram(metric, label, { buckets, count, sumMs }) {
  return [
    ...buckets.map((bucket) => `${metric}_bucket{${label},le="${bucket.upToMs / 1000}"} ${bucket.count}`),
    `${metric}_bucket{${label},le="+Inf"} ${count}`,
    `${metric}_sum{${label}} ${sumMs / 1000}`,
    `${metric}_count{${label}} ${count}`,
  ];
}

if (isMainThread) {
  await using hasher = await spawn(import.meta.url, { pool: 2, logger: console });
  await using server = createServer((_, response) => {
    response.setHeader('content-type', 'text/plain; version=0.0.4');
    response.end(formatMetrics([control(hasher).status()]));
  });
  await once(server.listen(Number(process.argv[2] ?? 9464), '127.0.0.1'), 'listening');

  let isRunning = true;
  process.once('SIGINT', () => {
    isRunning = false;
  });
  console.log(`http://127.0.0.1:${server.address().port}/metrics`);
  while (isRunning) {
    await hasher.hash('correct horse');
    await sleep(250);
  }
}
