import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { MIN_OFFERED_BYTES, Offers } from '../../core/offers.ts';
import type { Session } from '../connections/session.ts';
import { CompactStreams, type CompactStreamsOptions, MIN_COMPACTED_BYTES } from './compact-streams.ts';
import type { Forwarding } from './forwarding.ts';
import { TreeStreams } from './tree-streams.ts';

/** What consensus asks of p2p: see the messages of the same names in protocol.ts. */
export interface ConsensusSender {
  broadcast(message: Uint8Array): void;
  broadcastByReference(message: Uint8Array, certificate: Uint8Array | null): void;
  send(to: readonly Uint8Array[], message: Uint8Array): void;
  remind(to: readonly Uint8Array[], message: Uint8Array): void;
  forward(author: Uint8Array, from: Uint8Array, message: Uint8Array): void;
  onView(height: bigint, round: number, leaders: readonly Uint8Array[]): void;
  onVerified(certificate: Uint8Array): void;
}

export interface MeshSenderOptions extends CompactStreamsOptions {
  readonly forwarding: Forwarding;
}

/** Sends consensus messages to validators and their sentries: whole, compact, through a tree, or as an offer. */
export class MeshSender implements ConsensusSender {
  readonly tree: TreeStreams;
  readonly offers: Offers;
  readonly compact: CompactStreams;
  readonly #options: MeshSenderOptions;
  /** The last message with a block. */
  #lastBlock: Uint8Array | null = null;

  /** @param deliver passes a received message to consensus */
  constructor(options: MeshSenderOptions, deliver: (from: Uint8Array, message: Uint8Array) => void) {
    this.#options = options;
    const { sessions, metrics, clock } = options;
    this.tree = new TreeStreams(options, {
      message: (from, message) => {
        deliver(from, message);
        this.compact.proposals.receiver.onMessage(message);
      },
      sendDirectly: (peers, message) => this.#send(peers, message),
    });
    this.compact = new CompactStreams(options, {
      message: (from, message) => {
        this.offers.onMessage(message);
        deliver(from, message);
      },
      sendThroughTree: (peers, message) => this.tree.broadcast(peers, message),
    });
    this.offers = new Offers({
      clock,
      sendOffer: (peerId, offer) => {
        metrics.offers.inc({ outcome: 'sent' });
        sessions.get(peerId)?.link?.offer(offer);
      },
      sendPull: (peerId, offer) => sessions.get(peerId)?.link?.pull(offer),
      sendMessage: (peerId, message) => {
        metrics.offers.inc({ outcome: 'pulled' });
        sessions.get(peerId)?.link?.push(message);
      },
      deliver: (peerId, message) => {
        const session = sessions.get(peerId);
        if (session?.isValidator) deliver(session.addressBytes, message);
      },
    });
  }

  stop(): void {
    this.tree.stop();
    this.offers.stop();
    this.compact.proposals.stop();
  }

  broadcast(message: Uint8Array): void {
    const peers = this.#audience();
    if (message.length >= MIN_COMPACTED_BYTES && this.compact.broadcast(peers, this.#copyOf(message))) return;
    if (!this.tree.broadcast(peers, message)) this.#send(peers, message);
  }

  /** Broadcasts directly, with the hash of a large certificate in its place. */
  broadcastByReference(message: Uint8Array, certificate: Uint8Array | null): void {
    const peers = this.#audience();
    const isSent = certificate !== null && peers.length > 0 && this.tree.sendByReference(peers, message, certificate);
    if (!isSent) this.#send(peers, message);
  }

  /** Rule F2 of docs/protocol/consensus.md. Messages for unconnected validators are forwarded by other peers. */
  send(to: readonly Uint8Array[], message: Uint8Array): void {
    const peers = this.#findRoutes(to, message);
    if (peers !== null) this.#send(peers, message);
  }

  /** Repeats a proposal. A stream is reliable, so it carries a large one again only if the peer asks for it. */
  remind(to: readonly Uint8Array[], view: Uint8Array): void {
    const routes = this.#findRoutes(to, view);
    if (routes === null) return;
    const message = this.#copyOf(view);
    if (routes.length === 0) this.#send(routes, message);
    else this.#offerOrSend(this.tree.repeat(routes, message), message);
  }

  /** Rule F1. Forwards a message to peers that cannot reach its author. Others do too, so a large one is offered. */
  forward(author: Uint8Array, from: Uint8Array, view: Uint8Array): void {
    const subscribers = this.#options.forwarding.findSubscribers(author, from);
    if (subscribers.length === 0) return;
    this.#options.metrics.forwarded.inc(subscribers.length);
    this.#offerOrSend(subscribers, this.#copyOf(view));
  }

  onView(height: bigint, round: number, leaders: readonly Uint8Array[]): void {
    this.tree.onView(height, round, leaders);
    this.compact.proposals.previews.onView(height, leaders);
  }

  onVerified(certificate: Uint8Array): void {
    this.tree.onVerified(certificate);
  }

  #audience(): Session[] {
    return this.#options.sessions.all.filter(({ proven }) => proven);
  }

  /** The peers that lead to these validators. Null if this node is the sentry of them all. */
  #findRoutes(to: readonly Uint8Array[], message: Uint8Array): Session[] | null {
    const { sessions, forwarding } = this.#options;
    const remote = to.map(toHex).filter((address) => !sessions.carriedHere.has(address));
    if (remote.length === 0) return null;
    const routes = remote.flatMap((address) => {
      const near = sessions.leadingTo(address).filter(({ proven }) => proven);
      return near.some(({ isStandby }) => !isStandby)
        ? near
        : [...near, ...forwarding.findForwarders(address, message)];
    });
    return [...new Set(routes)];
  }

  #offerOrSend(peers: readonly Session[], message: Uint8Array): void {
    if (peers.length === 0) return;
    const peerIds = peers.map(({ peerId }) => peerId);
    if (message.length >= MIN_OFFERED_BYTES) this.offers.offer(peerIds, message);
    else for (const { link } of peers) link?.push(message);
  }

  #send(peers: readonly Session[], message: Uint8Array): void {
    if (peers.length === 0) {
      this.#options.metrics.dropped.inc({ what: 'consensus_out_unconnected' });
      return;
    }
    const copy = this.#copyOf(message);
    for (const { link } of peers) link?.push(copy);
  }

  /**
   * Makes one copy for all queues: a message from another thread is a view that would retain its whole frame. A
   * repeated block maps to the same object, so a stream can recognize it.
   */
  #copyOf(message: Uint8Array): Uint8Array {
    if (this.#lastBlock && equalBytes(this.#lastBlock, message)) return this.#lastBlock;
    const copy = new Uint8Array(message);
    if (copy.length >= MIN_OFFERED_BYTES) this.#lastBlock = copy;
    return copy;
  }
}
