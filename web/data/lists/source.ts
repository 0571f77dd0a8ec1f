/**
 * A cursor names the gap after a row. A page holds the rows after a gap, or those before it, so rows that come and go
 * shift nothing. The page after a cursor and the page before it meet exactly.
 */
export interface Paging {
  readonly per_page: number;
  /** Undefined: the start of the list, or in reverse its end. */
  readonly cursor: string | undefined;
  /** Reads the rows before the cursor, the nearest first. */
  readonly reverse?: true;
}

export interface CursorPage<Row> {
  readonly rows: readonly Row[];
  /** Where the reading goes on, in the same direction. Undefined at the end. */
  readonly next_cursor?: string | undefined;
  /** The node lacks the blocks below this height. */
  readonly pruned_below?: number | undefined;
}

export interface ListSource<Row> {
  /** Changes whenever other rows would be read. */
  readonly key: string;
  /** False if the end cannot be reached without reading all other rows. */
  readonly hasEnd: boolean;
  read(paging: Paging): Promise<CursorPage<Row>>;
}
