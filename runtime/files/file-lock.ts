import { randomBytes } from 'node:crypto';
import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { hasCode } from '../errors.ts';
import { identityOf, isAlive, parseIdentity } from './process-identity.ts';

/** What came of trying to take a lock. */
export type LockAttempt =
  | { readonly taken: true; readonly release: () => void }
  | { readonly taken: false; readonly holder: number | null };

/** The process that holds the lock, or null if nobody does whom this process can see. */
export function lockHolder(path: string): number | null {
  const holder = parseIdentity(readLock(path));
  return holder !== undefined && isAlive(holder) ? holder.pid : null;
}

/**
 * Takes the lock at `path` for this process. A lock of a dead process is taken over, and so is one of this very
 * process: an actor's former life, which the supervisor ended before it started this one. A process of another container
 * or machine is taken for dead: what these may share is guarded by a lease (files/lease.ts) first.
 */
export function takeFileLock(path: string): LockAttempt {
  const text = JSON.stringify(identityOf(process.pid));
  if (placeLock(path, text, isStale)) return { taken: true, release: () => removeLock(path, text) };
  return { taken: false, holder: lockHolder(path) };
}

/** Writes a lock where there is none, or one that may be replaced; false if another one stays. */
export function placeLock(path: string, text: string, mayReplace: (text: string) => boolean): boolean {
  // Not the process id: two containers have the same ones.
  const own = `${path}.${randomBytes(6).toString('hex')}`;
  writeFileSync(own, text, { mode: 0o600 });
  try {
    // `link` fails if the lock exists and makes it appear complete: no reader sees half of it. The second
    // attempt follows the removal of a stale one.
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
  // Between our look and the rename another process may have taken the lock: then it is given back.
  if (!mayReplace(readLock(aside))) linked(aside, path);
  rmSync(aside, { force: true });
}

/** True unless a living process other than this one wrote it. */
function isStale(text: string): boolean {
  const holder = parseIdentity(text);
  return holder === undefined || holder.pid === process.pid || !isAlive(holder);
}

/** Removes the lock if it still begins with what its holder wrote. */
export function removeLock(path: string, text: string): void {
  if (readLock(path).startsWith(text)) rmSync(path, { force: true });
}

/** What is in the lock file; empty where there is none. */
export function readLock(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return '';
    throw error;
  }
}
