import type { Connection, Stream, StreamHandlerOptions } from '@libp2p/interface';
import type { Registry } from 'prom-client';
import type { HealthCause } from '#api/health-reason.ts';
import type { Validator } from '#chain/consensus/validators.ts';
import type { ByteList } from '#chain/encoding/byte-list.ts';
import type { HashList } from '#chain/encoding/hash-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeSyncResponse, encodeSyncRequest } from '#chain/sync/sync.ts';
import { CodedError } from '#runtime/errors.ts';
import { watchClockSteps } from '#runtime/util/wall-clock.ts';
import type { CompactProposals } from '../core/compact/compact-proposals.ts';
import type { Violation } from '../core/score.ts';
import { reconstructTree } from '../core/tree/reconstruct.ts';
import type { PeerInfo, PlannedTree } from '../protocol.ts';
import type { ConnectionManager } from './connections/connection-manager.ts';
import { CONSENSUS_PROTOCOL } from './connections/outbound-stream.ts';
import type { Session } from './connections/session.ts';
import type { ConsensusSender } from './consensus/mesh-sender.ts';
import type { ConsensusStreams } from './consensus/streams.ts';
import type { TreeStreams } from './consensus/tree-streams.ts';
import type { ConsensusRouter } from './consensus-router.ts';
import { PEERS_PROTOCOL } from './discovery/peer-exchange.ts';
import type { CheckpointGossip } from './gossip/checkpoint-gossip.ts';
import { setDirectPeer } from './gossip/gossipsub-limits.ts';
import { stateMetrics } from './metrics.ts';
import type { PeerAdmin } from './peer-admin.ts';
import { SENTRY_PROTOCOL } from './sentries/sentry-link.ts';
import { BLOCKS_PROTOCOL, TIPS_PROTOCOL } from './sync/announcer.ts';
import { SYNC_PROTOCOL } from './sync/client.ts';
import { type Base, startBase } from './wiring/base.ts';
import { buildDialling, type Dialling } from './wiring/dialling.ts';
import { buildGossip, type Gossiping } from './wiring/gossip.ts';
import { buildConnections, buildRouter } from './wiring/mesh.ts';
import type { NetworkEvents, NetworkOptions } from './wiring/options.ts';
import { buildSync, type Sync } from './wiring/sync.ts';

const MAX_CONSENSUS_STREAMS = 4;
/** A link and its replacement. */
const MAX_SENTRY_STREAMS = 2;
const MAX_SYNC_STREAMS = 16;
/** The votes of one checkpoint are at most 256 KB. */
const CHECKPOINT_TIMEOUT_MS = 2_000;

const ANONYMOUS_PEER: PeerInfo = {
  peerId: '',
  address: '',
  multiaddr: '',
  connected: false,
  direction: '',
  addresses: [],
};

/** Builds the p2p components, each from those before it, and routes each call to the responsible one. */
export class Network {
  readonly #base: Base;
  readonly #dialling: Dialling;
  readonly #sync: Sync;
  readonly #router: ConsensusRouter;
  readonly #connections: ConnectionManager;
  readonly #gossip: Gossiping;
  #stopClockWatch = (): void => undefined;

  private constructor(base: Base, registry: Registry, events: NetworkEvents) {
    this.#base = base;
    this.#dialling = buildDialling(base);
    this.#sync = buildSync(base, events);
    this.#router = buildRouter(base, this.#dialling, this.#sync, events);
    this.#connections = buildConnections(base, this.#dialling, this.#router);
    this.#gossip = buildGossip(base, this.#router, this.#sync, events);
    stateMetrics(registry, {
      peers: () => this.#base.sessions.size,
      connections: () => this.connections,
      followers: () => this.#sync.announcer.followers,
      gossipPeers: () => this.gossipPeers,
      validators: () => this.provenValidators,
      routeProblems: () => this.#router.listProblems().length,
      carried: () => this.#base.sessions.carriedHere.size,
      batchBytes: () => this.#proposals.store.bytes,
      queued: () => this.#base.sessions.all.reduce((sum, { link }) => sum + (link?.queued ?? 0), 0),
    });
  }

  /** Listens, and accepts peers. @throws PORT_BUSY, LISTEN_FAILED */
  static async listen(options: NetworkOptions, events: NetworkEvents): Promise<Network> {
    const network = new Network(await startBase(options), options.metrics, events);
    await network.#attach();
    options.log.info({ peerId: network.peerId, addresses: network.addresses }, 'p2p listening');
    return network;
  }

