import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { ANY_HEIGHT, type Sql } from '../pool.ts';

/** Runs one query on the primary. */
type PrimaryQuery = <T>(run: (sql: Sql) => Promise<T>) => Promise<T>;

export interface BlockId {
  readonly height: bigint;
  readonly hash: string;
}

/** The latest block of a server, up to a height. Its height is -1 if there is none. */
export async function readLatestBlock(sql: Sql, upTo = ANY_HEIGHT): Promise<BlockId> {
  const [block] = await sql<BlockId[]>`
    select height, hash from v_blocks where height <= ${upTo} order by height desc limit 1`;
  return block ?? { height: -1n, hash: '' };
}

/** What the primary has committed. Standbys are checked against it, at about one query per block. */
export class PrimaryChain {
  readonly #tip: SharedTip;
  readonly #query: PrimaryQuery;
  /** The last block that the primary confirmed. */
  #confirmed: BlockId | undefined;

  constructor(tip: SharedTip, query: PrimaryQuery) {
    this.#tip = tip;
    this.#query = query;
  }

  /** The latest height. No client has been told of a later one. */
  async height(): Promise<bigint> {
    return this.#tip.height ?? (await this.#query((sql) => readLatestBlock(sql))).height;
  }

  /**
   * Whether the primary has this block, another one at its height, or none.
   * @param tip a result of `height`. After a failover, an earlier confirmation above it no longer holds
   */
  async compare({ height, hash }: BlockId, tip: bigint): Promise<'same' | 'different' | 'missing'> {
    const known = height <= tip && this.#confirmed?.height === height ? this.#confirmed : undefined;
    const own = known ?? (await this.#query((sql) => readLatestBlock(sql, height)));
    if (own.height !== height) return 'missing';
    if (height >= tip) this.#confirmed = own;
    return own.hash === hash ? 'same' : 'different';
  }
}
