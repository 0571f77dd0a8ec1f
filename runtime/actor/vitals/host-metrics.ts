import { getHeapStatistics } from 'node:v8';
import type { Registry } from 'prom-client';
import { LANES, type Lane } from '../../messaging/protocol.ts';
import { metricFactory } from '../../metrics/metric-factory.ts';
import { externalBytes } from './external-memory.ts';
import type { FlightRecorder } from './flight-recorder.ts';
import type { LoopDelay } from './loop-delay.ts';
import type { HostMetrics } from './meters.ts';
import { threadCpuSeconds } from './task-stat.ts';

/** A hop between threads costs tens of µs when idle; a second means a blocked thread. */
const HOP_BUCKETS_S = [0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.5, 1, 5];

/** Registers the runtime's metrics of one actor. */
export function hostMetrics(registry: Registry, depth: (lane: Lane) => number): HostMetrics {
  const { collected, counter, histogram } = metricFactory(registry, 'potoroo_actor');
  const hop = histogram(
    'hop_seconds',
    'Time from when another actor sends a message until its handler starts, by sender',
    HOP_BUCKETS_S,
    'from',
  );
  const handled = counter('messages', 'Messages handled, by lane', 'lane');
  const dropped = counter(
    'messages_dropped',
    'Undelivered messages, by lane and reason: the receiver was down, its window and queue were full, the request had expired, or the frame belonged to an earlier incarnation',
    'lane',
    'reason',
  );
  collected('mailbox_depth', 'Messages waiting for their handler, by lane', ['lane'], (gauge) => {
    for (const lane of LANES) gauge.set({ lane }, depth(lane));
  });
  return {
    hop: (from, seconds) => hop.observe({ from }, seconds),
    handled: (lane) => handled.inc({ lane }),
    dropped: (lane, reason) => dropped.inc({ lane, reason }),
  };
}

const LAG_PERCENTILES = [50, 99, 100];

/** Registers the resource metrics of a thread: CPU time, event loop delay and the memory of its isolate. */
export function threadMetrics(registry: Registry, delay: LoopDelay, box?: FlightRecorder): void {
  const { collected, observed } = metricFactory(registry, 'potoroo_thread');
  collected(
    'event_loop_lag_seconds',
    'Event loop delay since the last scrape, by quantile. A high p99 delays messages',
    ['quantile'],
    (gauge) => {
      const delays = delay.takePercentiles(LAG_PERCENTILES);
      for (const [at, percentile] of LAG_PERCENTILES.entries())
        gauge.set({ quantile: String(percentile / 100) }, delays[at]!);
    },
  );
  observed(
    'cpu_seconds',
    'CPU time of the thread since it started, excluding garbage collection and I/O on helper threads',
    threadCpuSeconds,
  );
  collected(
    'memory_bytes',
    'Memory of the thread: V8 heap in use, heap limit, and buffers and WebAssembly memory outside the heap',
    ['kind'],
    (gauge) => {
      const heap = getHeapStatistics();
      gauge.set({ kind: 'heap_used' }, heap.used_heap_size);
      gauge.set({ kind: 'heap_limit' }, box?.heapLimitBytes ?? heap.heap_size_limit);
      gauge.set({ kind: 'external' }, externalBytes(heap));
    },
  );
}
