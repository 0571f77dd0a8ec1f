import * as z from 'zod';
import type { BudgetPeriod } from '../../core/settings.ts';

const countSchema = z.int().min(0);
const rowSchema = z.object({
  /** The start of the API key's SHA-256, `anonymous` or `gateway`. */
  account: z.string(),
  name: z.string(),
  application: z.string(),
  /** Admitted calls. Each call of a batch counts, and so do handshakes and WebSocket messages. */
  calls: countSchema,
  /** Requests that a limit or a method list refused. */
  rejected: countSchema,
  relays: countSchema,
  compute_units: countSchema,
  /** The part of `compute_units` for relays that were sent and never validly answered. Servicers may claim them. */
  unconfirmed_units: countSchema,
});
export type UsageRow = z.infer<typeof rowSchema>;
export type AccountId = Readonly<Pick<UsageRow, 'account' | 'application'>>;

export const COUNTERS = ['calls', 'rejected', 'relays', 'compute_units', 'unconfirmed_units'] as const;
export type UsageCounter = (typeof COUNTERS)[number];

/** The stored usage of one day. */
export const usageDaySchema = z.object({ version: z.literal(1), day: z.iso.date(), accounts: z.array(rowSchema) });
export type UsageDay = z.infer<typeof usageDaySchema>;

/** The UTC date, such as 2026-12-31. */
export function dayOf(epochMs: number): string {
  return new Date(epochMs).toISOString().slice(0, 10);
}

/** The prefix that all days of the period have. */
export function periodOf(day: string, period: BudgetPeriod): string {
  return period === 'day' ? day : day.slice(0, 7);
}

export function keyOf({ account, application }: AccountId): string {
  return `${account}:${application}`;
}

export function emptyRow({ account, application }: AccountId, name: string): UsageRow {
  return { account, name, application, calls: 0, rejected: 0, relays: 0, compute_units: 0, unconfirmed_units: 0 };
}

/** One row for each account, with its latest name. @param days in ascending order */
export function sumUsage(days: readonly UsageDay[]): UsageRow[] {
  const sums = new Map<string, UsageRow>();
  for (const row of days.flatMap(({ accounts }) => accounts)) {
    const sum = sums.get(keyOf(row)) ?? emptyRow(row, '');
    sum.name = row.name;
    for (const counter of COUNTERS) sum[counter] += row[counter];
    sums.set(keyOf(row), sum);
  }
  return [...sums.values()];
}
