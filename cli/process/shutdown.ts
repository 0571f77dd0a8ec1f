import type { Logger } from 'pino';
import type { StopRequest } from '../../actors/nodes/parent.ts';
import { CodedError } from '../../runtime/errors.ts';
import { StopSignals } from './signals.ts';

/** A slower shutdown is aborted, because the callers that wait for this process promise an exit within five seconds. */
const STOP_DEADLINE_MS = 3_500;

export function stopTimeoutError(log: Logger): CodedError {
  const message = `the node did not stop within ${STOP_DEADLINE_MS} ms and is being killed. It recovers at the next start`;
  log.error({ limit_ms: STOP_DEADLINE_MS }, message);
  return new CodedError('NODE_STOP_TIMEOUT', message, { limit_ms: STOP_DEADLINE_MS });
}

export function killSelf(): void {
  process.kill(process.pid, 'SIGKILL');
}

/** @param drainMs extra time for the requests in progress of a gateway or servicer */
export function stopDeadline(drainMs = 0): Promise<undefined> {
  return new Promise((resolve) => setTimeout(() => resolve(undefined), STOP_DEADLINE_MS + drainMs).unref());
}

/** Combines the sources of a shutdown request: signals, a message from the parent, and the parent's exit. */
export class ShutdownTrigger {
  readonly requested: Promise<void>;
  /** Resolves when the shutdown deadline has passed. */
  readonly overdue: Promise<undefined>;
  /** Stops listening. */
  readonly close: () => void;

  constructor() {
    let stop!: () => void;
    this.requested = new Promise((resolve) => {
      stop = resolve;
    });
    this.overdue = this.requested.then(() => stopDeadline());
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
    this.close = () => {
      detachInterrupt();
      detach();
      process.off('message', onMessage);
      process.off('disconnect', stop);
    };
  }
}

function ignoreInterrupt(): () => void {
  const ignore = (): void => undefined;
  process.on('SIGINT', ignore);
  return () => process.off('SIGINT', ignore);
}
