import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import type { Cluster, Redis, RedisOptions } from 'iovalkey';
import { CodedError } from '../../errors.ts';
import type { ValkeyAddress, ValkeyLocation } from './url.ts';

/** For a connection and for a command. A healthy server needs milliseconds. */
const TIMEOUT_MS = 2_000;
/** How soon a cluster client learns that a replica has replaced a primary. */
export const SLOTS_REFRESH_MS = 1_000;
/** Script flags, which let miners work while memory is full, arrived in this version. Valkey reports 7.2. */
const MIN_REDIS_VERSION = 7;

export interface Connection {
  readonly client: Redis | Cluster;
  readonly isCluster: boolean;
  /** True if the server is known to delete keys when its memory is full. */
  readonly canEvict: boolean;
}

/**
 * Connects to the server at an address, or to its cluster. The client never reconnects, queues or resends: a command
 * fails at once, and is executed at most once.
 */
export async function connect(location: ValkeyLocation, address: ValkeyAddress): Promise<Connection> {
  const { Redis, Cluster } = await import('iovalkey');
  const { username, password, database, isTls, caFile } = location;
  const ca = caFile === '' ? undefined : await readFile(caFile);
  const options: RedisOptions = {
    username,
    password,
    // iovalkey would look up only IPv4 addresses.
    family: 0,
    connectTimeout: TIMEOUT_MS,
    commandTimeout: TIMEOUT_MS,
    disconnectTimeout: 0,
    maxRetriesPerRequest: 0,
    autoResendUnfulfilledCommands: false,
    enableReadyCheck: false,
    ...(isTls && { tls: { ca } }),
  };
  const direct = { lazyConnect: true, enableOfflineQueue: false };
  const named = isTls && !isIP(address.host) && { tls: { ca, servername: address.host } };
  const single = new Redis({ ...options, ...direct, ...address, ...named, retryStrategy: () => null });
  const { isCluster, canEvict } = await orDisconnect(single, async () => {
    await single.connect();
    if (database !== 0) await single.select(database);
    const server = await describeServer(single);
    if (server.isReplica && !server.isCluster)
      throw new CodedError('VALKEY_UNAVAILABLE', 'The server is a replica. List its primary in the URL.');
    if (server.version >= MIN_REDIS_VERSION) return server;
    throw new CodedError(
      'VALKEY_UNAVAILABLE',
      `Version ${server.version} is too old. Use Valkey, or Redis ${MIN_REDIS_VERSION} or later.`,
    );
  });
  if (!isCluster) return { client: single, isCluster: false, canEvict };
  single.disconnect();
  const cluster = new Cluster([address], {
    ...direct,
    redisOptions: options,
    clusterRetryStrategy: () => null,
    enableReadyCheck: false,
    retryDelayOnFailover: 0,
    retryDelayOnClusterDown: 0,
    // iovalkey's own timer never ends if the client disconnects during a refresh.
    slotsRefreshInterval: 0,
    // The certificate must be checked against the host name, not against its address.
    dnsLookup: (host, done) => done(null, host),
  });
  await orDisconnect(cluster, () => cluster.connect());
  const refreshing = setInterval(() => cluster.refreshSlotsCache(), SLOTS_REFRESH_MS).unref();
  cluster.once('end', () => clearInterval(refreshing));
  return { client: cluster, isCluster: true, canEvict };
}

interface ServerDescription extends Omit<Connection, 'client'> {
  /** The major version. */
  readonly version: number;
  readonly isReplica: boolean;
}

/** The usual ACL rule `-@dangerous` forbids INFO. No rule forbids HELLO, but it omits the eviction policy. */
async function describeServer(client: Redis): Promise<ServerDescription> {
  try {
    const info = await client.info();
    return {
      version: Number(/^redis_version:(\d+)/m.exec(info)?.[1]),
      isReplica: /^role:slave/m.test(info),
      isCluster: /^cluster_enabled:1/m.test(info),
      canEvict: !/^maxmemory:0\s/m.test(info) && !/^maxmemory_policy:noeviction/m.test(info),
    };
  } catch (error) {
    if (!/^(NOPERM|ERR unknown command)/.test((error as Error).message)) throw error;
  }
  const hello = (await client.call('hello', 2)) as unknown[];
  const field = (name: string): string => String(hello[hello.indexOf(name) + 1]);
  return {
    version: Number.parseInt(field('version'), 10),
    isReplica: field('role') === 'replica',
    isCluster: field('mode') === 'cluster',
    canEvict: false,
  };
}

/** iovalkey rejects with "Connection is closed", and emits the real cause as an event. */
async function orDisconnect<T>(client: Redis | Cluster, open: () => Promise<T>): Promise<T> {
  let cause: unknown;
  client.on('error', (error: unknown) => {
    cause ??= error;
  });
  try {
    return await open();
  } catch (error) {
    client.disconnect();
    throw cause ?? error;
  }
}
