import type { ComponentChildren } from 'preact';
import { Empty } from './results/query-result.tsx';

export interface Column<Row> {
  readonly name: string;
  /** For the heading and the cells. */
  readonly class?: string;
  /** Replaces `class` in the cells. */
  readonly cellClass?: string;
  /** False if a cell is clear without the column's name. */
  readonly hasLabel?: boolean;
  cell(row: Row): ComponentChildren;
}

export interface TableProps<Row> {
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  /** Shown instead of a table without rows. */
  readonly empty?: string;
  /** Keeps the columns on narrow screens. */
  readonly isPlain?: boolean;
  keyOf(row: Row, index: number): string | number;
}

/** A table whose rows wrap on narrow screens, where each cell is labelled with its column. */
export function Table<Row>({ rows, columns, empty, isPlain, keyOf }: TableProps<Row>) {
  if (rows.length === 0 && empty !== undefined) return <Empty>{empty}</Empty>;
  return (
    <div class="scroll">
      <table class={isPlain ? undefined : 'cards'}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.name} class={column.class}>
                {column.name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={keyOf(row, index)}>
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
