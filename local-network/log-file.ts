import { copyFileSync, statSync, truncateSync } from 'node:fs';

export const MAX_LOG_BYTES = 64 * 1024 * 1024;

const CHECK_MS = 60_000;

/** Keeps a log within its size, until the returned function is called. */
export function watchLogSize(path: string): () => void {
  const timer = setInterval(() => rotateLog(path), CHECK_MS).unref();
  return () => clearInterval(timer);
}

/**
 * Empties a log that is too large, and keeps one copy. It is not renamed, because a running node could not reopen its
 * standard error. Lines that are written during the copy may be lost.
 */
export function rotateLog(path: string): void {
  try {
    if (statSync(path).size <= MAX_LOG_BYTES) return;
    copyFileSync(path, `${path}.1`);
    truncateSync(path);
  } catch {
    // A missing log or a full disk must not stop the network. The next call tries again.
  }
}
