import { fromHex, normalizeHex, toHex } from '#chain/encoding/hex.ts';
import { assignRole, type Credentials } from '../../core/sentries/roles.ts';
import { Session } from './session.ts';

export interface SessionsOptions {
  /** The entries of `p2p.private_peers`. */
  readonly privatePeers: readonly string[];
  isValidator(address: string): boolean;
  /** True for a peer in `p2p.sentries`. */
  isOwnSentry(peerId: string): boolean;
}

/** The sessions of all connected peers, and their roles. */
export class Sessions {
  readonly #options: SessionsOptions;
  readonly #privatePeers: ReadonlySet<string>;
  readonly #byPeerId = new Map<string, Session>();
  /** Both indexes are rebuilt whenever a role may have changed. */
  readonly #byAddress = new Map<string, Session[]>();
  readonly #byValidator = new Map<string, Session[]>();
  #carriedHere: ReadonlySet<string> = new Set();

  constructor(options: SessionsOptions) {
    this.#options = options;
    this.#privatePeers = new Set(options.privatePeers.map(normalizeHex));
  }

  get size(): number {
    return this.#byPeerId.size;
  }

  get all(): Session[] {
    return [...this.#byPeerId.values()];
  }

  /** Hex addresses of the private peers whose sentry this node is. */
  get carriedHere(): ReadonlySet<string> {
    return this.#carriedHere;
  }

  get(peerId: string): Session | undefined {
    return this.#byPeerId.get(peerId);
  }

  /** @param peer a peer id or a hex address */
  isPrivate(peer: string): boolean {
    return this.#privatePeers.has(peer);
  }

  /** Returns the peer's session, creating it if needed. @param self this node's peer id */
  enter(self: string, peerId: string): Session {
    const session = this.#byPeerId.get(peerId) ?? new Session(self, peerId);
    session.isPrivate ||= this.isPrivate(peerId);
    this.#byPeerId.set(peerId, session);
    return session;
  }

  leave(peerId: string): void {
    const hadRole = this.#byPeerId.get(peerId)?.credentials !== undefined;
    this.#byPeerId.delete(peerId);
    if (hadRole) this.assignRoles();
  }

  /** Records what a peer has proven, or that its consensus stream has ended. */
  setCredentials(session: Session, credentials: Credentials | undefined): void {
    session.credentials = credentials;
    session.isPrivate ||= this.isPrivate(credentials?.address ?? '');
    // The session may have left already, and must then lose its role here.
    this.#assignRole(session, new Set());
    this.assignRoles();
  }

  setCarriedHere(addresses: Iterable<string>): void {
    this.#carriedHere = new Set(addresses);
    this.assignRoles();
  }

  /** Derives all roles again. One peer's hello, or a new validator set, can change those of the others. */
  assignRoles(): void {
    const { all } = this;
    const carriedByPeers = new Set(all.flatMap(({ credentials }) => credentials?.carried ?? []));
    this.#byAddress.clear();
    this.#byValidator.clear();
    for (const session of all) {
      this.#assignRole(session, carriedByPeers);
      if (session.address !== undefined) append(this.#byAddress, session.address, session);
      for (const validator of session.validators) append(this.#byValidator, validator, session);
    }
  }

  /** The peers authenticated with this address, such as a node and its replacement. */
  ofAddress(address: Uint8Array): readonly Session[] {
    return this.ofHexAddress(toHex(address));
  }

  ofHexAddress(address: string): readonly Session[] {
    return this.#byAddress.get(address) ?? [];
  }

  /** The peers that are the validator with this hex address, or its sentries. */
  leadingTo(validator: string): readonly Session[] {
    return this.#byValidator.get(validator) ?? [];
  }

  /** The number of peers that hold a certificate of this validator, also if this node carries it too. */
  countHolders(validator: string): number {
    if (!this.#carriedHere.has(validator)) return this.leadingTo(validator).length;
    return 1 + this.all.filter(({ credentials }) => credentials?.carried.includes(validator)).length;
  }

  #assignRole(session: Session, carriedByPeers: ReadonlySet<string>): void {
    const { isValidator, isOwnSentry } = this.#options;
    const { peerId, credentials } = session;
    const context = { isValidator, carriedByPeers, carriedHere: this.#carriedHere };
    const role = credentials && assignRole(peerId, credentials, context);
    if (role?.address !== session.address) session.addressBytes = fromHex(role?.address ?? '');
    session.address = role?.address;
    session.validators = role?.validators ?? [];
    session.isSentry = role?.isSentry ?? false;
    session.isValidator = role !== undefined && (role.isValidator || isOwnSentry(peerId));
  }
}

function append(index: Map<string, Session[]>, key: string, session: Session): void {
  index.set(key, [...(index.get(key) ?? []), session]);
}
