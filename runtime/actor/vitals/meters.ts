/** What an actor's host needs of metrics. A node passes those of node-meters.ts, so this file loads no package. */
import type { Registry } from 'prom-client';
import { InvariantError } from '../../errors.ts';
import type { Lane } from '../../messaging/protocol.ts';
import type { FlightRecorder } from './flight-recorder.ts';
import type { LoopDelay } from './loop-delay.ts';

/** The metrics that the runtime collects for one actor. Telemetry adds the label `actor`. */
export interface HostMetrics {
  /** Observes the time from sending to the start of handling, s. */
  hop(from: string, seconds: number): void;
  handled(lane: Lane): void;
  dropped(lane: Lane, reason: string): void;
}

export interface Meters extends HostMetrics {
  /** Has these metrics, and those that the actor declares. */
  readonly registry: Registry;
}

/** @param depth the number of messages that wait in a lane of the mailbox */
export type CreateMeters = (depth: (lane: Lane) => number) => Meters;

/** The same for an actor that also reports its thread. */
export type MeterThread = (delay: LoopDelay, box?: FlightRecorder) => CreateMeters;

/** For the actors of `potoroo/actors`, whose metrics nothing could read. */
export const NO_METERS: Meters = {
  hop: () => undefined,
  handled: () => undefined,
  dropped: () => undefined,
  get registry(): never {
    throw new InvariantError('An actor without meters has no registry');
  },
};
