import type { P2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { State } from '../core/state.ts';
import type { SyncPeer } from '../core/sync/state.ts';

/** Keeps p2p's subscriptions in line with the core: announcements for a full node, and blocks from its source. */
export class BlockSubscription {
  readonly #p2p: Peer<P2pProtocol>;
  /** What p2p knows. */
  #sent: { readonly isOn: boolean; readonly source: SyncPeer | undefined } | null = null;

  constructor(p2p: Peer<P2pProtocol>) {
    this.#p2p = p2p;
  }

  /** Call after every input. A message that could not be sent is repeated then. */
  update({ isValidator, sync }: State): void {
    const isOn = !isValidator;
    const source = sync.source?.peer;
    if (this.#sent?.isOn === isOn && this.#sent.source === source) return;
    if (this.#p2p.tell('followBlocks', { isOn, source: source?.address ?? null })) this.#sent = { isOn, source };
  }

  /** p2p may have restarted. */
  reset(): void {
    this.#sent = null;
  }
}
