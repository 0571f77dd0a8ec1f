/** A Markdown table, with a line break at its end. */
export function table(titles: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  return [titles, titles.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

/** Rounded, with thousands separators. */
export function whole(value: number): string {
  return Math.round(value).toLocaleString('en');
}
