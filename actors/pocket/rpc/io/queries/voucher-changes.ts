import type { listVoucherChanges, VoucherEntry } from '#api/routes/ibc-transfers.ts';
import type { ParsedRequestOf } from '#api/routes/route.ts';
import { cutRows } from '../../core/cursor.ts';
import type { Reply, Serializable } from '../../core/json.ts';
import type { Database } from '../database.ts';
import { ANY_HEIGHT } from '../pool.ts';

/** A derived change has this ordinal, so its cursor names its voucher instead. */
const DERIVED_ORDINAL = 2 ** 31 - 1;
const HASH_DIGITS = 64;

interface ChangeRow extends Omit<Serializable<VoucherEntry>, 'cursor' | 'foreign_address'> {
  readonly ordinal: number;
  readonly foreign_address: string | null;
}

/** @throws HEIGHT_PRUNED if the cursor is below the opening balances */
export async function readVoucherChanges(
  database: Database,
  { address, per_page, cursor, reverse = false }: ParsedRequestOf<typeof listVoucherChanges>,
): Promise<Reply<typeof listVoucherChanges>> {
  const [height = reverse ? -1n : ANY_HEIGHT, place = '0'] = cursor?.split('-') ?? [];
  const [ordinal, denom] = place.length === HASH_DIGITS ? [DERIVED_ORDINAL, `ibc/${place}`] : [Number(place), ''];
  const rows = await database.query(
    'voucher_changes',
    (sql) => sql<ChangeRow[]>`
      select height, ordinal, (extract(epoch from time) * 1000)::bigint as timestamp_ms, address, denom, coalesce(path, '') as path, amount::text,
        reason, counterparty, foreign_address, detail, hash,
        case when reason = 'transfer' then (select t.memo from transaction_at(c.height, c.index) t) else memo end as memo
      from ${reverse ? sql`voucher_changes_from` : sql`voucher_changes_before`}(${address}::text, ${per_page + 1}::bigint, ${BigInt(height)}::bigint, ${ordinal}::integer, ${denom}::text) c`,
  );
  const range = { limit: per_page + 1, isReversed: reverse };
  const { items: changes, ...next } = cutRows(rows.map(renderChange), range, (change) => change.cursor);
  return { changes, ...next };
}

function renderChange({ ordinal, foreign_address, ...row }: ChangeRow): Serializable<VoucherEntry> {
  const place = ordinal === DERIVED_ORDINAL ? row.denom.slice(-HASH_DIGITS) : ordinal;
  return { cursor: `${row.height}-${place}`, ...row, ...(foreign_address !== null && { foreign_address }) };
}
