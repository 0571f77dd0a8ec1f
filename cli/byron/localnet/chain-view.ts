import { decodeBlock } from '../../../actors/byron/chain/block.ts';
import { checkBlocks } from '../../../actors/byron/chain/checked-block.ts';
import type { Genesis } from '../../../actors/byron/chain/genesis.ts';
import { keyName } from '../../../actors/byron/chain/hashes.ts';
import { leaderAt } from '../../../actors/byron/ledger/core/delegation.ts';
import { Ledger, type LedgerState, type Undo } from '../../../actors/byron/ledger/core/ledger.ts';
import type { ChainEvent } from '../../../actors/byron/network/client.ts';
import { toHex } from '../../../wasm/bytes.ts';

/** The chain that a node tells programs of, checked by all rules, and by whose turn it was. */
export class ChainView {
  readonly #ledger: Ledger;
  /** Of the last k blocks. */
  readonly #undos: Undo[] = [];
  #blocks = 0;
  /** Slots whose block is not by the delegate whose turn it was. */
  readonly usurped: bigint[] = [];

  constructor(genesis: Genesis, signatureShare: number) {
    this.#ledger = new Ledger(genesis, undefined, signatureShare);
  }

  get state(): LedgerState {
    return this.#ledger.state;
  }

  /** How many blocks it was told of, those that were taken back included. */
  get blocks(): number {
    return this.#blocks;
  }

  /** The last block in short; empty before the first. */
  get tip(): string {
    const { tip } = this.state;
    return tip === undefined ? '' : toHex(tip.hash).slice(0, 8);
  }

  /** Returns the ids of the transactions that came with the event. @throws CodedError why a block is refused */
  take(event: ChainEvent): readonly Uint8Array[] {
    if (event.type === 'lost') return [];
    if (event.type === 'rollback') {
      this.#rollBack(toHex(event.point.hash));
      return [];
    }
    const { genesis } = this.#ledger;
    const block = decodeBlock(event.bytes);
    const [checked] = checkBlocks([block], genesis.magic);
    if (checked === undefined) return [];
    if (block.kind === 'main') {
      const { delegation } = this.#ledger.draft(event.point.slot);
      if (leaderAt(delegation, event.point.slot).delegate !== keyName(block.delegate))
        this.usurped.push(event.point.slot);
    }
    this.#undos.push(this.#ledger.apply(checked));
    if (this.#undos.length > genesis.k) this.#undos.shift();
    this.#blocks++;
    return checked.ids;
  }

  #rollBack(hash: string): void {
    const here = (): string => toHex(this.state.tip?.hash ?? new Uint8Array());
    while (here() !== hash) {
      const undo = this.#undos.pop();
      if (undo === undefined) throw new Error('a node rolled back more than k blocks');
      this.#ledger.undo(undo);
    }
  }
}
