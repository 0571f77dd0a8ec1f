import type { Delegation } from '#api/routes/holders/delegations.ts';
import { REFERENDUM_INDEX_KEY } from '#chain/state/referenda/referendum.ts';
import type { Database } from '../database.ts';

/** A page skips about this many positions that are closed, or not yet open. A validator can have had millions. */
const SKIPPED_POSITIONS = 1_000;

/** At least one party is set. */
interface Selection {
  readonly delegator?: string | undefined;
  readonly validator?: string | undefined;
  /** The hex addresses of the last delegation that was read: its delegator, then its validator. */
  readonly cursor?: string | undefined;
}

interface BondSummary {
  readonly tokens: string;
  readonly delegators: number;
  /** The referenda on which the validator itself has voted. */
  readonly voted: readonly number[];
}

/** The SQL for delegations. */
export function delegationQueries(database: Database) {
  return {
    async delegations(
      { delegator, validator, cursor = '' }: Selection,
      height: bigint,
      perPage: number,
    ): Promise<{ delegations: Delegation[]; next_cursor: string | undefined }> {
      // One more than the page shows whether more follow.
      const limit = perPage + 1;
      const rows = await database.query('delegations', (sql) => {
        const selected =
          delegator === undefined
            ? sql`scan_delegations_to(${validator!}, ${height}, ${cursor.slice(0, 40)}, ${limit + SKIPPED_POSITIONS})`
            : sql`delegations_of(${delegator}, ${height}), (select false as is_last) unlimited
                where (delegator || validator) collate "C" > ${cursor} and starts_with(validator, ${validator ?? ''})
                order by validator collate "C"`;
        return sql<{ json: string; cursor: string; is_open: boolean; is_last: boolean }[]>`
          with page as materialized (select * from ${selected} limit ${limit}),
          voting as materialized (
            select id from value_at('referendum', ${REFERENDUM_INDEX_KEY}, ${height}) i,
              json_to_recordset(i.facts->'open') o (id bigint, end_height bigint) where end_height > ${height}),
          validators as materialized (
            select v.validator, p.facts->>'name' as validator_name,
              case when a.address is null then 'retired' when a.unstaking_height >= 0 then 'unstaking'
                when a.paused_height >= 0 then 'paused' else 'active' end as validator_status
            from (select distinct validator from page) v
            left join lateral actor_at('validator', v.validator, ${height}) a on true
            left join lateral value_at('profile', decode(v.validator, 'hex'), ${height}) p on true)
          select json_strip_nulls(to_json(f))::text as json, d.delegator || d.validator as cursor, d.shares is not null as is_open, d.is_last
          from page d join validators v using (validator), lateral (
            select d.delegator, v.*, d.shares::text, d.value::text, d.withdrawable::text,
              array(select to_json(e) from json_to_recordset(d.entries)
                e (amount text, at_risk text, release_height bigint, slashed boolean)) as entries,
              array(select vote from value_at('delegator', decode(d.delegator, 'hex'), ${height}) r,
                json_array_elements(r.facts->'votes') vote where (vote->>'id')::bigint in (table voting)) as votes) f
          order by (d.delegator || d.validator) collate "C"`;
      });
      const open = rows.filter(({ is_open }) => is_open);
      const last = open.length > perPage ? open[perPage - 1] : rows.find(({ is_last }) => is_last);
      const delegations = open.slice(0, perPage).map(({ json }) => JSON.parse(json) as Delegation);
      return { delegations, next_cursor: last?.cursor };
    },

    /** Null if no validator is staked at this address. */
    async bond(validator: string, height: bigint): Promise<BondSummary | null> {
      const [row] = await database.query(
        'bond',
        (sql) => sql<{ json: string }[]>`
        select to_json(f)::text as json
        from actor_at('validator', ${validator}, ${height}) left join bond_at(${validator}, ${height}) b on true, lateral (
          select coalesce(b.tokens, 0)::text as tokens, coalesce(b.delegators, 0) as delegators,
            array(select v->'id' from json_array_elements(b.votes) v where v->>'option' is not null) as voted) f`,
      );
      return row === undefined ? null : (JSON.parse(row.json) as BondSummary);
    },
  };
}
