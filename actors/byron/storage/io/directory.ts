import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { CodedError } from '#runtime/errors.ts';
import { readLock, takeFileLock } from '#runtime/io/files/file-lock.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { withDiskErrors } from './disk.ts';
import { inspectDatabase, readMarker } from './inspect.ts';

/** Lock attempts: a process that is exiting may still hold the lock. */
const LOCK_ATTEMPTS = 20;
const POLL_MS = 100;
/** How this program's lock files begin, even if they are torn. */
const OWN_LOCK = '{"pid":';
const SYSTEM_LOCKS = '/proc/locks';

/** A database directory that this process has locked. */
export interface DatabaseDirectory {
  /** The previous process shut down cleanly. */
  readonly isClean: boolean;
  /** @param isClean all data is flushed */
  release(isClean: boolean): void;
}

/**
 * Locks a database directory, creating it if needed. A directory of another network, era or program is left untouched.
 * @throws CodedError BYRON_DATABASE_LOCKED, BYRON_DATABASE_FOREIGN, BYRON_DATABASE_ERA, BYRON_DATABASE_…
 */
export async function lockDirectory(path: string, genesis: Genesis, log: Logger): Promise<DatabaseDirectory> {
  const clean = join(path, 'clean');
  withDiskErrors(path, () => {
    inspectDatabase(path, genesis);
    refuseForeignLock(path);
    mkdirSync(path, { recursive: true });
  });
  const unlock = await lock(path);
  try {
    return withDiskErrors(path, () => {
      writeMarker(path, genesis, log);
      const isClean = existsSync(clean);
      rmSync(clean, { force: true });
      return {
        isClean,
        release(isDone) {
          try {
            if (isDone) writeFileAtomically(clean, '');
          } catch {
            // Without the marker, the next start only has to check every block.
          } finally {
            unlock();
          }
        },
      };
    });
  } catch (error) {
    unlock();
    throw error;
  }
}

async function lock(path: string): Promise<() => void> {
  for (let tries = 1; ; tries++) {
    const attempt = withDiskErrors(path, () => takeFileLock(join(path, 'lock')));
    if (attempt.taken) return attempt.release;
    if (tries === LOCK_ATTEMPTS)
      throw new CodedError(
        'BYRON_DATABASE_LOCKED',
        `Process ${attempt.holder ?? 'unknown'} is using the database ${path}. Stop it, or use another directory.`,
        { path, pid: attempt.holder },
      );
    await sleep(POLL_MS);
  }
}

/**
 * cardano-node holds `lock`, an empty file, with flock(2) and leaves it behind when it stops. Node.js cannot test such
 * a lock, so a file that this program did not write is never replaced.
 */
function refuseForeignLock(path: string): void {
  const file = join(path, 'lock');
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined) return;
  const text = readLock(file);
  // A node that was stopping may have just removed its lock.
  if (text.startsWith(OWN_LOCK) ? !isFlocked(found.ino) : !existsSync(file)) return;
  throw new CodedError(
    'BYRON_DATABASE_LOCKED',
    `${file} is the lock of another program, such as cardano-node. Nothing was changed. Use another directory. If that program is stopped and Potoroo may modify its database, remove the file.`,
    { path, pid: null },
  );
}

/** Detects a cardano-node that was started on the lock file of a killed Potoroo node. Only Linux lists its locks. */
function isFlocked(inode: number): boolean {
  const locks = existsSync(SYSTEM_LOCKS) ? readFileSync(SYSTEM_LOCKS, 'utf8') : '';
  return new RegExp(`FLOCK .*:${inode} `).test(locks);
}

function writeMarker(path: string, { magic }: Genesis, log: Logger): void {
  const file = join(path, 'protocolMagicId');
  const found = readMarker(path);
  if (found === magic.toString()) return;
  writeFileAtomically(file, magic.toString());
  if (found !== undefined) log.warn({ path: file }, 'rewrote a corrupt protocolMagicId file');
}
