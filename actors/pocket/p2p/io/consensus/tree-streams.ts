import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Clock } from '#runtime/clock.ts';
import type { Random } from '#runtime/random.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { MAX_TRACKED_PEERS } from '../../core/score.ts';
import { FRAME_FILL_BYTES } from '../../core/send-queue.ts';
import type { TreeFrame } from '../../core/tree/frames.ts';
import { RainTree } from '../../core/tree/rain-tree.ts';
import { CertificateReferences } from '../../core/tree/references.ts';
import { isTreeUsed } from '../../core/tree/timing.ts';
import { type BroadcastRecord, MIN_REFERENCED_BYTES, type TreeMode } from '../../protocol.ts';
import type { OutboundStream } from '../connections/outbound-stream.ts';
import type { Session } from '../connections/session.ts';
import type { Sessions } from '../connections/sessions.ts';
import type { P2pMetrics } from '../metrics.ts';
import type { ViolationTracker } from '../violations.ts';
import type { CertificateManager } from './certificate-manager.ts';
import type { ValidatorTracker } from './validator-tracker.ts';

/** A peer sends at most about a dozen tree frames per view. A body counts once more for every 64 KB. */
const FRAME_RATE = { perSecond: 500, burst: 2_000 };

export interface TreeStreamsOptions {
  readonly sessions: Sessions;
  readonly validators: ValidatorTracker;
  readonly certificates: CertificateManager;
  readonly offences: ViolationTracker;
  readonly metrics: P2pMetrics;
  readonly treeMode: TreeMode;
  readonly clock: Clock;
  readonly random: Random;
}

export interface TreeStreamsEvents {
  message(from: Uint8Array, message: Uint8Array): void;
  /** Sends a message in full to these peers. */
  sendDirectly(sessions: readonly Session[], message: Uint8Array): void;
}

/** Runs trees and certificate references on the consensus streams. */
export class TreeStreams {
  readonly #options: TreeStreamsOptions;
  readonly #events: TreeStreamsEvents;
  readonly #tree: RainTree;
  readonly #references: CertificateReferences;
  readonly #rates = new RateLimiter(FRAME_RATE, MAX_TRACKED_PEERS);

