import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { HomeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { inUseError, lockHolder } from '#runtime/io/files/file-lock.ts';
import { leaseHolder, takeLease } from '#runtime/io/files/lease.ts';
import { identityOf, isInSight, type ProcessIdentity } from '#runtime/io/files/process-identity.ts';
import { handOverHomes } from '../terminal/home-owner.ts';
import { EXIT_FAILED, note, reportError } from '../terminal/terminal.ts';

/**
 * Locks a home, with its safety record and embedded database, and returns the release function. If
 * this process stalls for so long that another takes over, it kills itself: it must not sign again.
 * @throws HOME_IN_USE
 */
export async function lockHome({ home, lock }: HomeLayout): Promise<() => void> {
  mkdirSync(dirname(lock), { recursive: true });
  const attempt = await takeLease(lock, {
    onWait: (holder) =>
      note(
        `${home} was last used by ${formatProcess(holder.pid, remoteHostName(holder))}. Waiting a few seconds to see whether it is still running`,
      ),
    onLost: () => {
      reportError(
        new CodedError('HOME_LOST', `another process has taken over ${home}, because this one was unresponsive`),
      );
      process.kill(process.pid, 'SIGKILL');
      // The first process of a container cannot kill itself.
      process.exit(EXIT_FAILED);
    },
  });
  // If root's command is killed, the home's owner must be able to read the lock that it leaves.
  handOverHomes();
  if (attempt.taken) return attempt.release;
  const { holder } = attempt;
  throw inUseError(
    `the node home ${home}`,
    lock,
    holder?.pid ?? null,
    holder ? formatProcess(holder.pid, remoteHostName(holder)) : 'process unknown',
  );
}

/**
 * The process that signs with the safety record of a home, or null if there is none. A process in another container can
 * be detected only through the home's lease.
 */
export async function findRecordHolder(record: string, { lock }: HomeLayout): Promise<ProcessIdentity | null> {
  const pid = lockHolder(`${record}.lock`);
  if (pid !== null) return identityOf(pid);
  const holder = await leaseHolder(lock);
  return holder === null || isInSight(holder) ? null : holder;
}

/** The name of the container or machine in which a process runs, or null if it is the local one. */
export function remoteHostName(holder: ProcessIdentity): string | null {
  return isInSight(holder) ? null : holder.host;
}

/** Describes a process for a message. @param host the result of `remoteHostName` */
export function formatProcess(pid: number, host: string | null): string {
  return host === null ? `process ${pid}` : `process ${pid} of another container, machine or boot (${host})`;
}
