import { fromHex, toHex } from '../../../chain/encoding/hex.ts';
import { Session } from './session.ts';

/** The sessions of all connected peers. */
export class Sessions {
  readonly #byPeerId = new Map<string, Session>();
  /** Built on demand, and dropped whenever an address changes. */
  #byAddress: Map<string | undefined, Session[]> | undefined;

  get size(): number {
    return this.#byPeerId.size;
  }

  get all(): Session[] {
    return [...this.#byPeerId.values()];
  }

  get(peerId: string): Session | undefined {
    return this.#byPeerId.get(peerId);
  }

  /** Returns the peer's session, creating it if needed. @param self this node's peer id */
  enter(self: string, peerId: string): Session {
    const session = this.#byPeerId.get(peerId) ?? new Session(self, peerId);
    this.#byPeerId.set(peerId, session);
    return session;
  }

  leave(peerId: string): void {
    this.#byPeerId.delete(peerId);
    this.#byAddress = undefined;
  }

  /** Sets the hex address that a peer has proven. */
  setAddress(session: Session, address: string | undefined): void {
    session.address = address;
    session.addressBytes = fromHex(address ?? '');
    this.#byAddress = undefined;
  }

  /** The peers authenticated with this address, such as a node and its replacement. */
  ofAddress(address: Uint8Array): readonly Session[] {
    return this.ofHexAddress(toHex(address));
  }

  ofHexAddress(address: string): readonly Session[] {
    if (this.#byAddress === undefined) {
      this.#byAddress = new Map();
      for (const one of this.all) this.#byAddress.set(one.address, [...(this.#byAddress.get(one.address) ?? []), one]);
    }
    return this.#byAddress.get(address) ?? [];
  }
}
