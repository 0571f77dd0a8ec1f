import { closeSync, existsSync, mkdirSync, openSync, readFileSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { CodedError, hasCode } from '../../../../runtime/errors.ts';
import { takeFileLock } from '../../../../runtime/file-lock.ts';
import { writeWhole } from '../../../../runtime/whole-file.ts';
import { equalBytes } from '../../../../wasm/bytes.ts';
import { type Header, headerOf } from '../../chain/block.ts';
import type { Genesis } from '../../chain/genesis.ts';
import { onDisk } from './disk.ts';

/** A process that is ending may still hold the lock for so long. */
const LOCK_LOOKS = 20;
const LOOK_ms = 100;
/** The header of a boundary block is a tenth of this. */
const FIRST_BYTES = 1_000;

/** The folder of a database, held by this process. */
export interface Folder {
  /** What held it before has ended in order. */
  readonly isClean: boolean;
  /** @param isClean nothing is left to be written */
  release(isClean: boolean): void;
}

/**
 * Takes the folder of a database for this process and this network, or makes it.
 * @throws CodedError BYRON_DATABASE_LOCKED, BYRON_DATABASE_FOREIGN, BYRON_DATABASE_…
 */
export async function takeFolder(path: string, genesis: Genesis, log: Logger): Promise<Folder> {
  const clean = join(path, 'clean');
  onDisk(path, () => mkdirSync(path, { recursive: true }));
  const unlock = await lock(path);
  try {
    return onDisk(path, () => {
      checkNetwork(path, genesis, log);
      const isClean = existsSync(clean);
      rmSync(clean, { force: true });
      return {
        isClean,
        release(isDone) {
          try {
            if (isDone) writeWhole(clean, '');
          } catch {
            // Without the mark the next start looks at every block, and nothing is lost.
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
    const attempt = onDisk(path, () => takeFileLock(join(path, 'lock')));
    if (attempt.taken) return attempt.release;
    if (look === LOCK_LOOKS)
      throw new CodedError(
        'BYRON_DATABASE_LOCKED',
        `Process ${attempt.holder ?? 'unknown'} is using the database ${path}. Stop it, or use another directory.`,
        { path, pid: attempt.holder },
      );
    await sleep(LOOK_ms);
  }
}

/** The magic is in a file of its own; the first block tells two networks of one magic apart, and speaks where that file is torn. */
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
  writeWhole(file, magic.toString());
  if (found !== undefined) log.warn({ path: file }, 'rewrote a corrupt protocolMagicId file');
}

function firstHeader(path: string): Header | undefined {
  if (!existsSync(path)) return undefined;
  const fd = openSync(path, 'r');
  try {
    const bytes = new Uint8Array(FIRST_BYTES);
    return headerOf(bytes.subarray(0, readSync(fd, bytes)));
  } catch (error) {
    // Damaged: that is for who opens the chain.
    if (hasCode(error, 'BYRON_MALFORMED')) return undefined;
    throw error;
  } finally {
    closeSync(fd);
  }
}
