import postgres from 'postgres';
import { blockHash, bodyRoot, decodeHeader } from '#chain/blocks/block.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { until } from '../command.ts';

interface BlockRow {
  readonly height: string;
  readonly hash: Uint8Array;
  readonly header: Uint8Array;
  readonly state_hash: Uint8Array;
  readonly transactions: number;
  readonly bodies: Uint8Array[] | null;
}

/** Connects to a node's database directly, bypassing its actors. */
export function openSql(databaseUrl: string): postgres.Sql {
  return postgres(databaseUrl, {
    max: 2,
    infer: true,
    onnotice: () => undefined,
    connection: { search_path: 'potoroo', application_name: 'audit' },
  });
}

/** Checks a node's database for inconsistencies. */
export class ChainAudit {
  readonly #sql: postgres.Sql;

  constructor(databaseUrl: string) {
    this.#sql = openSql(databaseUrl);
  }

  async close(): Promise<void> {
    await this.#sql.end();
  }

  /** Holds up the node's next write to a table with a lock, and lets it go on after `interrupt`. */
  async interruptWrite(table: string, interrupt: () => Promise<unknown>): Promise<void> {
    await this.#sql.begin(async (sql) => {
      await sql`lock table ${sql(table)} in share mode`;
      await until(`a write to table ${table}`, async () => {
        const waiting = await sql`
          select 1 from pg_locks where relation = ${table}::text::regclass and mode = 'RowExclusiveLock' and not granted`;
        return waiting.length > 0;
      });
      await interrupt();
    });
  }

  /** The proposer of the block that has a transaction, in hex. Empty if it is not committed. */
  async proposerOf(transactionHash: string): Promise<string> {
    const [row] = await this.#sql<{ proposer: string }[]>`
      select b.proposer from v_transactions t join v_blocks b using (height) where t.hash = ${transactionHash}`;
    return row?.proposer ?? '';
  }

  /** How many of these transactions are in blocks. */
  async committed(transactionHashes: readonly string[]): Promise<number> {
    const [row] = await this.#sql<{ count: number }[]>`
      select count(*)::int from v_transactions where hash = any(${[...transactionHashes]})`;
    return row?.count ?? 0;
  }

  /** Checks, in one snapshot of the database, that it holds only complete, linked blocks. */
  async faults(): Promise<{ height: number; faults: string[] }> {
    const { blocks, rows } = await this.#sql.begin('isolation level repeatable read read only', async (sql) => ({
      blocks: await sql<BlockRow[]>`
        select b.height, b.hash, b.state_hash, b.transactions, v.header,
          (select array_agg(t.bytes order by t.index) from v_transactions t where t.height = b.height) as bodies
        from block b join v_blocks v using (height) order by b.height`,
      rows: await sql<{ fault: string }[]>`
        select 'rows of height ' || height || ', which has no block' as fault from
          (select last_height as height from index_segment where state = 'ready' union select height from pool) r
          where height > (select max(height) from block)
        union all select 'funds created or lost at height ' || height from (
          select height, amount - coalesce(lag(amount) over (partition by address order by height), 0) as change
          from (select b.*, a.address from v_accounts a, balances_of(a.address) b) history
          union all
          select height, amount - coalesce(lag(amount) over (partition by address order by height), 0) from pool) c
          where height > 0 group by height having sum(change) <> 0
        union all select 'an undecided block of height ' || height from proposal
          where height <= (select max(height) from block)`,
    }));
    return { height: blocks.length - 1, faults: [...rows.map(({ fault }) => fault), ...blocks.flatMap(faultsOf)] };
  }
}

/** Checks a block's rows against each other and against its parent. */
function faultsOf(block: BlockRow, index: number, blocks: readonly BlockRow[]): string[] {
  const header = decodeHeader(block.header);
  const bodies = block.bodies ?? [];
  const parent = blocks[index - 1];
  const isWhole =
    Number(block.height) === index &&
    header.height === BigInt(index) &&
    equalBytes(blockHash(header), block.hash) &&
    equalBytes(header.stateHash, block.state_hash) &&
    block.transactions === bodies.length &&
    (!parent || (equalBytes(header.parentHash, parent.hash) && equalBytes(header.bodyRoot, bodyRoot(bodies))));
  return isWhole ? [] : [`block ${block.height} is not whole`];
}
