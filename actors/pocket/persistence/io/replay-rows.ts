import { max } from '#chain/encoding/bigint.ts';
import { PROTOCOL_VERSION } from '#chain/governance/protocol-state.ts';
import { RULES_SINCE } from '#chain/governance/versions.ts';
import { HEIGHT_BYTES } from '#chain/transactions/receipts.ts';
import type { StoredTransaction } from '../core/history/transaction-pages.ts';
import type { ValueRow } from '../core/relays/value-rows.ts';
import { deriveReplayValue } from '../core/replay-changes.ts';
import type { Transaction } from './database.ts';
import { readTransactions } from './history/read-pages.ts';
import type { Sql } from './pool.ts';
import { withoutPlan } from './sql/without-plan.ts';

/** Processing one fetch must not delay a vote. A group takes from 52 bytes to 256 KiB. */
const FETCH = { groups: 2_048, bytes: 4 * 2 ** 20 };
/** What an emptied group counts towards a fetch, because deriving it reads a block. */
const EMPTIED_GROUP_BYTES = 2 ** 18;
const ABOVE_ALL_KEYS = new Uint8Array(32).fill(0xff);
/** A shorter value is stored in its row, so an update would write nearly as much as it frees. */
const MIN_EMPTIED_BYTES = 2_048;
/** One statement frees at most 16 MB. */
const EMPTIED_ROWS = 64;

interface ReplayRow extends Pick<ValueRow, 'key' | 'value'> {
  readonly height: bigint;
}

/**
 * The height from which blocks add their replay keys to the trie `replay`, or null if the chain has not reached it.
 * Transactions of earlier blocks are in the trie `transactions`. If the history starts later, this is a height at or
 * below its start.
 */
export async function firstCompactHeight(sql: Sql): Promise<bigint | null> {
  const versions = await sql<{ height: bigint; value: string }[]>`
    select height, value from param where name = ${PROTOCOL_VERSION} order by height`;
  return versions.find(({ value }) => Number(value) >= RULES_SINCE.compactReplayWindow)?.height ?? null;
}

/**
 * The leaves of the trie `replay` at a height, ordered by key. A key starts with the last valid height, so the unbound
 * leaves and the unexpired ones are two ranges of the primary key, and the length of the history does not matter.
 */
export async function* readReplayGroups(sql: Sql, height: bigint): AsyncGenerator<Pick<ValueRow, 'key' | 'value'>[]> {
  yield* withoutPlan(sql, 'sort', readRange(sql, height, keyPrefix(0n), keyPrefix(1n)));
  yield* withoutPlan(sql, 'sort', readRange(sql, height, keyPrefix(height > 0n ? height : 1n), ABOVE_ALL_KEYS));
}

/** No cursor, because deriving a value needs the connection. */
async function* readRange(sql: Sql, height: bigint, from: Uint8Array, to: Uint8Array): AsyncGenerator<ReplayRow[]> {
  for (let after = from; ;) {
    const stored = await sql<ReplayRow[]>`
      select key, value, height from (
        select *, sum(coalesce(nullif(length(value), 0), ${EMPTIED_GROUP_BYTES}::int))
          over (order by key rows between unbounded preceding and 1 preceding) as before
        from (
          select key, value, height from state_value
          where tree = 'replay' and key > ${after} and key < ${to} and height <= ${height}
          order by key limit ${FETCH.groups}) listed) summed
      where coalesce(before, 0) < ${FETCH.bytes}::int order by key`;
    if (stored.length === 0) return;
    const rows: ReplayRow[] = [];
    for (const row of stored) {
      const { key, value } = row;
      rows.push(value.length > 0 ? row : { ...row, value: deriveReplayValue(key, await readBody(sql, row.height)) });
    }
    yield rows;
    after = stored.at(-1)!.key;
  }
}

/**
 * Empties the values of the leaves that left the state in a range of heights, if their blocks are stored. Only an
 * earlier state needs them, and they follow from those blocks. It must not run beside pruning.
 *
 * Unexpired values stay, because deriving them would make every start hash the whole window.
 */
export async function emptyReplayRows(sql: Sql, from: bigint, to: bigint): Promise<void> {
  for (let next = from; ;) {
    const emptied = await sql<{ gone_height: bigint }[]>`
      update state_value set value = '' where ctid = any(array(
        select ctid from state_value
        where tree = 'replay' and gone_height between ${next} and ${to} and length(value) >= ${MIN_EMPTIED_BYTES}
          and height > coalesce((select height from beginning), 0)
        order by gone_height limit ${EMPTIED_ROWS} for update skip locked))
      returning gone_height`;
    if (emptied.length < EMPTIED_ROWS) return;
    next = emptied.map(({ gone_height }) => gone_height).reduce(max);
  }
}

/** Stores the emptied values of the state at a height again, before it becomes the tip or loses its blocks. */
export async function refillReplayRows(tx: Transaction, height: bigint): Promise<void> {
  const emptied = await tx()<Omit<ReplayRow, 'value'>[]>`
    select key, height from state_value
    where tree = 'replay' and key > ${keyPrefix(height)} and height <= ${height} and length(value) = 0 order by height`;
  let body: StoredTransaction[] = [];
  for (const [index, row] of emptied.entries()) {
    if (row.height !== emptied[index - 1]?.height) body = await readBody(tx(), row.height);
    await tx()`update state_value set value = ${deriveReplayValue(row.key, body)} where tree = 'replay' and key = ${row.key}`;
  }
}

async function readBody(sql: Sql, height: bigint): Promise<StoredTransaction[]> {
  return (await readTransactions(sql, height, height)).get(height) ?? [];
}

function keyPrefix(lastHeight: bigint): Uint8Array {
  const prefix = Buffer.alloc(HEIGHT_BYTES);
  prefix.writeBigUInt64BE(lastHeight);
  return prefix;
}
