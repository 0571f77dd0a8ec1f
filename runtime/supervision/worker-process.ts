/** What worker threads need from the process that they run in. */
import { realpathSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';

/**
 * The percentage by which an old generation grows before it is collected. Actor heaps are small, and V8 also counts the
 * frames and buffers that they hold, so by default it would collect every other second. This value relies on the single
 * malloc arena that the launcher sets, which reuses the memory of the collected buffers.
 */
const HEAP_GROWTH = 150;

/** The number of thread starts in progress in this process. */
let starts = 0;

/**
 * Runs `start` with V8's default flags, and applies HEAP_GROWTH afterwards. With changed flags, V8 rejects its code
 * cache and a start takes 50% longer. A heap size from NODE_OPTIONS would also replace the limit of every thread.
 */
export async function whileStarting<T>(start: () => Promise<T>): Promise<T> {
  if (starts++ === 0) setFlagsFromString('--heap-growing-percent=0 --max-old-space-size=0 --max-heap-size=0');
  try {
    return await start();
  } finally {
    if (--starts === 0) setFlagsFromString(`--heap-growing-percent=${HEAP_GROWTH}`);
  }
}

/**
 * Changes to the root directory if the working directory was deleted, because no thread can start there. Until then the
 * process stays, so that relative paths in its environment and its database URL keep their meaning.
 */
export function leaveDeletedDirectory(): void {
  try {
    // `process.cwd()` is cached.
    realpathSync.native('.');
  } catch {
    process.chdir('/');
  }
}

/** The resident memory of this process, or null while it has no descriptor left with which to read that. */
export function residentBytes(): number | null {
  try {
    return process.memoryUsage.rss();
  } catch {
    return null;
  }
}
