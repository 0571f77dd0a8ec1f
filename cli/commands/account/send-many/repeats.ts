import type { Payment } from '#cli/lists/payments.ts';
import type { Attempt, RecordedRun } from './plan.ts';

/** Compares a list with the other runs of its payer. */

export interface Repeat {
  readonly name: string;
  readonly time: Date;
  /** The rows for which this is the latest run that has paid the same, or still can. */
  readonly rows: readonly Payment[];
  /**
   * `unfinished`: the list may be that run under another name. `overtaking`: that run began after the list's own, and
   * may have completed it. `finished`: like last month's payroll.
   */
  readonly kind: 'unfinished' | 'overtaking' | 'finished';
}

/** Memos are ignored, because a spreadsheet turns 007 into 7. */
const keyOf = ({ to, amount }: Payment): string => `${to} ${amount}`;

/**
 * A row counts for one run only, so a run that was abandoned stops mattering once a later one has the same rows.
 * @param own the list's run. `unpaid` are the rows that it would pay now
 * @param others newest first. They are read only while a row remains
 */
export function findRepeats(
  own: { payments: readonly Payment[]; unpaid: readonly Payment[]; attempts: readonly Attempt[] },
  others: Iterable<RecordedRun>,
): Repeat[] {
  const repeats: Repeat[] = [];
  const began = own.attempts[0]?.firstHeight;
  let remaining = own.unpaid;
  for (const { name, time, attempts, rowCount = own.payments.length } of others) {
    const live = attempts.filter(({ state }) => state !== 'failed');
    const sent = live.flatMap(({ payments }) => payments.map(keyOf));
    const keys = new Set(sent);
    const rows = remaining.filter((row) => keys.has(keyOf(row)));
    if (rows.length === 0) continue;
    const isFinished = sent.length >= rowCount && live.every(({ state }) => state === 'committed');
    const isLater = began !== undefined && live.some(({ firstHeight }) => firstHeight >= began);
    const ifFinished = isLater ? 'overtaking' : 'finished';
    repeats.push({ name, time, rows, kind: isFinished ? ifFinished : 'unfinished' });
    remaining = remaining.filter((row) => !keys.has(keyOf(row)));
    if (remaining.length === 0) break;
  }
  return repeats;
}
