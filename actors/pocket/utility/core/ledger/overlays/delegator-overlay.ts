import type { ValueChange } from '#actors/pocket/persistence/protocol.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { type Delegator, decodeDelegator, encodeDelegator } from '#chain/state/delegation/delegator.ts';
import { addressOfDelegator } from '#chain/state/delegation/outline.ts';
import { encodedDelegatorBytes } from '#chain/state/state-size.ts';
import { Overlay, type ReadKeys } from './overlay.ts';
import type { UndoLog } from './undo-log.ts';

/** A block's delegators. They stay encoded, so only a message that runs pays for decoding one. */
export class DelegatorOverlay extends Overlay<Uint8Array> {
  /** A message uses one delegator several times. */
  #latest: { readonly encoded: Uint8Array; readonly delegator: Delegator } | null = null;

  constructor(parent: readonly Uint8Array[], read: ReadKeys, undoLog: UndoLog) {
    super('delegator', new Map(parent.map((encoded) => [addressOfDelegator(encoded), encoded])), read, undoLog);
  }

  decode(address: Uint8Array): Delegator | undefined {
    const encoded = this.get(toHex(address));
    if (encoded === undefined) return undefined;
    if (this.#latest?.encoded !== encoded) this.#latest = { encoded, delegator: decodeDelegator(encoded) };
    return this.#latest.delegator;
  }

  put(delegator: Delegator): void {
    this.#latest = { encoded: encodeDelegator(delegator), delegator };
    this.write(toHex(delegator.address), this.#latest.encoded, encodedDelegatorBytes);
  }

  /** As with other records, the bytes that it frees do not offset the message's growth. */
  remove({ address }: Delegator): void {
    this.write(toHex(address), undefined, () => 0);
  }

  changes(): ValueChange[] {
    return this.writes().map(({ key, now }) => ({ tree: 'delegator', key: fromHex(key), value: now ?? null }));
  }
}
