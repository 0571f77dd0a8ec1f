import { Registry } from 'prom-client';
import type { Lane } from '../../messaging/protocol.ts';
import type { FlightRecorder } from './flight-recorder.ts';
import { hostMetrics, threadMetrics } from './host-metrics.ts';
import type { LoopDelay } from './loop-delay.ts';
import type { CreateMeters, Meters } from './meters.ts';

/** The meters of an actor, in a registry of its own. */
export function createMeters(depth: (lane: Lane) => number): Meters {
  const registry = new Registry();
  return { ...hostMetrics(registry, depth), registry };
}

/** The meters of an actor and of its thread. */
export function meterThread(delay: LoopDelay, box?: FlightRecorder): CreateMeters {
  return (depth) => {
    const meters = createMeters(depth);
    threadMetrics(meters.registry, delay, box);
    return meters;
  };
}
