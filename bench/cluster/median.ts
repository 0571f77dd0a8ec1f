import { percentile } from '#local-network/report.ts';

/** Replaces every number in the first of several results by its median over all of them. */
export function medianOf<T>(results: readonly T[]): T {
  const [first] = results;
  if (typeof first === 'number') return percentile(results as readonly number[], 50) as T;
  if (typeof first !== 'object' || first === null) return first as T;
  const entries = Object.keys(first).map((key) => {
    const values = results.map((result) => (result as Record<string, unknown>)[key]);
    return [key, medianOf(values.filter((value) => value !== undefined))] as const;
  });
  return (Array.isArray(first) ? entries.map(([, value]) => value) : Object.fromEntries(entries)) as T;
}

/** One row for each measurement and system. The rows of a measurement go together. */
export function medianRows<Row extends { measurement: string; system: string }>(runs: readonly Row[]): Row[] {
  return groupRows(runs).map(medianOf);
}

/** Groups by measurement, and within it by system. */
export function groupRows<Row extends { measurement: string; system: string }>(all: readonly Row[]): Row[][] {
  return [...new Set(all.map(({ measurement }) => measurement))].flatMap((measurement) => {
    const rows = all.filter((row) => row.measurement === measurement);
    const systems = [...new Set(rows.map(({ system }) => system))];
    return systems.map((system) => rows.filter((row) => row.system === system));
  });
}
