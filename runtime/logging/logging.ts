import { type Logger, pino } from 'pino';
import { type LogDestination, openLog } from './destination.ts';
import { forwardedLog } from './log-forwarder.ts';
import { printable } from './printable.ts';

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'silent';

export interface LogOptions {
  readonly level: LogLevel;
  /** The absolute path of the file that all threads append to. Defaults to standard error. */
  readonly file?: string;
  /**
   * The shared counters of lines forwarded to the main thread for display. If absent, each thread writes its own lines.
   */
  readonly forwarder?: SharedArrayBuffer;
}

/** pino begins every line with its level. */
const LEVEL = /^\{"level":"(\w+)"/;

const destinations = new WeakMap<Logger, LogDestination>();

/** Creates the logger of one thread. @param forward takes a line to the main thread, if the options have a `forwarder` */
export function createLog(
  actor: string,
  { level, file, forwarder }: LogOptions,
  forward?: (line: string) => void,
): Logger {
  if (forwarder && forward) return logTo(actor, level, forwardedLog(forwarder, forward));
  const destination = openLog(file, (lines) => reportLoss(log, lines));
  const log: Logger = logTo(actor, level, { write: (line) => destination.write(line, LEVEL.exec(line)![1]!) });
  destinations.set(log, destination);
  return log;
}

export function reportLoss(log: Logger, lines: number): void {
  log.warn({ lines }, 'log lines were lost because the log was temporarily unwritable');
}

/** Creates a logger that writes its JSON lines to a custom destination. */
export function logTo(actor: string, level: LogLevel, destination: { write(line: string): void }): Logger {
  return pino(
    {
      level,
      base: { actor },
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      // JSON leaves C1 controls and bidirectional overrides as they are, and logs are read in terminals.
      hooks: { streamWrite: (line) => `${printable(line.trimEnd())}\n` },
    },
    destination,
  );
}

/** Sets the log level and reopens the file by name, because log rotation has renamed the previous one. */
export function reopenLog(log: Logger, level: LogLevel): void {
  log.level = level;
  const destination = destinations.get(log);
  if (destination !== undefined) reopen(destination, log);
}

/** Reopens a log file by name. @param log receives the error if that fails */
export function reopen(destination: LogDestination, log: Logger): void {
  try {
    destination.reopen();
  } catch (error) {
    log.error({ err: error }, 'cannot reopen the log file: continuing with the previous one');
  }
}
