/** What worker threads need from the process that they run in. */
import { realpathSync } from 'node:fs';
import { totalmem } from 'node:os';
import { attempt } from '../../util/attempt.ts';

const HEAP_SIZE = /--max[-_](?:old[-_]space|heap)[-_]size=\d+/g;
/** Node.js turns this option into `--max-old-space-size`. */
const HEAP_PERCENTAGE = /.*--max[-_]old[-_]space[-_]size[-_]percentage[= ]([\d.]+)/;

/** Read at once, because a program may later change NODE_OPTIONS for its child processes. */
const GIVEN_OPTIONS = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ').replaceAll('"', '');

/** The V8 flags with which this process was given a heap size. A later one overrides an earlier one. */
export function givenHeapFlags(): string[] {
  const flags = GIVEN_OPTIONS.match(HEAP_SIZE) ?? [];
  const percentage = HEAP_PERCENTAGE.exec(GIVEN_OPTIONS)?.[1];
  if (percentage === undefined) return flags;
  const memoryMb = Math.floor(Math.min(totalmem(), process.constrainedMemory() || Infinity) / 2 ** 20);
  return [...flags, `--max-old-space-size=${Math.floor((memoryMb * Number(percentage)) / 100)}`];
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
  return attempt(() => process.memoryUsage.rss()) ?? null;
}

/** A worker inherits `--input-type`, with which Node.js refuses a file as its entry point. Importing the file works. */
export function entryPointOf(file: URL): URL {
  if (!GIVEN_OPTIONS.includes('--input-type')) return file;
  return new URL(`data:text/javascript,${encodeURIComponent(`import ${JSON.stringify(file.href)};`)}`);
}
