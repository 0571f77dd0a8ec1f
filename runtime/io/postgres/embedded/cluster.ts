import { existsSync, lstatSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CodedError, toErrorRecord } from '../../../errors.ts';
import { takeFileLock } from '../../files/file-lock.ts';
import { withInitdb } from './binaries.ts';
import { prepareDataPath } from './data-path.ts';
import { ensurePrivateDirectory, prepareStateDirectory } from './location.ts';
import { NOBODY, runProgram } from './program.ts';
import type { ServerContext } from './server.ts';
import { withUserName } from './unnamed-user.ts';
import { removeDirectories } from './untrusted-files.ts';

export const DATABASE_USER = 'potoroo';
export const DATABASE_NAME = 'potoroo';

/** How long to wait for another node to create the template cluster, before running initdb for this home. */
const WAIT_LIMIT_MS = 30_000;
const POLL_MS = 20;

/**
 * Creates a home's cluster if it is missing. It copies a template kept with the binaries, because initdb takes ten
 * times the CPU time. The cluster is built under a temporary name and then renamed, so a crash never leaves a partial
 * one.
 * @throws EMBEDDED_INIT
 */
export async function makeCluster(context: ServerContext): Promise<void> {
  const { location, identity } = context;
  if (existsSync(location.data)) return;
  context.log.info({ data: location.data }, 'creating the database (first start only)');
  const data = prepareDataPath(location, identity);
  const own = (): Promise<void> => makeAtomically(data, (partial) => initialise(context, partial));
  const { template } = context.binaries;
  // Root's template belongs to `nobody`.
  if (template === undefined || (identity !== undefined && identity.uid !== NOBODY.uid)) return own();
  try {
    const from = await templateCluster(context, template);
    await makeAtomically(data, (partial) => copy(context, from, partial));
  } catch (error) {
    // For example, when the packages belong to another user.
    context.log.debug({ error: toErrorRecord(error) }, 'no template cluster available: running initdb for this home');
    await own();
  }
}

/** The templates that this process is creating, by directory. The lock excludes only other processes. */
const making = new Map<string, Promise<void>>();

/**
 * The template cluster, created on first use.
 * @throws EMBEDDED_*, or a file system error if it cannot be stored
 */
async function templateCluster(context: ServerContext, directory: string): Promise<string> {
  const data = join(directory, 'data');
  if (existsSync(data)) return data;
  const made = making.getOrInsertComputed(directory, () =>
    makeTemplate(context, directory, data).finally(() => making.delete(directory)),
  );
  await made;
  return data;
}

async function makeTemplate(context: ServerContext, directory: string, data: string): Promise<void> {
  const { identity } = context;
  if (identity !== undefined) prepareStateDirectory(dirname(directory));
  const release = await waitForLock(`${directory}.lock`);
  try {
    ensurePrivateDirectory(directory, identity);
    if (!existsSync(data)) await makeAtomically(data, (partial) => initialise(context, partial));
  } finally {
    release();
  }
}

/**
 * Waits for a lock that others may hold for a few seconds.
 * @returns a function that releases it
 */
async function waitForLock(path: string): Promise<() => void> {
  for (let waitedMs = 0; waitedMs < WAIT_LIMIT_MS; waitedMs += POLL_MS) {
    const attempt = takeFileLock(path);
    if (attempt.taken) return attempt.release;
    await sleep(POLL_MS);
  }
  throw new CodedError('EMBEDDED_BUSY', `${path} is held for ${WAIT_LIMIT_MS / 1_000} s`);
}

async function makeAtomically(data: string, make: (partial: string) => Promise<void>): Promise<void> {
  const partial = `${data}.new`;
  if (lstatSync(partial, { throwIfNoEntry: false })) removeDirectories(partial);
  await make(partial);
  renameSync(partial, data);
}

async function copy(context: ServerContext, from: string, to: string): Promise<void> {
  await runProgram(context, 'cp', ['-a', from, to]);
  await runProgram(context, context.binaries.initdb, ['--sync-only', '-D', to]);
}

async function initialise(context: ServerContext, data: string): Promise<void> {
  const options = ['-D', data, '-U', DATABASE_USER, '-E', 'UTF8', '--locale=C', '--auth=trust', '--no-instructions'];
  // initdb starts servers of its own (see settings.ts). It takes settings from version 16 on.
  if (context.binaries.version >= 16) options.push('-c', 'huge_pages=off');
  const create = `create database ${DATABASE_NAME};\n`;
  await withUserName(context, data, async (named) => {
    await withInitdb(context.binaries, (initdb) => runProgram(named, initdb, options));
    await runProgram(named, context.binaries.postgres, ['--single', '-D', data, 'postgres'], create);
  });
}
