import { connect, createServer, type Server, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Logger } from 'pino';
import { formatAddress, idOf, type PeerAddress, reachOf, unmapIpv4 } from '#actors/byron/peering/address.ts';
import { sleep } from '#runtime/clock.ts';
import { listenHttp } from '#runtime/io/http/listen.ts';
import type { NetworkConfig, NetworkStart } from '../../config.ts';
import { type Action, Governor, type PeerStatus } from '../../core/governor.ts';
import type { NegotiatedVersion, VersionData } from '../../core/protocols/handshake.ts';
import type { Topology } from '../../core/topology.ts';
import type { ByronPeer } from '../../protocol.ts';
import type { NetworkContext } from '../context.ts';
import { Connection } from '../mux/connection.ts';
import { initiateHandshake, respondToHandshake } from '../mux/handshake.ts';
import { resolveRoots } from './roots.ts';
import { PeerSession } from './session.ts';

/** Interval at which the governor runs. */
const TICK_MS = 1_000;
/** Intervals of DNS resolution and of peer-sharing requests. */
const RESOLVE_MS = 60_000;
const ASK_MS = 60_000;
const REQUESTED_PEERS = 10;
/** Above this fraction of the connection limit, new connections are delayed so that old ones can close. */
const BUSY_PART = 0.75;
const BUSY_WAIT_MS = 5_000;
/** An initiator-only peer answers no keep-alive requests. It must start a mini-protocol in this time. */
const UNUSED_MS = 60_000;
/** Idle time before TCP probes begin. They free the slot of such a peer if its host vanishes. */
const TCP_KEEP_ALIVE_MS = 60_000;

/** Close reasons that are logged as warnings. */
const FAULTS = new Set(['PEER_PROTOCOL', 'PEER_CHAIN', 'PEER_REFUSED', 'INTERNAL_ERROR']);

/** Accepts and dials node-to-node connections, and carries out the governor's decisions. */
export class ConnectionManager {
  readonly #config: NetworkConfig;
  readonly #topology: Topology;
  readonly #offer: VersionData;
  readonly #shared: NetworkContext;
  readonly #log: Logger;
  readonly #governor: Governor;
  readonly #server: Server;
  readonly #connections = new Set<Connection>();
  /** By `idOf` the peer. */
  readonly #sessions = new Map<string, PeerSession>();
  #accepted = 0;
  #nextInboundId = 0;
  #port = 0;
  #isStopped = false;
  #cancelTick: () => void = () => undefined;
  #resolvedMs = Number.NEGATIVE_INFINITY;
  #requestedMs = Number.NEGATIVE_INFINITY;

  constructor(config: NetworkConfig, topology: Topology, offer: VersionData, shared: NetworkContext, log: Logger) {
    this.#config = config;
    this.#topology = topology;
    this.#offer = offer;
    this.#shared = shared;
    this.#log = log;
    const targets = { known: config.known_peers, established: config.established_peers, active: config.active_peers };
    this.#governor = new Governor(targets, shared.clock.monotonicMs(), config.retry_ms);
    this.#server = createServer((socket) => void this.#accept(socket));
    this.#server.maxConnections = config.max_connections;
  }

