import { readdirSync, readFileSync } from 'node:fs';
import { Counter, type Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';
import { attempt } from '#runtime/util/attempt.ts';

/** Linux counts CPU time in these, regardless of the kernel's tick rate. */
const TICKS_PER_SECOND = 100;
const START_TIME_S = Math.round(Date.now() / 1_000 - process.uptime());

/** Metrics of the whole process, under the names that every Prometheus client library uses. */
export function processMetrics(registry: Registry): void {
  const { observed } = metricFactory(registry, 'process');
  observed(
    'resident_memory_bytes',
    'Resident memory of the node process, including all threads but not the database.',
    () => process.memoryUsage.rss(),
  );
  observed('start_time_seconds', 'Start time of the process, in seconds since the Unix epoch.', () => START_TIME_S);
  observed(
    'open_fds',
    'Open file descriptors of the process, or 0 if the system does not report them.',
    openDescriptors,
  );
  cpuCounter(registry, 'user', 'User CPU time of all threads of the process.', () => process.cpuUsage().user / 1e6);
  cpuCounter(
    registry,
    'system',
    'System CPU time of all threads of the process.',
    () => process.cpuUsage().system / 1e6,
  );
  cpuCounter(
    registry,
    'children',
    'CPU time of the child processes, which are the embedded database. Linux only.',
    () => treeTicks(String(process.pid), false) / TICKS_PER_SECOND,
  );
}

function cpuCounter(registry: Registry, kind: string, help: string, readSeconds: () => number): void {
  let seenSeconds = 0;
  new Counter({
    name: `process_cpu_${kind}_seconds_total`,
    help,
    registers: [registry],
    collect() {
      // A child that exits while it is read is missing once.
      const seconds = Math.max(seenSeconds, readSeconds());
      this.inc(seconds - seenSeconds);
      seenSeconds = seconds;
    },
  });
}

/** The CPU time of a process's descendants, including those that have exited. See proc_pid_stat(5). */
function treeTicks(pid: string, hasOwn: boolean): number {
  const read = (file: string): string => attempt(() => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? '';
  const times = read('stat')
    .replace(/^.*\) /s, '')
    .split(' ')
    .slice(hasOwn ? 11 : 13, 15)
    .map(Number);
  const children = read(`task/${pid}/children`).match(/\d+/g) ?? [];
  return [...times, ...children.map((child) => treeTicks(child, true))].reduce((sum, ticks) => sum + ticks, 0);
}

function openDescriptors(): number {
  return attempt(() => readdirSync('/proc/self/fd').length) ?? 0;
}

/** Tracing metrics, registered only in a Pocket node. */
export function traceMetrics(registry: Registry) {
  const { counter } = metricFactory(registry, 'potoroo_telemetry');
  return {
    spans: counter('spans', 'Trace spans recorded. It grows only while tracing is on.'),
    lost: counter(
      'spans_lost',
      'Trace spans dropped, by reason: thread_full (the buffer of a thread overflowed) or collector (the export failed).',
      'reason',
    ),
  };
}
export type TraceMetrics = ReturnType<typeof traceMetrics>;

/** Metrics of the collection itself. */
export function telemetryMetrics(registry: Registry) {
  const { counter, gauge, histogram } = metricFactory(registry, 'potoroo');
  return {
    up: gauge(
      'actor_up',
      '1 if the actor responded to the last metrics collection, 0 if a known actor did not.',
      'actor',
    ),
    missing: counter(
      'telemetry_missing',
      'Metrics collections in which a known actor did not respond in time.',
      'actor',
    ),
    conflicts: counter(
      'telemetry_conflicts',
      'Metrics omitted because two actors declare the same name with different types.',
    ),
    untracked: gauge(
      'telemetry_untracked_series',
      'Counters and buckets beyond the limit of 10,000 that are preserved across actor restarts. They reset when their actor restarts.',
    ),
    scrapes: counter('telemetry_scrapes', 'Requests for /metrics.'),
    duration: histogram(
      'telemetry_collect_duration_seconds',
      'Time to collect the metrics of all threads.',
      [0.001, 0.005, 0.02, 0.1, 0.5, 2],
    ),
  };
}
export type TelemetryMetrics = ReturnType<typeof telemetryMetrics>;
