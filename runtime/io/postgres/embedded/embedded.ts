import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { CodedError } from '../../../errors.ts';
import { exponentialDelayMs } from '../../../util/backoff.ts';
import { takeFileLock } from '../../files/file-lock.ts';
import { findBinaries, findConfiguredBinaries } from './binaries.ts';
import { DATABASE_NAME, DATABASE_USER, makeCluster } from './cluster.ts';
import { prepareDataDirectory } from './data-directory.ts';
import { prepareLocation, recordLocation, type ServerLocation, STATE_DIRECTORY } from './location.ts';
import { removeDisposableOrphans } from './orphans.ts';
import { launch, type ServerContext, shutDown, stopOrphanedServer } from './server.ts';
import { prepareServerUser } from './server-user.ts';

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
 * Creates the database on the first start, and stops a server that outlived its node.
 * @throws EMBEDDED_* (see errors.ts)
 */
export async function startEmbedded(options: {
  home: string;
  log: Logger;
  /** The directory with the operator's own initdb and postgres. If empty or absent, the bundled ones are used. */
  programs?: string;
  stateDirectory?: string;
  /** Lets any node delete this home's data once the home is gone. */
  isDisposable?: boolean;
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
    const location = {
      ...prepareLocation(home, identity, stateDirectory, log),
      started_by_root: identity !== undefined,
      disposable: options.isDisposable ?? false,
    };
    const connection = { url: urlOf(location), binaries: binaries.directory };
    // The URL tells later starts that there was a database, so an interrupted first start must not record it.
    const isNew = !existsSync(location.data);
    recordLocation(location, isNew ? undefined : connection);
    // Only now, because a home that was moved to another disk has just been linked to its data again.
    if (identity !== undefined) await removeDisposableOrphans(stateDirectory, log);
    const logFile = join(home, 'logs', 'postgres.log');
    const context: ServerContext = { binaries, identity, location, settings, logFile, log };
    await stopOrphanedServer(location, log);
    await makeCluster(context);
    if (isNew) recordLocation(location, connection);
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
