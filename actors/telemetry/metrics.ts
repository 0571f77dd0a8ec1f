import { readdirSync } from 'node:fs';
import { Counter, Gauge, Histogram, type Registry } from 'prom-client';

const START_TIME_S = Math.round(Date.now() / 1_000 - process.uptime());

/** Metrics of the whole process, under the names that every Prometheus client library uses. */
export function processMetrics(registry: Registry): void {
  const registers = [registry];
  const gauge = (name: string, help: string, value: () => number) =>
    new Gauge({
      name,
      help,
      registers,
      collect() {
        this.set(value());
      },
    });
  gauge(
    'process_resident_memory_bytes',
    'Resident memory of the node process, including all threads but not the database.',
    () => process.memoryUsage.rss(),
  );
  gauge(
    'process_start_time_seconds',
    'Start time of the process, in seconds since the Unix epoch.',
    () => START_TIME_S,
  );
  gauge(
    'process_open_fds',
    'Open file descriptors of the process, or 0 if the system does not report them.',
    openDescriptors,
  );
  cpuCounter('process_cpu_user_seconds_total', 'User CPU time of all threads of the process.', 'user', registers);
  cpuCounter('process_cpu_system_seconds_total', 'System CPU time of all threads of the process.', 'system', registers);
}

function cpuCounter(name: string, help: string, kind: 'user' | 'system', registers: Registry[]): void {
  let seenUs = 0;
  new Counter({
    name,
    help,
    registers,
    collect() {
      const nowUs = process.cpuUsage()[kind];
      this.inc((nowUs - seenUs) / 1e6);
      seenUs = nowUs;
    },
  });
}

function openDescriptors(): number {
  try {
    return readdirSync('/proc/self/fd').length;
  } catch {
    return 0;
  }
}

/** Tracing metrics, registered only if tracing is enabled. */
export function traceMetrics(registry: Registry) {
  const registers = [registry];
  return {
    spans: new Counter({
      name: 'potoroo_telemetry_spans_total',
      help: 'Trace spans recorded. Present only if telemetry.trace_sample is above 0.',
      registers,
    }),
    lost: new Counter({
      name: 'potoroo_telemetry_spans_lost_total',
      help: 'Trace spans dropped, by reason: thread_full (the buffer of a thread overflowed) or collector (the export failed).',
      labelNames: ['reason'] as const,
      registers,
    }),
  };
}
export type TraceMetrics = ReturnType<typeof traceMetrics>;

/** Metrics of the collection itself. */
export function telemetryMetrics(registry: Registry) {
  const registers = [registry];
  return {
    up: new Gauge({
      name: 'potoroo_actor_up',
      help: '1 if the actor responded to the last metrics collection, 0 if a known actor did not.',
      labelNames: ['actor'] as const,
      registers,
    }),
    missing: new Counter({
      name: 'potoroo_telemetry_missing_total',
      help: 'Metrics collections in which a known actor did not respond in time.',
      labelNames: ['actor'] as const,
      registers,
    }),
    conflicts: new Counter({
      name: 'potoroo_telemetry_conflicts_total',
      help: 'Metrics omitted because two actors declare the same name with different types.',
      registers,
    }),
    untracked: new Gauge({
      name: 'potoroo_telemetry_untracked_series',
      help: 'Counters and buckets beyond the limit of 10,000 that are preserved across actor restarts. They reset when their actor restarts.',
      registers,
    }),
    scrapes: new Counter({
      name: 'potoroo_telemetry_scrapes_total',
      help: 'Requests for /metrics.',
      registers,
    }),
    duration: new Histogram({
      name: 'potoroo_telemetry_collect_duration_seconds',
      help: 'Time to collect the metrics of all threads.',
      buckets: [0.001, 0.005, 0.02, 0.1, 0.5, 2],
      registers,
    }),
  };
}
export type TelemetryMetrics = ReturnType<typeof telemetryMetrics>;
