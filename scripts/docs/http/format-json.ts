const WIDTH = 110;
/** Addresses stay whole. Hex of 32 digits was already cut when it was recorded. */
const LONG_HEX = /^([0-9a-f]{32}|[0-9a-f]{41,})$/;
const MAX_TEXT = 100;
/** The genesis file has over a hundred parameters. */
const MAX_FIELDS = 28;

function shorten(_key: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (LONG_HEX.test(value)) return `${value.slice(0, 8)}…`;
  return value.length > MAX_TEXT ? `${value.slice(0, MAX_TEXT)}…` : value;
}

/** JSON for a reader: long values are cut, and short fields share a line. */
export function formatJson(value: unknown, indent = ''): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value, shorten);
  const inner = `${indent}  `;
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  const all = Object.entries(value).map(([key, one]) => (open === '[' ? '' : `"${key}": `) + formatJson(one, inner));
  const parts = all.length > MAX_FIELDS ? [...all.slice(0, 3), '…'] : all;
  const flat = parts.join(', ');
  if (fits(inner + flat)) return open + flat + close;
  const lines: string[] = [];
  for (const part of parts) {
    const canJoin = lines.length > 0 && fits(`${lines.at(-1)}, ${part}`);
    lines.push(canJoin ? `${lines.pop()}, ${part}` : inner + part);
  }
  return `${open}\n${lines.join(',\n')}\n${indent}${close}`;
}

const fits = (line: string): boolean => line.length <= WIDTH && !line.includes('\n');
