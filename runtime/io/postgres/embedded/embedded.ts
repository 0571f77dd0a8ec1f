import type { ChildProcess } from 'node:child_process';
import { mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { CodedError, hasCode, toErrorRecord } from '../../../errors.ts';
import { exponentialDelayMs } from '../../../util/backoff.ts';
import { takeFileLock } from '../../files/file-lock.ts';
import { findBinaries, findConfiguredBinaries } from './binaries.ts';
import { DATABASE_NAME, DATABASE_USER, makeCluster } from './cluster.ts';
import { prepareDataDirectory } from './data-directory.ts';
import {
  findOrphanedLocations,
  prepareLocation,
  recordLocation,
  removeLocation,
  type ServerLocation,
} from './location.ts';
import { launch, type ServerContext, shutDown, stopOrphanedServer } from './server.ts';
import { prepareServerUser } from './server-user.ts';

/** When running as root, this holds the data of homes that the unprivileged user cannot enter. */
const STATE_DIRECTORY = '/var/lib/potoroo';
/** A crashed server is restarted almost immediately. The delay doubles with each recent crash. */
const RESTART_DELAY_MS = 50;
/** Well below the 25 s for which a command waits: on a full disk, `db prune` frees the space for a restart. */
const MAX_RESTART_DELAY_MS = 5_000;
const RESTART_WINDOW_MS = 60_000;

export interface EmbeddedDatabase {
  /** Usable unchanged for `database.url` and with psql. */
  readonly url: string;
  /** Directory of the unix socket, 0700. */
  readonly socketDirectory: string;
  /** The process ID of the current server. It changes after a restart. */
  readonly pid: number;
  /** Lets the event loop end while the current server runs. The caller still has to stop it. */
  unref(): void;
  /** Stops the server with a fast shutdown, and forces it if that takes too long. */
  stop(): Promise<void>;
}

/**
 * Starts the PostgreSQL server of a home. Call it on the main thread: a server started from a worker dies with it.
 * Creates the database on the first start, stops a server that outlived its node, removes data of deleted homes.
 * @throws EMBEDDED_* (see errors.ts)
 */
export async function startEmbedded(options: {
  home: string;
  log: Logger;
  /** The directory with the operator's own initdb and postgres. If empty or absent, the bundled ones are used. */
  programs?: string;
  stateDirectory?: string;
  /** Server settings that override the defaults. */
  settings?: Readonly<Record<string, string>>;
  /** Ends the wait for the server, with its reason. */
  signal?: AbortSignal;
}): Promise<EmbeddedDatabase> {
  const { log, programs = '', stateDirectory = STATE_DIRECTORY, settings = {} } = options;
  mkdirSync(join(options.home, 'database'), { recursive: true });
  mkdirSync(join(options.home, 'logs'), { recursive: true });
  const home = realpathSync(options.home);
  const release = claim(home);
  try {
    const identity = prepareServerUser(home);
    const binaries =
      programs === '' ? findBinaries(identity, stateDirectory, log) : findConfiguredBinaries(programs, identity);
    const location = prepareLocation(home, identity, stateDirectory, log);
    recordLocation(
      { ...location, started_by_root: identity !== undefined },
      { url: urlOf(location), binaries: binaries.directory },
    );
    // Only now, because a home that was moved to another disk has just been linked to its data again.
    if (identity !== undefined) await removeOrphans(stateDirectory, log);
    const logFile = join(home, 'logs', 'postgres.log');
    const context: ServerContext = { binaries, identity, location, settings, logFile, log };
    await stopOrphanedServer(location, log);
    await makeCluster(context);
    prepareDataDirectory(location.data, binaries, identity);
    const server = new ServerSupervisor(context, await launch({ ...context, signal: options.signal }));
    log.info({ server_pid: server.pid, socket: location.socket }, 'embedded PostgreSQL is up');
    return {
      url: urlOf(location),
      socketDirectory: location.socket,
      get pid() {
        return server.pid;
      },
      unref: () => server.unref(),
      stop: () => server.stop().finally(release),
    };
  } catch (error) {
    release();
    throw error;
  }
}

function urlOf(location: ServerLocation): string {
  return `postgresql://${DATABASE_USER}@${encodeURIComponent(location.socket)}/${DATABASE_NAME}`;
}

async function removeOrphans(stateDirectory: string, log: Logger): Promise<void> {
  for (const location of findOrphanedLocations(stateDirectory)) {
    log.info({ home: location.home, data: location.data }, 'removing the database of a deleted home');
    try {
      await stopOrphanedServer(location, log);
      removeLocation(location);
    } catch (error) {
      if (!hasCode(error, 'EMBEDDED_BUSY')) throw error;
      log.warn({ error: toErrorRecord(error) }, 'keeping the database of a deleted home: a server still uses it');
    }
  }
}

/**
 * Locks a home, because two nodes on it would stop each other's server.
 * @returns a function that releases the lock
 * @throws EMBEDDED_BUSY
 */
function claim(home: string): () => void {
  const attempt = takeFileLock(join(home, 'database', 'owner.lock'));
  if (attempt.taken) return attempt.release;
  const pid = attempt.holder;
  throw new CodedError('EMBEDDED_BUSY', `process ${pid ?? 'unknown'} already runs a node on ${home}. Stop it first.`, {
    home,
    pid,
  });
}

/** Restarts the server, with exponential backoff, until `stop` is called. */
class ServerSupervisor {
  readonly #context: ServerContext;
  #child: ChildProcess;
  readonly #stopping = new AbortController();
  #restarting: Promise<void> = Promise.resolve();
  /** Times of the restarts within the window. */
  #restarts: number[] = [];

  constructor(context: ServerContext, child: ChildProcess) {
    this.#context = context;
    this.#child = child;
    this.#watch();
  }

  get pid(): number {
    return this.#child.pid as number;
  }

  unref(): void {
    this.#child.unref();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#restarting;
    await shutDown(this.#child, this.#context.log);
  }

  #watch(): void {
    this.#child.once('exit', (code, signal) => {
      if (this.#stopping.signal.aborted) return;
      this.#context.log.warn({ code, signal }, 'the embedded PostgreSQL died: starting it again');
      this.#restarting = this.#restart();
    });
  }

  async #restart(): Promise<void> {
    const now = performance.now();
    this.#restarts = [...this.#restarts.filter((at) => at > now - RESTART_WINDOW_MS), now];
    const delayMs = exponentialDelayMs(this.#restarts.length - 1, RESTART_DELAY_MS, MAX_RESTART_DELAY_MS);
    try {
      await sleep(delayMs);
      if (this.#stopping.signal.aborted) return;
      await stopOrphanedServer(this.#context.location, this.#context.log);
      this.#child = await launch({ ...this.#context, signal: this.#stopping.signal });
      this.#watch();
      this.#context.log.info({ server_pid: this.pid }, 'embedded PostgreSQL is up again');
    } catch (error) {
      if (this.#stopping.signal.aborted) return;
      this.#context.log.error({ err: error }, 'failed to restart the embedded PostgreSQL');
      this.#restarting = this.#restart();
    }
  }
}
