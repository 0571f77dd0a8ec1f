import { viewOf } from '#wasm/slices.ts';
import type { Sql } from '../pool.ts';
import { withoutPlan } from '../sql/without-plan.ts';

/** Rows per query: usually 300 KB, and 28 MB of the largest delegators. */
const BATCH_ROWS = 4_096;
/** Finding a delegator's latest version in the index costs as much as scanning this many versions. */
const MAX_SCANNED_VERSIONS = 8;
const LENGTH_BYTES = 4;

/** All versions up to height $2, from key $1 on. */
const SCAN = `select key, value, gone_height from state_value
  where tree = 'delegator' and key >= $1::bytea and height <= $2::bigint order by key, height`;

const firstKey = (condition: string): string =>
  `select (select key from state_value where tree = 'delegator' and ${condition} order by key limit 1)`;

/** Like `SCAN`, but only the latest version of each key. */
const PROBE = `with recursive walk (key) as (
    ${firstKey('key >= $1::bytea')} union all ${firstKey('key > w.key')} from walk w where w.key is not null)
  select latest.* from walk w cross join lateral (
    select key, value, gone_height from state_value
    where tree = 'delegator' and key = w.key and height <= $2::bigint order by height desc limit 1) latest`;

/** A version is the latest of its key if another key follows. `lead` also sees the row after the limit. */
const batchOf = (versions: string): string => `
  select (array_agg(next))[count(*)] as next, (count(*) filter (where key is distinct from next))::int as keys,
    string_agg(int4send(length(value)) || value, '')
      filter (where key is distinct from next and gone_height > $2::bigint) as values
  from (select *, lead(key) over () as next from (${versions}) versions limit ${BATCH_ROWS}) batch`;

interface Batch {
  /** The key with which the next batch begins; null after the last batch. */
  readonly next: Uint8Array | null;
  /** The number of keys whose latest version was reached. */
  readonly keys: number;
  /** Each value follows its big-endian length. */
  readonly values: Uint8Array | null;
}

/**
 * The encoded delegators at a height, ordered by address, in slices. It holds one slice at a time, and its time per
 * delegator is bounded however long their history is.
 * @param sql a transaction
 */
export function encodedDelegatorsAt(sql: Sql, height: bigint): AsyncGenerator<Uint8Array[]> {
  return withoutPlan(sql, 'sort', readBatches(sql, height));
}

/** Scans the primary key. After a batch that had mostly old versions, the next one skips them. */
async function* readBatches(sql: Sql, height: bigint): AsyncGenerator<Uint8Array[]> {
  let versions = SCAN;
  for (let from: Uint8Array | null = new Uint8Array(); from !== null;) {
    const batches: Batch[] = await sql.unsafe<Batch[]>(batchOf(versions), [from, height], { prepare: true });
    const { next, keys, values } = batches[0]!;
    yield values === null ? [] : splitValues(values);
    versions = keys * MAX_SCANNED_VERSIONS < BATCH_ROWS ? PROBE : SCAN;
    from = next;
  }
}

function splitValues(bytes: Uint8Array): Uint8Array[] {
  const view = viewOf(bytes);
  const values: Uint8Array[] = [];
  for (let at = 0, length = 0; at < bytes.length; at += LENGTH_BYTES + length) {
    length = view.getUint32(at);
    values.push(new Uint8Array(view.buffer, view.byteOffset + at + LENGTH_BYTES, length));
  }
  return values;
}
