import type { Connection } from '@libp2p/interface';
import type { HealthCause } from '#api/health-reason.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { type Envelope, encodeBroadcastDetail, encodeViewDetail, envelope } from '../../core/sentries/envelope.ts';
import type { PersistentPeer } from '../connections/dialer.ts';
import type { ConsensusSender } from '../consensus/mesh-sender.ts';
import { Uplink, type UplinkOptions } from './uplink.ts';

export interface SentryClientEvents {
  message(route: Uint8Array, message: Uint8Array): void;
  /** The validators that the sentries reach may have changed. */
  reachable(): void;
  /** Validators whose messages the sentries' peers want forwarded. */
  wanted(addresses: Uint8Array[]): void;
}

/** The hidden validator's side. Every message goes to all sentries, so that any one of them may fail or withhold it. */
export class SentryClient implements ConsensusSender {
  readonly #options: UplinkOptions;
  readonly #events: SentryClientEvents;
  /** By peer id. */
  readonly #uplinks = new Map<string, Uplink>();

  constructor(options: UplinkOptions, events: SentryClientEvents) {
    this.#options = options;
    this.#events = events;
  }

  /** Hex addresses of the validators that any sentry reaches. */
  get reachable(): string[] {
    return this.#carrying().flatMap(({ reachable }) => reachable);
  }

  /** Hex addresses of the validators that are distant from every sentry that reaches them. */
  get distant(): string[] {
    const near = new Set(
      this.#carrying().flatMap(({ reachable, distant }) => reachable.filter((address) => !distant.includes(address))),
    );
    return this.reachable.filter((address) => !near.has(address));
  }

  /** A sentry has accepted this node's hello. */
  open(peerId: string, connection: Connection): void {
    if (this.#uplinks.get(peerId)?.connection === connection) return;
    this.close(peerId);
    const uplink = new Uplink(connection, this.#options, {
      message: (route, message) => this.#events.message(route, message),
      changed: () => {
        this.#events.reachable();
        this.emitWanted();
      },
    });
    this.#uplinks.set(peerId, uplink);
  }

  close(peerId: string): void {
    this.#uplinks.get(peerId)?.stop();
    this.#uplinks.delete(peerId);
  }

  stop(): void {
    for (const peerId of this.#uplinks.keys()) this.close(peerId);
  }

  emitWanted(): void {
    this.#events.wanted([...new Set(this.#carrying().flatMap(({ wanted }) => wanted))].map(fromHex));
  }

  /**
   * Describes each configured sentry that is of no use now.
   * @param needsPeers false if there is no other validator to reach
   */
  listProblems(sentries: readonly PersistentPeer[], needsPeers: boolean): HealthCause[] {
    return sentries.flatMap(({ address, peerId }) => {
      const uplink = this.#uplinks.get(peerId);
      if (uplink?.refusal) return [{ code: 'SENTRY_REFUSED', detail: `${address} (${uplink.refusal})` }];
      if (!uplink?.isCarrying) return [{ code: 'SENTRY_UNREACHABLE', detail: address }];
      return needsPeers && uplink.reachable.length === 0 ? [{ code: 'SENTRY_ISOLATED', detail: address }] : [];
    });
  }

  broadcast(message: Uint8Array): void {
    this.#push(envelope('broadcast', { message }));
  }

  broadcastByReference(message: Uint8Array, certificate: Uint8Array | null): void {
    this.#push(envelope('broadcast', { detail: encodeBroadcastDetail(certificate), message }));
  }

  send(addresses: readonly Uint8Array[], message: Uint8Array): void {
    this.#push(envelope('send', { addresses, message }));
  }

  remind(addresses: readonly Uint8Array[], message: Uint8Array): void {
    this.#push(envelope('remind', { addresses, message }));
  }

  forward(author: Uint8Array, from: Uint8Array, message: Uint8Array): void {
    for (const uplink of this.#findRecipients()) uplink.forward(copy(author), from, copy(message));
  }

  onView(height: bigint, round: number, leaders: readonly Uint8Array[]): void {
    this.#push(envelope('view', { addresses: leaders, detail: encodeViewDetail(height, round) }));
  }

  onVerified(certificate: Uint8Array): void {
    this.#push(envelope('verified', { detail: certificate }));
  }

  accuse(address: Uint8Array): void {
    for (const uplink of this.#carrying()) uplink.accuse(address);
  }

  #carrying(): Uplink[] {
    return [...this.#uplinks.values()].filter(({ isCarrying }) => isCarrying);
  }

  #push({ kind, addresses, detail, message }: Envelope): void {
    const item = { kind, addresses: addresses.map(copy), detail: copy(detail), message: copy(message) };
    for (const uplink of this.#findRecipients()) uplink.push(item);
  }

  #findRecipients(): Uplink[] {
    const uplinks = this.#carrying();
    if (uplinks.length === 0) this.#options.metrics.dropped.inc({ what: 'consensus_out_unconnected' });
    return uplinks;
  }
}

/** A value from another thread is a view that would retain its whole frame. */
function copy(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}
