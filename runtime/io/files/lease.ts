import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasCode } from '../../errors.ts';
import { createLock, readLock, removeLock } from './file-lock.ts';
import { identityOf, isAlive, isInSight, type ProcessIdentity, parseIdentity } from './process-identity.ts';

/** A renewal is one write of 200 bytes. After a power failure, the next process waits for three missed renewals. */
const RENEWAL_MS = 2_500;
const MISSED_RENEWALS = 3;
const POLLS_PER_RENEWAL = 10;
/** The stamp has a fixed width, because it is overwritten in place. */
const FIRST_STAMP = 1_000_000_000;

export interface LeaseOptions {
  /** Called before waiting a few seconds for a holder that this process cannot see. */
  readonly onWait?: (holder: ProcessIdentity) => void;
  /** Called if another process took over while this one was stalled. The protected resource must not be used again. */
  readonly onLost: () => void;
  readonly renewalMs?: number;
}
export type LeaseAttempt =
  | { readonly taken: true; readonly release: () => void }
  | { readonly taken: false; readonly holder: ProcessIdentity | undefined };

/**
 * Takes a lock that works across containers and machines that share a file system. The holder keeps renewing a stamp in
 * the lock file. A process that cannot see whether the holder is alive watches the stamp and takes over once it stops
 * changing. Clocks are never compared.
 */
export async function takeLease(path: string, options: LeaseOptions): Promise<LeaseAttempt> {
  const { onWait, onLost, renewalMs = RENEWAL_MS } = options;
  const found = readLock(path);
  const former = parseIdentity(found);
  const isHidden = former !== undefined && !isInSight(former);
  if (isHidden) onWait?.(former);
  const isAbandoned = isHidden && (await standsStill(path, found, renewalMs));
  const mayReplace = (text: string): boolean => (isAbandoned && text === found) || isOver(text);

  // The holder recognizes its lock by this prefix (all but the closing brace), whatever the stamp is.
  const own = JSON.stringify(identityOf(process.pid)).slice(0, -1);
  let stamp = FIRST_STAMP;
  const stamped = (): string => `${own},"stamp":${stamp++}}`;
  if (!createLock(path, stamped(), mayReplace)) return { taken: false, holder: parseIdentity(readLock(path)) };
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
 * Returns the holder of a lease, or null if there is none. If the holder is not visible, this watches the stamp until
 * it is renewed, for at most as long as `takeLease` would wait.
 */
export async function leaseHolder(path: string, renewalMs = RENEWAL_MS): Promise<ProcessIdentity | null> {
  const found = readLock(path);
  const holder = parseIdentity(found);
  if (holder === undefined) return null;
  if (isInSight(holder)) return isAlive(holder) ? holder : null;
  return (await standsStill(path, found, renewalMs)) ? null : (parseIdentity(readLock(path)) ?? null);
}

/** Counts checks instead of elapsed time, because the holder may be suspended whenever this process is. */
async function standsStill(path: string, text: string, renewalMs: number): Promise<boolean> {
  for (let poll = 0; poll < MISSED_RENEWALS * POLLS_PER_RENEWAL; poll++) {
    await sleep(renewalMs / POLLS_PER_RENEWAL);
    if (readLock(path) !== text) return false;
  }
  return true;
}

/** True if the lease has no holder, or its holder is known to be dead. */
function isOver(text: string): boolean {
  const holder = parseIdentity(text);
  return holder === undefined || (isInSight(holder) && !isAlive(holder));
}

/** Returns false if the lock belongs to another process. */
function renewed(path: string, own: string, text: string): boolean {
  try {
    const fd = openSync(path, 'r+');
    try {
      // Read and write through one descriptor, so that a file with which another process replaces it is not modified.
      if (!readFileSync(fd, 'utf8').startsWith(own)) return false;
      writeSync(fd, text, 0);
      return true;
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    // The file was deleted, or another process is inspecting it right now.
    if (hasCode(error, 'ENOENT')) return replaced(path, own, text);
    // The disk is failing for now. The next renewal detects a takeover in the meantime.
    return true;
  }
}

function replaced(path: string, own: string, text: string): boolean {
  try {
    return createLock(path, text, (found) => found.startsWith(own));
  } catch {
    return true;
  }
}
