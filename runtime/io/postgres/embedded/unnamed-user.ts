import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { CodedError } from '../../../errors.ts';
import { attempt } from '../../../util/attempt.ts';
import type { ProgramContext } from './program.ts';

const NSS_WRAPPER = 'libnss_wrapper.so';

/**
 * initdb refuses a user ID without an entry in /etc/passwd, which is how container platforms often run a process. For
 * such a user, `work` gets a context in which nss_wrapper supplies the entry. The running server does not need one.
 * @param prefix of the temporary files
 * @throws EMBEDDED_INIT
 */
export async function withUserName(
  context: ProgramContext,
  prefix: string,
  work: (context: ProgramContext) => Promise<void>,
): Promise<void> {
  if (context.identity !== undefined || hasUserName()) return work(context);
  const [uid, gid] = [process.getuid?.(), process.getgid?.()];
  // The dynamic loader only prints a warning for a library that it cannot find.
  if (spawnSync('true', { env: { PATH: process.env.PATH, LD_PRELOAD: NSS_WRAPPER } }).stderr?.length !== 0) {
    throw new CodedError(
      'EMBEDDED_INIT',
      `PostgreSQL cannot create a database as user ID ${uid}, which has no entry in /etc/passwd. ` +
        'Install nss_wrapper (Debian: libnss-wrapper), add an entry, or set database.url.',
      { uid },
    );
  }
  const [passwd, group] = [`${prefix}.passwd`, `${prefix}.group`];
  writeFileSync(passwd, `potoroo:x:${uid}:${gid}::/:/bin/false\n`);
  writeFileSync(group, `potoroo:x:${gid}:\n`);
  try {
    await work({
      ...context,
      variables: { LD_PRELOAD: NSS_WRAPPER, NSS_WRAPPER_PASSWD: passwd, NSS_WRAPPER_GROUP: group },
    });
  } finally {
    for (const path of [passwd, group]) rmSync(path, { force: true });
  }
}

function hasUserName(): boolean {
  return attempt(() => userInfo().username !== '') ?? false;
}
