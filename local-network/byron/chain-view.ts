import { decodeBlock } from '#actors/byron/chain/block.ts';
import { checkBlocks } from '#actors/byron/chain/checked-block.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import { leaderAt } from '#actors/byron/ledger/core/delegation.ts';
import { Ledger, type LedgerState, type Undo } from '#actors/byron/ledger/core/ledger.ts';
import type { ChainEvent } from '#actors/byron/network/client.ts';
import { toHex } from '#wasm/bytes.ts';

/** A node's chain as its local clients see it, checked against the ledger rules and the leader schedule. */
export class ChainView {
  readonly #ledger: Ledger;
  /** Undo data of the last k blocks. */
  readonly #undos: Undo[] = [];
  /** Slots whose block was not forged by the slot leader. */
  readonly usurped: bigint[] = [];

  constructor(genesis: Genesis, signatureShare: number) {
    this.#ledger = new Ledger(genesis, undefined, signatureShare);
  }

  get state(): LedgerState {
    return this.#ledger.state;
  }

  /** The abbreviated tip; empty before the first block. */
  get tip(): string {
    const { tip } = this.state;
    return tip === undefined ? '' : toHex(tip.hash).slice(0, 8);
  }

  /** Applies an event and returns the ids of its transactions. @throws CodedError if a block is invalid */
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
      if (leaderAt(delegation, event.point.slot).delegate !== hashKey(block.delegate))
        this.usurped.push(event.point.slot);
    }
    this.#undos.push(this.#ledger.apply(checked));
    if (this.#undos.length > genesis.k) this.#undos.shift();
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
