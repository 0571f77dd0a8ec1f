import type { GroupJson, ProposalJson } from '#chain/state/groups/group-json.ts';
import { CodedError } from '#runtime/errors.ts';
import { type CursorRange, keyRangeOf } from '../../core/cursor.ts';
import type { Database, Sql } from '../database.ts';
import { keyPart, type Listed, listRows } from './list-rows.ts';

const FIRST = keyRangeOf({ page: 1, per_page: 1 });

/** The SQL for groups and their open proposals. */
export function groupQueries(database: Database) {
  const proposals = (group: string, height: bigint, page: CursorRange, id?: number): Promise<Listed<ProposalJson>> =>
    listRows(
      database,
      'proposals',
      (sql) => sql`
        select group_address as "group", id, proposer, message_type, encode(message_bytes, 'hex') as message_bytes, approvals,
          executable_height, last_height
        from proposals_of(${group}, ${height}) where ${id === undefined ? sql`true` : sql`id = ${id}::bigint`}`,
      (sql) => keyPart(sql, 'id'),
      page,
    );

  return {
    /** @throws GROUP_UNKNOWN */
    async group(address: string, height: bigint): Promise<GroupJson> {
      const rows = (sql: Sql) => sql`select ${groupColumns(sql)} from group_at(${address}, ${height})`;
      const [found] = (await listRows<GroupJson>(database, 'group', rows, (sql) => sql`address`, FIRST)).items;
      if (found !== undefined) return found;
      throw new CodedError('GROUP_UNKNOWN', `there is no group ${address} at height ${height}`, { group: address });
    },

    groups: (height: bigint, member: string | undefined, page: CursorRange): Promise<Listed<GroupJson>> =>
      listRows(
        database,
        'groups',
        (sql) => sql`
          select ${groupColumns(sql)} from groups_at(${height})
          where ${member === undefined ? sql`true` : sql`${member} = any (members)`}`,
        (sql) => sql`address`,
        page,
      ),

    proposals,

    /** @throws PROPOSAL_UNKNOWN */
    async proposal(group: string, id: number, height: bigint): Promise<ProposalJson> {
      const [found] = (await proposals(group, height, FIRST, id)).items;
      if (found !== undefined) return found;
      const text = `the group ${group} has no open proposal ${id} at height ${height}. It may be executed, cancelled or expired`;
      throw new CodedError('PROPOSAL_UNKNOWN', text, { group, proposal: id });
    },
  };
}

function groupColumns(sql: Sql) {
  return sql`address, members, threshold, delay_blocks, voting_blocks, last_proposal, stored_proposals`;
}
