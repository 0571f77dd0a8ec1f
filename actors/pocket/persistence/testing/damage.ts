import type postgres from 'postgres';

/** Flips the lowest bit of the first balance that a block stored. */
export function damageBalance(sql: postgres.Sql, height: number): Promise<unknown> {
  return sql`
    update block_page set data = set_byte(data, length(data) / items - 1, get_byte(data, length(data) / items - 1) # 1)
    where height = ${height} and kind = 1`;
}
