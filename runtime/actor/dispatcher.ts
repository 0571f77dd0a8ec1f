import type { Clock } from '../clock.ts';
import { isTrap, toErrorRecord } from '../errors.ts';
import type { Link } from '../messaging/link.ts';
import type { Lane } from '../messaging/protocol.ts';
import { OP, type WireEnvelope } from '../messaging/wire.ts';
import type { SpanRecorder } from '../tracing/recorder.ts';
import type { Envelope } from './actor.ts';
import type { BoxedMessage, FlightRecorder } from './flight-recorder.ts';
import type { HostMetrics } from './host-metrics.ts';
import type { Quarantine } from './quarantine.ts';

export type Handler = (body: object, envelope: Envelope) => unknown;

export interface Route {
  /** Tells the kinds of message apart, and is the same in every incarnation. */
  readonly id: number;
  /** The message name, for traces. */
  readonly name: string;
  readonly lane: Lane;
  readonly handler: Handler;
}

interface DispatcherOptions {
  readonly clock: Clock;
  readonly metrics: HostMetrics;
  readonly box: FlightRecorder;
  readonly quarantine: Quarantine;
  readonly recorder: SpanRecorder | undefined;
  /** Crashes the actor. */
  readonly fail: (error: unknown) => void;
}

/** Runs the handler of a message that leaves the mailbox, records the outcome, and sends the reply. */
export class Dispatcher {
  readonly #options: DispatcherOptions;

  constructor(options: DispatcherOptions) {
    this.#options = options;
  }

  /** Drops the message instead if its deadline has passed or it is quarantined. */
  handle(from: string, link: Link, wire: WireEnvelope, route: Route): Promise<void> | undefined {
    const { clock, metrics, quarantine } = this.#options;
    const nowMs = clock.monotonicMs();
    if (wire.deadlineMs > 0 && nowMs > wire.deadlineMs) {
      metrics.dropped(route.lane, 'asker_gave_up');
      link.finished(route.lane, wire);
      return undefined;
    }
    const boxed = {
      from,
      op: wire.op,
      type: wire.type,
      fingerprint: quarantine.identify(route.id, wire.body as object),
    };
    const refusal = quarantine.refusal(boxed, wire.body, nowMs);
    if (refusal) {
      metrics.dropped(route.lane, 'dead_letter');
      link.finished(route.lane, wire);
      if (wire.id !== 0) link.refuse(wire.id, toErrorRecord(refusal), wire.trace);
      return undefined;
    }
    const nowUs = Number(clock.monotonicNs() / 1000n);
    metrics.hop(from, Math.max(0, nowUs - wire.sentUs) / 1e6);
    metrics.handled(route.lane);
    return this.#run(link, wire, route, boxed);
  }

  #run(link: Link, wire: WireEnvelope, route: Route, boxed: BoxedMessage): Promise<void> | undefined {
    const { clock, fail, recorder, box } = this.#options;
    const entry = box.begin(boxed, clock.now());
    const span = recorder?.begin(wire.trace, route.name, wire.sentUs);
    const answer = (reply: unknown): void => {
      box.ends(entry);
      span?.end('');
      link.finished(route.lane, wire);
      if (wire.id !== 0) link.reply(wire.id, (reply ?? {}) as object, wire.trace);
    };
    const refuse = (error: unknown): void => {
      const ends = wire.id === 0 || isTrap(error);
      if (ends) box.blame(entry);
      box.ends(entry);
      span?.end(toErrorRecord(error).code);
      link.finished(route.lane, wire);
      if (wire.id !== 0) link.refuse(wire.id, toErrorRecord(error), wire.trace);
      if (ends) fail(error);
    };
    try {
      const envelope = {
        from: boxed.from,
        trace: span?.context ?? wire.trace,
        deadlineMs: wire.deadlineMs === 0 ? Infinity : wire.deadlineMs,
      };
      const result = route.handler(wire.body as object, envelope);
      if (result instanceof Promise) {
        box.waits(entry);
        return result.then(answer, refuse);
      }
      answer(result);
    } catch (error) {
      refuse(error);
    }
    return undefined;
  }
}
