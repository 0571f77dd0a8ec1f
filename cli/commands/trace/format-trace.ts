import type { Span } from '#runtime/tracing/span.ts';
import { formatColumns } from '../../terminal/columns.ts';

const COLUMNS = ['at ms', 'took ms', 'waited ms', 'work', 'about'];
const TEXT_COLUMNS = [COLUMNS.indexOf('work'), COLUMNS.indexOf('about')];

/** Formats spans as a table, ordered by start time. Child spans are indented below their parent. */
export function formatTrace(spans: readonly Span[]): string[] {
  const beganUs = Math.min(...spans.map(({ start_us }) => start_us));
  const known = new Set(spans.map(({ id }) => id));
  const roots = spans.filter(({ parent }) => !known.has(parent));
  const rows: string[][] = [];
  const add = (span: Span, depth: number): void => {
    rows.push(cells(span, depth, beganUs));
    for (const part of spans) if (part.parent === span.id) add(part, depth + 1);
  };
  for (const root of roots) add(root, 0);
  return formatColumns([COLUMNS, ...rows], TEXT_COLUMNS);
}

function cells({ start_us, end_us, actor, name, error, about }: Span, depth: number, beganUs: number): string[] {
  // The `in` field links to another span and is useful only to programs.
  const { waited_us, in: _, ...fields } = about;
  const details = Object.entries(fields).map(([field, value]) => `${field} ${value}`);
  return [
    milliseconds(start_us - beganUs),
    milliseconds(end_us - start_us),
    waited_us === undefined ? '' : milliseconds(Number(waited_us)),
    `${'  '.repeat(depth)}${actor} ${name}`,
    [...details, ...(error === '' ? [] : [`failed: ${error}`])].join(', '),
  ];
}

function milliseconds(timeUs: number): string {
  return (timeUs / 1_000).toFixed(1);
}
