import { printable } from '../../runtime/logging/printable.ts';

/**
 * Formats a table. Text is left-aligned, numbers are right-aligned, and two spaces separate columns.
 * @param words indices of the text columns
 */
export function formatColumns(cells: readonly (readonly string[])[], words: readonly number[]): string[] {
  // Escaped before they are measured, so that the columns stay aligned.
  const rows = cells.map((row) => row.map(printable));
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const pad = (cell: string, column: number): string =>
    words.includes(column) ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!);
  return rows.map((row) => row.map(pad).join('  ').trimEnd());
}
