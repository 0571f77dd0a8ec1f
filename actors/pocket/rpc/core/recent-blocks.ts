import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { hexHashes } from '#chain/encoding/hash-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { MessageOf } from '#runtime/messaging/protocol.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { toJson } from './json.ts';

type Committed = Pick<
  MessageOf<PersistenceProtocol['emit']['committed']>,
  'height' | 'blockHash' | 'stateHash' | 'timestamp_ms' | 'hashes' | 'params' | 'beacon'
>;

/** Enough for clients that follow the chain. Even when full, they are within the limit of one response. */
const MAX_BLOCKS = 4;

/** Answers `/v1/query/tx_hashes` for the newest blocks, and above the tip, without SQL. */
export class RecentBlocks {
  readonly #tip: SharedTip;
  /** Each block becomes JSON when it is first requested. */
  readonly #blocks = new BoundedMap<bigint, Committed | string>(MAX_BLOCKS);

  constructor(tip: SharedTip) {
    this.#tip = tip;
  }

  add(block: Committed): void {
    // A restored snapshot is announced with all parameters and without its transactions, so it is left to SQL.
    if (block.params !== null) return;
    this.#blocks.set(block.height, block);
  }

  clear(): void {
    this.#blocks.clear();
  }

  /** The JSON of the response, or null if it needs the database. */
  hashesJson(from: bigint, to: bigint): string | null {
    const tip = this.#tip.height;
    if (tip === null) return null;
    const rows: string[] = [];
    for (let height = from; height <= to && height <= tip; height++) {
      const block = this.#blocks.get(height);
      if (block === undefined) return null;
      const row = typeof block === 'string' ? block : rowJson(block);
      this.#blocks.set(height, row);
      rows.push(row);
    }
    return `[${rows.join(',')}]`;
  }
}

function rowJson({ height, blockHash, beacon, stateHash, timestamp_ms, hashes }: Committed): string {
  const header = toJson({
    height,
    block_hash: toHex(blockHash),
    beacon: beacon ? toHex(beacon) : undefined,
    state_hash: toHex(stateHash),
    timestamp_ms,
  });
  return `${header.slice(0, -1)},"hashes":${JSON.stringify(hexHashes(hashes))}}`;
}
