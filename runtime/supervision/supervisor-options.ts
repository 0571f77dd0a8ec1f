import type { Logger } from 'pino';
import type { Clock } from '../clock.ts';
import type { LogOptions } from '../logging/logging.ts';
import type { Random } from '../random.ts';
import type { TracingOptions } from '../tracing/span.ts';
import type { GroupSpec } from './child-spec.ts';
import type { SupervisorHooks } from './hooks.ts';
import type { MainPart } from './main-actor.ts';
import type { MainMeters } from './meters.ts';
import type { Death, Threads } from './threads/thread.ts';

export interface SupervisorOptions {
  /** In start order. Groups are stopped in reverse order. */
  readonly groups: readonly GroupSpec[];
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly logOptions: LogOptions;
  /** Receives the log lines of threads that log through the main thread (`logOptions.forwarder`). */
  readonly onLog?: (line: string) => void;
  /** The software version, for crash reports. */
  readonly software: string;
  /** The directories for crash reports and dead letters. With null, none are stored. */
  readonly crashes: string | null;
  readonly deadLetters: string | null;
  readonly main?: MainPart;
  /** Without this, the main thread has no metrics. */
  readonly meters?: MainMeters;
  readonly hooks?: SupervisorHooks;
  /** Called for each death that was not part of a graceful stop. */
  readonly onDeath?: (name: string, death: Death, willRestart: boolean) => void;
  /** Tracing is disabled if this is absent. */
  readonly tracing?: TracingOptions | undefined;
  /** Defaults to worker threads, and tests substitute simulated ones. */
  readonly threads?: Threads;
}
