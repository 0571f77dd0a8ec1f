import { ABSENT, KeyTable } from '../../../../../wasm/key-table.ts';
import { splitBody } from '../../../chain/blocks/body.ts';
import type { HashList } from '../../../chain/encoding/hash-list.ts';
import { HASH_BYTES } from '../../../chain/encoding/sizes.ts';
import { parseCreated, storedError, transferReceiptAt } from '../../../chain/transactions/receipts.ts';
import type { BlockResults } from '../../../persistence/protocol.ts';
import type { IndexedTransaction } from '../render.ts';

const NO_CHARGES = { stateGrowth: 0n, serviceFee: 0n };

interface Committed {
  readonly height: bigint;
  readonly timestamp_ms: bigint;
  readonly hashes: HashList;
}

type RowReader = (index: number) => IndexedTransaction;

interface RecentBlock extends Committed {
  fetching?: Promise<void> | undefined;
  rowAt?: RowReader | null;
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
  onCommit({ height, timestamp_ms, hashes }: Committed, lowest = height + 1n): void {
    if (hashes.length > 0) this.#blocks.push({ height, timestamp_ms, hashes });
    while (this.#blocks.length > 0 && this.#blocks[0]!.height < lowest) this.#dropOldest();
  }

  clear(): void {
    while (this.#blocks.length > 0) this.#dropOldest();
  }

  has(hash: Uint8Array): boolean {
    return this.#entryOf(hash) !== ABSENT;
  }

  /** Null unless its block has been fetched. */
  get(hash: Uint8Array): IndexedTransaction | null {
    const entry = this.#entryOf(hash);
    return entry === ABSENT ? null : (this.#blockOf[entry]!.rowAt?.(this.#indexOf[entry]!) ?? null);
  }

  /** Null if only the database knows. */
  async find(hash: Uint8Array): Promise<IndexedTransaction | null> {
    const entry = this.#entryOf(hash);
    if (entry === ABSENT) return null;
    const [block, index] = [this.#blockOf[entry]!, this.#indexOf[entry]!];
    block.fetching ??= this.#fetchRows(block);
    await block.fetching;
    return block.rowAt?.(index) ?? null;
  }

  #entryOf(hash: Uint8Array): number {
    while (this.#indexed < this.#blocks.length) this.#index(this.#blocks[this.#indexed++]!);
    return this.#table.find(hash);
  }

  #index(block: RecentBlock): void {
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
        block.rowAt = results && rowReader(block, results);
      },
      () => {
        block.fetching = undefined;
      },
    );
  }
}

function rowReader({ height, timestamp_ms }: Committed, results: BlockResults): RowReader {
  const { body, receipts } = results;
  const { starts, ends } = splitBody(body);
  const details = new Map(receipts.details.map((detail) => [detail.index, detail]));
  const charges = new Map(results.charges.map(({ index, ...paid }) => [index, paid]));
  return (index) => {
    const transfer = transferReceiptAt(receipts, index);
    const { code, error, signer, recipient, messageType } = details.get(index) ?? transfer;
    return {
      height,
      index,
      timestamp_ms,
      hash: transfer.hash,
      bytes: body.subarray(starts[index], ends[index]),
      code,
      error: code === 0 ? '' : storedError(error),
      ...(code === 0 && error !== '' && { created: parseCreated(error) }),
      signer,
      recipient,
      messageType,
      charges: charges.get(index) ?? NO_CHARGES,
    };
  };
}
