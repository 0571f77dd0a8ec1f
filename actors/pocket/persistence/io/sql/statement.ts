import type { Sql } from '../pool.ts';

/** Runs one piece of work on a connection. A reader that takes one can work inside a transaction or on the pool. */
export type Runner = <T>(work: (sql: Sql) => Promise<T>) => Promise<T>;

/** Collects writes to several tables into one statement, which is atomic and takes one round trip. */
export class Statement {
  readonly #parts: string[] = [];
  readonly #parameters: (string | Uint8Array)[] = [];
  #condition = 'true';

  /** The placeholder of a value. */
  value(value: string | number | bigint | Uint8Array, type: string): string {
    const isBytes = value instanceof Uint8Array;
    const number = this.#parameters.push(isBytes ? value : String(value));
    return isBytes ? `$${number}::bytea` : `$${number}::text::${type}`;
  }

  /** Makes the statement conditional. The condition sees the tables as they were before it. */
  onlyIf(condition: string): this {
    this.#condition = condition;
    return this;
  }

  /** Adds a write and returns its name. It must read from `gate`, which has one row if the condition holds. */
  add(write: string): string {
    const name = `part${this.#parts.length}`;
    this.#parts.push(`, ${name} as (${write})`);
    return name;
  }

  /**
   * @param flush `lazy` does not wait for the disk. It is for data that is derived again after a crash
   * @returns whether the condition held
   */
  async run(sql: Sql, flush: 'wait' | 'lazy' = 'wait'): Promise<boolean> {
    const setting = flush === 'lazy' ? `set_config('synchronous_commit', 'off', true)` : '';
    const text = `with gate as materialized (select where ${this.#condition})${this.#parts.join('')} select ${setting} from gate`;
    return (await sql.unsafe(text, this.#parameters, { prepare: true })).length > 0;
  }
}
