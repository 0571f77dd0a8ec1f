import { MAX_QC_BYTES } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Clock } from '#runtime/clock.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { concatBytes } from '#wasm/slices.ts';
import { MIN_REFERENCED_BYTES } from '../../protocol.ts';
import { type Body, type Brief, MAX_BRIEF_BYTES, type TreeFrame } from './frames.ts';

/** As many as consensus caches. With direct votes, each of 32 validators builds its own variant of a certificate. */
const MAX_VERIFIED = 64;
/** This node's own certificates of the last views. */
const MAX_OFFERED = 8;
/** The certificate usually arrives in the leader's DECIDE, at about the time of the first messages that refer to it. */
const WANT_AFTER_MS = 100;
const MAX_WAITING_PER_PEER = 2;

/** How a referenced certificate was found, or `dropped` if its message stopped waiting. */
export type ReferenceOutcome = 'known' | 'awaited' | 'fetched' | 'dropped';

/** Peers are named by their peer ids. */
export interface ReferenceHost {
  readonly clock: Pick<Clock, 'after'>;
  send(peer: string, frame: TreeFrame): void;
  /** Delivers a message, restored to its original bytes. */
  deliver(peer: string, message: Uint8Array): void;
  count(outcome: ReferenceOutcome): void;
}

interface Waiting {
  readonly brief: Brief;
  readonly cancelWant: () => void;
}

/** Sends a message without a certificate that the receiver already has, and restores such messages. */
export class CertificateReferences {
  readonly #host: ReferenceHost;
  /** By id, oldest first. Only consensus adds to it, so a peer cannot displace an entry. */
  readonly #verified = new BoundedMap<string, Uint8Array>(MAX_VERIFIED);
  /** The certificates that this node referred to, each with the peers that may request it once. */
  readonly #offered = new BoundedMap<string, { body: Body; peers: Set<string> }>(MAX_OFFERED);
  readonly #waiting = new Map<string, Waiting[]>();

  constructor(host: ReferenceHost) {
    this.#host = host;
  }

  onVerified(certificate: Uint8Array): void {
    const id = toHex(sha256(certificate));
    this.#verified.setNewest(id, new Uint8Array(certificate));
    this.#resolve(id, certificate, 'awaited');
  }

  /** Sends the message to these peers without its certificate. @returns false if it must be sent in full instead */
  send(peers: readonly string[], message: Uint8Array, certificate: Uint8Array): boolean {
    const restBytes = message.length - certificate.length;
    if (certificate.length < MIN_REFERENCED_BYTES || restBytes > MAX_BRIEF_BYTES) return false;
    const offset = Buffer.from(message.buffer, message.byteOffset, message.length).indexOf(certificate);
    if (offset < 0) return false;
    const id = toHex(sha256(certificate));
    const rest = Buffer.concat([message.subarray(0, offset), message.subarray(offset + certificate.length)]);
    this.#offered.setNewest(id, {
      body: { kind: 'body', id, body: new Uint8Array(certificate) },
      peers: new Set(peers),
    });
    for (const peer of peers) this.#host.send(peer, { kind: 'brief', id, offset, rest });
    return true;
  }

  onBrief(peer: string, brief: Brief): void {
    const { id } = brief;
    const certificate = this.#verified.get(id);
    if (certificate) {
      this.#restore(peer, brief, certificate, 'known');
      return;
    }
    const waiting = this.#waiting.get(peer) ?? [];
    if (waiting.length >= MAX_WAITING_PER_PEER) this.#drop(waiting.shift()!);
    const cancelWant = this.#host.clock.after(WANT_AFTER_MS, () => this.#host.send(peer, { kind: 'want', id }));
    this.#waiting.set(peer, [...waiting, { brief, cancelWant }]);
  }

  onWant(peer: string, id: string): void {
    const offered = this.#offered.get(id);
    if (offered?.peers.delete(peer)) this.#host.send(peer, offered.body);
  }

  /**
   * Takes a body only from a peer that has referred to it. Otherwise a validator could name the id of a leader's
   * broadcast in a BRIEF, and every copy of that broadcast would end here.
   * @returns false if no message of this peer waits for this body
   */
  onBody(peer: string, { id, body }: Body): boolean {
    const isAwaited = this.#waiting.get(peer)?.some(({ brief }) => brief.id === id) ?? false;
    if (!isAwaited || body.length > MAX_QC_BYTES) return false;
    this.#resolve(id, body, 'fetched');
    return true;
  }

  onDisconnected(peer: string): void {
    for (const one of this.#waiting.get(peer) ?? []) this.#drop(one);
    this.#waiting.delete(peer);
  }

  stop(): void {
    for (const peer of this.#waiting.keys()) this.onDisconnected(peer);
  }

  #resolve(id: string, certificate: Uint8Array, outcome: ReferenceOutcome): void {
    for (const [peer, waiting] of this.#waiting) {
      const left = waiting.filter(({ brief }) => brief.id !== id);
      if (left.length > 0) this.#waiting.set(peer, left);
      else this.#waiting.delete(peer);
      for (const { brief, cancelWant } of waiting.filter((one) => !left.includes(one))) {
        cancelWant();
        this.#restore(peer, brief, certificate, outcome);
      }
    }
  }

  #restore(peer: string, { offset, rest }: Brief, certificate: Uint8Array, outcome: ReferenceOutcome): void {
    this.#host.count(outcome);
    this.#host.deliver(peer, concatBytes([rest.subarray(0, offset), certificate, rest.subarray(offset)]));
  }

  #drop({ cancelWant }: Waiting): void {
    cancelWant();
    this.#host.count('dropped');
  }
}
