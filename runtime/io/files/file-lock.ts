import { randomBytes } from 'node:crypto';
import { linkSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { CodedError, hasCode } from '../../errors.ts';
import { identityOf, isAlive, parseIdentity } from './process-identity.ts';

/** The result of an attempt to take a lock. */
export type LockAttempt =
  { readonly taken: true; readonly release: () => void } | { readonly taken: false; readonly holder: number | null };

/** The process that holds the lock, or null if no process visible to this one holds it. */
export function lockHolder(path: string): number | null {
  const holder = parseIdentity(readLock(path));
  return holder !== undefined && isAlive(holder) ? holder.pid : null;
}

/**
 * Takes the lock at `path` for this process. It takes over the lock of a dead process. It also takes over a lock of
 * this same process, which belongs to an earlier incarnation of an actor that the supervisor has already terminated. A
 * process in another container or on another machine counts as dead, so guard anything shared with those by a lease
 * (lease.ts) first.
 */
export function takeFileLock(path: string): LockAttempt {
  const text = JSON.stringify(identityOf(process.pid));
  if (createLock(path, text, isStale)) return { taken: true, release: () => removeLock(path, text) };
  return { taken: false, holder: lockHolder(path) };
}

/**
 * Takes the lock at `path` for this process and returns the release function. The lock of a dead process is taken over.
 * @param what the name of the locked resource, for the error message
 * @throws HOME_IN_USE
 */
export function acquireLock(path: string, what: string): () => void {
  mkdirSync(dirname(path), { recursive: true });
  const attempt = takeFileLock(path);
  if (attempt.taken) return attempt.release;
  throw inUseError(what, path, attempt.holder, `process ${attempt.holder ?? 'unknown'}`);
}

export function inUseError(what: string, path: string, pid: number | null, holder: string): CodedError {
  return new CodedError('HOME_IN_USE', `${what} is in use by ${holder}: stop it first`, { path, pid });
}

/** Creates the lock if it is absent or replaceable. Returns false if another holder keeps it. */
export function createLock(path: string, text: string, mayReplace: (text: string) => boolean): boolean {
  // The process id would not be unique, because two containers can use the same ids.
  const own = `${path}.${randomBytes(6).toString('hex')}`;
  // Flushed, so that a power failure does not leave an empty lock, which could be another program's.
  writeFileSync(own, text, { mode: 0o600, flush: true });
  try {
    // `link` fails if the lock exists, and creates it atomically, so no reader sees partial content. The second attempt
    // follows the removal of a stale lock.
    if (linked(own, path)) return true;
    removeStale(path, `${own}.stale`, mayReplace);
    return linked(own, path);
  } finally {
    rmSync(own, { force: true });
  }
}

function linked(own: string, path: string): boolean {
  try {
    linkSync(own, path);
    return true;
  } catch (error) {
    if (hasCode(error, 'EEXIST')) return false;
    throw error;
  }
}

function removeStale(path: string, aside: string, mayReplace: (text: string) => boolean): void {
  if (!mayReplace(readLock(path))) return;
  try {
    renameSync(path, aside);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return;
    throw error;
  }
  // Another process may have taken the lock between the check and the rename. In that case, restore it.
  if (!mayReplace(readLock(aside))) linked(aside, path);
  rmSync(aside, { force: true });
}

/** True unless another live process wrote the lock. */
function isStale(text: string): boolean {
  const holder = parseIdentity(text);
  return holder === undefined || holder.pid === process.pid || !isAlive(holder);
}

/** Removes the lock if it still starts with the text that its holder wrote. */
export function removeLock(path: string, text: string): void {
  if (readLock(path).startsWith(text)) rmSync(path, { force: true });
}

/** The content of the lock file, or an empty string if there is none. */
export function readLock(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return '';
    throw error;
  }
}
