import type { Connection, Stream } from '@libp2p/interface';
import type { Logger } from 'pino';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { MAX_PEERS_OF_ADDRESS } from '../../core/connection-limit.ts';
import { FRAME_HELLO, FRAME_SENTRY_HELLO } from '../../core/frame-kinds.ts';
import {
  encodeHello,
  type HelloContext,
  type HelloResult,
  P2P_VERSION,
  type Refusal,
  type Verdict,
  validateHello,
} from '../../core/handshake.ts';
import type { Offer } from '../../core/offers.ts';
import { MAX_TRACKED_PEERS } from '../../core/score.ts';
import { maxMessageBytesFor, sendQueueLimits } from '../../core/send-queue.ts';
import type { Credentials } from '../../core/sentries/roles.ts';
import type { TreeFrame } from '../../core/tree/frames.ts';
import { P2P_ERRORS } from '../../errors.ts';
import { InboundStream } from '../connections/inbound-stream.ts';
import { OutboundStream } from '../connections/outbound-stream.ts';
import type { Session } from '../connections/session.ts';
import type { CompactStreamsOptions } from './compact-streams.ts';
import { Forwarding } from './forwarding.ts';
import { MeshSender } from './mesh-sender.ts';
import { RoundTripMeter } from './round-trip-meter.ts';

/** Addresses in a `connected` event: the maximum size of the validator set. */
const MAX_ADDRESSES = 1_000;
/** A validator sends a few messages per round and resends them twice a second. */
const MESSAGE_RATE = { perSecond: 2_000, burst: 10_000 };
/**
 * A forwarding peer gets one extra rate allowance per this many unconnected validators: about 128 messages a second for
 * each. Every message costs a signature check.
 */
const AUTHORS_PER_SHARE = 16;
/** Hellos per peer: one per stream and one per renewal. Each costs a signature check. */
const HELLO_RATE = { perSecond: 2, burst: 20 };
const OUTDATED = { code: 'HELLO_WRONG_VERSION', reason: P2P_ERRORS.HELLO_WRONG_VERSION };
const SHARED_ID = { code: 'PEER_ID_SHARED', reason: P2P_ERRORS.PEER_ID_SHARED };

export interface ConsensusStreamsOptions extends Omit<CompactStreamsOptions, 'maxMessageBytes'> {
  readonly genesis: Genesis;
  readonly maxObservers: number;
  readonly log: Logger;
  isOwnSentry(peerId: string): boolean;
  /** Hex addresses of the validators that this node's own sentries reach. */
  reachedBySentries(): readonly string[];
  distantFromSentries(): readonly string[];
}

export interface ConsensusStreamsEvents {
  message(from: Uint8Array, message: Uint8Array): void;
  /** @param addresses of all peers with a proven address, 20 bytes each */
  connected(validators: number, addresses: Uint8Array[]): void;
  /** Validators whose messages peers want forwarded. */
  wanted(addresses: Uint8Array[]): void;
  /** Validators with a long round trip. */
  distant(addresses: Uint8Array[]): void;
  /** This node has accepted a certificate of the peer. */
  certified(session: Session, connection: Connection): void;
  /** The peer has accepted this node. */
  onAuthenticated(session: Session, connection: Connection): void;
  /** One side refused the other. */
  refused(session: Session, connection: Connection, reason: string): void;
}

/** Manages the consensus streams of all peers: opens and authenticates them, and receives from them. */
export class ConsensusStreams {
  readonly sender: MeshSender;
  readonly #options: ConsensusStreamsOptions;
  readonly #events: ConsensusStreamsEvents;
  readonly #maxMessageBytes: number;
  readonly #messageRates = new RateLimiter(MESSAGE_RATE, MAX_TRACKED_PEERS);
  readonly #helloRates = new RateLimiter(HELLO_RATE, MAX_TRACKED_PEERS);
  /** The certificates of the validators that this node carries as their sentry, by hex address. */
  #delegations: ReadonlyMap<string, Uint8Array> = new Map();
  readonly #forwarding: Forwarding;
  /** The last `connected` event, initially no peers. */
  #lastConnected = ' ';
  /** The last `distant` event. */
  #lastDistant = '';
  readonly #roundTrips: RoundTripMeter;
  #stopped = false;

