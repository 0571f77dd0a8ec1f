import type { ByteList } from '../../chain/encoding/byte-list.ts';
import { countMeshSlots } from '../core/connection-limit.ts';
import { GossipRouter } from './gossip/gossip-router.ts';
import '../../../../runtime/util/promise-with-resolvers.ts';
import type { Connection, PrivateKey, Stream, StreamHandlerOptions } from '@libp2p/interface';
import type { Logger } from 'pino';
import type { Registry } from 'prom-client';
import type { Peer } from '../../../../runtime/actor/actor.ts';
import type { Clock } from '../../../../runtime/clock.ts';
import { CodedError } from '../../../../runtime/errors.ts';
import type { Random } from '../../../../runtime/random.ts';
import type { Validator } from '../../chain/consensus/validators.ts';
import type { HashList } from '../../chain/encoding/hash-list.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { type Genesis, genesisValidators } from '../../chain/genesis/genesis.ts';
import type { Announcement } from '../../chain/sync/announcement.ts';
import { decodeSyncResponse, encodeSyncRequest } from '../../chain/sync/sync.ts';
import type { CheckpointerProtocol } from '../../checkpointer/protocol.ts';
import type { PersistenceProtocol } from '../../persistence/protocol.ts';
import type { SignerProtocol } from '../../signer/protocol.ts';
import type { P2pConfig } from '../config.ts';
import type { CompactProposals } from '../core/compact/compact-proposals.ts';
import { connectionLimit, observerLimit } from '../core/connection-limit.ts';
import type { Violation } from '../core/score.ts';
import { reconstructTree } from '../core/tree/reconstruct.ts';
import type { PeerInfo, PlannedTree } from '../protocol.ts';
import { ConnectionManager } from './connections/connection-manager.ts';
import { Dialer } from './connections/dialer.ts';
import { createConnectionGater } from './connections/gater.ts';
import { CONSENSUS_PROTOCOLS } from './connections/outbound-stream.ts';
import { Redialler } from './connections/redialler.ts';
import { RuleBook } from './connections/rule-book.ts';
import type { Session } from './connections/session.ts';
import { Sessions } from './connections/sessions.ts';
import { CertificateManager } from './consensus/certificate-manager.ts';
import type { ConsensusSender } from './consensus/mesh-sender.ts';
import type { ConsensusStreams, ConsensusStreamsEvents } from './consensus/streams.ts';
import type { TreeStreams } from './consensus/tree-streams.ts';
import { ValidatorTracker } from './consensus/validator-tracker.ts';
import { ConsensusRouter } from './consensus-router.ts';
import { Discovery } from './discovery/discovery.ts';
import { PEERS_PROTOCOL } from './discovery/peer-exchange.ts';
import { CheckpointGossip, checkpointTopic } from './gossip/checkpoint-gossip.ts';
import { Gossip } from './gossip/gossip.ts';
import { GossipStarter } from './gossip/gossip-starter.ts';
import { setDirectPeer } from './gossip/gossipsub-limits.ts';
import { gossipTopic, ibcGossipTopic } from './gossip/topics.ts';
import { type Host, startHost } from './libp2p-host.ts';
import { type P2pMetrics, p2pMetrics } from './metrics.ts';
import { PeerAdmin } from './peer-admin.ts';
import { SENTRY_PROTOCOL } from './sentries/sentry-link.ts';
import { Announcer, BLOCKS_PROTOCOL, TIPS_PROTOCOL } from './sync/announcer.ts';
import { SYNC_PROTOCOL, SyncClient } from './sync/client.ts';
import { RecentBlocks } from './sync/recent-blocks.ts';
import { SyncServer } from './sync/server.ts';
import { Subscriptions } from './sync/subscriptions.ts';
import { ViolationTracker } from './violations.ts';

/** Time that a refused connection stays open, so that the reason reaches the peer. */
const REFUSAL_LINGER_MS = 500;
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

