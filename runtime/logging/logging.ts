import { type Logger, pino } from 'pino';
import { printable } from './printable.ts';

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'silent';

export interface LogOptions {
  readonly level: LogLevel;
  /** The absolute path of the file that all threads append to. Defaults to standard error. */
  readonly file?: string;
  /**
   * The shared counters of lines forwarded to the main thread for display. If absent, each thread writes its own lines.
   */
  readonly relay?: SharedArrayBuffer;
}

/** The bytes that each thread buffers while the log cannot be written because the disk is full. */
const MAX_WAITING_BYTES = 1 << 20;

type Destination = ReturnType<typeof pino.destination>;
/** The destinations of loggers that write to a file. */
const files = new WeakMap<Logger, Destination>();

/**
 * Creates the logger of one thread. Writes are synchronous, because an asynchronous destination would lose the last
 * lines of a crashing thread, which matter most. Lines are appended whole, so threads can share a file.
 */
export function createLog(actor: string, { level, file }: LogOptions): Logger {
  const destination = openLog(file);
  const log = logTo(actor, level, destination);
  let lost = 0;
  destination.on('drop', () => lost++);
  destination.on('drain', () => {
    if (lost === 0) return;
    const lines = lost;
    lost = 0;
    log.warn({ lines }, 'log lines were lost because the log was temporarily unwritable');
  });
  if (file !== undefined) files.set(log, destination);
  return log;
}

/** Opens the log destination: a file, or standard error. */
export function openLog(file: string | undefined): Destination {
  const target = { dest: file ?? 2, sync: true, append: true, mkdir: true, maxLength: MAX_WAITING_BYTES };
  const destination = pino.destination(target);
  // A full disk loses log lines but must not crash the thread.
  destination.on('error', () => undefined);
  return destination;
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
  const file = files.get(log);
  if (file !== undefined) reopen(file, log);
}

/** Reopens a log file by name. @param log receives the error if that fails */
export function reopen(file: Destination, log: Logger): void {
  try {
    file.reopen();
  } catch (error) {
    log.error({ err: error }, 'cannot reopen the log file: continuing with the previous one');
  }
}
