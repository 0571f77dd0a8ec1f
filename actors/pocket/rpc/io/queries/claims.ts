import type { Claim } from '#api/routes/relays/relays.ts';
import type { CursorRange } from '../../core/cursor.ts';
import type { Serializable } from '../../core/json.ts';
import type { Database, Sql } from '../database.ts';
import { cutKeyed, keyedPage, keyPart, type Listed } from './list-rows.ts';
import { firstRow } from './rows.ts';

/** Selects open claims. A party that is left out matches all. */
export interface ClaimFilter {
  readonly height: bigint;
  /** Hex addresses. */
  readonly servicers: readonly string[] | undefined;
  readonly application: string | undefined;
}

/** The SQL for open claims. Like queries.ts, it uses only the stable views and functions of persistence. */
export function claimQueries(database: Database) {
  return {
    /** A page of claims, in the order in which they are settled. */
    async claims(filter: ClaimFilter, page: CursorRange): Promise<Omit<Listed<Serializable<Claim>>, 'total'>> {
      const rows = await database.query(
        'claims',
        (sql) => sql<(Serializable<Claim> & { cursor: string })[]>`
        select * from (
          select servicer, application, service, session_height, root, amount::text as amount, proved, settle_height,
            concat_ws('.', ${keyPart(sql, 'settle_height')}, ${keyPart(sql, 'session_height')},
              servicer, application, service) as cursor
          from (${matching(sql, filter)}) c) k ${keyedPage(sql, page, 'settle_height')}`,
      );
      return cutKeyed<Serializable<Claim>>(rows, page);
    },

    async claimCount(filter: ClaimFilter): Promise<number> {
      const rows = await database.query('claim_count', (sql) =>
        filter.servicers === undefined && filter.application === undefined
          ? sql<{ count: number }[]>`select claim_count(${filter.height})::int as count`
          : sql<{ count: number }[]>`select count(*)::int as count from (${matching(sql, filter)}) c`,
      );
      return firstRow(rows).count;
    },
  };
}

/** Each combination of parties has its own statement, so that a cached plan can use the index that it needs. */
function matching(sql: Sql, { height, servicers, application }: ClaimFilter) {
  const ofApplication = application === undefined ? sql`true` : sql`application = ${application}`;
  if (servicers === undefined) return sql`select * from claims_at(${height}) where ${ofApplication}`;
  // `offset 0` keeps one index lookup per servicer; as a join, a long list would make the planner read all claims.
  return sql`
    select c.* from unnest(string_to_array(${[...new Set(servicers)].join()}, ',')) wanted cross join lateral (
      select * from claims_at(${height}) where servicer = wanted and ${ofApplication} offset 0) c`;
}
