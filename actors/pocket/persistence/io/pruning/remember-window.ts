import { max } from '#chain/encoding/bigint.ts';
import type { WindowEntry } from '../../core/replay-window.ts';
import type { Transaction } from '../database.ts';
import { windowInPages } from '../history/read-pages.ts';
import type { Sql } from '../pool.ts';
import { firstCompactHeight, refillReplayRows } from '../replay-rows.ts';
import { byteaArray } from '../sql/bytea.ts';

/** Transactions per row. The server compresses a row as a whole. */
const PAGE_TRANSACTIONS = 256;
const FOREVER = 2n ** 63n - 1n;

/**
 * Copies the replay window at a height out of the blocks that are about to be deleted. From protocol version 3, it is
 * in state rows, some of which may have been emptied.
 * @param reader another connection, because an open cursor occupies its own
 */
export async function rememberWindow(
  tx: Transaction,
  reader: Sql,
  range: { height: bigint; windowBlocks: number },
): Promise<void> {
  await refillReplayRows(tx, range.height);
  await tx()`delete from remembered where valid_until_height between 1 and ${range.height - 1n}`;
  await tx()`delete from remembered_page where lasts_until < ${range.height}`;
  for await (const entries of windowInPages(reader, { ...range, below: await firstCompactHeight(reader) })) {
    // Unbound transactions never expire, so they get rows of their own.
    const unbound = entries.filter(({ validUntilHeight }) => validUntilHeight === 0n);
    const bound = entries.filter(({ validUntilHeight }) => validUntilHeight !== 0n);
    await insertPages(tx, unbound);
    await insertPages(tx, bound);
  }
}

async function insertPages(tx: Transaction, entries: readonly WindowEntry[]): Promise<void> {
  for (let start = 0; start < entries.length; start += PAGE_TRANSACTIONS) {
    const page = entries.slice(start, start + PAGE_TRANSACTIONS);
    const heights = page.map(({ validUntilHeight }) => validUntilHeight);
    const lastsUntil = heights.reduce(max) || FOREVER;
    await tx()`
      insert into remembered_page values (${lastsUntil}, ${`{${heights.join()}}`}::text::bigint[],
        ${byteaArray(page.map(({ bytes }) => bytes))}::text::bytea[])`;
  }
}