  /** Requests this node's certificate and the validator set, and starts dialling. */
  start(): void {
    // Listeners still hold the peer list of the previous instance of this actor.
    this.#consensus.emitConnected(true);
    this.#base.validators.start();
    this.#base.certificates.start();
    this.#dialling.admin.applyRules();
    this.#stopClockWatch = watchClockSteps(this.#base.clock, (step_ms) => {
      this.#base.log.info({ step_ms }, "this machine's clock was stepped");
      // Under a wrong clock, one side refuses the other's certificate, and both back off for up to minutes.
      this.#dialling.redialler.redialNow();
    });
    if (this.#base.discovers) void this.#dialling.discovery.start();
    if (this.#base.isHidden && this.#base.config.peers.length > 0) {
      this.#base.log.warn('ignoring p2p.peers: a node with p2p.sentries dials only its sentries');
    }
  }

  async stop(): Promise<void> {
    this.#stopClockWatch();
    this.#connections.stop();
    this.#base.validators.stop();
    this.#dialling.dialer.stop();
    this.#base.certificates.stop();
    this.#gossip.starter.stop();
    this.#gossip.transactions.stop();
    this.#gossip.checkpoints.stop();
    this.#sync.subscriptions.follow(false, null);
    this.#router.stop();
    this.#dialling.redialler.stop();
    await this.#dialling.discovery.stop();
    await this.#base.host.stop();
  }

  get peerId(): string {
    return this.#base.host.peerId.toString();
  }

  get addresses(): string[] {
    return this.#base.host.getMultiaddrs().map(String);
  }

  /** Other validators with consensus streams in both directions, directly or through sentries. */
  get provenValidators(): number {
    return this.#consensus.reachable.length;
  }

  /** Open connections, duplicates included. */
  get connections(): number {
    return this.#base.host.getConnections().length;
  }

  /** Peers subscribed to transaction gossip. */
  get gossipPeers(): number {
    return this.#gossip.transactions.peers;
  }

  /** Where this node's own consensus messages go. */
  get sender(): ConsensusSender {
    return this.#router.sender;
  }

  get tree(): TreeStreams {
    return this.#consensus.sender.tree;
  }

  /** Reports a committed block. @param validators the new validator set, or null if it is unchanged */
  committed(height: bigint, validators: readonly Validator[] | null): void {
    this.#base.validators.committed(height, validators);
    this.#consensus.sender.offers.onCommitted(height);
  }

  /** Shows the other validators the block that this leader is about to execute. */
  preview(height: bigint, draft: Uint8Array): void {
    if (this.#base.isPublicValidator()) this.#consensus.sender.compact.preview(height, draft);
  }

  /** Releases the batches of a committed block, and times gossip by the next one. */
  advanceGossip(blockHash: Uint8Array, timestampMs: bigint, hashes: HashList): void {
    this.#proposals.store.onCommitted(blockHash);
    this.#gossip.transactions.onCommitted(timestampMs, hashes);
  }

  /** Announces a committed block to the peers that follow this node. */
  announce(height: bigint, blockHash: Uint8Array): void {
    this.#sync.recent.add(height, blockHash);
    this.#sync.announcer.onCommitted();
  }

  /** Subscribes to the announcements of all peers and to the blocks of `source`, or unsubscribes. */
  followBlocks(isOn: boolean, source: Uint8Array | null): void {
    this.#sync.subscriptions.follow(isOn, source);
    this.#router.streams.setFollowing(isOn);
  }

  seekPeers(): void {
    this.#dialling.discovery.seek();
  }

  /** Penalizes the peer with this address for serving provably false data. */
  accuse(address: Uint8Array, reason: string): void {
    this.#router.accuse(address, reason);
  }

  /** Counts a violation that another actor has found. */
  penalize(peerId: string, violation: Violation): void {
    this.#base.offences.count(peerId, violation);
  }

  gossip(transactions: ByteList, isRepeat = false): void {
    this.#gossip.transactions.send(transactions, isRepeat);
  }

  /** @throws PEER_UNREACHABLE, PEER_PROTOCOL, DEADLINE_EXCEEDED */
  async request(to: Uint8Array, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const connection = this.#sync.connectionOf(to);
    if (connection === undefined) {
      const address = toHex(to);
      throw new CodedError('PEER_UNREACHABLE', `peer ${address} is not connected; try another peer`, { address });
    }
    return this.#sync.client.request(connection, request, timeoutMs);
  }

  get checkpoints(): CheckpointGossip {
    return this.#gossip.checkpoints;
  }

  /** Asks a random peer that follows the votes. @throws as `request` */
  async requestCheckpointVotes(height: bigint): Promise<{ peerId: string; votes: Uint8Array[] }> {
    const connections = this.#gossip.checkpoints.peers.flatMap(
      (peerId) => this.#base.sessions.get(peerId)?.accepted ?? [],
    );
    const connection = connections[Math.floor(this.#base.random.fraction() * connections.length)];
    if (connection === undefined) throw new CodedError('PEER_UNREACHABLE', 'no connected peer collects checkpoints');
    const request = encodeSyncRequest({ kind: 'checkpoint', height });
    const response = decodeSyncResponse(await this.#sync.client.request(connection, request, CHECKPOINT_TIMEOUT_MS));
    return { peerId: connection.remotePeer.toString(), votes: response.kind === 'checkpoint' ? response.votes : [] };
  }

  /** What the public API shows. A private peer is an empty entry. */
  peers(): { self: PeerInfo; peers: PeerInfo[]; problems: HealthCause[]; otherNetworks: string[] } {
    const { address } = this.#base.certificates;
    const { addresses } = this;
    const multiaddr = addresses[0] ?? '';
    // A private peer may be listed by its validator address, which is not known before its hello.
    const mayBePrivate = this.#base.config.private_peers.length > 0;
    const connected = this.#base.sessions.all.map((session) =>
      session.isPrivate || session.isHidden || (mayBePrivate && session.credentials === undefined)
        ? { ...ANONYMOUS_PEER, connected: true }
        : session.info(),
    );
    const unreached = this.#dialling.dialer
      .listUnconnected()
      .map(({ address, peerId }) => ({ ...ANONYMOUS_PEER, ...(!mayBePrivate && { peerId, multiaddr: address }) }));
    return {
      self: { peerId: this.peerId, address, multiaddr, connected: true, direction: '', addresses },
      peers: [...connected, ...unreached],
      problems: this.#router.listProblems(),
      otherNetworks: this.#dialling.dialer.listPeerIds().flatMap((id) => this.#base.offences.otherNetworkOf(id) ?? []),
    };
  }

  get admin(): PeerAdmin {
    return this.#dialling.admin;
  }

  /** The tree of a recent broadcast, or null if it is no longer recorded. */
  plannedTree(id: string): PlannedTree | null {
    const { self, broadcasts } = this.tree.report();
    const record = broadcasts.findLast((one) => one.id === id);
    return record === undefined ? null : reconstructTree(record, self, this.tree.listMembers());
  }

  /** Another actor restarted. It needs the peer list again, and this one may have missed commits. */
  rebound(): void {
    this.#consensus.emitConnected(true);
    this.#base.validators.start();
  }

  get #consensus(): ConsensusStreams {
    return this.#router.streams;
  }

  get #proposals(): CompactProposals {
    return this.#consensus.sender.compact.proposals;
  }

  async #attach(): Promise<void> {
    const { host } = this.#base;
    this.#connections.start();
    await host.handle(CONSENSUS_PROTOCOL, (stream, connection) => this.#consensus.accept(stream, connection), {
      maxInboundStreams: MAX_CONSENSUS_STREAMS,
      maxOutboundStreams: MAX_CONSENSUS_STREAMS,
    });
    await this.#serveAdmitted(
      SYNC_PROTOCOL,
      (stream, { peerId, isValidator }) => this.#sync.server.serve(stream, peerId, isValidator),
      { maxInboundStreams: MAX_SYNC_STREAMS, maxOutboundStreams: MAX_SYNC_STREAMS },
    );
    await this.#serveAdmitted([TIPS_PROTOCOL, BLOCKS_PROTOCOL], (stream, { peerId }) =>
      this.#sync.announcer.accept(stream, peerId),
    );
    this.#gossip.transactions.start();
    if (!this.#base.isHidden) {
      await this.#serveAdmitted(SENTRY_PROTOCOL, (stream, session) => this.#onSentryStream(stream, session), {
        maxInboundStreams: MAX_SENTRY_STREAMS,
      });
    }
    if (!this.#base.discovers) return;
    await this.#serveAdmitted(
      PEERS_PROTOCOL,
      (stream, _, connection) => this.#dialling.discovery.serve(stream, connection),
      {
        maxInboundStreams: 1,
      },
    );
  }

  #onSentryStream(stream: Stream, session: Session): void {
    session.isHidden = true;
    setDirectPeer(this.#base.host.services.pubsub, session.peerId, session.isPrivate);
    this.#router.acceptSentryLink(stream, session);
  }

  /** Serves a protocol to admitted peers, and resets the streams of any other peer. */
  #serveAdmitted(
    protocols: string | string[],
    serve: (stream: Stream, session: Session, connection: Connection) => void,
    limits?: StreamHandlerOptions,
  ): Promise<void> {
    const handle = (stream: Stream, connection: Connection): void => {
      const peerId = connection.remotePeer.toString();
      const session = this.#base.sessions.get(peerId);
      if (session?.admitted) {
        serve(stream, session, connection);
        return;
      }
      this.#base.offences.count(peerId, 'sync_before_handshake');
      stream.abort(new Error('no handshake'));
    };
    return this.#base.host.handle(protocols, handle, limits);
  }
}
