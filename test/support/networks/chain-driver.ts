import assert from 'node:assert/strict';
import { broadcastTxsSync } from '#api/routes/transactions/broadcast.ts';
import { isAccepted } from '#chain/transactions/submission-codes.ts';
import { TransactionSource } from '#load/generator/transactions.ts';
import type { LocalnetLayout } from '#local-network/files.ts';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { loadKeysOf } from '../checks/load.ts';
import { retryUntil } from '../command.ts';
import { STALL_MS, waitForHeight } from './heights.ts';

/**
 * The genesis entries of a chain that stands still until it gets a transaction. Its validators notice a stall only
 * while transactions wait, so a network in which a validator is ever down or cut off needs `WITH_OUTAGES`.
 */
export const ON_DEMAND = { block_interval_ms: 50, empty_block_interval_ms: 3_600_000 };
/** This chain also advances by itself, slowly. */
export const WITH_OUTAGES = { ...ON_DEMAND, empty_block_interval_ms: 2_000 };

/** Makes a chain advance with transfers of 1 uPOKT among the load accounts of a local network. */
export class ChainDriver {
  /** The hashes of the transfers that a node has acknowledged. */
  readonly accepted: string[] = [];
  readonly #source: TransactionSource;

  constructor(layout: LocalnetLayout) {
    this.#source = new TransactionSource(loadKeysOf(layout));
  }

  /** Submits transfers, and returns their hashes. The same bytes are sent again until the node has accepted all. */
  async submit(client: NodeClient, count: number): Promise<string[]> {
    const height = await retryUntil('a height', () => latestHeight(client), STALL_MS);
    const transfers = Array.from({ length: count }, () => this.#source.next(BigInt(height)));
    const send = async (): Promise<true> => {
      const { results } = await client.call(broadcastTxsSync, { raw_hex_bytes: transfers.map(({ bytes }) => bytes) });
      assert.deepEqual(
        results.filter(({ code }) => !isAccepted(code)),
        [],
      );
      return true;
    };
    await retryUntil(`${client.url} accepts transfers`, send, STALL_MS);
    const hashes = transfers.map(({ hash }) => hash);
    this.accepted.push(...hashes);
    return hashes;
  }

  /**
   * Submits transfers, and resolves with the node's height once it has committed the last one. An empty block may
   * follow, because a leader can propose before it learns that its mempool is empty again.
   * @param check may throw to give up
   */
  async commit(client: NodeClient, count: number, check?: () => void): Promise<number> {
    const before = await waitForHeight(client, 0, check);
    const hash = (await this.submit(client, count)).at(-1)!;
    const giveUpAtMs = performance.now() + STALL_MS;
    for (let height = before; performance.now() < giveUpAtMs;) {
      height = await waitForHeight(client, height + 1, check);
      const found = await retryUntil(`transfer ${hash}`, () => client.transaction(hash), STALL_MS, check);
      if (found !== null) return Math.max(height, Number(found.height));
    }
    throw new Error(`${client.url} accepted transfer ${hash}, but the blocks of ${STALL_MS} ms lack it`);
  }
}
