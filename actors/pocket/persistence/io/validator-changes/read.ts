import { decodeHeader } from '#chain/blocks/block.ts';
import type { HeaderRow } from '../../core/served-header.ts';
import type { StoredHeader } from '../../protocol.ts';
import type { Sql } from '../pool.ts';

/** The most changes in one page, and the size at which a page ends early. */
const PAGE = { count: 64, bytes: 4_000_000 };

/** One page of the headers that changed the validator set, from a height on, each with the new set. */
export async function readChanges(sql: Sql, from: bigint): Promise<StoredHeader[]> {
  return (await readChangeRows(sql, from)).map(({ header, commitQc, validators }) => ({
    header,
    commitQc,
    validators,
  }));
}

export interface ChangeRow extends HeaderRow {
  readonly validators: Uint8Array;
  /** True if it lies below the first stored header. */
  readonly isPruned: boolean;
}

/** Such a page, with what it takes to check it. */
export function readChangeRows(sql: Sql, from: bigint, count = PAGE.count): Promise<ChangeRow[]> {
  return sql<ChangeRow[]>`
    select height, header, commit_qc as "commitQc", validators,
      (select h from block n, unpack_header(n.header) h where n.height = c.height + 1 and sha256(h) = n.hash) as child,
      height < coalesce((select height from beginning), 0) as "isPruned"
    from (
      select *, row_number() over (order by height) as position,
        sum(length(header) + length(commit_qc) + length(validators)) over (order by height) as total
      from (select * from validator_change where height >= ${from} order by height limit ${Math.min(count, PAGE.count)}) c) c
    where total <= ${PAGE.bytes} or position = 1
    order by height`;
}

/** The encoded set of the last change below a height, if there is one. */
export async function readSetBefore(sql: Sql, height: bigint): Promise<Uint8Array | undefined> {
  const [row] = await sql<{ validators: Uint8Array }[]>`
    select validators from validator_change where height < ${height} order by height desc limit 1`;
  return row?.validators;
}

/** @param page not empty */
export function heightAfter(page: readonly StoredHeader[]): bigint {
  return decodeHeader(page.at(-1)!.header).height + 1n;
}
