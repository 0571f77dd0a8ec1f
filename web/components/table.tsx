import type { ComponentChildren } from 'preact';

export interface Column<Row> {
  readonly name: string;
  readonly class?: string;
  cell(row: Row): ComponentChildren;
}

interface TableProps<Row> {
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  keyOf(row: Row): string;
}

/** A table whose rows wrap on narrow screens, where each cell is labelled with its column. */
export function Table<Row>({ rows, columns, keyOf }: TableProps<Row>) {
  return (
    <div class="scroll">
      <table class="cards">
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
          {rows.map((row) => (
            <tr key={keyOf(row)}>
              {columns.map((column) => (
                <td key={column.name} class={column.class} data-label={column.name}>
                  {column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
