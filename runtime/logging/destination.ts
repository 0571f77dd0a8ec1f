/** Where log lines go. A destination that takes no more costs lines, and never blocks the thread. */

import { closeSync, constants, fstatSync, openSync, statSync } from 'node:fs';
import { isatty } from 'node:tty';
import { isMainThread } from 'node:worker_threads';
import { pino } from 'pino';
import { forStream } from './journal.ts';

/** The bytes that each thread buffers while the disk is full or the reader has paused. */
const MAX_WAITING_BYTES = 1 << 20;
/** Writes to a pipe up to this size are atomic, so the buffered lines of several threads do not mix. */
const MAX_WRITE_BYTES = 4_096;
const RETRY_MS = 100;

export interface LogDestination {
  /** @param level the log level, which becomes the priority in systemd's journal */
  write(text: string, level: string): void;
  /** Opens the file again by name, because log rotation has renamed the previous one. @throws a system error */
  reopen(): void;
}

/**
 * Opens a file, or standard error. Writes are synchronous, because an asynchronous destination would lose the last
 * lines of a crashing thread, which matter most. Lines are appended whole, so threads can share a file.
 * @param onLoss called with the number of dropped lines, once the destination takes lines again
 */
export function openLog(file: string | undefined, onLoss: (lines: number) => void): LogDestination {
  const dest = file === undefined ? standardError() : (openNonblocking(file) ?? file);
  const limits = { maxLength: MAX_WAITING_BYTES, maxWrite: MAX_WRITE_BYTES, retryEAGAIN: () => false };
  const stream = pino.destination({ dest, sync: true, append: true, mkdir: true, ...limits });
  let lost = 0;
  stream.on('drop', () => lost++);
  // Only a write that fits in the buffer empties it.
  const retry = setTimeout(() => stream.write(''), RETRY_MS).unref();
  stream.on('error', () => retry.refresh());
  stream.on('drain', () => {
    const lines = lost;
    lost = 0;
    if (lines > 0) onLoss(lines);
  });
  return {
    write: (text, level) => stream.write(file === undefined ? forStream('stderr', level, text) : text),
    reopen: () => typeof dest === 'string' && stream.reopen(),
  };
}

/**
 * Opens a pipe or terminal once more, in non-blocking mode. The inherited descriptor shares its mode with other
 * processes, which may change it. Returns undefined for anything else, or if that is not permitted.
 */
function openNonblocking(file: string | undefined): number | undefined {
  try {
    const stats = file === undefined ? fstatSync(2) : statSync(file);
    if (!stats.isFIFO() && !stats.isCharacterDevice()) return undefined;
    // With read access, a named pipe can be opened while it has no reader.
    const fd = openSync(file ?? '/proc/self/fd/2', constants.O_RDWR | constants.O_NONBLOCK | constants.O_NOCTTY);
    if (stats.isFIFO() || isatty(fd)) return fd;
    closeSync(fd);
  } catch {
    // The caller opens it in the usual way.
  }
  return undefined;
}

/** All loggers of a thread share this descriptor, which is never closed. */
let errorDescriptor: number | undefined;

/** Node.js makes a pipe or socket non-blocking when `process.stderr` is first used. */
function standardError(): number {
  errorDescriptor ??= openNonblocking(undefined) ?? (isMainThread ? process.stderr.fd : 2);
  return errorDescriptor;
}
