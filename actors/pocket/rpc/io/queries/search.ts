import type { ParsedRequestOf } from '#api/routes/route.ts';
import { MAX_MATCHES, type Matches, type search } from '#api/routes/search.ts';
import { voucherDenom } from '#chain/ibc/packet.ts';
import { denomKey } from '#chain/ibc/paths.ts';
import type { Reply } from '../../core/json.ts';
import type { Database } from '../database.ts';
import { prunedBelow } from './heights.ts';
import { firstRow } from './rows.ts';

/** The index is searched by this many digits. */
const MIN_HASH_DIGITS = 8;

interface Found extends Pick<Matches['blocks'][number], 'hash' | 'height'> {
  readonly kind: 'transaction' | 'block';
}

export async function findByHash(
  database: Database,
  { path = '', prefix = voucherDenom(path).slice('ibc/'.length), suffix }: ParsedRequestOf<typeof search>,
): Promise<Reply<typeof search>> {
  const key = denomKey(`ibc/${prefix.toUpperCase()}`);
  const rows = await database.query(
    'search',
    (sql) => sql<{ blocks_from: bigint; hashes: string; vouchers: string }[]>`
      select blocks_from, (
        select coalesce(json_agg(h), '[]')::text from (
          select * from hashes_like(${prefix.length < MIN_HASH_DIGITS ? null : prefix}::text, ${suffix}::text)
          order by height desc, hash limit ${MAX_MATCHES + 1}) h) as hashes, (
        select coalesce(json_agg(d), '[]')::text from (
          select substr(key, 7) as denom, facts->>'path' as path, facts->>'supply' as supply from ibc_latest
          where tree = 'token' and key >= ${key} and key < ${`${key}\x7f`} and key like ${`%${suffix.toUpperCase()}`}
          order by key limit ${MAX_MATCHES + 1}) d) as vouchers
      from v_extent`,
  );
  const row = firstRow(rows);
  const [hashes, vouchers]: [Found[], Matches['vouchers']] = [JSON.parse(row.hashes), JSON.parse(row.vouchers)];
  const ofKind = (wanted: Found['kind']) =>
    hashes.slice(0, MAX_MATCHES).flatMap(({ kind, ...found }) => (kind === wanted ? found : []));
  return {
    transactions: ofKind('transaction'),
    blocks: ofKind('block'),
    vouchers: vouchers.slice(0, MAX_MATCHES),
    truncated: Math.max(hashes.length, vouchers.length) > MAX_MATCHES,
    ...prunedBelow(row),
  };
}
