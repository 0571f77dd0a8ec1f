import '../../../../../runtime/libp2p/promise-with-resolvers.ts';
import type { Connection, Stream } from '@libp2p/interface';
import type { Logger } from 'pino';
import type { Clock } from '../../../../../runtime/clock.ts';
import type { Random } from '../../../../../runtime/random.ts';
import { RateLimiter } from '../../../../../runtime/rate-limiter.ts';
import { MAX_QC_BYTES } from '../../../chain/consensus/consensus.ts';
import { equalBytes, fromHex } from '../../../chain/encoding/hex.ts';
import { MAX_TIMEOUT_CERTIFICATE_BYTES } from '../../../chain/encoding/sizes.ts';
import type { Genesis } from '../../../chain/genesis/genesis.ts';
import { encodeHello, type HelloResult, P2P_VERSION, type Verdict, validateHello } from '../../core/handshake.ts';
import type { Violation } from '../../core/score.ts';
import { isLarge } from '../../core/send-queue.ts';
import type { TreeFrame } from '../../core/tree/frames.ts';
import type { TreeMode } from '../../protocol.ts';
import type { Session } from '../connections/session.ts';
import type { Sessions } from '../connections/sessions.ts';
import type { P2pMetrics } from '../metrics.ts';
import type { ViolationTracker } from '../violations.ts';
import type { CertificateManager } from './certificate-manager.ts';
import { Forwarding } from './forwarding.ts';
import { InboundStream } from './inbound-stream.ts';
import { OutboundStream } from './outbound-stream.ts';
import { TreeStreams } from './tree-streams.ts';
import type { ValidatorTracker } from './validator-tracker.ts';

/** Addresses in a `connected` event: the maximum size of the validator set. */
const MAX_ADDRESSES = 1_000;
/** Maximum number of peers with rate limiter state. */
const MAX_REMEMBERED = 1_024;
/** Consensus messages queued per peer: several rounds of a large network. */
const MAX_QUEUED_MESSAGES = 4_096;
/** Blocks queued per peer: a proposal and the next one. All queues share the same buffers. */
const QUEUED_BLOCKS = 2;
/** The largest message is a block plus this: a QC, a timeout certificate and the surrounding fields. */
const MESSAGE_OVERHEAD_BYTES = MAX_QC_BYTES + MAX_TIMEOUT_CERTIFICATE_BYTES + 4_096;
/** A validator sends a few messages per round and resends them twice a second. */
const MESSAGE_RATE = { perSecond: 2_000, burst: 10_000 };
/**
 * A forwarding peer gets one extra rate allowance per this many unconnected validators: about 128 messages a second for
 * each. Every message costs a signature check.
 */
const AUTHORS_PER_SHARE = 16;
/** Hellos per peer: one per stream and one per renewal. Each costs a signature check. */
const HELLO_RATE = { perSecond: 2, burst: 20 };
/** Peers per validator key: a node, its replacement, and their stale connections. `max_observers` does not cover validators. */
const MAX_PEERS_OF_ADDRESS = 4;

export interface ConsensusStreamsOptions {
  readonly sessions: Sessions;
  readonly validators: ValidatorTracker;
  readonly certificates: CertificateManager;
  readonly offences: ViolationTracker;
  readonly metrics: P2pMetrics;
  readonly genesis: Genesis;
  readonly maxObservers: number;
  readonly treeMode: TreeMode;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export interface ConsensusStreamsEvents {
  message(from: Uint8Array, message: Uint8Array): void;
  /** @param addresses of all peers with a proven address, 20 bytes each */
  connected(validators: number, addresses: Uint8Array[]): void;
  /** Validators whose messages peers want forwarded. */
  wanted(addresses: Uint8Array[]): void;
  /** This node has accepted a certificate of the peer. */
  certified(session: Session, connection: Connection): void;
  /** The peer has accepted this node. */
  welcomed(session: Session, connection: Connection): void;
  /** One side refused the other. */
  refused(session: Session, connection: Connection, reason: string): void;
}

/** Manages the consensus streams of all peers: authentication, receiving and sending. */
export class ConsensusStreams {
  readonly tree: TreeStreams;
  readonly #options: ConsensusStreamsOptions;
  readonly #events: ConsensusStreamsEvents;
  readonly #maxMessageBytes: number;
  readonly #messageRates = new RateLimiter(MESSAGE_RATE, MAX_REMEMBERED);
  readonly #helloRates = new RateLimiter(HELLO_RATE, MAX_REMEMBERED);
  /** The last message with a block. */
  #lastBlock: Uint8Array | null = null;
  readonly #relays: Forwarding;
  /** The last `connected` event, initially no peers. */
  #connectedSaid = '0 ';
  #stopped = false;