export interface NetworkOptions {
  readonly config: P2pConfig;
  readonly genesis: Genesis;
  readonly key: PrivateKey;
  readonly signer: Peer<SignerProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly checkpointer: Peer<CheckpointerProtocol>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: Registry;
}

export interface NetworkEvents extends Pick<ConsensusStreamsEvents, 'connected' | 'wanted' | 'distant'> {
  consensusMessage(from: Uint8Array, message: Uint8Array): void;
  previewed(height: bigint, draft: Uint8Array): void;
  /** @param peerId the sender, if the listener must forward what it admits; null if they are already forwarded */
  transactions(transactions: ByteList, peerId: string, isForwarded: boolean): void;
  announcement(from: Uint8Array, announcement: Announcement): void;
  checkpointVote(id: number, peerId: string, vote: Uint8Array): void;
  /** False while utility cannot accept transactions. */
  transactionsWanted(): boolean;
}

/** Wires the p2p components together and routes each call to the responsible one. */
export class Network {
  readonly #options: NetworkOptions;
  readonly #events: NetworkEvents;
  /** True if the node is behind sentries. */
  readonly #isHidden: boolean;
  readonly #sessions: Sessions;
  readonly #metrics: P2pMetrics;
  readonly #ruleBook: RuleBook;
  readonly #offences: ViolationTracker;
  readonly #validators: ValidatorTracker;
  readonly #redialler: Redialler;
  #host!: Host;
  #certificates!: CertificateManager;
  #router!: ConsensusRouter;
  #connections!: ConnectionManager;
  #dialer!: Dialer;
  #discovery!: Discovery;
  #admin!: PeerAdmin;
  #gossip!: Gossip;
  #checkpoints!: CheckpointGossip;
  #gossipStarter!: GossipStarter;
  #syncClient!: SyncClient;
  #syncServer!: SyncServer;
  #recent!: RecentBlocks;
  #announcer!: Announcer;
  #subscriptions!: Subscriptions;

