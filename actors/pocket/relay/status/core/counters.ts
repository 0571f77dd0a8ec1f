type Labels = Readonly<Record<string, string>>;

/** One series of a counter. */
export interface Series {
  readonly labels: Labels;
  readonly value: number;
}

/** The series of a counter with labels, from a document in the Prometheus text format. */
export function readSeries(metrics: string, name: string): Series[] {
  return metrics
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`))
    .map((line) => ({
      labels: Object.fromEntries([...line.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, key, text]) => [key, text])),
      value: Number(line.slice(line.lastIndexOf(' ') + 1)),
    }));
}

/** Sums series by one of their labels. */
export function sumBy(series: readonly Series[], label: string): Map<string, number> {
  const sums = new Map<string, number>();
  for (const { labels, value } of series) {
    const key = labels[label] ?? '';
    sums.set(key, (sums.get(key) ?? 0) + value);
  }
  return sums;
}
