import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { CodedError } from '#runtime/errors.ts';
import type { LatestBlock } from '../../core/health/health.ts';
import type { PaceBlock } from '../../core/live/pace.ts';
import type { Database } from '../database.ts';
import { firstRow } from './rows.ts';

/** The lowest heights for which the database has the state and the full block, and the latest height. */
interface Extent {
  /** True if the first blocks are missing, for whatever reason. */
  readonly pruned: boolean;
  /** True if they were never fetched. */
  readonly from_snapshot: boolean;
  readonly state_from: bigint;
  readonly blocks_from: bigint;
  readonly latest: bigint;
}

/**
 * The tip of the chain and the range of stored heights. Consensus reports a block slightly later than the database, so
 * a height cached from it would lag.
 */
export function heightQueries(database: Database, shared: SharedTip) {
  const storedTip = async (): Promise<bigint> => {
    const [row] = await database.queryTip(
      'tip',
      (sql) => sql<{ tip: bigint | null }[]>`
      select max(height) as tip from v_blocks`,
    );
    return present(row?.tip);
  };

  const extent = async (): Promise<Extent> => {
    const row = firstRow(await database.query('extent', (sql) => sql<Extent[]>`select * from v_retention`));
    return { ...row, latest: present(row.latest) };
  };

  const resolveFrom =
    (lowest: 'state_from' | 'blocks_from') =>
    async (height: bigint): Promise<bigint> => {
      const { latest, [lowest]: earliest } = await extent();
      if (height > latest) throw unknownHeight(height, latest);
      const at = height === 0n ? latest : height;
      if (at < earliest) throw prunedHeight(at, earliest);
      return at;
    };
  /** Resolves the height of a state query. 0 means the tip. @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
  const resolve = async (height: bigint): Promise<bigint> => {
    const latest = shared.height;
    return latest !== null && (height === 0n || height === latest) ? latest : resolveFrom('state_from')(height);
  };
  /** Resolves the height of a block query. 0 means the tip. @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
  const resolveBlock = resolveFrom('blocks_from');

  return {
    tip: async (): Promise<bigint> => shared.height ?? storedTip(),
    extent,
    resolve,
    resolveBlock,

    /** The latest block: its height, and its time in ms since the epoch. */
    async latest(): Promise<LatestBlock> {
      const [row] = await database.queryHealth(
        'latest',
        (sql) => sql<LatestBlock[]>`
        select height, timestamp_ms from v_blocks order by height desc limit 1`,
      );
      return row ?? { height: present(null), timestamp_ms: 0n };
    },

    /** The latest blocks, newest first, for computing the block rate. */
    async pace(blocks: number): Promise<PaceBlock[]> {
      return database.queryTip(
        'pace',
        (sql) => sql<PaceBlock[]>`
        select height, timestamp_ms, coalesce(transactions, 0) as transactions from v_blocks
        order by height desc limit ${blocks}`,
      );
    },
  };
}
export type HeightQueries = ReturnType<typeof heightQueries>;

export function present(tip: bigint | null | undefined): bigint {
  if (tip !== null && tip !== undefined) return tip;
  throw new CodedError('DATABASE_UNAVAILABLE', 'the database has no genesis block yet: retry later');
}

export function unknownHeight(height: bigint, latest?: bigint): CodedError {
  const hint = latest === undefined ? '' : `: the latest is ${latest}`;
  return new CodedError('BLOCK_NOT_FOUND', `no block is committed at height ${height}${hint}`, { height, latest });
}

/** The field that marks a list as limited to the blocks that a pruned node has. Read both in one statement. */
export function prunedBelow({ blocks_from }: Pick<Extent, 'blocks_from'>): { pruned_below?: bigint } {
  return blocks_from > 0n ? { pruned_below: blocks_from } : {};
}

/** Added to the message of a lookup by hash that found nothing. */
export function prunedHint({ blocks_from }: Pick<Extent, 'blocks_from'>): string {
  return blocks_from === 0n
    ? ''
    : ` from height ${blocks_from} on. This node lacks the earlier blocks: use an archive node`;
}

export function prunedHeight(height: bigint, earliest: bigint): CodedError {
  const message = `height ${height} is pruned: this node has data from height ${earliest} on. Use an archive node`;
  return new CodedError('HEIGHT_PRUNED', message, { height, earliest });
}