  private constructor(options: NetworkOptions, events: NetworkEvents) {
    this.#options = options;
    this.#events = events;
    const { config, persistence, clock, random, log, genesis } = options;
    this.#isHidden = config.sentries.length > 0;
    this.#sessions = new Sessions({
      privatePeers: config.private_peers,
      isValidator: (address) => this.#validators.has(address),
      isOwnSentry: (peerId) => this.#isOwnSentry(peerId),
    });
    this.#redialler = new Redialler(clock, () => this.#redial());
    this.#metrics = p2pMetrics(options.metrics, {
      peers: () => this.#sessions.size,
      connections: () => this.connections,
      followers: () => this.#announcer.followers,
      gossipPeers: () => this.gossipPeers,
      validators: () => this.provenValidators,
      routeProblems: () => this.#router.listProblems().length,
      carried: () => this.#sessions.carriedHere.size,
      batchBytes: () => this.#proposals.store.bytes,
      queued: () => this.#sessions.all.reduce((sum, { link }) => sum + (link?.queued ?? 0), 0),
    });
    this.#ruleBook = new RuleBook(options.config.rules_file, clock, log);
    this.#offences = new ViolationTracker(clock, log, this.#metrics, this.#ruleBook, (peer) =>
      this.#sessions.get(peer)?.abort('banned'),
    );
    this.#validators = new ValidatorTracker({
      persistence,
      genesis: genesisValidators(genesis),
      clock,
      random,
      log,
      changed: () => {
        this.#router.onValidatorSetChanged();
        // Peers that had no room for this node may have some now.
        this.#discovery.retryNow();
      },
    });
  }

  /** Listens, and accepts peers. @throws PORT_BUSY, LISTEN_FAILED */
  static async listen(options: NetworkOptions, events: NetworkEvents): Promise<Network> {
    const network = new Network(options, events);
    await network.#listen();
    return network;
  }

  /** Requests this node's certificate and the validator set, and starts dialling. */
  start(): void {
    // Listeners still hold the peer list of the previous instance of this actor.
    this.#consensus.emitConnected(true);
    this.#validators.start();
    this.#certificates.start();
    this.#admin.applyRules();
    if (this.#discovers) void this.#discovery.start();
    if (this.#isHidden && this.#options.config.peers.length > 0) {
      this.#options.log.warn('ignoring p2p.peers: a node with p2p.sentries dials only its sentries');
    }
  }

  async stop(): Promise<void> {
    this.#connections.stop();
    this.#validators.stop();
    this.#dialer.stop();
    this.#certificates.stop();
    this.#gossipStarter.stop();
    this.#gossip.stop();
    this.#checkpoints.stop();
    this.#subscriptions.follow(false, null);
    this.#router.stop();
    this.#redialler.stop();
    await this.#discovery.stop();
    await this.#host.stop();
  }

  get peerId(): string {
    return this.#host.peerId.toString();
  }

  get addresses(): string[] {
    return this.#host.getMultiaddrs().map(String);
  }

  /** Other validators with consensus streams in both directions, directly or through sentries. */
  get provenValidators(): number {
    return this.#consensus.reachable.length;
  }

  /** Open connections, duplicates included. */
  get connections(): number {
    return this.#host.getConnections().length;
  }

  /** Peers subscribed to transaction gossip. */
  get gossipPeers(): number {
    return this.#gossip.peers;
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
    this.#validators.committed(height, validators);
    this.#consensus.sender.offers.onCommitted(height);
  }

  /** Shows the other validators the block that this leader is about to execute. */
  preview(height: bigint, draft: Uint8Array): void {
    if (this.#isPublicValidator) this.#consensus.sender.compact.preview(height, draft);
  }

  /** Releases the batches of a committed block, and times gossip by the next one. */
  advanceGossip(blockHash: Uint8Array, timestampMs: bigint, hashes: HashList): void {
    this.#proposals.store.onCommitted(blockHash);
    this.#gossip.onCommitted(timestampMs, hashes);
  }

  /** Announces a committed block to the peers that follow this node. */
  announce(height: bigint, blockHash: Uint8Array): void {
    this.#recent.add(height, blockHash);
    this.#announcer.onCommitted();
  }

  /** Subscribes to the announcements of all peers and to the blocks of `source`, or unsubscribes. */
  followBlocks(isOn: boolean, source: Uint8Array | null): void {
    this.#subscriptions.follow(isOn, source);
  }

  seekPeers(): void {
    this.#discovery.seek();
  }

  /** Penalizes the peer with this address for serving provably false data. */
  accuse(address: Uint8Array, reason: string): void {
    this.#router.accuse(address, reason);
  }

  /** Counts a violation that another actor has found. */
  penalize(peerId: string, violation: Violation): void {
    this.#offences.count(peerId, violation);
  }

  gossip(transactions: ByteList, isRepeat = false): void {
    this.#gossip.send(transactions, isRepeat);
  }

  /** @throws PEER_UNREACHABLE, PEER_PROTOCOL, DEADLINE_EXCEEDED */
  async request(to: Uint8Array, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const connection = this.#connectionOf(to);
    if (connection === undefined) {
      const address = toHex(to);
      throw new CodedError('PEER_UNREACHABLE', `peer ${address} is not connected; try another peer`, { address });
    }
    return this.#syncClient.request(connection, request, timeoutMs);
  }

  get checkpoints(): CheckpointGossip {
    return this.#checkpoints;
  }

  /** Asks only peers that follow the votes, because an earlier release would ban it. @throws as `request` */
  async requestCheckpointVotes(height: bigint): Promise<{ peerId: string; votes: Uint8Array[] }> {
    const connections = this.#checkpoints.peers.flatMap((peerId) => this.#sessions.get(peerId)?.accepted ?? []);
    const connection = connections[Math.floor(this.#options.random.fraction() * connections.length)];
    if (connection === undefined) throw new CodedError('PEER_UNREACHABLE', 'no connected peer collects checkpoints');
    const request = encodeSyncRequest({ kind: 'checkpoint', height });
    const response = decodeSyncResponse(await this.#syncClient.request(connection, request, CHECKPOINT_TIMEOUT_MS));
    return { peerId: connection.remotePeer.toString(), votes: response.kind === 'checkpoint' ? response.votes : [] };
  }

  /** What the public API shows. A private peer is an empty entry. */
  peers(): { self: PeerInfo; peers: PeerInfo[]; problems: string[] } {
    const { address } = this.#certificates;
    const { addresses } = this;
    const multiaddr = addresses[0] ?? '';
    // A private peer may be listed by its validator address, which is not known before its hello.
    const mayBePrivate = this.#options.config.private_peers.length > 0;
    const connected = this.#sessions.all.map((session) =>
      session.isPrivate || session.isHidden || (mayBePrivate && session.credentials === undefined)
        ? { ...ANONYMOUS_PEER, connected: true }
        : session.info(),
    );
    const unreached = this.#dialer
      .listUnconnected()
      .map(({ address, peerId }) => ({ ...ANONYMOUS_PEER, ...(!mayBePrivate && { peerId, multiaddr: address }) }));
    return {
      self: { peerId: this.peerId, address, multiaddr, connected: true, direction: '', addresses },
      peers: [...connected, ...unreached],
      problems: this.#router.listProblems(),
    };
  }

  get admin(): PeerAdmin {
    return this.#admin;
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
    this.#validators.start();
  }

  get #consensus(): ConsensusStreams {
    return this.#router.streams;
  }

  get #proposals(): CompactProposals {
    return this.#consensus.sender.compact.proposals;
  }

  get #isPublicValidator(): boolean {
    return !this.#isHidden && this.#validators.isCurrent(this.#certificates.address);
  }

  get #discovers(): boolean {
    return this.#options.config.discover && !this.#isHidden;
  }

  /** The peer id of a sentry that is not pinned is known from the first dial on. */
  #isOwnSentry(peerId: string): boolean {
    return this.#isHidden && this.#dialer?.isConfigured(peerId);
  }

  #connectionOf(address: Uint8Array): Connection | undefined {
    return this.#sessions.ofAddress(address).find(({ accepted }) => accepted !== undefined)?.accepted;
  }

  #connectionLimit(): number {
    const { config } = this.#options;
    const mesh = countMeshSlots(this.#validators.current, (address) => this.#sessions.countHolders(address));
    return connectionLimit(config, mesh + config.private_peers.length);
  }

  #redial(): void {
    this.#dialer.dialEarly();
    this.#discovery.retryNow();
  }

  async #listen(): Promise<void> {
    const { config, genesis, key, log } = this.#options;
    const gate = createConnectionGater({
      banned: (peerId) => this.#offences.isBanned(peerId),
      // Any other peer would share the address of a hidden node.
      admitsInbound: (peerId) => !this.#isHidden || this.#isOwnSentry(peerId) || this.#sessions.isPrivate(peerId),
      arrived: () => this.#dialer?.onInbound(),
      upgradeFailed: (host) => this.#offences.count(host, 'upgrade_failed'),
      tooManyPending: (host) => this.#offences.count(host, 'too_many_pending'),
    });
    const topics = [gossipTopic, ibcGossipTopic, checkpointTopic].map((topic) => topic(genesis.networkId));
    this.#host = await startHost({ config, key, gate, topics });
    this.#makeConnections();
    this.#makeGossip();
    this.#makeSync();
    await this.#attach();
    log.info({ peerId: this.peerId, addresses: this.addresses }, 'p2p listening');
  }

  #makeConnections(): void {
    const { config, genesis, signer, clock, random, log } = this.#options;
    const shared = { sessions: this.#sessions, offences: this.#offences, metrics: this.#metrics, clock, random, log };
    this.#certificates = new CertificateManager({
      ...shared,
      signer,
      peerId: this.peerId,
      request: 'certify',
      ttlMs: config.certificate_ttl_ms,
      renewed: () => this.#consensus.presentCertificate(),
    });
    this.#dialer = new Dialer({
      ...shared,
      host: this.#host,
      connected: (peerId) => this.#sessions.get(peerId) !== undefined,
      // A hidden node learns the peer id of an unpinned sentry only by dialling it.
      listensAt: (address) => !this.#isHidden && this.#sessions.all.some((session) => session.listensAt(address)),
      banned: (peerId) => this.#offences.isBanned(peerId),
    });
    this.#router = new ConsensusRouter(
      {
        ...shared,
        validators: this.#validators,
        certificates: this.#certificates,
        genesis,
        treeMode: config.tree,
        maxObservers: observerLimit(config),
        isHidden: this.#isHidden,
        peerId: this.peerId,
        signer,
        ttlMs: config.certificate_ttl_ms,
        isOwnSentry: (peerId) => this.#isOwnSentry(peerId),
        flushGossip: () => this.#gossip.flush(),
        deliverPreview: (height, draft) => {
          if (this.#isPublicValidator) this.#events.previewed(height, draft);
        },
        listSentries: () => this.#dialer.listPeers(),
      },
      {
        message: (from, message) => this.#events.consensusMessage(from, message),
        connected: (validators, addresses) => {
          this.#redialler.onPeersChanged(validators, addresses.length);
          this.#discovery.wake();
          this.#events.connected(validators, addresses);
          this.#subscriptions.onPeersChanged(addresses);
        },
        carrying: () => this.#redialler.redialNow(),
        wanted: (addresses) => this.#events.wanted(addresses),
        distant: (addresses) => this.#events.distant(addresses),
        certified: (session, connection) => {
          if (!this.#admin.enforceBan(session)) this.#discovery.onCertified(session, connection);
        },
        onAuthenticated: (session, connection) => {
          this.#dialer.onAccepted(session.peerId);
          this.#discovery.onAccepted(session, connection);
          this.#gossipStarter.start(session, connection);
        },
        refused: ({ peerId }, connection, reason) => {
          this.#dialer.onRefused(peerId);
          this.#discovery.onRefused(peerId);
          clock.after(REFUSAL_LINGER_MS, () => connection.abort(new Error(reason)));
        },
      },
    );
    this.#discovery = new Discovery({
      ...shared,
      host: this.#host,
      validators: this.#validators,
      certificates: this.#certificates,
      networkId: genesis.networkId,
      persistent: () => this.#dialer.listPeers().map(({ address }) => address),
      file: config.peers_file,
    });
    this.#admin = new PeerAdmin({
      ...shared,
      host: this.#host,
      dialer: this.#dialer,
      discovery: this.#discovery,
      ruleBook: this.#ruleBook,
      validators: this.#validators,
      certificates: this.#certificates,
      configured: this.#isHidden ? config.sentries : config.peers,
      isHidden: this.#isHidden,
    });
    this.#connections = new ConnectionManager(
      { ...shared, host: this.#host, maxConnections: () => this.#connectionLimit() },
      {
        isExpected: (peerId) => this.#dialer.isConfigured(peerId) || this.#discovery.isValidator(peerId),
        connected: (session, connection) => this.#consensus.open(session, connection),
        disconnected: (session) => {
          this.#router.onDisconnected(session);
          setDirectPeer(this.#host.services.pubsub, session.peerId, false);
          this.#dialer.onDisconnected(session.peerId);
          this.#discovery.onDisconnected(session.peerId);
        },
      },
    );
  }

  #makeGossip(): void {
    const { genesis, clock, log } = this.#options;
    const metrics = this.#metrics;
    const routes = new GossipRouter({
      sessions: this.#sessions,
      validators: this.#validators,
      certificates: this.#certificates,
      random: this.#options.random,
      isHidden: this.#isHidden,
      blockSource: () => this.#subscriptions.source,
    });
    this.#gossip = new Gossip(
      this.#host,
      { networkId: genesis.networkId, blockIntervalMs: genesis.blockInterval_ms, clock, metrics, routes },
      {
        batch: (peerId, batch) => {
          // No other node gets compact proposals.
          if (this.#isPublicValidator || this.#sessions.carriedHere.size > 0) this.#proposals.onBatch(peerId, batch);
        },
        isNearLeaders: () => this.#isPublicValidator && !this.#sessions.all.some(({ isDistant }) => isDistant),
        ready: () => this.#events.transactionsWanted(),
        transactions: (...batch) => this.#events.transactions(...batch),
        isSelfValidator: () => this.#validators.isCurrent(this.#certificates.address),
        admitsOther: (peerId) => this.#checkpoints.admits(peerId),
        isValidator: (peerId) => this.#sessions.get(peerId)?.isValidator ?? false,
        offence: (peerId, what, error) => this.#offences.count(peerId, what, error),
        areConnected: (peerId, other) => this.#consensus.areConnected(peerId, other),
      },
    );
    this.#checkpoints = new CheckpointGossip(this.#host, {
      topic: checkpointTopic(genesis.networkId),
      clock,
      metrics,
      vote: (...vote) => this.#events.checkpointVote(...vote),
      offence: (peerId, what) => this.#offences.count(peerId, what),
    });
    this.#gossipStarter = new GossipStarter({ host: this.#host, gossip: this.#gossip, metrics, clock, log });
  }

  #makeSync(): void {
    const { persistence, checkpointer, genesis, clock, random, log } = this.#options;
    const metrics = this.#metrics;
    const offence = (peerId: string, what: Violation, error?: unknown): void =>
      this.#offences.count(peerId, what, error);
    this.#syncClient = new SyncClient({
      clock,
      metrics,
      offence: (peerId, error) => offence(peerId, 'sync_answer', error),
    });
    this.#recent = new RecentBlocks(persistence, log);
    const shared = { recent: this.#recent, clock, metrics, offence };
    this.#syncServer = new SyncServer({ ...shared, persistence, checkpointer, log });
    this.#announcer = new Announcer(shared);
    this.#subscriptions = new Subscriptions({
      ...shared,
      random,
      maxBlockBytes: genesis.maxBlockBytes,
      connectionOf: (address) => this.#connectionOf(address),
      announced: (from, announcement) => this.#events.announcement(from, announcement),
    });
  }

  async #attach(): Promise<void> {
    const host = this.#host;
    this.#connections.start();
    await host.handle(CONSENSUS_PROTOCOLS, (stream, connection) => this.#consensus.accept(stream, connection), {
      maxInboundStreams: MAX_CONSENSUS_STREAMS,
      maxOutboundStreams: MAX_CONSENSUS_STREAMS,
    });
    await this.#serveAdmitted(
      SYNC_PROTOCOL,
      (stream, { peerId, isValidator }) => this.#syncServer.serve(stream, peerId, isValidator),
      { maxInboundStreams: MAX_SYNC_STREAMS, maxOutboundStreams: MAX_SYNC_STREAMS },
    );
    await this.#serveAdmitted([TIPS_PROTOCOL, BLOCKS_PROTOCOL], (stream, { peerId }) =>
      this.#announcer.accept(stream, peerId),
    );
    this.#gossip.start();
    if (!this.#isHidden) {
      await this.#serveAdmitted(SENTRY_PROTOCOL, (stream, session) => this.#onSentryStream(stream, session), {
        maxInboundStreams: MAX_SENTRY_STREAMS,
      });
    }
    if (!this.#discovers) return;
    await this.#serveAdmitted(PEERS_PROTOCOL, (stream, _, connection) => this.#discovery.serve(stream, connection), {
      maxInboundStreams: 1,
    });
  }

  #onSentryStream(stream: Stream, session: Session): void {
    session.isHidden = true;
    setDirectPeer(this.#host.services.pubsub, session.peerId, session.isPrivate);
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
      const session = this.#sessions.get(peerId);
      if (session?.admitted) {
        serve(stream, session, connection);
        return;
      }
      this.#offences.count(peerId, 'sync_before_handshake');
      stream.abort(new Error('no handshake'));
    };
    return this.#host.handle(protocols, handle, limits);
  }
}
