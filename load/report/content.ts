/** What a report shows. Every string is plain text. The page's script imports this file too. */

export interface Page {
  readonly title: string;
  readonly sentence: string;
  readonly notes: readonly string[];
  readonly tiles: readonly Tile[];
  /** By heading. Cards without data are left out, and so are sections without cards. */
  readonly sections: Readonly<Record<string, readonly Card[]>>;
}

/** A table's first row is its header. */
export type Card = { readonly title: string; readonly note?: string } & (
  | { readonly plot: Plot }
  | { readonly bars: readonly Bar[] }
  | { readonly table: readonly (readonly string[])[]; readonly isText?: boolean }
);

export type Tile = readonly [name: string, value: string, note: string];
export type Bar = readonly [label: string, percent: number, color: number];
export type Span = readonly [label: string, from: number, length: number, isFault: boolean];
/** A null breaks the line. */
export type Point = readonly [x: number, y: number | null];

export interface Line {
  readonly label: string;
  readonly color: number;
  /** `area` holds each value since the point before it. */
  readonly shape: 'line' | 'dashes' | 'dots' | 'area';
  readonly points: readonly Point[];
}

export interface Plot {
  /** The units of the axes. In `nines`, 2 stands for the 99th percentile. */
  readonly x: string;
  readonly y: string;
  readonly lines: readonly Line[];
  readonly spans?: readonly Span[];
}

/** The number of `--color-N` in the style sheet. */
export const COLORS = 4;

const NUMBER = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

/** Whole from 100, and three digits below. */
export function formatValue(value: number | null | undefined, unit = ''): string {
  if (value == null || !Number.isFinite(value)) return '–';
  if (unit === 'nines') return `p${Number((100 - 100 / 10 ** value).toFixed(3))}`;
  if (unit === 'round') return `round ${value}`;
  return `${value >= 100 ? Math.round(value).toLocaleString('en') : NUMBER.format(value)} ${unit}`.trim();
}

export function formatError(error: number): string {
  return formatValue(Number(error.toPrecision(2)));
}
