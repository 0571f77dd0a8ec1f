import { ACTOR_TYPE_NAMES } from '#chain/state/actor.ts';

/** The greatest `bigint`. */
export const ANY_HEIGHT = '9223372036854775807';
export const TIP = '(select max(b.height) from block b)';
export const SEND = `'utility.MessageSend'`;

/** The names of the actor types. An SQL array counts from 1, as they do. */
export const ACTOR_TYPES = `array['${ACTOR_TYPE_NAMES.slice(1).join(`', '`)}']`;

export const hex = (column: string): string => `encode(${column}, 'hex')`;

export const timeAt = (height: string): string => `(select b.time from v_blocks b where b.height = ${height})`;

/** The canonical genesis file has its settings in these first characters. Its lists can have many megabytes. */
const GENESIS_HEAD = 1_024;

export const genesisSetting = (name: string): string =>
  `(select substring(substr(g.json, 1, ${GENESIS_HEAD}) from '\\n  "${name}": "?(\\w+)') from genesis g)`;

/** The key of a hex address in the packed index. */
export const addressKey = (address: string): string => `'\\x01'::bytea || decode(${address}, 'hex')`;

/** The body of a function that fails if the node lacks the state of its parameter `at`. */
export const unlessPruned = (query: string): string => `select * from (${query}) kept where require_state(at)`;

/** For the check of a function that can also answer for the block after the latest. */
export const allowingNext = (height: string): string => `nullif(${height}, ${TIP} + 1)`;

/** The row of table `sql_rows`, found without reading the old versions that a long transaction keeps. */
export const ROW_PROGRESS = '(select * from sql_rows order by id desc limit 1) progress';

const readySegment = (
  condition: string,
): string => `select n.id, n.state, n.first_height, n.last_height from index_segment n
      where n.state = 'ready' and ${condition} order by n.last_height desc limit 1`;

/**
 * The ready segments, newest first. Each step skips the heights of one, and with them the rows of the segments that it
 * has replaced, which a long transaction keeps. The last condition always holds. It makes the planner expect few rows.
 */
export const READY_SEGMENTS = `(
    with recursive ready as (
      (${readySegment('true')})
      union all
      select n.* from ready r cross join lateral (${readySegment('n.last_height < r.first_height')}) n
      where r.first_height > 1)
    select * from ready where state = 'ready')`;

/** The heights `h` above one of the columns of `sql_rows`. */
export const heightsAbove = (column: string): string =>
  `heights_between((select ${column} + 1 from ${ROW_PROGRESS}), (select max(height) from block)) h`;

/**
 * Leaves the planner only the index that is already in order, whatever the statistics say. The
 * penalties would otherwise trigger compilation.
 */
export const IN_INDEX_ORDER =
  'set enable_sort = off set enable_seqscan = off set enable_bitmapscan = off set jit = off';