  constructor(options: ConsensusStreamsOptions, events: ConsensusStreamsEvents) {
    this.#options = options;
    this.#events = events;
    this.#maxMessageBytes = maxMessageBytesFor(options.genesis.maxBlockBytes);
    this.#roundTrips = new RoundTripMeter(options.clock, options.sessions, () => this.#emitDistant());
    this.#forwarding = new Forwarding({ ...options, wanted: (addresses) => events.wanted(addresses) });
    const sending = { ...options, forwarding: this.#forwarding, maxMessageBytes: this.#maxMessageBytes };
    this.sender = new MeshSender(sending, (...message) => events.message(...message));
  }

  stop(): void {
    this.#stopped = true;
    this.#forwarding.stop();
    this.#roundTrips.stop();
    this.sender.stop();
    for (const { link } of this.#options.sessions.all) link?.close();
  }

  /** Hex addresses of the other current validators that this node reaches without forwarding, sentries included. */
  get reachable(): string[] {
    const { sessions, validators, certificates, reachedBySentries } = this.#options;
    const connected = sessions.all.flatMap((session) => (session.isKnown ? session.voters : []));
    const all = new Set([...connected, ...sessions.carriedHere, ...reachedBySentries()]);
    return [...all].filter((address) => validators.isCurrent(address) && address !== certificates.address);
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
    this.sender.tree.onDisconnected(session);
    this.emitConnected();
  }

  /** Sends this node's renewed certificate to all peers. */
  presentCertificate(): void {
    for (const { link } of this.#options.sessions.all) link?.present();
  }

  /** Presents the certificates of the validators that this node now carries, by hex address. */
  carry(certificates: ReadonlyMap<string, Uint8Array>): void {
    this.#delegations = certificates;
    this.#options.sessions.setCarriedHere(certificates.keys());
    this.presentCertificate();
    this.emitConnected();
  }

  setFollowing(isFollowing: boolean): void {
    this.#forwarding.setFollowing(isFollowing);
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
      validate: (hello, delegations) => this.#validateHello(hello, delegations, session),
      accepted: (credentials) => this.#onAccepted(session, connection, inbound, credentials),
      refused: (refusal) => this.#onRefused(session, connection, refusal),
      messages: (messages, bytes) => this.#onMessages(session, messages, bytes),
      treeFrame: (frame, bytes) => this.#onTreeFrame(session, frame, bytes),
      offer: (kind, offer, bytes) => this.#onOffer(session, kind, offer, bytes),
      wants: (addresses) => {
        const { isStandby } = session;
        this.#forwarding.onForwardRequest(session, addresses);
        if (session.isStandby !== isStandby) this.emitConnected();
      },
      offence: (offence, error) => offences.count(peerId, offence, error),
      closed: () => {
        this.sender.compact.proposals.receiver.onInterrupted(peerId);
        if (session.inbound !== inbound) return;
        session.inbound = undefined;
        sessions.setCredentials(session, undefined);
        session.wants = new Set();
        this.emitConnected();
      },
    });
  }

  /** Reclassifies all peers after a validator set change, so none has to reconnect. */
  onValidatorSetChanged(): void {
    this.#options.sessions.assignRoles();
    this.emitConnected();
  }

  /** @param again emit even if nothing changed, for a new listener */
  emitConnected(again = false): void {
    if (this.#stopped) return;
    this.#forwarding.changed();
    if (again) this.#forwarding.emitWanted(true);
    this.#roundTrips.measureNewPeers();
    this.#emitDistant(again);
    const addresses = this.#provenAddresses().sort();
    const reachable = this.reachable.sort();
    const validators = reachable.length;
    const key = `${reachable.join()} ${addresses.join()}`;
    if (key === this.#lastConnected && !again) return;
    this.#lastConnected = key;
    const { validators: tracker, log } = this.#options;
    const others = addresses.filter((address) => !tracker.isCurrent(address)).length;
    log.info({ validators, others }, 'authenticated peers changed');
    // Validators come first, in case the list is truncated.
    addresses.sort((a, b) => Number(tracker.isCurrent(b)) - Number(tracker.isCurrent(a)));
    this.#events.connected(validators, addresses.slice(0, MAX_ADDRESSES).map(fromHex));
  }

  /** A validator is distant if every route to it is. */
  #emitDistant(again = false): void {
    const { sessions, distantFromSentries } = this.#options;
    const far = sessions.all.flatMap(({ isDistant, validators }) => (isDistant ? validators : []));
    const isDistant = (address: string) => sessions.leadingTo(address).every((session) => session.isDistant);
    const distant = [...new Set([...far.filter(isDistant), ...distantFromSentries()])].sort();
    if (this.#stopped || (distant.join() === this.#lastDistant && !again)) return;
    this.#lastDistant = distant.join();
    this.#events.distant(distant.slice(0, MAX_ADDRESSES).map(fromHex));
  }

  #link(session: Session, connection: Connection): OutboundStream {
    const { clock, random, metrics, offences } = this.#options;
    return new OutboundStream(connection, sendQueueLimits(this.#maxMessageBytes), clock, random, {
      hello: () => this.#encodeHello(),
      accepted: () => {
        metrics.handshakes.inc({ direction: 'out', outcome: 'accepted' });
        this.#events.onAuthenticated(session, connection);
        this.#forwarding.sendForwardRequest(session);
        this.sender.tree.onConnected(session);
        this.emitConnected();
      },
      refused: (verdict) => this.#onRefusedByPeer(session, connection, verdict),
      outdated: () => {
        metrics.handshakes.inc({ direction: 'out', outcome: 'refused' });
        offences.logRefusal('refused a peer that is too old', { peerId: session.peerId, ...OUTDATED });
        this.#events.refused(session, connection, OUTDATED.code);
      },
      sharesId: () =>
        offences.logRefusal("a peer reports that another node has this node's peer ID", {
          peerId: session.peerId,
          ...SHARED_ID,
        }),
      lost: () => {
        this.sender.compact.proposals.receiver.onInterrupted(session.peerId);
        this.emitConnected();
      },
      sent: (bytes, messages) => metrics.moved('consensus', 'out', bytes, messages),
      dropped: (messages) => metrics.dropped.inc({ what: 'consensus_out' }, messages),
      offence: (offence, error) => offences.count(session.peerId, offence, error),
    });
  }

  #encodeHello(): Uint8Array | undefined {
    const { genesis, certificates } = this.#options;
    const certificate = certificates.current;
    if (certificate === undefined) return undefined;
    const hello = encodeHello({ version: P2P_VERSION, networkId: genesis.networkId, certificate });
    return this.#delegations.size > 0
      ? encodeFrame(FRAME_SENTRY_HELLO, joinByteList([hello, ...this.#delegations.values()]))
      : encodeFrame(FRAME_HELLO, hello);
  }

  #onRefusedByPeer(session: Session, connection: Connection, { code, reason }: Verdict): void {
    const { metrics, offences } = this.#options;
    metrics.handshakes.inc({ direction: 'out', outcome: 'refused' });
    offences.logRefusal('handshake refused by peer', { peerId: session.peerId, code, reason });
    session.link?.close();
    this.#events.refused(session, connection, 'refused by the peer');
  }

  #validateHello(hello: Uint8Array, delegations: readonly Uint8Array[], session: Session): HelloResult {
    const { clock, genesis, maxObservers, sessions, validators } = this.#options;
    const nowMs = clock.now();
    const { peerId } = session;
    if (!this.#helloRates.take(peerId, 1, nowMs)) {
      const reason = 'too many handshakes in a short time';
      return { accepted: false, offence: 'too_many_streams', code: 'PEER_UNREACHABLE', reason };
    }
    const others = sessions.all.filter((one) => one !== session);
    // A peer that closes its consensus stream stays admitted, and so keeps counting.
    const observers = others.filter(({ admitted, isValidator, isPrivate }) => admitted && !isValidator && !isPrivate);
    const holders = (address: string) =>
      others.filter(({ credentials }) => credentials?.address === address || credentials?.carried.includes(address));
    const isReserved = session.isPrivate || this.#options.isOwnSentry(peerId);
    const context: HelloContext = {
      networkId: genesis.networkId,
      peerId,
      nowMs,
      hasReservedSlot: (address) => isReserved || validators.has(address) || sessions.isPrivate(address),
      roomFor: (address) => isReserved || holders(address).length < MAX_PEERS_OF_ADDRESS,
      roomForObserver: observers.length < maxObservers,
    };
    const result = validateHello(hello, context, delegations);
    this.#options.offences.noteNetwork(peerId, result.accepted ? undefined : result.otherNetwork);
    if (!result.accepted) return result;
    session.listings = result.listings;
    if (!session.sharedId.isShared(clock.monotonicMs())) return result;
    // The two nodes cannot connect to each other, so they learn of it only from here.
    this.#options.offences.logRefusal('two peers seem to have the same peer ID', { peerId, ...SHARED_ID });
    return { ...result, warning: SHARED_ID.code };
  }

  #onAccepted(session: Session, connection: Connection, inbound: InboundStream, credentials: Credentials): void {
    const { metrics, sessions, isOwnSentry } = this.#options;
    metrics.handshakes.inc({ direction: 'in', outcome: 'accepted' });
    const former = session.inbound;
    session.inbound = inbound;
    // The sentry link, not the hello, says which validators this node's own sentry leads to.
    sessions.setCredentials(session, isOwnSentry(session.peerId) ? { ...credentials, carried: [] } : credentials);
    session.admit(connection);
    if (former !== inbound) {
      session.wants = new Set();
      former?.abort('replaced by a newer stream');
    }
    this.#events.certified(session, connection);
    this.emitConnected();
  }

  #onRefused(session: Session, connection: Connection, { code, reason, offence }: Refusal): void {
    const { peerId } = session;
    const { metrics, offences } = this.#options;
    metrics.handshakes.inc({ direction: 'in', outcome: 'refused' });
    offences.logRefusal("refused a peer's handshake", { peerId, code, reason });
    this.#events.refused(session, connection, code);
    offences.count(peerId, offence);
  }

