import { type HistoryPolicy, snapshotUse } from '#chain/sync/snapshot-policy.ts';
import { CodedError } from '#runtime/errors.ts';
import type { DatabaseConfig } from '../../config.ts';
import type { Sql } from '../pool.ts';

type HistorySettings = Pick<DatabaseConfig, 'retention' | 'start_from'>;

export async function readHistoryPolicy(sql: Sql, { retention, start_from }: HistorySettings): Promise<HistoryPolicy> {
  const [row] = await sql<Pick<HistoryPolicy, 'stateFrom' | 'joiningUntil'>[]>`
    select state_from as "stateFrom", coalesce((select until_height from joining), 0) as "joiningUntil" from v_extent`;
  return { retention, startFrom: start_from, ...row! };
}

/** Records that a node without blocks has begun to download the snapshot of a height. */
export async function markJoining(sql: Sql, height: bigint): Promise<void> {
  await sql`insert into joining (until_height) values (${height}) on conflict (id) do update set until_height = ${height}`;
}

/** Whatever consensus asks for, sync must not delete the history that this node keeps. @throws SNAPSHOT_FORBIDDEN */
export function requireReplaceable(policy: HistoryPolicy, tip: bigint, height: bigint): void {
  if (snapshotUse(policy, tip, height) !== 'forbidden') return;
  const reason =
    policy.startFrom === 'genesis'
      ? 'database.start_from is "genesis"'
      : `it would delete blocks ${policy.stateFrom + 1n} to ${tip} of this archive`;
  const message = `The snapshot of height ${height} is not used, because ${reason}. Fetch blocks instead.`;
  throw new CodedError('SNAPSHOT_FORBIDDEN', message, { height, tip });
}
