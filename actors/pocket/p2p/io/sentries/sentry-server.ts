import type { Stream } from '@libp2p/interface';
import type { Logger } from 'pino';
import { decodeCertificate, verifyCertificate } from '#chain/consensus/certificate.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { afterWallTime } from '#runtime/util/wall-clock.ts';
import { MAX_CARRIED } from '../../core/handshake.ts';
import { decodeBroadcastDetail, decodeViewDetail, type Envelope, envelope } from '../../core/sentries/envelope.ts';
import type { Session } from '../connections/session.ts';
import type { CertificateManager } from '../consensus/certificate-manager.ts';
import type { MeshSender } from '../consensus/mesh-sender.ts';
import type { ValidatorTracker } from '../consensus/validator-tracker.ts';
import { CONTROL_LANE, SentryLink, type SentryLinkOptions } from './sentry-link.ts';

/** Time that a refused link stays open, so that the reason reaches the peer. */
const REFUSAL_LINGER_MS = 1_000;

/** Peers attribute what a node delivers to its key, so a validator must not deliver unverified messages. */
const IS_VALIDATOR = 'it is a validator itself, and a sentry must be a full node';

export interface SentryServerOptions extends SentryLinkOptions {
  readonly networkId: string;
  /** This node's peer id. */
  readonly peerId: string;
  readonly mesh: MeshSender;
  readonly validators: ValidatorTracker;
  readonly certificates: CertificateManager;
  readonly log: Logger;
}

export interface SentryServerEvents {
  /** The certificates to present have changed, by hex address. */
  carried(certificates: ReadonlyMap<string, Uint8Array>): void;
  /** A private validator found that the peer with this address sent provably false data. */
  accuse(address: Uint8Array, reason: string): void;
}

type Report = 'reachable' | 'wanted' | 'distant';

/** A private peer that has opened a link. */
interface Client {
  readonly session: Session;
  readonly link: SentryLink;
  /** The hex address of its key. */
  readonly address: string;
  /** Undefined until it has certified this node, and after a refusal. */
  certificate: Uint8Array | undefined;
  isRefused: boolean;
  cancelTimer(): void;
}

/** The sentry's side: carries consensus messages, unread, between its private validators and the network. */
export class SentryServer {
  readonly #options: SentryServerOptions;
  readonly #events: SentryServerEvents;
  readonly #clients = new Set<Client>();
  /** The last report of each kind, for a validator that connects later. */
  readonly #reports: Record<Report, readonly Uint8Array[]> = { reachable: [], wanted: [], distant: [] };

  constructor(options: SentryServerOptions, events: SentryServerEvents) {
    this.#options = options;
    this.#events = events;
  }

  /** Handles the link of an admitted peer. It replaces that peer's earlier one. */
  accept(stream: Stream, session: Session): void {
    for (const client of this.#clients) if (client.session.peerId === session.peerId) client.link.close();
    const client: Client = {
      session,
      link: new SentryLink(stream, session.peerId, this.#options, {
        envelope: (item) => this.#onEnvelope(client, item),
        closed: () => this.#onClosed(client),
      }),
      address: session.credentials?.address ?? '',
      certificate: undefined,
      isRefused: false,
      cancelTimer: () => undefined,
    };
    this.#clients.add(client);
    if (!session.isPrivate) this.#refuse(client, `its p2p.private_peers does not list ${session.peerId}`);
  }