  constructor(options: ConsensusStreamsOptions, events: ConsensusStreamsEvents) {
    this.#options = options;
    this.#events = events;
    this.#maxMessageBytes = options.genesis.maxBlockBytes + MESSAGE_OVERHEAD_BYTES;
    this.#relays = new Forwarding({ ...options, wanted: (addresses) => events.wanted(addresses) });
    this.tree = new TreeStreams(options, {
      message: (from, message) => events.message(from, message),
      sendDirectly: (sessions, message) => this.#send(sessions, message),
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#relays.stop();
    this.tree.stop();
    for (const { link } of this.#options.sessions.all) link?.close();
  }

  /** Other validators with consensus streams in both directions. */
  get provenValidators(): number {
    return this.#provenAddresses().filter((address) => this.#options.validators.isCurrent(address)).length;
  }

  broadcast(message: Uint8Array): void {
    if (!this.tree.broadcast(message)) this.#send(this.#options.sessions.all, message);
  }

  /** Broadcasts directly. Peers that support it get the certificate's hash instead of the certificate. */
  broadcastByReference(message: Uint8Array, certificate: Uint8Array | null): void {
    const { all } = this.#options.sessions;
    const rest = certificate ? this.tree.sendByReference(all, message, certificate) : all;
    if (rest.length === all.length || rest.some(({ proven }) => proven)) this.#send(rest, message);
  }

  /** Messages for unconnected validators are forwarded by other peers. */
  send(to: readonly Uint8Array[], message: Uint8Array): void {
    const ways = new Set<Session>();
    for (const address of to) {
      const near = this.#options.sessions.ofAddress(address).filter(({ proven }) => proven);
      const peers = near.length > 0 ? near : this.#relays.findForwarders(address, message);
      for (const session of peers) ways.add(session);
    }
    const rest = this.tree.repeat([...ways], message);
    if (rest.length > 0 || ways.size === 0) this.#send(rest, message);
  }

  /** Forwards a message to the peers that are not connected to its author. */
  relay(author: Uint8Array, from: Uint8Array, message: Uint8Array): void {
    const peers = this.#relays.findSubscribers(author, from);
    if (peers.length === 0) return;
    this.#options.metrics.relayed.inc(peers.length);
    this.#send(peers, message);
  }

  /** Opens the outbound stream on the connection that is kept. */
  open(session: Session, connection: Connection): void {
    session.link?.close();
    session.link = this.#link(session, connection);
    session.link.present();
  }

  /** The peer disconnected. */
  close(session: Session): void {
    session.link?.close();
    this.tree.onDisconnected(session);
    this.emitConnected();
  }

  /** Sends this node's renewed certificate to all peers. */
  presentCertificate(): void {
    for (const { link } of this.#options.sessions.all) link?.present();
  }

  /** Handles an inbound stream. */
  accept(stream: Stream, connection: Connection): void {
    const peerId = connection.remotePeer.toString();
    const { clock, sessions, offences } = this.#options;
    const session = sessions.get(peerId);
    if (session === undefined) {
      stream.abort(new Error('not connected'));
      return;
    }
    const inbound: InboundStream = new InboundStream(stream, this.#maxMessageBytes, clock, {
      judge: (hello) => this.#judge(hello, session),
      accepted: (address) => this.#onAccepted(session, connection, inbound, address),
      refused: (code, reason, offence) => this.#onRefused(session, connection, { code, reason, offence }),
      messages: (messages, bytes) => this.#onMessages(session, messages, bytes),
      treeFrame: (frame, bytes) => this.#onTreeFrame(session, frame, bytes),
      wants: (addresses) => this.#relays.onForwardRequest(session, addresses),
      offence: (offence, error) => offences.count(peerId, offence, error),
      closed: () => {
        if (session.inbound !== inbound) return;
        session.inbound = undefined;
        sessions.setAddress(session, undefined);
        session.isValidator = false;
        session.wants = new Set();
        this.emitConnected();
      },
    });
  }

  /** Reclassifies all peers after a validator set change, so none has to reconnect. */
  onValidatorSetChanged(): void {
    const { sessions, validators } = this.#options;
    for (const session of sessions.all) {
      session.isValidator = session.address !== undefined && validators.has(session.address);
    }
    this.emitConnected();
  }

  /** @param again emit even if nothing changed, for a new listener */
  emitConnected(again = false): void {
    if (this.#stopped) return;
    this.#relays.changed();
    if (again) this.#relays.emitWanted(true);
    const addresses = this.#provenAddresses().sort();
    const validators = this.provenValidators;
    const said = `${validators} ${addresses.join()}`;
    if (said === this.#connectedSaid && !again) return;
    this.#connectedSaid = said;
    this.#options.log.info({ validators, others: addresses.length - validators }, 'authenticated peers changed');
    // Validators come first, in case the list is truncated.
    const { validators: watch } = this.#options;
    addresses.sort((a, b) => Number(watch.isCurrent(b)) - Number(watch.isCurrent(a)));
    this.#events.connected(validators, addresses.slice(0, MAX_ADDRESSES).map(fromHex));
  }

  #link(session: Session, connection: Connection): OutboundStream {
    const { clock, random, genesis, certificates, metrics, offences } = this.#options;
    const limits = { maxMessages: MAX_QUEUED_MESSAGES, maxBytes: QUEUED_BLOCKS * this.#maxMessageBytes };
    return new OutboundStream(connection, limits, clock, random, {
      hello: () => {
        const certificate = certificates.current;
        return certificate && encodeHello({ version: P2P_VERSION, networkId: genesis.networkId, certificate });
      },
      accepted: () => {
        metrics.handshakes.inc({ direction: 'out', outcome: 'accepted' });
        this.#events.welcomed(session, connection);
        this.#relays.sendForwardRequest(session);
        this.tree.onConnected(session);
        this.emitConnected();
      },
      refused: (verdict) => this.#onRefusedByPeer(session, connection, verdict),
      lost: () => this.emitConnected(),
      sent: (bytes, messages) => metrics.moved('consensus', 'out', bytes, messages),
      dropped: (messages) => metrics.dropped.inc({ what: 'consensus_out' }, messages),
      offence: (offence, error) => offences.count(session.peerId, offence, error),
    });
  }

  #onRefusedByPeer(session: Session, connection: Connection, { code, reason }: Verdict): void {
    const { metrics, offences } = this.#options;
    metrics.handshakes.inc({ direction: 'out', outcome: 'refused' });
    offences.logRefusal('handshake refused by peer', { peerId: session.peerId, code, reason });
    session.link?.close();
    this.#events.refused(session, connection, 'refused by the peer');
  }

  #judge(hello: Uint8Array, session: Session): HelloResult {
    const { clock, genesis, maxObservers, sessions, validators } = this.#options;
    const nowMs = clock.now();
    const { peerId } = session;
    if (!this.#helloRates.take(peerId, 1, nowMs)) {
      const reason = 'too many handshakes in a short time';
      return { accepted: false, offence: 'too_many_streams', code: 'PEER_UNREACHABLE', reason };
    }
    const others = sessions.all.filter((one) => one !== session);
    // A peer that closes its consensus stream stays admitted, and so keeps counting.
    const observers = others.filter(({ admitted, isValidator }) => admitted && !isValidator).length;
    const roomForObserver = observers < maxObservers;
    const isValidator = (address: string) => validators.has(address);
    const roomFor = (address: string) => others.filter((one) => one.address === address).length < MAX_PEERS_OF_ADDRESS;
    const judge = { networkId: genesis.networkId, peerId, nowMs, isValidator, roomFor, roomForObserver };
    const judgement = validateHello(hello, judge);
    if (judgement.accepted) session.certificate = Uint8Array.from(judgement.certificate);
    return judgement;
  }

  #onAccepted(session: Session, connection: Connection, inbound: InboundStream, address: string): void {
    const { metrics, sessions, validators } = this.#options;
    metrics.handshakes.inc({ direction: 'in', outcome: 'accepted' });
    const former = session.inbound;
    session.inbound = inbound;
    sessions.setAddress(session, address);
    session.isValidator = validators.has(address);
    session.admit(connection);
    if (former !== inbound) {
      session.wants = new Set();
      former?.abort('replaced by a newer stream');
    }
    this.#events.certified(session, connection);
    this.emitConnected();
  }

  #onRefused(
    session: Session,
    connection: Connection,
    { code, reason, offence }: { code: string; reason: string; offence: Violation },
  ): void {
    const { peerId } = session;
    const { metrics, offences } = this.#options;
    metrics.handshakes.inc({ direction: 'in', outcome: 'refused' });
    offences.logRefusal("refused a peer's handshake", { peerId, code, reason });
    this.#events.refused(session, connection, code);
    offences.count(peerId, offence);
  }

  #onMessages(session: Session, messages: readonly Uint8Array[], bytes: number): void {
    const { peerId, address, addressBytes, isValidator } = session;
    if (address === undefined) return;
    const { metrics, offences, clock } = this.#options;
    metrics.moved('consensus', 'in', bytes, messages.length);
    const share = messages.length / (1 + this.#relays.missed / AUTHORS_PER_SHARE);
    if (!this.#messageRates.take(peerId, share, clock.now())) {
      metrics.dropped.inc({ what: 'consensus_in' }, messages.length);
      offences.count(peerId, 'consensus_rate');
      return;
    }
    if (!isValidator) {
      metrics.dropped.inc({ what: 'consensus_in_observer' }, messages.length);
      offences.count(peerId, 'message_observer');
      return;
    }
    for (const message of messages) this.#events.message(addressBytes, message);
  }

  /** @param frame undefined for a fragment that does not complete its body */
  #onTreeFrame(session: Session, frame: TreeFrame | undefined, bytes: number): void {
    this.#options.metrics.moved('consensus', 'in', bytes, frame?.kind === 'body' || frame?.kind === 'brief' ? 1 : 0);
    if (frame !== undefined) this.tree.receive(session, frame);
  }

  /** Whether two peers are connected to each other, as far as this node knows. */
  areConnected(peerId: string, other: string): boolean {
    return this.#relays.areConnected(peerId, other);
  }

  /** Distinct addresses of the peers with streams in both directions. */
  #provenAddresses(): string[] {
    const proven = this.#options.sessions.all.flatMap(({ isKnown, address }) => (isKnown && address ? [address] : []));
    return [...new Set(proven)];
  }

  #send(sessions: readonly Session[], message: Uint8Array): void {
    const proven = sessions.filter(({ proven }) => proven);
    if (proven.length === 0) {
      this.#options.metrics.dropped.inc({ what: 'consensus_out_unconnected' });
      return;
    }
    const copy = this.#copyOf(message);
    for (const { link } of proven) link?.push(copy);
  }

  /**
   * Makes one copy for all queues: a message from another thread is a view that would retain its whole frame. A resent block
   * maps to the same object, so a queue can recognize it.
   */
  #copyOf(message: Uint8Array): Uint8Array {
    if (this.#lastBlock && equalBytes(this.#lastBlock, message)) return this.#lastBlock;
    const copy = new Uint8Array(message);
    if (isLarge(copy)) this.#lastBlock = copy;
    return copy;
  }
}
