import type { Logger } from 'pino';
import { NODE_STOP_MS, type StopRequest } from '#nodes/parent.ts';
import { type Clock, systemClock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { StopSignals } from './signals.ts';

const REPORT_INTERVAL_MS = 2_500;

export function killSelf(): void {
  process.kill(process.pid, 'SIGKILL');
}

export interface Stopping {
  /** The time that relay roles and extensions may add. */
  readonly drainMs?: number;
  /** The part that the stop is waiting for. */
  awaited(): string | undefined;
}

/**
 * Waits for a stop, and logs what holds it up. It counts intervals, so a process that was suspended loses only one.
 * @throws NODE_STOP_TIMEOUT
 */
export function awaitStop<T>(stop: Promise<T>, node: Stopping, log: Logger, clock: Clock = systemClock): Promise<T> {
  const limitMs = NODE_STOP_MS + (node.drainMs ?? 0);
  return new Promise((resolve, reject) => {
    let waitedMs = 0;
    const check = (): void => {
      waitedMs += REPORT_INTERVAL_MS;
      const awaited = node.awaited() ?? 'the supervisor';
      if (waitedMs < limitMs) {
        log.info({ waited_ms: waitedMs, limit_ms: limitMs }, `stopping: waiting for ${awaited}`);
        cancel = clock.after(REPORT_INTERVAL_MS, check);
        return;
      }
      const message = `the node was still waiting for ${awaited} after ${limitMs} ms, and is being killed. Check its disk. It recovers at the next start`;
      log.error({ limit_ms: limitMs }, message);
      reject(new CodedError('NODE_STOP_TIMEOUT', message, { limit_ms: limitMs, awaited }));
    };
    let cancel = clock.after(REPORT_INTERVAL_MS, check);
    stop.then(resolve, reject).finally(() => cancel());
  });
}

/** Combines the sources of a shutdown request: signals, a message from the parent, and the parent's exit. */
export class ShutdownTrigger {
  readonly requested: Promise<void>;
  readonly #stopListening: () => void;

  constructor() {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.requested = promise;
    const stop = (): void => resolve();
    const signals = new StopSignals({ stop, force: killSelf });
    // In a child process, leave Ctrl-C to the parent, which shuts its nodes down gracefully.
    const detachInterrupt = process.send ? ignoreInterrupt() : signals.attach(['SIGINT']);
    const detach = signals.attach(['SIGTERM']);
    const onMessage = (message: unknown): void => {
      if ((message as StopRequest | null)?.kind === 'stop') stop();
    };
    process.on('message', onMessage);
    process.on('disconnect', stop);
    // The parent has already exited.
    if (process.send && !process.connected) stop();
    this.#stopListening = () => {
      detachInterrupt();
      detach();
      process.off('message', onMessage);
      process.off('disconnect', stop);
    };
  }

  [Symbol.dispose](): void {
    this.#stopListening();
  }
}

function ignoreInterrupt(): () => void {
  const ignore = (): void => undefined;
  process.on('SIGINT', ignore);
  return () => process.off('SIGINT', ignore);
}
