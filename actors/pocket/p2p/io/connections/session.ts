import type { Connection } from '@libp2p/interface';
import type { Multiaddr } from '@multiformats/multiaddr';
import { chooseConnection, type KnownConnection, SharedIdDetector } from '../../core/duplicates.ts';
import type { Credentials } from '../../core/sentries/roles.ts';
import type { PeerInfo } from '../../protocol.ts';
import type { InboundStream } from './inbound-stream.ts';
import type { OutboundStream } from './outbound-stream.ts';

export interface OpenConnection extends KnownConnection {
  readonly connection: Connection;
  /** True once a hello was accepted on it. */
  admitted: boolean;
}

/** The state of one connected peer. */
export class Session {
  readonly peerId: string;
  readonly sharedId = new SharedIdDetector();
  readonly #self: string;
  readonly #open = new Map<string, OpenConnection>();
  /** The connection that is kept if there are several. */
  current: Connection | undefined;
  link: OutboundStream | undefined;
  inbound: InboundStream | undefined;
  /** What the peer has proven. Undefined without a hello. `Sessions` derives the address and the role from it. */
  credentials: Credentials | undefined;
  /** The hex address by which consensus knows the peer: '' without a certificate, undefined without a hello. */
  address: string | undefined;
  /** The same address as bytes, which accompany each of the peer's messages. */
  addressBytes: Uint8Array = new Uint8Array(0);
  /** The peer's advertised addresses. */
  addresses: readonly string[] = [];
  /** The certificates of its last accepted hello under which discovery lists it, by hex address. */
  listings: ReadonlyMap<string, Uint8Array> = new Map();
  /** True for a validator, a validator's sentry, and this node's own sentries. Updated when the set changes. */
  isValidator = false;
  /** Hex addresses of the validators that this peer's consensus stream leads to: its own, or those that it carries. */
  validators: readonly string[] = [];
  /** True if it delivers the messages of other keys. */
  isSentry = false;
  /** True if it is listed in `p2p.private_peers`. */
  isPrivate = false;
  /** True once it has asked this node to be its sentry, even if it was refused. */
  isHidden = false;
  /** True if the round trip to this peer is known to be long. */
  isDistant = false;
  /** Hex addresses of the validators whose messages the peer wants forwarded. */
  wants: ReadonlySet<string> = new Set();

  constructor(self: string, peerId: string) {
    this.#self = self;
    this.peerId = peerId;
  }

  /** True for a validator or its sentry, with consensus streams in both directions. */
  get proven(): boolean {
    return this.isValidator && this.validators.length > 0 && this.link?.accepted === true;
  }

  /** A standby asks for the messages of its own key, which it does not sign. */
  get isStandby(): boolean {
    return this.wants.has(this.address ?? '');
  }

  /** The validators whose messages this peer sends. A link to a standby does not replace one to the active node. */
  get voters(): readonly string[] {
    return this.isStandby ? [] : this.validators;
  }

  /** True for any authenticated peer with consensus streams in both directions. */
  get isKnown(): boolean {
    return this.address !== undefined && this.address !== '' && this.link?.accepted === true;
  }

  /** True if a hello was accepted on a connection that is still open. */
  get admitted(): boolean {
    return [...this.#open.values()].some(({ admitted }) => admitted);
  }

  /** The connection on which the peer has accepted our hello. It penalizes a request on any other. */
  get accepted(): Connection | undefined {
    return this.link?.accepted ? this.link.connection : undefined;
  }

  get connected(): boolean {
    return this.#open.size > 0;
  }

  get connections(): readonly OpenConnection[] {
    return [...this.#open.values()];
  }

  opened(connection: Connection, nowMs: number): void {
    const outbound = connection.direction === 'outbound';
    if (!outbound && this.connected) this.sharedId.onDialWhileConnected(nowMs);
    this.#open.set(connection.id, { id: connection.id, outbound, openedMs: nowMs, connection, admitted: false });
    this.#choose();
  }

  closed(connection: Connection): void {
    this.#open.delete(connection.id);
    this.#choose();
  }

  admit(connection: Connection): void {
    const open = this.#open.get(connection.id);
    if (open !== undefined) open.admitted = true;
  }

  isAdmitted(connection: Connection): boolean {
    return this.#open.get(connection.id)?.admitted ?? false;
  }

  /** True if the peer advertises this address and connects from that host. The claim alone proves nothing. */
  listensAt(address: Multiaddr): boolean {
    const host = (one: Multiaddr | undefined): string | undefined => one?.getComponents()[0]?.value;
    const text = address.toString();
    return (
      this.addresses.some((own) => own === text || own === `${text}/p2p/${this.peerId}`) &&
      host(this.current?.remoteAddr) === host(address)
    );
  }

  /** The connections other than the current one. */
  duplicates(): Connection[] {
    return [...this.#open.values()].map(({ connection }) => connection).filter((one) => one !== this.current);
  }

  abort(reason: string): void {
    for (const { connection } of this.#open.values()) connection.abort(new Error(reason));
  }

  info(): PeerInfo {
    return {
      peerId: this.peerId,
      address: this.credentials?.address ?? '',
      multiaddr: this.current?.remoteAddr.toString() ?? '',
      connected: this.connected,
      direction: this.current?.direction ?? '',
      addresses: [...this.addresses],
    };
  }

  #choose(): void {
    const open = [...this.#open.values()];
    const kept = open.length === 0 ? undefined : chooseConnection(this.#self, this.peerId, open);
    this.current = kept === undefined ? undefined : this.#open.get(kept)?.connection;
  }
}
