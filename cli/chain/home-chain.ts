import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from 'pino';
import type { DatabaseConfig } from '#actors/pocket/persistence/config.ts';
import { Database, LONG_ATTEMPT_MS } from '#actors/pocket/persistence/io/database.ts';
import { isMigrated, migrate } from '#actors/pocket/persistence/io/migrate.ts';
import { MIGRATIONS } from '#actors/pocket/persistence/io/migrations/index.ts';
import { hasGenesis, requireGenesis } from '#actors/pocket/persistence/io/open-chain.ts';
import { explainFullDisk, releaseReserve } from '#actors/pocket/persistence/io/pruning/disk-reserve.ts';
import { scheduleOf } from '#chain/activation/activation.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { type RelayRules, relayRulesOf } from '#chain/relays/relay-rules.ts';
import { pinGenesis } from '#config/genesis-file.ts';
import { type HomeLayout, isLocalNetworkHome } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { systemClock } from '#runtime/clock.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import type { PinnedText } from '#runtime/io/files/pinned-text.ts';
import { startEmbedded } from '#runtime/io/postgres/embedded/embedded.ts';
import { findDataDirectory } from '#runtime/io/postgres/embedded/location.ts';
import { clearLibpqEnvironment } from '#runtime/io/postgres/parameters.ts';
import { resolveHome, type TargetFlags } from '../client/resolve-node.ts';
import { openNodeLog } from '../log/node-log.ts';
import { lockHome } from '../process/lock.ts';

/** One connection writes, one reads. */
const CONNECTIONS = 2;
/** `Database` applies its own limit when it waits for an unreachable server. */
const NO_DEADLINE = Number.POSITIVE_INFINITY;

/** The chain in the database of a home. */
export interface HomeChain {
  readonly layout: HomeLayout;
  readonly genesis: Genesis;
  /** Null if the network has no relays. */
  readonly relays: RelayRules | null;
  readonly database: Database;
  /** The home's `database` configuration. Its `url` is that of the server in use. */
  readonly settings: DatabaseConfig;
  /** The data directory of the embedded server. Undefined with an external one. */
  readonly dataDirectory: string | undefined;
  /** True if another process, normally the node, holds the home. */
  readonly isRunning: boolean;
  readonly log: Logger;
}
interface Options extends TargetFlags {
  /** The work is safe while the node runs. Otherwise the home is locked and no node can start. */
  readonly mayRun?: boolean;
  /** Write the genesis state if there is no chain yet. */
  readonly mayBeNew?: boolean;
  /** The work can read the schema of any earlier release, and must not migrate it. */
  readonly keepsSchema?: boolean;
  /** The work frees disk space, and may use the node's reserve to do so. */
  readonly usesReserve?: boolean;
}

/**
 * Runs `work` on the chain of a home without starting its node. The embedded server is started if needed.
 * @throws HOME_IN_USE, CHAIN_MISSING, DATABASE_SCHEMA_OLDER, GENESIS_MISMATCH, DISK_FULL, and whatever keeps a node from starting
 */
export function withChain<T>(options: Options, work: (chain: HomeChain) => Promise<T>): Promise<T> {
  return withDatabase(options, async (chain, source) => {
    const { layout, database, log } = chain;
    if (!options.mayBeNew && !(await database.run(NO_DEADLINE, hasGenesis))) throw chainMissing(layout);
    if (!options.keepsSchema) await requireCurrentSchema(chain);
    await database.transaction(NO_DEADLINE, (tx) => requireGenesis(tx, source, log), LONG_ATTEMPT_MS);
    return work(chain);
  });
}

/** Migrates the schema, as a node does at every start. Beside a running node, that would break the node. */
async function requireCurrentSchema({ database, settings, isRunning, log }: HomeChain): Promise<void> {
  const { schema, durable_storage: hasDurableStorage } = settings;
  if (!isRunning) return migrate(database, { schema, hasDurableStorage, deadlineMs: NO_DEADLINE, log });
  if (await database.run(NO_DEADLINE, (sql) => isMigrated(sql, MIGRATIONS.at(-1)!))) return;
  const message =
    'The running node has not migrated its database to this release. Restart it with this release, and wait until it is ready.';
  throw new CodedError('DATABASE_SCHEMA_OLDER', message);
}

/** As `withChain`, but leaves the database as it is. `work` also gets the home's genesis file. */
export async function withDatabase<T>(
  options: Options,
  work: (chain: HomeChain, source: PinnedText) => Promise<T>,
): Promise<T> {
  const { mayRun = false, mayBeNew = false, usesReserve = false } = options;
  const layout = resolveHome(options);
  const { database: config, genesis_file, ...heights } = loadConfig(layout.home);
  const { genesis, source } = pinGenesis(genesis_file);
  const relays = relayRulesOf(genesis, scheduleOf(genesis, heights).relaysFrom);
  const { log } = openNodeLog({ level: 'warn', file: '', format: 'text' });
  const findData = () => (config.url === '' ? findDataDirectory(layout.home) : undefined);
  let release: (() => void) | null = null;
  try {
    // First, because even the lock needs space.
    if (usesReserve) releaseReserve(findData());
    release = await lockHome(layout).catch((error: unknown) => {
      if (mayRun && hasCode(error, 'HOME_IN_USE')) return null;
      throw error;
    });
    const isRunning = release === null;
    const record = join(layout.home, 'database', 'place.json');
    if (config.url === '' && !mayBeNew && !existsSync(record)) throw chainMissing(layout);
    if (config.url === '') clearLibpqEnvironment();
    const url = config.url || (isRunning ? recordedUrl(record) : null);
    if (url === undefined) throw chainMissing(layout);
    return await withServer(url, { ...config, home: layout.home, log }, async (server) => {
      await using database = new Database({
        url: server,
        schema: config.schema,
        poolSize: CONNECTIONS,
        clock: systemClock,
        log,
        onRetry: () => undefined,
      });
      const settings = { ...config, url: server };
      const dataDirectory = findData();
      return await work({ layout, genesis, relays, database, settings, dataDirectory, isRunning, log }, source);
    });
  } catch (error) {
    throw await explainFullDisk(error, findData());
  } finally {
    release?.();
  }
}

/** @param url the URL of a running server, or null to run the embedded server for as long as it is needed */
async function withServer<T>(
  url: string | null,
  options: { home: string; programs: string; log: Logger },
  work: (url: string) => Promise<T>,
): Promise<T> {
  if (url !== null) return work(url);
  const embedded = await startEmbedded({ ...options, isDisposable: isLocalNetworkHome(options.home) });
  try {
    return await work(embedded.url);
  } finally {
    await embedded.stop();
  }
}

/** The URL of a running node's embedded server. Undefined while the node creates it. @throws EMBEDDED_PLACE */
function recordedUrl(record: string): string | undefined {
  const source = { name: record, code: 'EMBEDDED_PLACE' };
  return (parseJson(readFileSync(record, 'utf8'), source) as { url?: string }).url;
}

function chainMissing({ home }: HomeLayout): CodedError {
  return new CodedError(
    'CHAIN_MISSING',
    `${home} has no chain yet. Start its node once to create it, and wait until it has synced.`,
    { home },
  );
}
