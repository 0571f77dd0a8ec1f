import type { Transaction } from './database.ts';

/** Rows per fetch. It bounds memory use, apart from the rows of a single height. */
const SLICE_ROWS = 500;

/** A cursor that reads the rows of a query one height at a time. Several can be open in one transaction. */
export class HeightRows<Row extends { readonly height: bigint }> {
  readonly #tx: Transaction;
  readonly #cursor: string;
  readonly #sliceRows: number;
  #rows: readonly Row[] = [];
  #at = 0;

  private constructor(tx: Transaction, cursor: string, sliceRows: number) {
    this.#tx = tx;
    this.#cursor = cursor;
    this.#sliceRows = sliceRows;
  }

  /** @param query ordered by height; the cursor is named after the table */
  static async open<Row extends { readonly height: bigint }>(
    tx: Transaction,
    table: string,
    query: string,
    sliceRows = SLICE_ROWS,
  ): Promise<HeightRows<Row>> {
    const cursor = `by_height_${table}`;
    await tx().unsafe(`declare ${cursor} no scroll cursor for ${query}`);
    return new HeightRows(tx, cursor, sliceRows);
  }

  /** Height of the next row; null at the end. */
  async next(): Promise<bigint | null> {
    if (this.#at === this.#rows.length) {
      this.#rows = await this.#tx().unsafe<Row[]>(`fetch ${this.#sliceRows} from ${this.#cursor}`);
      this.#at = 0;
    }
    return this.#rows[this.#at]?.height ?? null;
  }

  /** Takes the rows up to a height. */
  async upTo(height: bigint): Promise<Row[]> {
    const taken: Row[] = [];
    for (let next = await this.next(); next !== null && next <= height; next = await this.next()) {
      taken.push(this.#rows[this.#at++]!);
    }
    return taken;
  }
}
