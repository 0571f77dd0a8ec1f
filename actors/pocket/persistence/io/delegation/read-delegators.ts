import { setImmediate } from 'node:timers/promises';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { CodedError } from '#runtime/errors.ts';
import { LatestRows } from '../../core/leaves/latest-rows.ts';
import type { LeafRows } from '../../core/leaves/leaf-rows.ts';
import type { Transaction } from '../database.ts';
import type { Sql } from '../pool.ts';
import { streamValues } from '../sql/stream-values.ts';
import { allowPlan, withoutPlan } from '../sql/without-plan.ts';

/** Usually 200 KB, and 14 MB of the largest delegators. */
const BATCH_KEYS = 2_048;
/** What a scanned row counts beside its value. A delegator's `state_bytes` then cover about six versions. */
const ROW_WEIGHT_BYTES = 64;
const ABOVE_ALL_KEYS = new Uint8Array(ADDRESS_BYTES + 1).fill(0xff);
/** A row of `LeafRows`. */
const ROW = 'key || int4send(length(value)) || value';

const latestBelow = (key: string): string => `
  select key, value, gone_height from state_value
  where tree = 'delegator' and key < ${key} and height <= $2::bigint order by key desc, height desc limit 1`;

/** Turns the latest rows of some keys into a `Batch`. */
const batchOf = (rows: string): string => `
  select (array_agg(key))[count(*)] as last, string_agg(${ROW}, '') filter (where gone_height > $2::bigint) as rows,
    bool_or(length(key) <> ${ADDRESS_BYTES} or length(value) = 0) filter (where gone_height > $2::bigint) as "isMalformed"
  from (${rows}) latest`;

const PROBE = `with recursive walk as (
    (${latestBelow('$1::bytea')})
    union all
    select s.* from walk w cross join lateral (${latestBelow('w.key')}) s)
  ${batchOf(`select * from walk limit ${BATCH_KEYS}`)}`;

/** Reads a bounded number of versions. The next batch skips the older ones of its last key. */
const WALK = batchOf(`select distinct on (key) key, value, gone_height from (
  select key, height, value, gone_height from state_value
  where tree = 'delegator' and key < $1::bytea and height <= $2::bigint
  order by key desc, height desc limit ${BATCH_KEYS}) versions order by key desc, height desc`);

interface Batch {
  readonly last: Uint8Array | null;
  readonly rows: LeafRows | null;
  readonly isMalformed: boolean | null;
}

/**
 * The delegators at a height, in no particular order. Reading all their versions as they lie on disk is several times
 * faster than finding the latest in the index, unless their history is long.
 * @param maxScannedBytes the largest history that is read whole; null for any
 * @throws STATE_CORRUPT
 */
export async function* readDelegators(
  tx: Transaction,
  height: bigint,
  maxScannedBytes: number | null,
): AsyncGenerator<LeafRows> {
  if (maxScannedBytes === null || (await isHistoryWithin(tx(), maxScannedBytes))) {
    yield* withoutPlan(tx(), 'indexscan', scanVersions(tx, height));
  } else {
    yield* withoutPlan(tx(), 'sort', readBatches(tx(), PROBE, height));
  }
}

/** As `readDelegators`, for background work: each batch is short, and none is kept. @throws STATE_CORRUPT */
export function walkDelegators(tx: Transaction, height: bigint): AsyncGenerator<LeafRows> {
  return withoutPlan(tx(), 'sort', readBatches(tx(), WALK, height));
}

/** The index by `gone_height` lists the rows as they lie on disk. */
async function isHistoryWithin(sql: Sql, maxBytes: number): Promise<boolean> {
  await allowPlan(sql, 'sort', false);
  const [history] = await sql<{ bytes: number }[]>`
    select coalesce(sum(bytes + ${ROW_WEIGHT_BYTES}::int), 0)::float8 as bytes from (
      select length(value) as bytes from state_value where tree = 'delegator'
      order by gone_height limit ${Math.floor(maxBytes / ROW_WEIGHT_BYTES) + 1}) versions`;
  await allowPlan(sql, 'sort', true);
  return history!.bytes <= maxBytes;
}

async function* scanVersions(tx: Transaction, height: bigint): AsyncGenerator<LeafRows> {
  const latest = new LatestRows();
  const query = `select case when length(key) <> ${ADDRESS_BYTES} then ''
      when gone_height <= ${height} then float8send(height) || key || int4send(0) else float8send(height) || ${ROW} end
    from state_value where tree = 'delegator' and height <= ${height}`;
  await streamValues(tx, query, (row) => {
    if (row.length === 0) throw malformed(height);
    latest.add(row.subarray(Float64Array.BYTES_PER_ELEMENT), row.readDoubleBE());
  });
  for (const rows of latest.take()) {
    yield rows;
    await setImmediate();
  }
}

async function* readBatches(sql: Sql, query: string, height: bigint): AsyncGenerator<LeafRows> {
  for (let below: Uint8Array | null = ABOVE_ALL_KEYS; below !== null;) {
    const batches: Batch[] = await sql.unsafe<Batch[]>(query, [below, height], { prepare: true });
    const { last, rows, isMalformed } = batches[0]!;
    if (isMalformed) throw malformed(height);
    if (rows !== null) yield rows;
    below = last;
  }
}

function malformed(height: bigint): CodedError {
  const message = `A stored delegator of block ${height} is malformed: \`potoroo db check\` finds the last intact block and prints the rollback command.`;
  return new CodedError('STATE_CORRUPT', message, { height, trees: ['delegator'] });
}
