import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { hasCode } from '../../../errors.ts';
import { attempt } from '../../../util/attempt.ts';
import { isRunning } from '../../files/process-identity.ts';
import { dataPathOf } from './data-path.ts';
import type { ServerLocation } from './location.ts';

/** True if `pid` is a PostgreSQL server on this data directory: process ids are reused, also after a reboot. */
export function isServerOn(pid: number, location: ServerLocation): boolean {
  if (!isRunning(pid)) return false;
  if (process.platform === 'linux')
    return /postgres|postmaster/.test(argumentsOf(pid)[0] ?? '') && isLinuxServerOn(pid, location);
  const { stdout } = spawnSync('ps', ['-ww', '-p', String(pid), '-o', 'command='], { encoding: 'utf8' });
  return (stdout ?? '').includes(`/postgres -D ${dataPathOf(location)} `);
}

function isLinuxServerOn(pid: number, location: ServerLocation): boolean {
  try {
    // A server's working directory is its data directory, also after that was renamed.
    return readlinkSync(`/proc/${pid}/cwd`) === location.data;
  } catch {
    // In a container, root may be unable to read another user's working directory, but can read the command line.
    return argumentsOf(pid).includes(dataPathOf(location));
  }
}

function argumentsOf(pid: number): string[] {
  return attempt(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')) ?? [];
}

/**
 * True if a server listens in this directory. This also detects servers in other containers, whose processes are
 * hidden.
 */
export async function isSocketListening(socketDirectory: string): Promise<boolean> {
  const connection = connect(join(socketDirectory, '.s.PGSQL.5432'));
  try {
    await once(connection, 'connect');
    return true;
  } catch (error) {
    // A full backlog indicates a suspended server.
    return hasCode(error, 'EAGAIN');
  } finally {
    connection.destroy();
  }
}
