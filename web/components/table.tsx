import type { ComponentChildren } from 'preact';
import type { SortValue } from '../data/holders/ranking.ts';
import { Empty } from './results/query-result.tsx';

export interface Column<Row> {
  readonly name: string;
  /** For the heading and the cells. */
  readonly class?: string;
  /** Replaces `class` in the cells. */
  readonly cellClass?: string;
  /** False if a cell is clear without the column's name. */
  readonly hasLabel?: boolean;
  /** Lets a table with `sorting` be sorted by this column, at first in this direction. */
  readonly sort?: { readonly key: string; readonly isDescending: boolean; read(row: Row): SortValue };
  cell(row: Row): ComponentChildren;
}

/** The order that the rows are in, and the links to other orders. */
export interface Sorting {
  readonly key: string;
  readonly isDescending: boolean;
  hrefOf(key: string, isDescending: boolean): string;
}

export interface TableProps<Row> {
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  /** Shown instead of a table without rows. */
  readonly empty?: string;
  /** Keeps the columns on narrow screens. */
  readonly isPlain?: boolean;
  readonly class?: string;
  readonly sorting?: Sorting;
  keyOf(row: Row, index: number): string | number;
}

/** A table whose rows wrap on narrow screens, where each cell is labelled with its column. */
export function Table<Row>({ rows, columns, empty, isPlain, sorting, keyOf, ...table }: TableProps<Row>) {
  if (rows.length === 0 && empty !== undefined) return <Empty>{empty}</Empty>;
  return (
    <div class="scroll">
      <table class={[!isPlain && 'cards', sorting && 'sortable', table.class].filter(Boolean).join(' ')}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Heading key={column.name} column={column} sorting={sorting} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={keyOf(row, index)} data-key={keyOf(row, index)}>
              {columns.map(({ name, hasLabel = true, cell, ...column }) => (
                <td key={name} class={column.cellClass ?? column.class} data-label={hasLabel ? name : undefined}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Heading<Row>({ column, sorting }: { column: Column<Row>; sorting: Sorting | undefined }) {
  const { name, sort } = column;
  if (sort === undefined || sorting === undefined)
    return (
      <th class={column.class}>
        <span>{name}</span>
      </th>
    );
  const isSorted = sort.key === sorting.key;
  const direction = sorting.isDescending ? 'descending' : 'ascending';
  return (
    <th class={column.class} aria-sort={isSorted ? direction : undefined}>
      <a href={sorting.hrefOf(sort.key, isSorted ? !sorting.isDescending : sort.isDescending)}>{name}</a>
    </th>
  );
}
