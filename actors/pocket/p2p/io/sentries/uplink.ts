import type { Connection, Stream } from '@libp2p/interface';
import type { Logger } from 'pino';
import type { SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Random } from '#runtime/random.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { printable } from '../../core/handshake.ts';
import { type Envelope, envelope } from '../../core/sentries/envelope.ts';
import { deriveName } from '../../core/sentries/roles.ts';
import { CertificateManager } from '../consensus/certificate-manager.ts';
import { SLOW_PEER_TIMEOUT_MS } from '../libp2p-host.ts';
import { CONTROL_LANE, SENTRY_PROTOCOL, SentryLink, type SentryLinkOptions } from './sentry-link.ts';

/** Delay before a closed link is opened again. Each attempt costs the signer one signature. */
const REOPEN_MS = 1_000;
const REOPEN_REFUSED_MS = 5_000;
/** Routes remembered for accusations: two peers for every validator. */
const MAX_ROUTES = 2_048;
const MAX_REASON_BYTES = 256;

const IS_HIDDEN = 'it has p2p.sentries itself';

export interface UplinkOptions extends SentryLinkOptions {
  readonly signer: Peer<SignerProtocol>;
  readonly ttlMs: number;
  readonly random: Random;
  readonly log: Logger;
}

export interface UplinkEvents {
  message(route: Uint8Array, message: Uint8Array): void;
  /** `isCarrying`, `reachable`, `wanted` or `distant` changed. */
  changed(): void;
}

/** A validator's link to one sentry. It is reopened for as long as the connection is open. */
export class Uplink {
  readonly connection: Connection;
  readonly #options: UplinkOptions;
  readonly #events: UplinkEvents;
  readonly #peerId: string;
  /** The name of each route, by the hex address of the sentry's peer at which it starts. */
  readonly #routes = new BoundedMap<string, Uint8Array>(MAX_ROUTES);
  #link: SentryLink | undefined;
  #cancelReopen: () => void = () => undefined;
  #isStopped = false;
  /** True once the sentry has accepted this validator's certificate. */
  isCarrying = false;
  /** Why the sentry last refused. Empty otherwise. */
  refusal = '';
  /** Hex addresses of the validators that the sentry reaches, and of those whose messages its peers want forwarded. */
  reachable: readonly string[] = [];
  /** Those of them with a long round trip from the sentry. */
  distant: readonly string[] = [];
  wanted: readonly string[] = [];

  constructor(connection: Connection, options: UplinkOptions, events: UplinkEvents) {
    this.connection = connection;
    this.#options = options;
    this.#events = events;
    this.#peerId = connection.remotePeer.toString();
    void this.#open();
  }

  push(item: Envelope): void {
    this.#link?.push('', item);
  }

  /** Has the sentry penalize the peer at which this route starts, or the peer with this address. */
  accuse(name: Uint8Array): void {
    this.push(envelope('accuse', { addresses: [this.#originOf(name)] }));
  }

  /** Has the sentry forward a message that arrived by the route `from`. */
  forward(author: Uint8Array, from: Uint8Array, message: Uint8Array): void {
    this.push(envelope('forward', { addresses: [author, this.#originOf(from)], message }));
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelReopen();
    this.#link?.close();
  }

  async #open(): Promise<void> {
    try {
      const stream = await this.connection.newStream(SENTRY_PROTOCOL, {
        signal: AbortSignal.timeout(SLOW_PEER_TIMEOUT_MS),
      });
      if (this.#isStopped) stream.abort(new Error('sentry link closed'));
      else this.#attach(stream);
    } catch (error) {
      if ((error as Error).name === 'UnsupportedProtocolError') this.#onRefused(IS_HIDDEN);
      this.#reopenLater();
    }
  }

  #attach(stream: Stream): void {
    const certificates = new CertificateManager({
      ...this.#options,
      peerId: this.#peerId,
      request: 'certifySentry',
      renewed: (certificate) => link.push(CONTROL_LANE, envelope('certificate', { detail: certificate })),
    });
    const link = new SentryLink(stream, this.#peerId, this.#options, {
      envelope: (item) => this.#onEnvelope(item),
      closed: () => {
        certificates.stop();
        this.#link = undefined;
        this.#onLost();
        this.#reopenLater();
      },
    });
    this.#link = link;
    certificates.start();
  }

  #reopenLater(): void {
    if (this.#isStopped || this.connection.status !== 'open') return;
    const delayMs = this.refusal === '' ? REOPEN_MS : REOPEN_REFUSED_MS;
    this.#cancelReopen = this.#options.clock.after(delayMs, () => void this.#open());
  }

  #onEnvelope({ kind, addresses, detail, message }: Envelope): void {
    if (kind === 'message' && addresses[0]) this.#events.message(this.#routeFrom(addresses[0]), message);
    if (kind === 'refusal') this.#onRefused(printable(detail.subarray(0, MAX_REASON_BYTES)));
    if (kind !== 'reachable' && kind !== 'wanted' && kind !== 'distant') return;
    if (!this.isCarrying) this.#options.log.info({ peerId: this.#peerId }, 'a sentry carries the consensus messages');
    this.isCarrying = true;
    this.refusal = '';
    this[kind] = addresses.map(toHex);
    this.#events.changed();
  }

  /**
   * Consensus ignores, for a while, whoever delivers a forgery. The sentry verifies nothing, and may lie about the
   * source. So the pair of the two is blamed, and neither can harm the other's remaining routes.
   */
  #routeFrom(address: Uint8Array): Uint8Array {
    const origin = toHex(address);
    const route = this.#routes.get(origin) ?? fromHex(deriveName(`${this.#peerId} ${origin}`));
    this.#routes.set(origin, route);
    return route;
  }

  /** The sentry's peer at which a route starts. Any other name is returned as it is. */
  #originOf(name: Uint8Array): Uint8Array {
    for (const [origin, route] of this.#routes) if (equalBytes(route, name)) return fromHex(origin);
    return Uint8Array.from(name);
  }

  #onRefused(reason: string): void {
    if (reason !== this.refusal) this.#options.log.warn({ peerId: this.#peerId, reason }, 'a sentry refused this node');
    this.refusal = reason;
    this.#onLost();
  }

  #onLost(): void {
    if (!this.isCarrying) return;
    if (!this.#isStopped) this.#options.log.warn({ peerId: this.#peerId }, 'lost the link to a sentry');
    this.isCarrying = false;
    this.reachable = [];
    this.wanted = [];
    this.distant = [];
    this.#events.changed();
  }
}
