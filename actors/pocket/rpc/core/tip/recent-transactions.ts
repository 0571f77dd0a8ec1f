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
  /** Positions by hash. */
  table?: KeyTable;
  rows?: Promise<RowReader | null> | undefined;
}

/**
 * Finds transactions in the blocks that persistence has in memory. A block is indexed when it is first searched, and
 * fetched once, when the first of its transactions is wanted. Without readers it costs nothing.
 */
export class RecentTransactions {
  readonly #fetch: (height: bigint) => Promise<BlockResults | null>;
  /** Newest first. */
  #blocks: RecentBlock[] = [];

  constructor(fetch: (height: bigint) => Promise<BlockResults | null>) {
    this.#fetch = fetch;
  }

  /** @param lowest the first height that persistence still has */
  onCommit({ height, timestamp_ms, hashes }: Committed, lowest = height + 1n): void {
    if (hashes.length > 0) this.#blocks.unshift({ height, timestamp_ms, hashes });
    this.#blocks = this.#blocks.filter((block) => block.height >= lowest);
  }

  clear(): void {
    this.#blocks = [];
  }

  /** Null if only the database knows. */
  async find(hash: Uint8Array): Promise<IndexedTransaction | null> {
    for (const block of this.#blocks) {
      block.table ??= tableOf(block.hashes);
      const index = block.table.find(hash);
      if (index === ABSENT) continue;
      block.rows ??= this.#fetchRows(block);
      return (await block.rows)?.(index) ?? null;
    }
    return null;
  }

  /** A failure is not kept, or every client that waits for this block would go on to use SQL. */
  #fetchRows(block: RecentBlock): Promise<RowReader | null> {
    return this.#fetch(block.height).then(
      (results) => results && rowReader(block, results),
      () => {
        block.rows = undefined;
        return null;
      },
    );
  }
}

/** A block repeats no transaction, so the entry numbers are the positions. */
function tableOf(hashes: HashList): KeyTable {
  const table = KeyTable.ofDigests(hashes.length / HASH_BYTES);
  for (let at = 0; at < hashes.length; at += HASH_BYTES) table.add(hashes, at);
  return table;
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