  /** A port that was picked automatically is kept across restarts. @throws PORT_BUSY, PORT_FORBIDDEN, HOST_UNKNOWN */
  async listen(listener: NetworkStart['listener'] = { address_file: '' }): Promise<void> {
    const { host, port } = this.#config;
    await listenHttp(this.#server, { host, port, section: 'network', ...listener });
    this.#server.on('error', (error) => this.#log.warn({ err: error }, 'could not accept a connection'));
    const address = this.#server.address();
    if (typeof address === 'object' && address) this.#port = address.port;
  }

  /** This node's listen address. */
  get address(): string {
    return formatAddress({ host: this.#config.host, port: this.#port });
  }

  start(): void {
    const tick = (): void => {
      void this.#resolve();
      void this.#askForPeers();
      this.#govern();
      this.#cancelTick = this.#shared.clock.after(TICK_MS, tick);
    };
    tick();
  }

  stop(reason: Error): void {
    this.#isStopped = true;
    this.#cancelTick();
    this.#server.close();
    for (const connection of this.#connections) connection.close(reason);
  }

  count(phase: PeerStatus): number {
    return this.#governor.count(phase);
  }

  get inbound(): number {
    return this.#accepted;
  }

  get outbound(): number {
    return [...this.#sessions.values()].filter(({ peer }) => peer.inboundId === undefined).length;
  }

  list(): ByronPeer[] {
    const known = this.#governor.list();
    const listed = new Set(known.map(({ address }) => idOf(address)));
    // Initiator-only peers cannot be followed, so the governor does not know them.
    const initiators = [...this.#sessions.values()]
      .filter(({ peer }) => !listed.has(idOf(peer)))
      .map(({ peer }) => ({ address: peer, phase: 'warm', isInbound: true }));
    return [...known, ...initiators].map(({ address, phase, isInbound }) => ({
      address: formatAddress(address),
      phase,
      inbound: isInbound,
      round_trip_ms: this.#sessions.get(idOf(address))?.roundTripMs ?? -1,
    }));
  }

  #govern(): void {
    if (this.#isStopped) return;
    const { clock, random } = this.#shared;
    for (const action of this.#governor.decide(clock.monotonicMs(), () => random.fraction())) this.#do(action);
  }

  #do({ do: what, peer }: Action): void {
    const session = this.#sessions.get(idOf(peer));
    if (what === 'dial') void this.#dial(peer);
    else if (what === 'heat') session?.promoteToHot();
    else session?.closeGracefully();
  }

  async #dial(peer: PeerAddress): Promise<void> {
    const connection = this.#connect(connect(peer), peer);
    try {
      const agreement = await initiateHandshake(connection, 'node', this.#offer);
      this.#begin(connection, agreement, peer, false);
      this.#governor.onConnected(peer, this.#shared.clock.monotonicMs());
      this.#govern();
    } catch (error) {
      connection.close(error as Error);
    }
  }

  async #accept(socket: Socket): Promise<void> {
    const { remoteAddress = '', remotePort = 0 } = socket;
    const peer = { host: unmapIpv4(remoteAddress), port: remotePort, inboundId: this.#nextInboundId++ };
    this.#accepted++;
    socket.once('close', () => this.#accepted--);
    // A peer may disconnect during the delay.
    socket.on('error', () => undefined);
    if (this.#accepted > this.#config.max_connections * BUSY_PART) await sleep(this.#shared.clock, BUSY_WAIT_MS);
    if (socket.destroyed || this.#isStopped) {
      socket.destroy();
      return;
    }
    const connection = this.#connect(socket, peer);
    try {
      const agreement = await respondToHandshake(connection, 'node', this.#offer);
      if (!agreement) return;
      if (agreement.initiatorOnly) connection.closeUnlessUsed(UNUSED_MS);
      this.#begin(connection, agreement, peer, true);
      if (!agreement.initiatorOnly) this.#governor.onInbound(peer, this.#shared.clock.monotonicMs());
      this.#govern();
    } catch (error) {
      connection.close(error as Error);
    }
  }

  #connect(socket: Socket, peer: PeerAddress): Connection {
    const { clock, metrics } = this.#shared;
    const moved = (direction: string, n: number): void => metrics.bytes.inc({ with: 'node', direction }, n);
    socket.setKeepAlive(true, TCP_KEEP_ALIVE_MS);
    const connection = new Connection(socket, clock, { moved });
    this.#connections.add(connection);
    void connection.closed.then((reason) => this.#ended(connection, peer, reason));
    return connection;
  }

  #begin(connection: Connection, agreement: NegotiatedVersion, peer: PeerAddress, isInbound: boolean): void {
    const knownPeers = (count: number): readonly PeerAddress[] =>
      this.#governor.advertised(Math.min(count, REQUESTED_PEERS), () => this.#shared.random.fraction());
    const session = new PeerSession({ peer, connection, agreement, isInbound, shared: this.#shared, knownPeers });
    this.#sessions.set(idOf(peer), session);
    this.#log.info({ peer: formatAddress(peer), isInbound, version: agreement.version }, 'peer connected');
  }

  #ended(connection: Connection, peer: PeerAddress, reason: Error): void {
    this.#connections.delete(connection);
    const wasThere = this.#sessions.delete(idOf(peer));
    const { code = 'INTERNAL_ERROR', data } = reason as { code?: string; data?: { rest_ms?: number } };
    this.#shared.metrics.ended.inc({ with: 'node', reason: code });
    const { clock, random } = this.#shared;
    this.#governor.onDisconnected(peer, clock.monotonicMs(), random.fraction(), data?.rest_ms);
    if (this.#isStopped) return;
    const level = FAULTS.has(code) ? 'warn' : wasThere ? 'info' : 'debug';
    this.#log[level]({ peer: formatAddress(peer), code, reason: reason.message }, 'peer connection closed');
  }

  async #resolve(): Promise<void> {
    const nowMs = this.#shared.clock.monotonicMs();
    if (nowMs - this.#resolvedMs < RESOLVE_MS) return;
    this.#resolvedMs = nowMs;
    const { local, public: roots } = await resolveRoots(this.#topology, this.#log);
    const others = (peers: readonly PeerAddress[]): PeerAddress[] => peers.filter((peer) => !this.#isSelf(peer));
    this.#governor.setLocal(
      local.map((group) => ({ ...group, peers: others(group.peers) })),
      nowMs,
    );
    this.#governor.learn(others(roots), nowMs);
    this.#govern();
  }

  async #askForPeers(): Promise<void> {
    const nowMs = this.#shared.clock.monotonicMs();
    if (!this.#config.peer_sharing || !this.#governor.needsMorePeers || nowMs - this.#requestedMs < ASK_MS) return;
    const sharing = [...this.#sessions.values()].filter((session) => session.sharesPeers);
    const session = sharing[Math.floor(this.#shared.random.fraction() * sharing.length)];
    if (!session) return;
    this.#requestedMs = nowMs;
    const shared = await session.requestPeers(REQUESTED_PEERS);
    const least = reachOf(session.peer.host) ?? 0;
    // An address with a narrower scope than its source would point to a different machine here.
    const usable = shared.filter((peer) => peer.port > 0 && (reachOf(peer.host) ?? -1) >= least && !this.#isSelf(peer));
    this.#governor.learn(usable, this.#shared.clock.monotonicMs());
    this.#govern();
  }

  /** Operators often give all their nodes the same peer list. */
  #isSelf({ host, port }: PeerAddress): boolean {
    if (port !== this.#port) return false;
    const own = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
    return reachOf(host) === 0 || own.some(({ address }) => address === host);
  }
}
