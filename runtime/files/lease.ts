import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasCode } from '../errors.ts';
import { placeLock, readLock, removeLock } from './file-lock.ts';
import { identityOf, isAlive, isInSight, type ProcessIdentity, parseIdentity } from './process-identity.ts';

/** One write of 200 bytes; three that are missing are the wait after a power failure. */
const RENEWAL_MS = 2_500;
const MISSED_RENEWALS = 3;
const LOOKS_PER_RENEWAL = 10;
/** The stamp has as many digits for ever: it is written in place. */
const FIRST_STAMP = 1_000_000_000;

export interface LeaseOptions {
  /** Called before the wait for a holder that is out of sight: a few seconds. */
  readonly onWait?: (holder: ProcessIdentity) => void;
  /** Another process has taken over, because this one stood still: whatever the lease protects must not be touched again. */
  readonly onLost: () => void;
  readonly renewalMs?: number;
}
export type LeaseAttempt =
  | { readonly taken: true; readonly release: () => void }
  | { readonly taken: false; readonly holder: ProcessIdentity | undefined };

/**
 * Takes a lock that holds across containers and machines which share a file system. Its holder renews a stamp in it. Whoever
 * cannot see whether the holder lives watches the stamp, and takes over once that has stood still; clocks are not compared.
 */
export async function takeLease(path: string, options: LeaseOptions): Promise<LeaseAttempt> {
  const { onWait, onLost, renewalMs = RENEWAL_MS } = options;
  const found = readLock(path);
  const former = parseIdentity(found);
  const isHidden = former !== undefined && !isInSight(former);
  if (isHidden) onWait?.(former);
  const isAbandoned = isHidden && (await standsStill(path, found, renewalMs));
  const mayReplace = (text: string): boolean => (isAbandoned && text === found) || isOver(text);

  // All but the last brace: by this the holder knows its lock, whatever the stamp.
  const own = JSON.stringify(identityOf(process.pid)).slice(0, -1);
  let stamp = FIRST_STAMP;
  const stamped = (): string => `${own},"stamp":${stamp++}}`;
  if (!placeLock(path, stamped(), mayReplace)) return { taken: false, holder: parseIdentity(readLock(path)) };
  const timer = setInterval(() => {
    if (renewed(path, own, stamped())) return;
    clearInterval(timer);
    onLost();
  }, renewalMs);
  timer.unref();
  const release = (): void => {
    clearInterval(timer);
    removeLock(path, own);
  };
  return { taken: true, release };
}

/**
 * Who holds a lease; null if nobody does. Of a holder out of sight the stamp is watched: until it is renewed, or for as long as who wants
 * the lease would wait.
 */
export async function leaseHolder(path: string, renewalMs = RENEWAL_MS): Promise<ProcessIdentity | null> {
  const found = readLock(path);
  const holder = parseIdentity(found);
  if (holder === undefined) return null;
  if (isInSight(holder)) return isAlive(holder) ? holder : null;
  return (await standsStill(path, found, renewalMs)) ? null : (parseIdentity(readLock(path)) ?? null);
}

/** Looks are counted, not time: while this process is suspended, the holder may be, too. */
async function standsStill(path: string, text: string, renewalMs: number): Promise<boolean> {
  for (let look = 0; look < MISSED_RENEWALS * LOOKS_PER_RENEWAL; look++) {
    await sleep(renewalMs / LOOKS_PER_RENEWAL);
    if (readLock(path) !== text) return false;
  }
  return true;
}

/** True if nobody holds it, or one who is seen to be dead. */
function isOver(text: string): boolean {
  const holder = parseIdentity(text);
  return holder === undefined || (isInSight(holder) && !isAlive(holder));
}

/** False if the lock is another's. */
function renewed(path: string, own: string, text: string): boolean {
  try {
    const fd = openSync(path, 'r+');
    try {
      // What is read and written is one file: if another process replaces it meanwhile, its own is not touched.
      if (!readFileSync(fd, 'utf8').startsWith(own)) return false;
      writeSync(fd, text, 0);
      return true;
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    // Somebody has deleted it, or looks at it just now.
    if (hasCode(error, 'ENOENT')) return replaced(path, own, text);
    // The disk refuses for now. Who takes over meanwhile is seen next time.
    return true;
  }
}

function replaced(path: string, own: string, text: string): boolean {
  try {
    return placeLock(path, text, (found) => found.startsWith(own));
  } catch {
    return true;
  }
}
