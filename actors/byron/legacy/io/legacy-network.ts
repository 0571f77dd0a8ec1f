import { connect, createServer, type Socket } from 'node:net';
import type { Logger } from 'pino';
import type { Registry } from 'prom-client';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { formatAddress, unmapIpv4 } from '#actors/byron/peering/address.ts';
import { StorageClient } from '#actors/byron/peering/storage-client.ts';
import type { StorageProtocol } from '#actors/byron/storage/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, INTERNAL_ERROR, toErrorRecord } from '#runtime/errors.ts';
import { listenHttp } from '#runtime/io/http/listen.ts';
import type { Random } from '#runtime/random.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import type { LegacyAddress, LegacyStart } from '../config.ts';
import { firstBlockHash } from '../core/first-block.ts';
import { encodePeerData } from '../core/peer-data.ts';
import { legacyMetrics } from '../metrics.ts';
import { Connection } from './connection.ts';
import type { LegacyContext } from './context.ts';
import { Session } from './session.ts';

const RETRY_MAX_MS = 160_000;
/** The idle limit, unless three slots are longer. Subscribers send a keep-alive in every slot. */
const IDLE_MS = 120_000;
/** One host may take this share of the inbound connections. */
const HOST_SHARE = 1 / 4;
/** Faulty inbound peers are logged at most this often, so that they cannot fill the disk. Metrics count them all. */
const FAULT_LOG_MS = 1_000;

export interface Environment {
  readonly storage: Peer<StorageProtocol>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: Registry;
}

/** Accepts connections from old nodes and keeps one to each configured peer. */
export class LegacyNetwork {
  readonly #config: LegacyStart;
  readonly #storage: StorageClient;
  readonly #context: Omit<LegacyContext, 'storage'>;
  readonly #random: Random;
  readonly #magic: number;
  readonly #server = createServer((socket) => this.#accept(socket));
  readonly #sessions = new Map<Connection, Session>();
  /** The source host of each inbound connection. */
  readonly #inbound = new Map<Socket, string>();
  readonly #cancelRetry = new Map<LegacyAddress, () => void>();
  #isStopped = false;
  #nextFaultLogMs = 0;