  constructor(options: TreeStreamsOptions, events: TreeStreamsEvents) {
    this.#options = options;
    this.#events = events;
    const { sessions, metrics, clock, random } = options;
    this.#tree = new RainTree({
      clock,
      random,
      send: (to, frame) => this.#linkTo(to)?.pushTreeFrame(frame),
      sendBody: (to, body, onProgress) => this.#linkTo(to)?.pushTreeFrame(body, onProgress) ?? false,
      deliver: (author, message) => events.message(fromHex(author), message),
      arrived: (source, elapsedMs) => metrics.tree.arrived(source, elapsedMs),
      count: (event) => metrics.tree.count(event),
    });
    this.#references = new CertificateReferences({
      clock,
      send: (peerId, frame) => sessions.get(peerId)?.link?.pushTreeFrame(frame),
      deliver: (peerId, message) => {
        const session = sessions.get(peerId);
        if (session?.isValidator) events.message(session.addressBytes, message);
      },
      count: (outcome) => metrics.tree.references.inc({ outcome }),
    });
  }

  stop(): void {
    this.#tree.stop();
    this.#references.stop();
  }

  report(): { self: string; mode: TreeMode; broadcasts: BroadcastRecord[] } {
    const { certificates, treeMode } = this.#options;
    return { self: certificates.address, mode: treeMode, broadcasts: this.#tree.records.map((one) => ({ ...one })) };
  }

  onView(height: bigint, round: number, leaders: readonly Uint8Array[]): void {
    const { sessions, certificates } = this.#options;
    // A sentry broadcasts for its validator under its own name.
    const authors = leaders
      .map(toHex)
      .flatMap((leader) => [
        sessions.carriedHere.has(leader) ? certificates.address : leader,
        ...sessions.leadingTo(leader).flatMap(({ isSentry, address }) => (isSentry ? [address!] : [])),
      ]);
    this.#tree.onView(height, round, authors);
  }

  onVerified(certificate: Uint8Array): void {
    this.#references.onVerified(certificate);
  }

  /** The peer accepted a new stream. */
  onConnected({ address }: Session): void {
    if (address) this.#tree.onReconnected(address);
  }

  onDisconnected({ peerId }: Session): void {
    this.#references.onDisconnected(peerId);
  }

  /** Broadcasts through a tree. @returns false if the message must be sent directly instead */
  broadcast(peers: readonly Session[], view: Uint8Array): boolean {
    const { certificates, treeMode } = this.#options;
    if (!isTreeUsed(treeMode, peers.length, view.length)) return false;
    const members = new Set(peers.filter((session) => this.#isMember(session)));
    if (!isTreeUsed(treeMode, members.size, view.length)) return false;
    // A message from another thread is a view that would retain its whole frame.
    const message = new Uint8Array(view);
    return this.#tree.broadcast({
      author: certificates.address,
      members: [...members].map(({ address }) => address!),
      message,
      sendToOthers: () => {
        const others = peers.filter((session) => !members.has(session));
        if (others.length > 0) this.#events.sendDirectly(others, message);
      },
    });
  }

  /** The names of the peers that can be members of a tree. */
  listMembers(): string[] {
    return this.#options.sessions.all.filter((session) => this.#isMember(session)).map(({ address }) => address!);
  }

  /** Announces a repeated message again to the members of its tree. @returns the peers that need it in full */
  repeat(peers: readonly Session[], message: Uint8Array): readonly Session[] {
    const broadcast = this.#tree.findOwn(message);
    if (broadcast === undefined) return peers;
    return peers.filter((session) => !(this.#isMember(session) && broadcast.announce(session.address!)));
  }

  /** Sends a message without its certificate. @returns false if it must be sent in full */
  sendByReference(peers: readonly Session[], message: Uint8Array, certificate: Uint8Array): boolean {
    const peerIds = peers.map(({ peerId }) => peerId);
    return certificate.length >= MIN_REFERENCED_BYTES && this.#references.send(peerIds, message, certificate);
  }

  receive({ peerId, address, isValidator }: Session, frame: TreeFrame): void {
    if (address === undefined) return;
    const { metrics, offences, clock } = this.#options;
    const cost = frame.kind === 'body' ? 1 + frame.body.length / FRAME_FILL_BYTES : 1;
    if (!this.#rates.take(peerId, cost, clock.now())) {
      metrics.dropped.inc({ what: 'consensus_in' });
      offences.count(peerId, 'tree_rate');
      return;
    }
    if (!isValidator) {
      metrics.dropped.inc({ what: 'consensus_in_observer' });
      offences.count(peerId, 'message_observer');
      return;
    }
    if (frame.kind === 'brief') {
      this.#references.onBrief(peerId, frame);
      return;
    }
    // WANT and BODY name a certificate or a message, and only its owner knows the id.
    if (frame.kind === 'want') this.#references.onWant(peerId, frame.id);
    if (frame.kind === 'body' && this.#references.onBody(peerId, frame)) return;
    this.#tree.receive(address, frame);
  }

  /** A tree names nodes by their addresses, so two nodes with one key are not members. They get messages directly. */
  #isMember(session: Session): boolean {
    const { sessions, validators, certificates } = this.#options;
    const { address = '' } = session;
    const isCurrent = session.validators.some((one) => validators.isCurrent(one));
    if (!session.proven || !isCurrent || address === certificates.address) return false;
    return sessions.ofHexAddress(address).length === 1;
  }

  #linkTo(address: string): OutboundStream | undefined {
    return this.#options.sessions.ofHexAddress(address).findLast(({ proven }) => proven)?.link;
  }
}
