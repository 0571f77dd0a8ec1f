import { CodedError } from '../../../../runtime/errors.ts';
import { transactionHash } from '../../chain/transactions/transaction.ts';
import { byteaArray } from './bytea.ts';
import type { Database } from './database.ts';
import type { Sql } from './pool.ts';

/** Far larger than any mempool. It is reached only if `forget` is never called. */
export const MAX_JOURNAL = 200_000;
/** The largest page of `journaled`. */
const MAX_PAGE = 5_000;

interface Waiting {
  readonly transactions: readonly Uint8Array[];
  readonly deadlineMs: number;
  resolve(): void;
  reject(error: unknown): void;
}

/**
 * Accepted transactions that are not yet in a block. Requests that arrive during a write are batched into the next one,
 * so they share a disk flush.
 */
export class Journal {
  readonly #database: Database;
  #waiting: Waiting[] = [];
  #writing = false;
  #size = 0;

  constructor(database: Database) {
    this.#database = database;
  }

  /** Transactions in the journal, as far as this actor knows. */
  get size(): number {
    return this.#size;
  }

  /** Recounts the transactions, at startup and after a lost commit reply. */
  async count(deadlineMs: number): Promise<void> {
    const [row] = await this.#database.run(
      deadlineMs,
      (sql) => sql<{ count: number }[]>`
      select count(*)::integer as count from journal`,
    );
    this.#size = row?.count ?? 0;
  }

  /** Resolves when they are on disk. @throws JOURNAL_FULL */
  add(transactions: readonly Uint8Array[], deadlineMs: number): Promise<void> {
    if (this.#size + transactions.length > MAX_JOURNAL) {
      throw new CodedError(
        'JOURNAL_FULL',
        `${this.#size} accepted transactions are waiting to be committed. Retry later.`,
        {
          size: this.#size,
          limit: MAX_JOURNAL,
        },
      );
    }
    return new Promise((resolve, reject) => {
      this.#waiting.push({ transactions, deadlineMs, resolve, reject });
      if (!this.#writing) void this.#writeAll();
    });
  }

  async forget(hashes: readonly Uint8Array[], deadlineMs: number): Promise<void> {
    const { count } = await this.#database.run(
      deadlineMs,
      (sql) => sql`delete from journal where hash = any(${byteaArray(hashes)}::text::bytea[])`,
    );
    this.left(count);
  }

  /** Subtracts the transactions that a committed block removed. */
  left(count: number): void {
    this.#size = Math.max(0, this.#size - count);
  }

  async page(after: bigint, limit: number, deadlineMs: number): Promise<{ transactions: Uint8Array[]; last: bigint }> {
    const rows = await this.#database.run(
      deadlineMs,
      (sql) => sql<{ id: bigint; bytes: Uint8Array }[]>`
      select id, bytes from journal where id > ${after} order by id limit ${Math.min(limit, MAX_PAGE)}`,
    );
    return { transactions: rows.map(({ bytes }) => bytes), last: rows.at(-1)?.id ?? after };
  }

  async #writeAll(): Promise<void> {
    this.#writing = true;
    while (this.#waiting.length > 0) {
      const group = this.#waiting;
      this.#waiting = [];
      try {
        await this.#write(group);
        for (const { resolve } of group) resolve();
      } catch (error) {
        for (const { reject } of group) reject(error);
      }
    }
    this.#writing = false;
  }

  async #write(group: readonly Waiting[]): Promise<void> {
    const transactions = group.flatMap((waiting) => waiting.transactions);
    const deadlineMs = Math.max(...group.map((waiting) => waiting.deadlineMs));
    const hashes = byteaArray(transactions.map(transactionHash));
    const bytes = byteaArray(transactions);
    // A transaction can be committed between its admission and this write, and would then never be removed. Avoid `not
    // exists`: the server turns it into a join that may scan all of `tx`.
    const insert = (sql: Sql) => sql`
      insert into journal (hash, bytes)
      select hash, bytes
      from unnest(${hashes}::text::bytea[], ${bytes}::text::bytea[]) with ordinality t(hash, bytes, place)
      where (select true from tx where substr(tx.hash, 1, 7) = substr(t.hash, 1, 7) and tx.hash = t.hash limit 1) is null
        and (select true from remembered r where r.hash = t.hash limit 1) is null order by place
      on conflict (hash) do nothing`;
    const { count } = await this.#database.run(deadlineMs, insert);
    this.#size += count;
  }
}
