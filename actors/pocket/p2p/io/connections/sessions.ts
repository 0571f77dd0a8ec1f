import { toHex } from '../../../chain/encoding/hex.ts';
import { Session } from './session.ts';

/** The sessions of all connected peers. */
export class Sessions {
  readonly #byPeerId = new Map<string, Session>();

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
  }

  /** The peers authenticated with this address, such as a node and its replacement. */
  ofAddress(address: Uint8Array): Session[] {
    const hex = toHex(address);
    return this.all.filter((session) => session.address === hex);
  }
}