  /** Passes a peer's message to the private validators. @returns false if there are none */
  deliver(from: Uint8Array, message: Uint8Array): boolean {
    if (this.#clients.size === 0) return false;
    const clients = this.#carried();
    // The message may be a view of a much larger buffer.
    this.#deliverTo(clients, from, new Uint8Array(message));
    return clients.length > 0;
  }

  /** Tells the private validators which validators are reachable, distant, or wanted by this node's peers. */
  report(kind: Report, addresses: readonly Uint8Array[]): void {
    this.#reports[kind] = addresses;
    for (const client of this.#carried()) this.#sendReport(client, kind);
  }

  onValidatorSetChanged(): void {
    if (this.#isValidator()) for (const client of this.#carried()) this.#refuse(client, IS_VALIDATOR);
  }

  stop(): void {
    for (const client of this.#clients) {
      this.#clients.delete(client);
      client.cancelTimer();
      client.link.close();
    }
  }

  #carried(): Client[] {
    return [...this.#clients].filter(({ certificate }) => certificate !== undefined);
  }

  #onEnvelope(client: Client, item: Envelope): void {
    if (client.isRefused) return;
    if (item.kind === 'certificate') this.#onCertificate(client, item.detail);
    else if (client.certificate !== undefined) this.#carry(client, item);
  }

  #carry(client: Client, { kind, addresses, detail, message }: Envelope): void {
    const { mesh } = this.#options;
    const others = this.#carried().filter(({ address }) => address !== client.address);
    const author = fromHex(client.address);
    switch (kind) {
      case 'broadcast': {
        const certificate = decodeBroadcastDetail(detail);
        if (certificate === undefined) mesh.broadcast(message);
        else mesh.broadcastByReference(message, certificate);
        this.#deliverTo(others, author, message);
        break;
      }
      case 'send':
      case 'remind': {
        mesh[kind](addresses, message);
        const to = new Set(addresses.map(toHex));
        const recipients = others.filter(({ address }) => to.has(address));
        this.#deliverTo(recipients, author, message);
        break;
      }
      case 'forward':
        if (addresses[0] && addresses[1]) mesh.forward(addresses[0], addresses[1], message);
        break;
      case 'view': {
        const { height, round } = decodeViewDetail(detail);
        mesh.onView(height, round, addresses);
        break;
      }
      case 'verified':
        mesh.onVerified(detail);
        break;
      case 'accuse':
        if (addresses[0]) this.#events.accuse(addresses[0], 'reported by a private validator');
    }
  }

  #deliverTo(clients: readonly Client[], from: Uint8Array, message: Uint8Array): void {
    const item = envelope('message', { addresses: [from], message });
    for (const { link } of clients) link.push(toHex(from), item);
  }

  #onCertificate(client: Client, certificate: Uint8Array): void {
    const { clock, log } = this.#options;
    const problem = this.#findProblem(client, certificate);
    if (problem !== null) {
      this.#refuse(client, problem);
      return;
    }
    const isFirst = client.certificate === undefined;
    client.certificate = Uint8Array.from(certificate);
    client.cancelTimer();
    const { expiresMs } = decodeCertificate(certificate);
    client.cancelTimer = afterWallTime(clock, expiresMs, () => this.#refuse(client, 'the certificate has expired'));
    this.#emitCarried();
    if (!isFirst) return;
    log.info({ validator: client.address }, 'carrying the consensus messages of a private peer');
    // The first report is also the answer that the link is accepted.
    this.#sendReport(client, 'reachable');
    this.#sendReport(client, 'distant');
    this.#sendReport(client, 'wanted');
  }

  #sendReport({ link, address }: Client, kind: Report): void {
    const addresses = this.#reports[kind].filter((one) => toHex(one) !== address);
    link.push(CONTROL_LANE, envelope(kind, { addresses }));
  }

  #findProblem(client: Client, certificate: Uint8Array): string | null {
    const { networkId, peerId, clock } = this.#options;
    if (this.#isValidator()) return IS_VALIDATOR;
    if (client.certificate === undefined && this.#carried().length >= MAX_CARRIED) {
      return `it already carries ${MAX_CARRIED} validators`;
    }
    try {
      const address = toHex(verifyCertificate(certificate, { networkId, peerId, nowMs: clock.now() }));
      return address === client.address ? null : 'the certificate is signed with another key';
    } catch (error) {
      if (!isInvalidData(error)) throw error;
      return toErrorRecord(error).message;
    }
  }

  #isValidator(): boolean {
    const { validators, certificates } = this.#options;
    return validators.isCurrent(certificates.address);
  }

  #refuse(client: Client, reason: string): void {
    const { clock, offences } = this.#options;
    offences.logRefusal('refused to be the sentry of a peer', { peerId: client.session.peerId, code: '', reason });
    client.isRefused = true;
    this.#release(client);
    client.link.push(CONTROL_LANE, envelope('refusal', { detail: new TextEncoder().encode(reason) }));
    client.cancelTimer = clock.after(REFUSAL_LINGER_MS, () => client.link.close());
  }

  #onClosed(client: Client): void {
    if (this.#clients.delete(client)) this.#release(client);
  }

  /** Stops presenting the client's certificate, so that peers do not take its validator for reachable. */
  #release(client: Client): void {
    client.cancelTimer();
    if (client.certificate === undefined) return;
    client.certificate = undefined;
    this.#options.log.warn({ validator: client.address }, 'no longer carrying the messages of a private peer');
    this.#emitCarried();
  }

  #emitCarried(): void {
    this.#events.carried(new Map(this.#carried().map(({ address, certificate }) => [address, certificate!])));
  }
}
