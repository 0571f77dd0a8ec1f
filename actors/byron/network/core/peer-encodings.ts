import { formatAddress, type PeerAddress } from '#actors/byron/peering/address.ts';
import { LruMap } from '#wasm/lru.ts';
import type { PeerEncoding, TxEncoding } from './protocols/transaction-encoding.ts';

/** More than the default number of connections. A forgotten peer costs one more reconnection. */
const PEERS_KEPT = 1_000;

/**
 * Remembers the transaction encoding of each peer between connections. A peer that only requests transactions never
 * shows its encoding, and closes the connection if it is offered the other one.
 */
export class PeerEncodings {
  readonly #forms = new LruMap<string, TxEncoding>(PEERS_KEPT);

  /** The encoding to start a connection with. For an unknown peer it is that of the Haskell node. */
  open(peer: PeerAddress): PeerEncoding {
    return { form: this.#forms.get(keyOf(peer)) ?? 'kind' };
  }

  /** If the peer never responded to an offer, the next connection tries the other encoding. */
  close(peer: PeerAddress, { form, offer }: PeerEncoding): void {
    const other = form === 'kind' ? 'embedded' : 'kind';
    this.#forms.set(keyOf(peer), offer === 'sent' ? other : form);
  }
}

/** The source port of an inbound peer changes with each connection. */
function keyOf(peer: PeerAddress): string {
  return peer.inboundId === undefined ? formatAddress(peer) : peer.host;
}
