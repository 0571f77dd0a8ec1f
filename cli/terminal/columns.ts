import { escapeCodeUnit, printable } from '#runtime/logging/printable.ts';

type Cell = string | number | bigint;

/**
 * Formats a table. Text is left-aligned, numbers are right-aligned, and two spaces separate columns.
 * @param textColumns the indices of the text columns; by default all
 */
export function formatColumns(cells: readonly (readonly Cell[])[], textColumns?: readonly number[]): string[] {
  // Escaped before they are measured, so that the columns stay aligned.
  const rows = cells.map((row) => row.map((cell) => printable(String(cell))));
  const widths = (rows[0] ?? []).map((_, column) =>
    rows.reduce((width, row) => Math.max(width, row[column]!.length), 0),
  );
  const pad = (cell: string, column: number): string =>
    (textColumns?.includes(column) ?? true) ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!);
  return rows.map((row) => row.map(pad).join('  ').trimEnd());
}

/** A row of a table that is printed as its pages arrive. A negative width aligns its cell to the right. */
export function formatFixedRow(cells: readonly Cell[], widths: readonly number[]): string {
  const pad = (text: string, width: number): string => (width < 0 ? text.padStart(-width) : text.padEnd(width));
  return cells.map((cell, column) => pad(String(cell), widths[column] ?? 0)).join('  ');
}

/** Free text from the chain. Quotes and escapes keep its padding from imitating a column or a row. */
export function quoted(text: string): string {
  return JSON.stringify(text).replace(/(?<=\s)\s/g, escapeCodeUnit);
}

/** One line for each field: its name, padded to `width`, and its value. */
export function formatFields(fields: object, width: number): string[] {
  return Object.entries(fields).map(([name, value]) => `${name.padEnd(width)}  ${value}`);
}
