import type { BudgetPeriod } from '../../core/settings.ts';
import { Meter } from './meter.ts';
import { type AccountId, COUNTERS, keyOf, periodOf, type UsageDay } from './usage.ts';

/** Returns the stored days of a period, such as `2026-01` or `2026-01-30`. */
type ReadPeriod = (name: string) => readonly UsageDay[];

const PERIODS: readonly BudgetPeriod[] = ['day', 'month'];

/** The meters of all accounts that were used in this month or in this run. */
export class UsageLedger {
  readonly #meters = new Map<string, Meter>();
  #changed = new Set<Meter>();
  #day = '';

  constructor(day: string, read: ReadPeriod) {
    this.moveTo(day, read);
  }

  get day(): string {
    return this.#day;
  }

  meter(id: AccountId): Meter {
    const meter = this.#meters.get(keyOf(id)) ?? new Meter(id, (changed) => this.#changed.add(changed));
    this.#meters.set(keyOf(id), meter);
    return meter;
  }

  /** The meters that have counted something since the previous call. */
  takeChanged(): ReadonlySet<Meter> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  today(): UsageDay {
    const rows = [...this.#meters.values()].map(({ today }) => ({ ...today }));
    return { version: 1, day: this.#day, accounts: rows.filter((row) => COUNTERS.some((name) => row[name] > 0)) };
  }

  /**
   * Follows the clock in either direction. After a wrong clock, the new day or month may have usage already, which
   * goes on counting. If `read` throws, nothing changes.
   */
  moveTo(day: string, read: ReadPeriod): void {
    if (day === this.#day) return;
    const begun = PERIODS.filter((period) => periodOf(day, period) !== periodOf(this.#day, period));
    const stored = read(periodOf(day, begun.at(-1)!));
    for (const period of begun) {
      for (const meter of this.#meters.values()) meter.begin(period);
      const days = stored.filter((one) => periodOf(one.day, period) === periodOf(day, period));
      for (const row of days.flatMap(({ accounts }) => accounts)) this.meter(row).restore(period, row);
    }
    this.#day = day;
  }
}
