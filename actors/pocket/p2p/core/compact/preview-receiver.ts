import { toHex } from '#chain/encoding/hex.ts';
import type { BatchStore } from './batch-store.ts';
import type { CompactHost } from './host.ts';
import { expandCompact, type Preview } from './packets.ts';

/** What is known of one height's preview. */
interface Slot {
  /** The hex address that may send it. */
  readonly leader: string;
  isUsed: boolean;
  /** A preview that waits for the batches with these ids. */
  awaited: { readonly preview: Preview; readonly lacking: Set<string> } | null;
}

/**
 * Restores at most one draft block for each height, and only its leader's. A preview is a hint, so a missing batch is
 * never requested, and a preview out of turn is no violation: the two nodes may be in different views.
 */
export class PreviewReceiver {
  readonly #host: Pick<CompactHost, 'deliverPreview'>;
  readonly #store: BatchStore;
  /** For the current height and the next one. */
  #slots = new Map<bigint, Slot>();

  constructor(host: Pick<CompactHost, 'deliverPreview'>, store: BatchStore) {
    this.#host = host;
    this.#store = store;
  }

  /** @param leaders of the current view, and of the next height if that one is known */
  onView(height: bigint, leaders: readonly Uint8Array[]): void {
    const slots = leaders.map((leader, ahead): [bigint, Slot] => {
      const own = height + BigInt(ahead);
      return [own, { isUsed: false, awaited: null, ...this.#slots.get(own), leader: toHex(leader) }];
    });
    this.#slots = new Map(slots);
  }

  /** @param author the address that the sender has proven */
  onPreview(author: Uint8Array, preview: Preview): void {
    const slot = this.#slots.get(preview.height);
    if (slot?.leader !== toHex(author) || slot.isUsed) return;
    slot.isUsed = true;
    const lacking = new Set(preview.runs.filter((run) => !this.#store.read(run)).map(({ batch }) => batch));
    if (lacking.size > 0) slot.awaited = { preview, lacking };
    else this.#restore(preview);
  }

  /** The store has a new batch. */
  onBatch(id: string): void {
    for (const slot of this.#slots.values()) {
      const { awaited } = slot;
      if (!awaited?.lacking.delete(id) || awaited.lacking.size > 0) continue;
      slot.awaited = null;
      this.#restore(awaited.preview);
    }
  }

  #restore(preview: Preview): void {
    const parts = preview.runs.map((run) => this.#store.read(run));
    if (parts.every((part) => part !== undefined))
      this.#host.deliverPreview(preview.height, expandCompact(preview, parts));
  }
}
