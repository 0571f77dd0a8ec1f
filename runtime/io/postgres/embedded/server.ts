import { type ChildProcess, spawnSync } from 'node:child_process';
import { constants, existsSync, fstatSync, lstatSync, renameSync, rmSync, statSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { CodedError, hasCode } from '../../../errors.ts';
import { thisMachine } from '../../process/machine.ts';
import type { Binaries } from './binaries.ts';
import { prepareDataPath } from './data-path.ts';
import type { ServerLocation } from './location.ts';
import { type ProgramContext, readLastError, spawnProgram, waitForExit } from './program.ts';
import { isServerOn, isSocketListening } from './server-process.ts';
import { serverSettings } from './settings.ts';
import { readSmallFile, withHandle } from './untrusted-files.ts';

/**
 * A server that cannot start exits, so one that still runs is awaited. Crash recovery flushes each of its files, which
 * takes minutes on a slow disk, and would begin again after a kill.
 */
const START_TIMEOUT_MS = 1_800_000;
const SHARED_MEMORY_WAIT_MS = 5_000;
const FIRST_REPORT_MS = 1_000;
const REPORT_INTERVAL_MS = 30_000;
/** A fast shutdown writes a checkpoint, with hundreds of flushes. After this time, an immediate shutdown follows. */
const FAST_STOP_MS = 20_000;
const IMMEDIATE_STOP_MS = 2_000;
const POLL_MS = 10;
const UNSEEN_POLL_MS = 100;
const PID_FILE = 'postmaster.pid';
const SOCKET_LOCK_FILE = '.s.PGSQL.5432.lock';
/** Larger than any process id. */
const NO_PROCESS = 2 ** 31 - 1;
/** The server logs warnings and errors only: a file of this size holds weeks. */
const MAX_LOG_BYTES = 10_000_000;

export interface ServerContext extends ProgramContext {
  readonly binaries: Binaries;
  readonly location: ServerLocation;
  readonly settings: Readonly<Record<string, string>>;
  /** Ends a start that is in progress. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Starts the server and waits until it accepts connections.
 * @throws EMBEDDED_START, or the reason of the signal
 */
export async function launch(context: ServerContext): Promise<ChildProcess> {
  rotateLog(context.logFile);
  const started = performance.now();
  for (;;) {
    const child = spawnServer(context);
    if (await becomesReady(context, child, started + START_TIMEOUT_MS)) return child;
    context.signal?.throwIfAborted();
    // Backends of a server that was killed hold its shared memory for a moment.
    if (
      performance.now() - started < SHARED_MEMORY_WAIT_MS &&
      readLastError(context.logFile).includes('shared memory')
    ) {
      await sleep(100);
      continue;
    }
    context.log.error({ log: context.logFile }, 'the embedded PostgreSQL failed to start');
    throw new CodedError(
      'EMBEDDED_START',
      `The embedded PostgreSQL failed to start: ${readLastError(context.logFile)}. See ${context.logFile}.`,
      { log: context.logFile },
    );
  }
}

function spawnServer(context: ServerContext): ChildProcess {
  const { binaries, location } = context;
  const settings = Object.entries({
    ...serverSettings(binaries.version, thisMachine()),
    ...context.settings,
    unix_socket_directories: location.socket,
  });
  const server = [
    binaries.postgres,
    '-D',
    prepareDataPath(location, context.identity),
    ...settings.flatMap(([key, value]) => ['-c', `${key}=${value}`]),
  ];
  const [program, ...options] = [...diesWithParent(), ...server];
  return spawnProgram(context, program as string, options);
}

let deathSignal: string[] | undefined;
/** The command prefix that makes the kernel signal the server when this process dies. Empty if unavailable. */
function diesWithParent(): string[] {
  if (deathSignal === undefined) {
    const prefix = ['setpriv', '--pdeathsig', 'INT'];
    const works = spawnSync('setpriv', ['--pdeathsig', 'INT', 'true'], { stdio: 'ignore' }).status === 0;
    deathSignal = works ? prefix : [];
  }
  return deathSignal;
}

/** False if the server exits, or is stopped by the signal or at the deadline. */
async function becomesReady(context: ServerContext, child: ChildProcess, deadlineMs: number): Promise<boolean> {
  let waitedMs = 0;
  while (child.exitCode === null && child.signalCode === null && child.pid !== undefined) {
    const state = readPidFile(context.location.data);
    if (state?.pid === child.pid && ['ready', 'standby'].includes(state.status)) return true;
    if (performance.now() > deadlineMs || context.signal?.aborted) {
      await shutDown(child, context.log);
      return false;
    }
    await sleep(POLL_MS);
    waitedMs += POLL_MS;
    if (waitedMs % REPORT_INTERVAL_MS === FIRST_REPORT_MS)
      context.log.info('waiting for PostgreSQL to start or finish crash recovery');
  }
  return false;
}

/** Stops a server that is a child of this process. */
export async function shutDown(child: ChildProcess, log: Logger): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = waitForExit(child);
  for (const [signal, limitMs] of STOP_STEPS) {
    child.kill(signal);
    const timer = new AbortController();
    const outcome = await Promise.race([ended, sleep(limitMs, 'timeout', { signal: timer.signal })]);
    timer.abort();
    if (outcome !== 'timeout') return;
    if (signal === 'SIGINT')
      log.warn(
        { limit_ms: limitMs },
        'the embedded PostgreSQL is slow to stop: ending it. It recovers at the next start',
      );
  }
  await ended;
}

const STOP_STEPS = [
  ['SIGINT', FAST_STOP_MS],
  ['SIGQUIT', IMMEDIATE_STOP_MS],
  ['SIGKILL', IMMEDIATE_STOP_MS],
] as const;

/** The longest time that the server gets to stop. */
export const SERVER_STOP_MS = STOP_STEPS.reduce((sum, [, limitMs]) => sum + limitMs, 0);

/**
 * Stops a server that outlived its node, and repairs lock files that would block the next start.
 * Such a server is never adopted: it could still be running a query of the dead node, and a start takes only 0.1 s.
 * @throws EMBEDDED_BUSY if a server is running that this process cannot see
 */
export async function stopOrphanedServer(location: ServerLocation, log: Logger): Promise<void> {
  const { data, socket } = location;
  const state = readPidFile(data);
  if (state !== undefined && isServerOn(state.pid, location)) {
    log.info({ server_pid: state.pid }, 'stopping a PostgreSQL server left by a killed node');
    for (const [signal, limitMs] of STOP_STEPS) {
      signalProcess(state.pid, signal);
      if (await exitsWithin(state.pid, location, limitMs)) return;
    }
  }
  await waitUntilUnserved(socket);
  // PostgreSQL takes any process with the ID in its lock files for a running server, and containers reuse IDs.
  if (lstatSync(socket, { throwIfNoEntry: false })?.isDirectory())
    rmSync(join(socket, SOCKET_LOCK_FILE), { force: true });
  // Read again: a server that has just stopped removed the file.
  if (state === undefined || readPidFile(data) === undefined) return removeEmptyPidFile(data);
  // The rest of the file stays: PostgreSQL uses it to find the backends of a killed server.
  log.info({ pid: state.pid }, 'clearing the process ID in a stale postmaster.pid');
  withHandle(join(data, PID_FILE), constants.O_RDWR | constants.O_NOFOLLOW, (handle) => {
    // The parent directory is known to belong to the server's user, but the data directory could be a link to another
    // user's data.
    if (fstatSync(handle).uid !== lstatSync(dirname(data)).uid) return;
    writeSync(handle, readSmallFile(handle).replace(/^\d+/, String(NO_PROCESS)), 0);
  });
}

/** A power failure can leave the file empty, and PostgreSQL then refuses to start. */
function removeEmptyPidFile(data: string): void {
  const path = join(data, PID_FILE);
  try {
    if (lstatSync(path).size === 0) rmSync(path);
  } catch {
    // There is no such file, or the start reports what is wrong with the directory.
  }
}

/**
 * Waits for a server in another container to exit. It was signalled when its node died.
 * @throws EMBEDDED_BUSY
 */
async function waitUntilUnserved(socket: string): Promise<void> {
  for (let waitedMs = 0; await isSocketListening(socket); waitedMs += UNSEEN_POLL_MS) {
    if (waitedMs >= FAST_STOP_MS) {
      throw new CodedError(
        'EMBEDDED_BUSY',
        `Another PostgreSQL server, possibly in another container, is listening in ${socket}. Stop it first.`,
        { socket },
      );
    }
    await sleep(UNSEEN_POLL_MS);
  }
}

function signalProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (!hasCode(error, 'ESRCH')) throw error;
  }
}

async function exitsWithin(pid: number, location: ServerLocation, limitMs: number): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < limitMs; waitedMs += POLL_MS) {
    if (!isServerOn(pid, location)) return true;
    await sleep(POLL_MS);
  }
  return !isServerOn(pid, location);
}

/** Process id on the first line, state on the eighth. */
function readPidFile(data: string): { pid: number; status: string } | undefined {
  try {
    const lines = withHandle(join(data, PID_FILE), constants.O_NOFOLLOW, readSmallFile).split('\n');
    const pid = Number(lines[0]);
    return Number.isInteger(pid) && pid > 0 ? { pid, status: (lines[7] ?? '').trim() } : undefined;
  } catch {
    return undefined;
  }
}

function rotateLog(file: string): void {
  if (existsSync(file) && statSync(file).size > MAX_LOG_BYTES) renameSync(file, `${file}.1`);
}
