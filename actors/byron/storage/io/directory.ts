import { closeSync, existsSync, mkdirSync, openSync, readFileSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { CodedError, hasCode } from '../../../../runtime/errors.ts';
import { writeFileAtomically } from '../../../../runtime/files/atomic-write.ts';
import { takeFileLock } from '../../../../runtime/files/file-lock.ts';
import { equalBytes } from '../../../../wasm/bytes.ts';
import { type Header, headerOf } from '../../chain/block.ts';
import type { Genesis } from '../../chain/genesis.ts';
import { withDiskErrors } from './disk.ts';

/** Lock attempts: a process that is exiting may still hold the lock. */
const LOCK_LOOKS = 20;
const LOOK_MS = 100;
/** Ten times the size of a boundary block's header. */
const FIRST_BYTES = 1_000;

/** A database directory that this process has locked. */
export interface DatabaseDirectory {
  /** The previous process shut down cleanly. */
  readonly isClean: boolean;
  /** @param isClean all data is flushed */
  release(isClean: boolean): void;
}

/**
 * Locks a database directory, creating it if needed, and checks its network.
 * @throws CodedError BYRON_DATABASE_LOCKED, BYRON_DATABASE_FOREIGN, BYRON_DATABASE_…
 */
export async function lockDirectory(path: string, genesis: Genesis, log: Logger): Promise<DatabaseDirectory> {
  const clean = join(path, 'clean');
  withDiskErrors(path, () => mkdirSync(path, { recursive: true }));
  const unlock = await lock(path);
  try {
    return withDiskErrors(path, () => {
      checkNetwork(path, genesis, log);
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
  for (let look = 1; ; look++) {
    const attempt = withDiskErrors(path, () => takeFileLock(join(path, 'lock')));
    if (attempt.taken) return attempt.release;
    if (look === LOCK_LOOKS)
      throw new CodedError(
        'BYRON_DATABASE_LOCKED',
        `Process ${attempt.holder ?? 'unknown'} is using the database ${path}. Stop it, or use another directory.`,
        { path, pid: attempt.holder },
      );
    await sleep(LOOK_MS);
  }
}

/** The magic has its own file. The first block distinguishes networks with the same magic, and decides if that file is torn. */
function checkNetwork(path: string, { magic, hash }: Genesis, log: Logger): void {
  const file = join(path, 'protocolMagicId');
  const found = existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
  const first = firstHeader(join(path, 'immutable', '00000.chunk'));
  const network = first?.magic.toString() ?? (found || magic.toString());
  const isOther = network !== magic.toString() || (first !== undefined && !equalBytes(first.previous, hash));
  if (isOther)
    throw new CodedError(
      'BYRON_DATABASE_FOREIGN',
      `${path} holds the chain of ${network === magic.toString() ? 'another genesis' : `network ${network}`}, not of ${magic}. Use another directory, or the genesis file that matches this one.`,
      { path, network },
    );
  if (found === magic.toString()) return;
  writeFileAtomically(file, magic.toString());
  if (found !== undefined) log.warn({ path: file }, 'rewrote a corrupt protocolMagicId file');
}

function firstHeader(path: string): Header | undefined {
  if (!existsSync(path)) return undefined;
  const fd = openSync(path, 'r');
  try {
    const bytes = new Uint8Array(FIRST_BYTES);
    return headerOf(bytes.subarray(0, readSync(fd, bytes)));
  } catch (error) {
    // Corruption is handled when the chain is opened.
    if (hasCode(error, 'BYRON_MALFORMED')) return undefined;
    throw error;
  } finally {
    closeSync(fd);
  }
}
