import { spawnSync } from 'node:child_process';

export interface Account {
  readonly name: string;
  readonly uid: number;
  /** The primary group. */
  readonly gid: number;
}

/** Looks a user up with `id`, which also knows directory services. Undefined for a user without a name. */
export function findAccount(uid: number): Account | undefined {
  const { stdout } = spawnSync('id', [String(uid)], { encoding: 'utf8', env: { PATH: '/usr/bin:/bin', LC_ALL: 'C' } });
  const [, found, name, gid] = /^uid=(\d+)\((.+?)\) gid=(\d+)/.exec(stdout ?? '') ?? [];
  // A user's name may be a number too.
  return Number(found) === uid ? { name: name!, uid, gid: Number(gid) } : undefined;
}
