import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { readCanonical } from '#chain/encoding/wire-reader.ts';
import { HotstuffMessageSchema } from '#chain/gen/consensus_pb.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { stepMsFor } from './tree/timing.ts';

/** A shorter message is always sent in full: it takes less time than the round trip of a pull. */
export const MIN_OFFERED_BYTES = 8_192;

/** Messages kept for pulls, and received ones kept for offers: the proposals of a few views. */
const MAX_KEPT = 4;
/** Offers of one peer that may wait for their message. */
const MAX_AWAITED_PER_PEER = 4;
/** A pull is given a long round trip, plus the time that its message takes at 10 Mbit/s. */
const PULL_MS = 600;
const PULL_BYTES_PER_MS = 1_250;
/** The round is over by then, whatever size the offer claims. */
const LONGEST_PULL_MS = 10_000;

const ID_BYTES = 32;
export const OFFER_BYTES = ID_BYTES + 4;

/** Names a message that the sender has for the receiver. */
export interface Offer {
  /** SHA-256 of the message, hex. */
  readonly id: string;
  readonly size: number;
}

export function encodeOffer({ id, size }: Offer): Uint8Array {
  const bytes = new Uint8Array(OFFER_BYTES);
  bytes.set(fromHex(id));
  new DataView(bytes.buffer).setUint32(ID_BYTES, size);
  return bytes;
}

/** @throws FRAME_MALFORMED */
export function decodeOffer(bytes: Uint8Array): Offer {
  if (bytes.length !== OFFER_BYTES) throw new CodedError('FRAME_MALFORMED', 'a peer sent a malformed offer');
  const size = new DataView(bytes.buffer, bytes.byteOffset).getUint32(ID_BYTES);
  return { id: toHex(bytes.subarray(0, ID_BYTES)), size };
}

/** Peers are named by their peer ids. */
export interface OfferHost {
  readonly clock: Pick<Clock, 'monotonicMs' | 'after'>;
  sendOffer(peer: string, offer: Offer): void;
  sendPull(peer: string, offer: Offer): void;
  sendMessage(peer: string, message: Uint8Array): void;
  /** Passes a message to consensus again, as if this peer had just sent it. */
  deliver(peer: string, message: Uint8Array): void;
}

interface Offered extends Offer {
  readonly message: Uint8Array;
  /** The peers that may pull it, once for each offer. */
  readonly peers: Set<string>;
}

interface Received {
  readonly message: Uint8Array;
  /** Computed when an offer of this size arrives, so that a network without offers hashes nothing. */
  id?: string;
  deliveredAtMs: number;
}

interface Awaited extends Offer {
  /** The peers that offered it, in order. The first `pulled` of them were asked. */
  readonly peers: string[];
  pulled: number;
  cancel(): void;
}

/**
 * Sends a large message by name where the receiver may have it already: when a leader repeats its proposal, and when
 * several peers forward the same one. A receiver that has the message passes it to consensus again. Any other pulls one
 * copy.
 */
export class Offers {
  readonly #host: OfferHost;
  /** Both lists are oldest first. They are separate so that received messages cannot evict offered ones. */
  #offered: Offered[] = [];
  #received: Received[] = [];
  readonly #awaited = new Set<Awaited>();

  constructor(host: OfferHost) {
    this.#host = host;
  }

  offer(peers: readonly string[], message: Uint8Array): void {
    const offered = this.#offered.find((one) => equalBytes(one.message, message)) ?? this.#keep(message);
    for (const peer of peers) {
      offered.peers.add(peer);
      this.#host.sendOffer(peer, offered);
    }
  }

  onPull(peer: string, { id }: Offer): void {
    const offered = this.#offered.find((one) => one.id === id);
    if (offered?.peers.delete(peer)) this.#host.sendMessage(peer, offered.message);
  }

  /** Records a message that arrived in full and went to consensus. */
  onMessage(message: Uint8Array): void {
    if (message.length < MIN_OFFERED_BYTES) return;
    if (this.#received.some((one) => equalBytes(one.message, message))) return;
    if (this.#received.push({ message, deliveredAtMs: this.#host.clock.monotonicMs() }) > MAX_KEPT) {
      this.#received.shift();
    }
    for (const awaited of this.#awaited) if (this.#findReceived(awaited)) this.#forget(awaited);
  }

  onOffer(peer: string, offer: Offer): void {
    const received = this.#findReceived(offer);
    if (received) this.#deliverAgain(peer, received);
    else this.#await(peer, offer);
  }

  /** Releases the messages of earlier heights. Those of this one stay, because a late offer would otherwise be pulled. */
  onCommitted(height: bigint): void {
    const isRecent = ({ message }: Offered | Received): boolean =>
      (readCanonical(HotstuffMessageSchema, message)?.height ?? 0n) >= height;
    this.#offered = this.#offered.filter(isRecent);
    this.#received = this.#received.filter(isRecent);
  }

  stop(): void {
    for (const awaited of this.#awaited) this.#forget(awaited);
  }

  #keep(message: Uint8Array): Offered {
    const offered = { id: toHex(sha256(message)), size: message.length, message, peers: new Set<string>() };
    if (this.#offered.push(offered) > MAX_KEPT) this.#offered.shift();
    return offered;
  }

  #findReceived({ id, size }: Offer): Received | undefined {
    return this.#received.find((one) => {
      if (one.message.length !== size) return false;
      one.id ??= toHex(sha256(one.message));
      return one.id === id;
    });
  }

  /** The interval keeps small frames from flooding consensus with large messages. */
  #deliverAgain(peer: string, received: Received): void {
    const nowMs = this.#host.clock.monotonicMs();
    if (nowMs - received.deliveredAtMs < stepMsFor(received.message.length)) return;
    received.deliveredAtMs = nowMs;
    this.#host.deliver(peer, received.message);
  }

  #await(peer: string, { id, size }: Offer): void {
    const all = [...this.#awaited];
    if (all.filter(({ peers }) => peers.includes(peer)).length >= MAX_AWAITED_PER_PEER) return;
    const known = all.find((one) => one.id === id && one.size === size);
    if (known === undefined) this.#pull({ id, size, peers: [peer], pulled: 0, cancel: () => undefined });
    else if (!known.peers.includes(peer)) known.peers.push(peer);
  }

  /** Asks twice as many peers each time, so that those who offer and never deliver cost only a few timeouts in all. */
  #pull(awaited: Awaited): void {
    const peers = awaited.peers.slice(awaited.pulled, 2 * awaited.pulled + 1);
    if (peers.length === 0) {
      this.#forget(awaited);
      return;
    }
    this.#awaited.add(awaited);
    awaited.pulled += peers.length;
    for (const peer of peers) this.#host.sendPull(peer, awaited);
    const waitMs = Math.min(PULL_MS + Math.ceil(awaited.size / PULL_BYTES_PER_MS), LONGEST_PULL_MS);
    awaited.cancel = this.#host.clock.after(waitMs, () => this.#pull(awaited));
  }

  #forget(awaited: Awaited): void {
    awaited.cancel();
    this.#awaited.delete(awaited);
  }
}