  #onMessages(session: Session, messages: readonly Uint8Array[], bytes: number): void {
    this.#options.metrics.moved('consensus', 'in', bytes, messages.length);
    if (!this.#admits(session, messages.length)) return;
    for (const message of messages) this.sender.compact.receive(session, message);
  }

  #onOffer(session: Session, kind: 'offer' | 'pull', offer: Offer, bytes: number): void {
    this.#options.metrics.moved('consensus', 'in', bytes, 0);
    if (!this.#admits(session, 1)) return;
    const { offers, compact } = this.sender;
    if (kind === 'pull') offers.onPull(session.peerId, offer);
    else if (!compact.proposals.receiver.isExpected(session.peerId, offer.id)) offers.onOffer(session.peerId, offer);
  }

  /** Whether the peer may send this many more consensus messages. Counts the violation if not. */
  #admits({ peerId, address, isValidator }: Session, count: number): boolean {
    if (address === undefined) return false;
    const { metrics, offences, clock } = this.#options;
    const share = count / (1 + this.#forwarding.missed / AUTHORS_PER_SHARE);
    if (!this.#messageRates.take(peerId, share, clock.now())) {
      metrics.dropped.inc({ what: 'consensus_in' }, count);
      offences.count(peerId, 'consensus_rate');
      return false;
    }
    if (!isValidator) {
      metrics.dropped.inc({ what: 'consensus_in_observer' }, count);
      offences.count(peerId, 'message_observer');
    }
    return isValidator;
  }

  /** @param frame undefined for a fragment that does not complete its body */
  #onTreeFrame(session: Session, frame: TreeFrame | undefined, bytes: number): void {
    this.#options.metrics.moved('consensus', 'in', bytes, frame?.kind === 'body' || frame?.kind === 'brief' ? 1 : 0);
    if (frame !== undefined) this.sender.tree.receive(session, frame);
  }

  /** Whether two peers are connected to each other, as far as this node knows. */
  areConnected(peerId: string, other: string): boolean {
    return this.#forwarding.areConnected(peerId, other);
  }

  /**
   * Distinct addresses of the peers with streams in both directions. A validator takes an address for a direct link to
   * that voter, so it is not told of standbys.
   */
  #provenAddresses(): string[] {
    const { sessions, validators, certificates } = this.#options;
    const isValidator = validators.isCurrent(certificates.address);
    const proven = sessions.all.filter(({ isKnown, isStandby }) => isKnown && !(isStandby && isValidator));
    return [...new Set(proven.flatMap(({ address }) => address ?? []))];
  }
}
