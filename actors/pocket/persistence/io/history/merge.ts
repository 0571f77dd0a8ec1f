import { runSteps } from '#runtime/util/steps.ts';
import { decodeIndexPage, IndexPageBuilder, type SortedPage } from '../../core/history/index-pages.ts';
import { type MergeTask, planMerge, type Segment } from '../../core/history/merge-plan.ts';
import type { Database } from '../database.ts';
import type { Sql } from '../pool.ts';
import { type Runner, Statement } from '../sql/statement.ts';
import { addSortedPages } from './write-pages.ts';

/** Pages that one step merges: about 10 ms of work, which may delay a vote. */
const STEP_PAGES = 160;
const DELETED_PAGES = 4_000;

/** All segments, by ascending height. */
export function readSegments(sql: Sql): Promise<Segment[]> {
  return sql<Segment[]>`
    select id, level, state, first_height, last_height, written_from, transactions,
      array_to_string(sources, ',') as sources, progress
    from index_segment order by first_height`;
}

/** Merges segments and deletes dropped ones, until none is left. Safe beside a running node. */
export async function compactIndex(database: Database): Promise<void> {
  const run: Runner = (work) => database.run(Number.POSITIVE_INFINITY, work);
  const builder = new IndexPageBuilder();
  for (;;) {
    const segments = await run(readSegments);
    const task = planMerge(segments);
    if (task === null) return;
    await runMergeTask(run, task, segments, builder);
  }
}

/**
 * Takes one step. Each write checks that what it builds on is unchanged, so a step can be repeated, lost in a crash, or
 * raced by another process.
 * @returns the number of pages that it deleted
 */
export async function runMergeTask(
  run: Runner,
  task: MergeTask,
  segments: readonly Segment[],
  builder: IndexPageBuilder,
): Promise<number> {
  if (task.kind === 'delete') return run(deleteDropped);
  if (task.kind === 'begin') await run((sql) => beginMerge(sql, task.level, task.sources));
  else await continueMerge(run, task.target, segments, builder);
  return 0;
}

/** The locks wait for pruning, so that the new segment cannot start at a height that is being pruned. */
async function beginMerge(sql: Sql, level: number, sources: readonly Segment[]): Promise<void> {
  const statement = new Statement();
  const ids = statement.value(`{${sources.map(({ id }) => id).join()}}`, 'bigint[]');
  statement.onlyIf(`not exists (select from index_segment where state = 'building' and sources && ${ids})`).add(`
    insert into index_segment (level, state, first_height, last_height, written_from, transactions, sources)
    select ${statement.value(level, 'smallint')}, 'building', min(first_height), max(last_height), min(first_height),
      sum(transactions), ${ids}
    from gate, (select * from index_segment where id = any(${ids}) and state = 'ready' order by id for update) source
    having count(*) > 0`);
  await statement.run(sql, 'lazy');
}

async function continueMerge(
  run: Runner,
  target: Segment,
  segments: readonly Segment[],
  builder: IndexPageBuilder,
): Promise<void> {
  const ids = target.sources.split(',');
  const sources = new Map(segments.filter(({ state }) => state === 'ready').map((one) => [String(one.id), one]));
  if (!ids.every((id) => sources.has(id))) {
    await run((sql) => sql`update index_segment set state = 'dropped' where id = ${target.id} and state = 'building'`);
    return;
  }
  const { pages, below } = await run((sql) => readStep(sql, target));
  builder.entries.clear();
  // By height, so that the positions of a key are mostly in order already.
  for (const { id, first_height, last_height } of sources.values()) {
    const heights = { firstHeight: Number(first_height), lastHeight: Number(last_height) };
    for (const { data } of pages.filter(({ segment }) => segment === id)) {
      const start = builder.entries.length;
      decodeIndexPage(data, builder.entries);
      builder.entries.filter({ ...heights, from: target.progress, below }, start);
    }
  }
  const merged = await runSteps(builder.building());
  await run((sql) => writeStep(sql, target, merged, below));
}

/**
 * The next pages of all sources, and the page of each source that the last step ended in. They hold every
 * entry from `progress` up to `below`, which is null in the last step.
 */
async function readStep(sql: Sql, { sources, progress }: Segment) {
  const from = progress ?? new Uint8Array();
  // A share for each source: finding the next pages of all would visit `STEP_PAGES` rows in every one.
  const share = Math.ceil(STEP_PAGES / sources.split(',').length);
  const pages = await sql<{ segment: bigint; data: Uint8Array; below: Uint8Array | null }[]>`
    with source as (select unnest(string_to_array(${sources}, ',')::bigint[]) as id),
    bound as (
      select p.first from source s cross join lateral (
        select first from index_page where segment = s.id and first >= ${from} order by first offset ${share} limit 1) p
      order by p.first limit 1)
    select p.segment, p.data, (select first from bound) as below from source s cross join lateral (
      (select * from index_page where segment = s.id and first < ${from} order by first desc limit 1)
      union all
      (select * from index_page where segment = s.id and first >= ${from} order by first limit ${share})) p
    where coalesce(p.first < (select first from bound), true)`;
  return { pages, below: pages[0]?.below ?? null };
}

/** The last step replaces the sources with the target, in the same statement. */
async function writeStep(sql: Sql, target: Segment, pages: readonly SortedPage[], below: Uint8Array | null) {
  const statement = new Statement();
  const id = statement.value(target.id, 'bigint');
  const sources = statement.value(`{${target.sources}}`, 'bigint[]');
  const progress = statement.value(target.progress ?? new Uint8Array(), 'bytea');
  statement.onlyIf(`cardinality(${sources}) + 1 = (select count(*) from (
    select from index_segment where id = any(${sources} || ${id}) and case when id = ${id}
      then state = 'building' and sources = ${sources} and coalesce(progress, '') = ${progress} else state = 'ready' end
    order by id for update) unchanged)`);
  addSortedPages(statement, 'index_page', id, pages);
  statement.add(
    below === null
      ? `update index_segment set state = case when id = ${id} then 'ready' else 'dropped' end, sources = '{}', progress = null
        from gate where id = any(${sources} || ${id})`
      : `update index_segment set progress = ${statement.value(below, 'bytea')} from gate where id = ${id}`,
  );
  await statement.run(sql, 'lazy');
}

/**
 * Deletes some pages of dropped segments, and the segments too if those were the last. It counts the pages that it
 * found, because another process may delete them first.
 */
async function deleteDropped(sql: Sql): Promise<number> {
  const [row] = await sql<{ pages: number }[]>`
    with found as (
      select p.ctid as tid from index_segment s cross join lateral (
        select ctid from index_page where segment = s.id order by first limit ${DELETED_PAGES}) p
      where s.state = 'dropped' limit ${DELETED_PAGES}),
    pages as (delete from index_page where ctid = any(array(select tid from found)) returning 1),
    segments as (delete from index_segment where state = 'dropped' and (select count(*) from found) < ${DELETED_PAGES})
    select (select count(*) from pages)::integer as pages, set_config('synchronous_commit', 'off', true)`;
  return row!.pages;
}
