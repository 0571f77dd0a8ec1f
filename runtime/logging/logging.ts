import { type Logger, pino } from 'pino';
import { printable } from './printable.ts';

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'silent';

export interface LogOptions {
  readonly level: LogLevel;
  /** Absolute path of the file that all threads append to; absent: standard error. */
  readonly file?: string;
  /** Where lines are counted on their way to the main thread, which shows them to people; absent: each thread writes its own. */
  readonly relay?: SharedArrayBuffer;
}

/** Lines that are kept while they cannot be written, because the disk is full, bytes for each thread. */
const MAX_WAITING_BYTES = 1 << 20;

type Destination = ReturnType<typeof pino.destination>;
/** Of logs that write to a file. */
const files = new WeakMap<Logger, Destination>();

/**
 * The log of one thread. Writes are synchronous: an asynchronous destination would lose the last words of a
 * thread that dies, and those are the ones that are read. Lines are appended whole, so threads share a file.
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

/** Where lines are appended to: a file, or standard error. */
export function openLog(file: string | undefined): Destination {
  const place = { dest: file ?? 2, sync: true, append: true, mkdir: true, maxLength: MAX_WAITING_BYTES };
  const destination = pino.destination(place);
  // A disk that is full costs lines of the log, not the thread that writes them.
  destination.on('error', () => undefined);
  return destination;
}

/** A log whose JSON lines go somewhere else than to a file. */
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

/** Goes on with another level, and in the file that has its name now: whoever rotates logs has renamed the former one. */
export function reopenLog(log: Logger, level: LogLevel): void {
  log.level = level;
  const file = files.get(log);
  if (file !== undefined) reopen(file, log);
}

/** Opens the file of a log by its name again. @param log is told if that fails */
export function reopen(file: Destination, log: Logger): void {
  try {
    file.reopen();
  } catch (error) {
    log.error({ err: error }, 'cannot reopen the log file: continuing with the previous one');
  }
}
