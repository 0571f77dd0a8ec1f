import type { Sql } from '../pool.ts';

/**
 * Deletes the keys of the positions that were closed above `from` and up to a height, and the votes that were tallied by
 * then. Call it while the delegators' rows of those blocks exist.
 */
export async function pruneHolderRows(sql: Sql, from: bigint, height: bigint): Promise<void> {
  await sql`
    delete from position_key k using (
      select distinct key from state_value where tree = 'delegator' and height > ${from} and height <= ${height}) changed
    where k.delegator = encode(changed.key, 'hex') and k.height <= ${height} and not exists (
      select from value_at('delegator', changed.key, ${height}) d, json_array_elements(d.facts->'positions') p
      where p->>'validator' = k.validator)`;
  await sql`delete from referendum_vote where id in (select id from referendum_result where height <= ${height})`;
}

/** The first height of each kind of mismatch between these tables and the tries. */
export function findHolderFaults(sql: Sql): Promise<{ height: bigint; message: string }[]> {
  return sql<{ height: bigint; message: string }[]>`
    select greatest(min(height), (select state_from from v_extent)) as height, message from (
      select d.height, 'a delegation is missing from the list of its validator' as message
      from state_value d, json_array_elements(d.facts->'positions') p
      where d.tree = 'delegator' and (select true from position_key k
        where k.validator = p->>'validator' and k.delegator = encode(d.key, 'hex') and k.height <= d.height limit 1) is null
      union all
      select v.height, 'the result of a referendum is missing' from state_value v
      where v.tree = 'referendum' and v.gone_height = v.height and not exists (
        select from referendum_result r where int8send(r.id) = v.key and r.height = v.height)) faults
    group by message order by 1`;
}
