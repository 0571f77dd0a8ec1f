import type { Sql } from '../pool.ts';

type Plan = 'sort' | 'indexscan';

/** Steers the planner in this transaction. A table that genesis or a snapshot has just filled has no statistics. */
export async function allowPlan(sql: Sql, plan: Plan, isAllowed: boolean): Promise<void> {
  await sql`select set_config(${`enable_${plan}`}, ${String(isAllowed)}, true)`;
}

/** Avoids a plan for the queries of `batches`. With a sort, for example, each batch would read all remaining rows. */
export async function* withoutPlan<T>(sql: Sql, plan: Plan, batches: AsyncIterable<T>): AsyncGenerator<T> {
  await allowPlan(sql, plan, false);
  yield* batches;
  await allowPlan(sql, plan, true);
}
