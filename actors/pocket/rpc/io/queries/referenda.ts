import type { CastVote, Referendum, ValidatorVote } from '#api/routes/governance/referenda.ts';
import { REFERENDUM_INDEX_KEY } from '#chain/state/referenda/referendum.ts';
import type { ReferendumIndexJson } from '#chain/state/referenda/referendum-json.ts';
import { CodedError } from '#runtime/errors.ts';
import { type CursorRange, cutRows, type Position, parseNumberCursor } from '../../core/cursor.ts';
import { type ReferendumRow, renderReferendum } from '../../core/referenda.ts';
import type { Database, Sql } from '../database.ts';
import { ANY_HEIGHT } from '../pool.ts';
import { prunedBelow } from './heights.ts';
import type { Listed } from './list-rows.ts';
import { firstRow } from './rows.ts';

/** The SQL for referenda. A node that started from a snapshot lacks those that had ended before it. */
export function referendumQueries(database: Database) {
  /** The last ID, and the heights of the open referenda. */
  const referendumIndex = async (height: bigint): Promise<ReferendumIndexJson> => {
    const rows = await database.query(
      'referendum_index',
      (sql) => sql<{ json: string | null }[]>`
      select (select facts::text from value_at('referendum', ${REFERENDUM_INDEX_KEY}, ${height})) as json where require_state(${height})`,
    );
    const { json } = firstRow(rows);
    return json === null ? { last_id: 0, open: [] } : (JSON.parse(json) as ReferendumIndexJson);
  };

  return {
    referendumIndex,

    /** @throws REFERENDUM_UNKNOWN, HEIGHT_PRUNED */
    async referendum(id: number, height: bigint): Promise<Referendum> {
      const [row] = await database.query(
        'referendum',
        (sql) => sql<ReferendumRow[]>`select ${columns(sql)} from referenda_at(${height}) where id = ${id}::bigint`,
      );
      if (row !== undefined) return renderReferendum(row);
      if (id > (await referendumIndex(height)).last_id)
        throw new CodedError('REFERENDUM_UNKNOWN', `there is no referendum ${id} at height ${height}`, { id });
      const text = `referendum ${id} ended before the first block that this node has. Use an archive node`;
      throw new CodedError('HEIGHT_PRUNED', text, { id });
    },

    /** Newest first. It has `pruned_below` if the node lacks a referendum that may have this status. */
    async referenda(
      height: bigint,
      status: string | undefined,
      page: CursorRange,
    ): Promise<Listed<Referendum> & { pruned_below?: bigint }> {
      const matches = (sql: Sql) =>
        status === undefined ? sql`true` : status === 'open' ? sql`is_open` : sql`status = ${status}`;
      const cursor = parseNumberCursor(page.cursor);
      const rows = await database.query(
        'referenda',
        (sql) => sql<ReferendumRow[]>`
        select ${columns(sql)} from referenda_at(${height}) where ${matches(sql)}
          and ${cursor === undefined ? sql`true` : sql`(id < ${cursor}::bigint) <> ${page.isReversed}`}
        order by id ${page.isReversed ? sql`asc` : sql`desc`} limit ${page.limit} offset ${page.offset}`,
      );
      const counts = await database.query(
        'referendum_count',
        (sql) => sql<{ total: number; stored: number; blocks_from: bigint }[]>`
        select count(*) filter (where ${matches(sql)})::int as total, count(*)::int as stored,
          (select blocks_from from v_extent) from referenda_at(${height})`,
      );
      const { total, stored, ...extent } = firstRow(counts);
      const isInState = status === 'open' || status === 'voting';
      const isComplete = isInState || stored === (await referendumIndex(height)).last_id;
      return {
        ...cutRows(rows.map(renderReferendum), page, ({ id }) => String(id)),
        total,
        ...(!isComplete && prunedBelow(extent)),
      };
    },

    /**
     * The latest votes, or those before a position, newest first. `index` counts the votes of a block.
     * @param knownAt a height at which the node had the referendum
     */
    async referendumVotes(
      id: number,
      knownAt: bigint,
      limit: number,
      before: Position = { height: ANY_HEIGHT, index: 0 },
    ) {
      const rows = await database.query(
        'referendum_votes',
        (sql) => sql<(Omit<CastVote, 'height'> & Position & { blocks_from: bigint })[]>`
        select blocks_from, height, ordinal as index, voter, validator, option, not is_latest as replaced
        from v_extent left join scan_votes(${id}::bigint, ${before.height}, ${before.index}, ${limit}) on true
        where require_state(${knownAt}) order by height desc, ordinal desc`,
      );
      const votes = rows.filter(({ height }) => height !== null).map(({ blocks_from: _, ...vote }) => vote);
      return { votes, ...prunedBelow(firstRow(rows)) };
    },

    validatorVotes: (id: number, height: bigint): Promise<ValidatorVote[]> =>
      database.query(
        'validator_votes',
        (sql) => sql<ValidatorVote[]>`
        select validator, coalesce(p.facts->>'name', '') as name, option from referendum_validators(${id}::bigint, ${height})
        left join lateral value_at('profile', decode(validator, 'hex'), ${height}) p on true
        where option is not null order by validator collate "C"`,
      ),
  };
}

function columns(sql: Sql) {
  return sql`status, closed_height, record, yes::text, no::text, abstain::text, total::text`;
}
