import { existsSync, fchownSync, lstatSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { findAccount } from '../../process/account.ts';
import { canEnter, isInside, REAL_DIRECTORY, readLocation, recordOf } from './location.ts';
import { type Identity, NOBODY } from './program.ts';
import { withHandle } from './untrusted-files.ts';

/**
 * The user that the server runs as, or undefined for this process's own. PostgreSQL refuses root, so root runs it as
 * `nobody`. In another user's home, root creates the database as that user, whose service can then use it. Once that
 * user has started it, root no longer does.
 */
export function prepareServerUser(home: string): Identity | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const { uid } = statSync(home);
  const account = uid !== 0 && mayRunAsOwner(home, uid) ? findAccount(uid) : undefined;
  if (account === undefined || !canEnter(home, account)) return NOBODY;
  withHandle(join(home, 'database'), REAL_DIRECTORY, (handle) => fchownSync(handle, uid, account.gid));
  return { uid, gid: account.gid };
}

function mayRunAsOwner(home: string, uid: number): boolean {
  if (!lstatSync(join(home, 'database')).isDirectory()) return false;
  const record = readLocation(recordOf(home));
  const server = lstatSync(join(home, 'database', 'server'), { throwIfNoEntry: false });
  if (server !== undefined) return server.uid === uid && record?.started_by_root === true;
  return record === undefined ? !existsSync(recordOf(home)) : isInside(record);
}
