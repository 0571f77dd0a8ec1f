import type { BlockResults } from '#actors/pocket/persistence/protocol.ts';
import { splitBody } from '#chain/blocks/body.ts';
import type { HashList } from '#chain/encoding/hash-list.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import {
  type PackedReceipts,
  parseCreated,
  type ReceiptDetail,
  storedError,
  transferReceiptAt,
} from '#chain/transactions/receipts.ts';
import { ABSENT, KeyTable } from '#wasm/key-table.ts';
import { type Slices, sliceAt } from '#wasm/slices.ts';
import type { IndexedTransaction } from '../render.ts';

const NO_CHARGES = { stateGrowth: 0n, serviceFee: 0n };

interface Committed {
  readonly height: bigint;
  readonly timestamp_ms: bigint;
  readonly hashes: HashList;
  readonly exceptions?: readonly number[] | undefined;
}

/** A transfer that succeeded. Without charges, it paid only its fee. */
export interface CommittedTransfer extends Pick<IndexedTransaction, 'height' | 'index' | 'timestamp_ms' | 'bytes'> {
  readonly charges: typeof NO_CHARGES | undefined;
}

/** The maps are by index. */
interface Contents {
  readonly transactions: Slices;
  readonly receipts: PackedReceipts;
  readonly details: ReadonlyMap<number, ReceiptDetail>;
  readonly charges: ReadonlyMap<number, typeof NO_CHARGES>;
}

interface RecentBlock extends Committed {
  /** Made when the block is indexed. */
  exceptionSet: ReadonlySet<number> | null;
  fetching: Promise<void> | null;
  contents: Contents | null;
}

/**
 * One index of the transactions in the blocks that persistence has in memory. A block joins it at the next search, and
 * is fetched once, when the first of its transactions is wanted. Without readers it costs nothing.
 */
export class RecentTransactions {
  readonly #fetch: (height: bigint) => Promise<BlockResults | null>;
  /** Oldest first. */
  readonly #blocks: RecentBlock[] = [];
  /** So many of the first blocks are in the table. */
  #indexed = 0;
  /** A chain repeats no transaction. */
  readonly #table = KeyTable.ofDigests();
  /** By entry of the table. */
  readonly #blockOf: (RecentBlock | undefined)[] = [];
  readonly #indexOf: number[] = [];

  constructor(fetch: (height: bigint) => Promise<BlockResults | null>) {
    this.#fetch = fetch;
  }

  /** @param lowest the first height that persistence still has */
  onCommit({ height, timestamp_ms, hashes, exceptions }: Committed, lowest = height + 1n): void {
    const block = { height, timestamp_ms, hashes, exceptions, exceptionSet: null, fetching: null, contents: null };
    if (hashes.length > 0) this.#blocks.push(block);
    while (this.#blocks.length > 0 && this.#blocks[0]!.height < lowest) this.#dropOldest();
  }

  clear(): void {
    while (this.#blocks.length > 0) this.#dropOldest();
  }

  has(hash: Uint8Array): boolean {
    return this.#entryOf(hash) !== ABSENT;
  }

  /**
   * Null unless memory knows that it is a transfer that succeeded.
   * @param submitted its bytes, with which most transfers need no fetched block
   */
  transfer(hash: Uint8Array, submitted?: Uint8Array): CommittedTransfer | null {
    const entry = this.#entryOf(hash);
    if (entry === ABSENT) return null;
    const { height, timestamp_ms, exceptionSet, contents } = this.#blockOf[entry]!;
    const index = this.#indexOf[entry]!;
    const bytes = submitted ?? (contents && sliceAt(contents.transactions, index));
    const isKnown = (contents?.details ?? exceptionSet)?.has(index) === false;
    return bytes && isKnown ? { height, index, timestamp_ms, bytes, charges: contents?.charges.get(index) } : null;
  }

  /** Null if only the database knows. */
  async find(hash: Uint8Array): Promise<IndexedTransaction | null> {
    const entry = this.#entryOf(hash);
    if (entry === ABSENT) return null;
    const [block, index] = [this.#blockOf[entry]!, this.#indexOf[entry]!];
    block.fetching ??= this.#fetchRows(block);
    await block.fetching;
    return block.contents && rowAt(block, block.contents, index);
  }

  #entryOf(hash: Uint8Array): number {
    while (this.#indexed < this.#blocks.length) this.#index(this.#blocks[this.#indexed++]!);
    return this.#table.find(hash);
  }

  #index(block: RecentBlock): void {
    block.exceptionSet = block.exceptions ? new Set(block.exceptions) : null;
    for (let index = 0; index * HASH_BYTES < block.hashes.length; index++) {
      const entry = this.#table.add(block.hashes, index * HASH_BYTES);
      this.#blockOf[entry] = block;
      this.#indexOf[entry] = index;
    }
  }

  #dropOldest(): void {
    const { hashes } = this.#blocks.shift()!;
    if (this.#indexed === 0) return;
    this.#indexed--;
    for (let at = 0; at < hashes.length; at += HASH_BYTES) this.#blockOf[this.#table.delete(hashes, at)] = undefined;
  }

  /** A failure is not kept, or every client that waits for this block would go on to use SQL. */
  #fetchRows(block: RecentBlock): Promise<void> {
    return this.#fetch(block.height).then(
      (results) => {
        block.contents = results && contentsOf(results);
      },
      () => {
        block.fetching = null;
      },
    );
  }
}

function contentsOf({ body, receipts, charges }: BlockResults): Contents {
  return {
    transactions: splitBody(body),
    receipts,
    details: new Map(receipts.details.map((detail) => [detail.index, detail])),
    charges: new Map(charges.map(({ index, ...paid }) => [index, paid])),
  };
}

function rowAt({ height, timestamp_ms }: Committed, contents: Contents, index: number): IndexedTransaction {
  const transfer = transferReceiptAt(contents.receipts, index);
  const { code, error, signer, recipient, messageType } = contents.details.get(index) ?? transfer;
  return {
    height,
    index,
    timestamp_ms,
    hash: transfer.hash,
    bytes: sliceAt(contents.transactions, index),
    code,
    error: code === 0 ? '' : storedError(error),
    ...(code === 0 && error !== '' && { created: parseCreated(error) }),
    signer,
    recipient,
    messageType,
    charges: contents.charges.get(index) ?? NO_CHARGES,
  };
}
