import type { Listener } from '../actor/behaviour.ts';
import type { Handler } from '../actor/dispatch/dispatcher.ts';
import type { Loss } from '../actor/layer.ts';
import { systemClock } from '../clock.ts';
import type { CodedError } from '../errors.ts';
import type { Protocol } from '../messaging/protocol.ts';
import type { Death } from '../supervision/threads/thread.ts';
import { RateLimiter } from '../util/rate-limiter.ts';
import { adaptHandlers } from './calls/handlers.ts';
import type { Log } from './define-actor.ts';
import { publishCrash } from './monitoring/channels.ts';
import type { SuperviseOptions } from './system-types.ts';
import { copyError, unwrapError } from './values/errors.ts';

/** What ended a thread, as the program sees it. */
export function crashOf({ reason, thrown }: Death): CodedError {
  return thrown === undefined ? unwrapError(reason) : copyError(thrown);
}

/** Calls a program's functions on the supervisor's thread. Their errors are logged, and never reach the supervisor. */
export class Callbacks {
  readonly #options: SuperviseOptions;
  readonly #log: Log;
  /** Dead letters are reported one by one. */
  readonly #lossLines = new RateLimiter({ perSecond: 1, burst: 20 }, 1_024);
  #stopCalls = 0;

  constructor(options: SuperviseOptions, log: Log) {
    this.#options = options;
    this.#log = log;
  }

  listener({ emit }: Protocol, owner: object | undefined): Listener<Protocol> {
    const endings = { returned: () => undefined, threw: (error: unknown) => this.#report('an event handler', error) };
    const handlers = Object.entries(adaptHandlers(emit, owner, endings));
    return Object.fromEntries(handlers.map(([type, handler]) => [type, this.#awaitedUnlessStopping(handler)]));
  }

  /** Call this whenever the program calls `system.stop()`. */
  stopCalled(): void {
    this.#stopCalls++;
  }

  lost(loss: Loss): void {
    if (this.#lossLines.take(`${loss.from} ${loss.to} ${loss.code}`, 1, systemClock.monotonicMs()))
      this.#log.warn(loss, 'accepted messages were lost');
    this.#call('onLoss', () => this.#options.onLoss?.(loss));
  }

  died(name: string, death: Death, willRestart: boolean): void {
    const { reason, thrown, orderly } = death;
    // A transient actor that has done its work has not crashed.
    if (orderly && !willRestart) return;
    const error = crashOf(death);
    // A thread logs only the errors that end it, and not those of its start.
    if (thrown === undefined && error !== reason) this.#log.error({ child: name, err: error }, 'actor could not start');
    this.#call('a subscriber', () => publishCrash({ name, error, willRestart }));
    this.#call('onCrash', () => this.#options.onCrash?.({ name, error, willRestart }));
  }

  /** A stop waits for handlers, so one that awaits the stop would wait for itself. */
  #awaitedUnlessStopping(handler: Handler): Handler {
    return (body, envelope) => {
      const before = this.#stopCalls;
      const result = handler(body, envelope);
      return this.#stopCalls === before ? result : undefined;
    };
  }

  /** The callback runs once the supervisor has finished its step. */
  #call(name: string, callback: () => unknown): void {
    Promise.resolve()
      .then(callback)
      .catch((error: unknown) => this.#report(name, error));
  }

  #report(name: string, error: unknown): void {
    this.#log.error({ err: copyError(error) }, `${name} failed`);
  }
}
