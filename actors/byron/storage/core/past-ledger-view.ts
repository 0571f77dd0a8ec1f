import type { LedgerState, Undo } from '#actors/byron/ledger/core/ledger.ts';
import { SignatureWindow } from '#actors/byron/ledger/core/signature-window.ts';
import type { UtxoEntry, UtxoUndo } from '#actors/byron/ledger/core/utxo.ts';

/**
 * A view of a past ledger state that can be read incrementally while the ledger advances. It overlays the current UTxO
 * set with the old values of the outputs that have changed.
 */
export class PastLedgerView {
  /** The state without its UTxO set. */
  readonly state: LedgerState;
  readonly #today: ReadonlyMap<string, UtxoEntry>;
  readonly #changed = new Map<string, UtxoEntry | undefined>();

  /** @param undos the undo data of the blocks since then, oldest first */
  constructor(now: LedgerState, undos: readonly Undo[], k: number) {
    const { tip, delegation, updates, aliases } = undos[0]?.before ?? now;
    const left = undos.flatMap((undo) => undo.left ?? []);
    const signed = undos.filter(({ signer }) => signer !== undefined).length;
    const all = [...left, ...now.signers.list()];
    const signers = new SignatureWindow(k, all.slice(0, all.length - signed));
    this.state = { tip, delegation, updates, aliases, signers, outputs: new Map() };
    this.#today = now.outputs;
    for (const { outputs } of undos) this.note(outputs);
  }

  /** Must be called for every block that is applied while this view is read. */
  note(outputs: UtxoUndo): void {
    for (const [key, entry] of outputs) if (!this.#changed.has(key)) this.#changed.set(key, entry);
  }

  /** The outputs of the past state. One that changes during iteration may be yielded twice. */
  *outputs(): Generator<readonly [string, UtxoEntry]> {
    for (const one of this.#today) if (!this.#changed.has(one[0])) yield one;
    for (const [key, entry] of this.#changed) if (entry !== undefined) yield [key, entry];
  }
}
