import { encodeBody, splitBody } from '#chain/blocks/body.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { packBalances } from '#chain/state/balance-list.ts';
import { packReceipts, payeeId, type ReceiptRow } from '#chain/transactions/receipts.ts';
import type { Random } from '#runtime/random.ts';
import type { BlockContent } from '../io/history/write-pages.ts';

export interface ModelBlock extends BlockContent {
  readonly rows: readonly ReceiptRow[];
  /** By kind and slot: the keys that lead to it, in hex. */
  readonly keys: readonly (readonly string[])[][];
}

/** The arguments of `index_positions_before`. */
export interface Lookup {
  readonly key: string;
  readonly kind: number;
  readonly height: string;
  readonly slot: number;
  readonly most: number | null;
}

const NONE = new Uint8Array();

/** They differ only in their last bytes. Number 0 is all zeros, as an absent party is in packed receipts. */
export function similarAddress(number: number): Uint8Array {
  const address = Buffer.alloc(20);
  address.writeUInt32BE(number, 16);
  return address;
}

export const addressKey = (address: Uint8Array): string => `01${toHex(address)}`;

/** Makes blocks with hostile keys, and answers lookups by reading all of them. */
export class IndexModel {
  blocks: ModelBlock[] = [];
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  below(limit: number): number {
    return Math.floor(this.#random.fraction() * limit);
  }

  /** Adds a block in which parties and changed balances overlap only in part. */
  add(height: bigint, size: number, { changed = this.#changed(size), hash = this.#random.bytes(32) } = {}): ModelBlock {
    const made = Array.from({ length: size }, () => this.#transaction());
    const rows = made.map(({ row }) => row);
    const block = {
      height,
      hash,
      rows,
      keys: [made.map(({ keys }) => keys), changed.map((address) => [addressKey(address)])],
      transactions: splitBody(encodeBody(rows.map(() => Uint8Array.of(1)))),
      receipts: packReceipts(rows),
      balances: packBalances(changed.map((address, slot) => ({ address, amount: BigInt(slot) }))),
    };
    this.blocks.push(block);
    return block;
  }

  /** Mostly for a stored key, and from a position near one of its own. */
  anyLookup(): Lookup {
    const block = this.#pick(this.blocks);
    const slots = this.#pick(block.keys);
    const slot = this.below(slots.length);
    const stored = this.#pick(slots[slot] ?? [addressKey(this.#address())]);
    const key = this.below(10) > 0 ? stored : stored.slice(0, this.#pick([2, 10, 14]));
    const kind = key.startsWith('00') ? 0 : this.below(2);
    return {
      key,
      kind,
      height: String(this.#pick([block.height - 1n, block.height, block.height, 2n ** 63n - 1n])),
      slot: kind === 1 ? 2 ** 24 : this.#pick([-1, 0, slot, slot + 1, 2 ** 31 - 1]),
      most: this.#pick([null, null, 1, 7]),
    };
  }

  /** The positions as `height-slot`, newest first. */
  answer({ key, kind, height: before, slot: beforeSlot, most }: Lookup): string[] {
    const found: string[] = [];
    for (const { height, keys } of this.blocks.filter((block) => block.height <= BigInt(before))) {
      for (const [slot, ofSlot] of keys[kind]!.entries()) {
        if (ofSlot.includes(key) && (height < BigInt(before) || slot < beforeSlot)) found.push(`${height}-${slot}`);
      }
    }
    return found.reverse().slice(0, most ?? undefined);
  }

  #transaction(): { row: ReceiptRow; keys: string[] } {
    // With bytes of 0 and 1 only, prefixes are equal, and also match across the boundary of two others.
    const mask = this.#pick([1, 255]);
    const hash = this.#random.bytes(32).map((byte) => byte & mask);
    const party = (absent: number): Uint8Array => (this.below(10) < absent ? NONE : this.#address());
    const [signer, recipient, payee] = [party(1), party(1), party(9)];
    const isPlain = signer !== NONE && recipient !== NONE && payee === NONE;
    const error = payee === NONE ? '' : `proposal-1 ${payeeId(payee)}`;
    const messageType = isPlain ? 'utility.MessageSend' : 'other';
    return {
      row: { hash, replayKey: hash, validUntilHeight: 1n, code: 0, error, signer, recipient, messageType },
      keys: [
        `00${toHex(hash.subarray(0, 6))}`,
        ...[signer, recipient, payee].filter((one) => one !== NONE).map(addressKey),
      ],
    };
  }

  #changed(size: number): Uint8Array[] {
    return [...new Set(Array.from({ length: 1 + this.below(4 * size) }, () => this.#number()))].map(similarAddress);
  }

  #address(): Uint8Array {
    return similarAddress(this.#number());
  }

  #number(): number {
    return this.below(this.#pick([2, 30, 40_000]));
  }

  #pick<T>(values: readonly T[]): T {
    return values[this.below(values.length)]!;
  }
}
