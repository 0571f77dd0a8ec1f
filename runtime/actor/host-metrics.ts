import { readFileSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { Gauge, type Registry } from 'prom-client';
import { LANES, type Lane } from '../messaging/protocol.ts';
import { Counter, Histogram } from '../plain-metrics.ts';
import type { LoopDelay } from './loop-delay.ts';

/** The metrics that the runtime collects for one actor. Telemetry adds the label `actor`. */
export interface HostMetrics {
  /** Observes the time from sending to the start of handling, s. */
  hop(from: string, seconds: number): void;
  handled(lane: Lane): void;
  dropped(lane: Lane, reason: string): void;
}

/** A hop between threads costs tens of µs when idle; a second means a blocked thread. */
const HOP_BUCKETS_S = [0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.5, 1, 5];

/** Registers the runtime's metrics of one actor. */
export function hostMetrics(registry: Registry, depth: (lane: Lane) => number): HostMetrics {
  const hop = new Histogram({
    name: 'potoroo_actor_hop_seconds',
    help: 'Time from when another actor sends a message until its handler starts, by sender',
    labelNames: ['from'] as const,
    buckets: HOP_BUCKETS_S,
    registers: [registry],
  });
  const handled = new Counter({
    name: 'potoroo_actor_messages_total',
    help: 'Messages handled, by lane',
    labelNames: ['lane'] as const,
    registers: [registry],
  });
  const dropped = new Counter({
    name: 'potoroo_actor_messages_dropped_total',
    help: 'Undelivered messages, by lane and reason: the receiver was down, its window and queue were full, the request had expired, or the frame belonged to an earlier incarnation',
    labelNames: ['lane', 'reason'] as const,
    registers: [registry],
  });
  new Gauge({
    name: 'potoroo_actor_mailbox_depth',
    help: 'Messages waiting for their handler, by lane',
    labelNames: ['lane'] as const,
    registers: [registry],
    collect() {
      for (const lane of LANES) this.set({ lane }, depth(lane));
    },
  });
  return {
    hop: (from, seconds) => hop.observe({ from }, seconds),
    handled: (lane) => handled.inc({ lane }),
    dropped: (lane, reason) => dropped.inc({ lane, reason }),
  };
}

const LAG_PERCENTILES = [50, 99, 100];

/** Linux reports CPU time in ticks of 10 ms, regardless of the kernel's tick rate. */
const TICKS_PER_SECOND = 100;

/** The CPU time of the calling thread in seconds, or 0 if the system does not report it. */
export function threadCpuSeconds(): number {
  try {
    const stat = readFileSync('/proc/thread-self/stat', 'utf8');
    // The name in parentheses may contain spaces; user and system time are the 12th and 13th field after it.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
  } catch {
    return 0;
  }
}

/** Registers the resource metrics of a thread: CPU time, event loop delay and the memory of its isolate. */
export function threadMetrics(registry: Registry, delay: LoopDelay): void {
  new Gauge({
    name: 'potoroo_thread_event_loop_lag_seconds',
    help: 'Event loop delay since the last scrape, by quantile. A high p99 delays votes',
    labelNames: ['quantile'] as const,
    registers: [registry],
    collect() {
      const delays = delay.takePercentiles(LAG_PERCENTILES);
      for (const [at, percentile] of LAG_PERCENTILES.entries())
        this.set({ quantile: String(percentile / 100) }, delays[at]!);
    },
  });
  new Gauge({
    name: 'potoroo_thread_cpu_seconds',
    help: 'CPU time of the thread since it started, excluding garbage collection and I/O on helper threads',
    registers: [registry],
    collect() {
      this.set(threadCpuSeconds());
    },
  });
  new Gauge({
    name: 'potoroo_thread_memory_bytes',
    help: 'Memory of the thread: V8 heap in use, heap limit, and ArrayBuffers outside the heap',
    labelNames: ['kind'] as const,
    registers: [registry],
    collect() {
      const heap = getHeapStatistics();
      this.set({ kind: 'heap_used' }, heap.used_heap_size);
      this.set({ kind: 'heap_limit' }, heap.heap_size_limit);
      this.set({ kind: 'external' }, heap.external_memory);
    },
  });
}
