import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import type { FlightRecorder } from './flight-recorder.ts';

/**
 * Makes this thread's synchronous flushes, including that of `writeFileSync`, visible to the watchdog. Only Linux reports
 * that a thread waits for a disk, and not on every file system.
 */
export function recordFlushes(box: FlightRecorder): void {
  for (const name of ['fsyncSync', 'fdatasyncSync'] as const) {
    const flush = fs[name];
    fs[name] = (fd) => {
      box.setFlushing(true);
      try {
        flush(fd);
      } finally {
        box.setFlushing(false);
      }
    };
  }
  syncBuiltinESMExports();
}