  /** @throws BYRON_GENESIS */
  constructor(config: LegacyStart, { storage, clock, random, log, metrics }: Environment) {
    const genesis = readGenesis(config.genesis);
    this.#config = config;
    this.#random = random;
    this.#magic = genesis.magic;
    this.#storage = new StorageClient(storage, clock, random);
    this.#context = {
      clock,
      log,
      metrics: legacyMetrics(metrics),
      slotMs: Number(genesis.parameters.slotDuration),
      epochSlots: 10n * BigInt(genesis.k),
      firstBlock: config.firstBlock === undefined ? firstBlockHash(genesis) : Buffer.from(config.firstBlock, 'hex'),
    };
  }

  /** @throws PORT_BUSY, PORT_FORBIDDEN, HOST_UNKNOWN */
  async listen(): Promise<void> {
    const { listen, addressFile } = this.#config;
    const { log } = this.#context;
    if (listen === undefined) return;
    const settings = { host: '--legacy-listen', port: '--legacy-listen' };
    const url = await listenHttp(this.#server, { ...listen, section: 'legacy', settings, address_file: addressFile });
    this.#server.on('error', (error) => log.warn({ err: error }, 'could not accept a connection from an old node'));
    log.info({ address: url.replace('http://', '') }, 'listening for old nodes');
  }

  start(): void {
    for (const peer of this.#config.peers) void this.#dial(peer, 0);
  }

  chainChanged(): void {
    for (const session of this.#sessions.values()) session.chainChanged();
  }

  mempoolGrew(): void {
    for (const session of this.#sessions.values()) session.mempoolGrew();
  }

  /** Storage restarted, so its events may have been lost. */
  storageReplaced(): void {
    this.#storage.replaced();
    this.chainChanged();
    this.mempoolGrew();
  }

  stop(): void {
    this.#isStopped = true;
    this.#server.close();
    for (const cancel of this.#cancelRetry.values()) cancel();
    const reason = new CodedError('PEER_CLOSED', 'the node is shutting down');
    for (const connection of this.#sessions.keys()) connection.close(reason);
  }

  /** @param failures the attempts in a row that ended before the peer's chain was followed */
  async #dial(peer: LegacyAddress, failures: number): Promise<void> {
    const { clock, log } = this.#context;
    const address = formatAddress(peer);
    const { reason, session } = await this.#run(connect(peer), address, 'out');
    if (this.#isStopped) return;
    const failed = session.hasCaughtUp ? 0 : failures;
    // The jitter keeps proxies that lost the same peer from all dialling at once.
    const delayMs = exponentialDelayMs(failed, this.#config.retryMs, RETRY_MAX_MS) * (1 - this.#random.fraction() / 5);
    const retry = clock.after(delayMs, () => void this.#dial(peer, failed + 1));
    this.#cancelRetry.set(peer, retry);
    const fields = { peer: address, error: toErrorRecord(reason), retry_ms: Math.round(delayMs) };
    log.warn(fields, 'no connection to an old node; dialling again');
  }

  #accept(socket: Socket): void {
    const { maxConnections } = this.#config;
    const { clock, log, metrics } = this.#context;
    const host = unmapIpv4(socket.remoteAddress ?? '');
    const address = formatAddress({ host, port: socket.remotePort ?? 0 });
    const fromHost = [...this.#inbound.values()].filter((other) => other === host).length;
    if (this.#inbound.size >= maxConnections || fromHost >= maxConnections * HOST_SHARE) {
      metrics.ended.inc({ reason: 'LEGACY_CONNECTIONS_FULL' });
      socket.destroy();
      return;
    }
    this.#inbound.set(socket, host);
    void this.#run(socket, address, 'in').then(({ reason }) => {
      this.#inbound.delete(socket);
      const error = toErrorRecord(reason);
      const isShown = error.code !== 'PEER_CLOSED' && clock.monotonicMs() >= this.#nextFaultLogMs;
      if (isShown) this.#nextFaultLogMs = clock.monotonicMs() + FAULT_LOG_MS;
      log[isShown ? 'info' : 'debug']({ peer: address, error }, 'disconnected an old node');
    });
  }

  /** Runs a connection until it closes. */
  async #run(socket: Socket, address: string, direction: 'in' | 'out'): Promise<{ reason: Error; session: Session }> {
    const { clock, metrics, slotMs } = this.#context;
    const log = this.#context.log.child({ peer: address });
    const isOutbound = direction === 'out';
    const connection: Connection = new Connection(socket, {
      magic: this.#magic,
      peerData: encodePeerData(this.#magic),
      firstNonce: Buffer.from(this.#random.bytes(8)).readBigUInt64BE(),
      isOutbound,
      clock,
      idleMs: Math.max(IDLE_MS, 3 * slotMs),
      onEstablished() {
        metrics.connections.inc({ direction });
        void connection.closed.then(() => metrics.connections.dec({ direction }));
        log[isOutbound ? 'info' : 'debug']('connected to an old node');
        if (isOutbound) session.follow();
      },
      onConversation: (conversation, kind) => session.serve(conversation, kind),
      onBytes: (direction, count) => metrics.bytes.inc({ direction }, count),
    });
    const session = new Session(connection, { ...this.#context, log, storage: takingTurns(this.#storage, connection) });
    this.#sessions.set(connection, session);
    const reason = await connection.closed;
    this.#sessions.delete(connection);
    const { code } = toErrorRecord(reason);
    metrics.ended.inc({ reason: code });
    if (code === INTERNAL_ERROR) log.error({ err: reason }, 'a connection to an old node failed unexpectedly');
    return { reason, session };
  }
}

/** Storage for one connection, with one request in flight. */
function takingTurns(storage: StorageClient, connection: Connection): LegacyContext['storage'] {
  return {
    ask: (type, body) => connection.inTurn(() => storage.ask(type, body)),
    get incarnations() {
      return storage.incarnations;
    },
  };
}
