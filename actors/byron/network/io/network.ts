import type { Logger } from 'pino';
import type { Registry } from 'prom-client';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { ChangeNotifier } from '#actors/byron/peering/change-notifier.ts';
import { StorageClient } from '#actors/byron/peering/storage-client.ts';
import type { StorageProtocol } from '#actors/byron/storage/protocol.ts';
import { openTraces } from '#actors/byron/traces.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Random } from '#runtime/random.ts';
import type { NetworkStart } from '../config.ts';
import { InFlightBlocks } from '../core/in-flight-blocks.ts';
import { KnownTransactions } from '../core/known-transactions.ts';
import { PeerEncodings } from '../core/peer-encodings.ts';
import { networkMetrics } from '../metrics.ts';
import type { ByronPeer } from '../protocol.ts';
import type { NetworkContext } from './context.ts';
import { LocalServer } from './local-server.ts';
import { ConnectionManager } from './peers/connection-manager.ts';
import { readTopologyFile } from './topology-file.ts';

export interface Environment {
  readonly storage: Peer<StorageProtocol>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: Registry;
}

/** Wires up the node-to-node and node-to-client servers. Storage owns the chain. */
export class Network {
  readonly #peers: ConnectionManager;
  readonly #clients: LocalServer | undefined;
  readonly #storage: StorageClient;

  private constructor(peers: ConnectionManager, clients: LocalServer | undefined, storage: StorageClient) {
    this.#peers = peers;
    this.#clients = clients;
    this.#storage = storage;
  }

  /** @throws BYRON_GENESIS, TOPOLOGY_INVALID, PORT_BUSY, SOCKET_BUSY and other listen errors */
  static async listen(start: NetworkStart, environment: Environment): Promise<Network> {
    const { clock, random, log } = environment;
    const config = start.network;
    const genesis = readGenesis(start.genesis);
    const storage = new StorageClient(environment.storage, clock, random);
    const metrics = networkMetrics(environment.metrics, {
      peers: (phase) => peers.count(phase),
      inbound: () => peers.inbound,
      outbound: () => peers.outbound,
      clients: () => clients?.count ?? 0,
    });
    const shared: NetworkContext = {
      storage,
      clock,
      random,
      metrics,
      calendar: {
        startMs: genesis.startTimeSeconds * 1_000,
        slotMs: Number(genesis.parameters.slotDuration),
        k: genesis.k,
      },
      transactions: new KnownTransactions(),
      encodings: new PeerEncodings(),
      traces: openTraces(log, start.traces),
      claims: new InFlightBlocks(),
      claimed: new ChangeNotifier(),
    };
    const offer = { magic: genesis.magic, initiatorOnly: false, peerSharing: config.peer_sharing, query: false };
    const peers = new ConnectionManager(config, readTopologyFile(start), offer, shared, log);
    const clients = config.socket === '' ? undefined : new LocalServer(config.socket, offer, shared, log);
    await peers.listen(start.listener);
    try {
      await clients?.listen();
    } catch (error) {
      peers.stop(error as Error);
      throw error;
    }
    log.info({ address: peers.address, socket: config.socket }, 'listening for nodes and local clients');
    return new Network(peers, clients, storage);
  }

  /** Starts dialling. */
  start(): void {
    this.#peers.start();
  }

  chainChanged(): void {
    this.#storage.chain.notify();
    // Blocks take transactions out of the mempool.
    this.#storage.mempool.notify();
  }

  mempoolGrew(): void {
    this.#storage.mempool.notify();
  }

  /** Storage restarted, so all waiting tasks must check again. */
  storageReplaced(): void {
    this.#storage.replaced();
  }

  peers(): { listen: string; peers: ByronPeer[] } {
    return { listen: this.#peers.address, peers: this.#peers.list() };
  }

  stop(): void {
    const reason = new CodedError('PEER_CLOSED', 'the node is shutting down');
    this.#peers.stop(reason);
    this.#clients?.stop(reason);
  }
}
