import { Meter } from './meter.ts';
import { type AccountId, COUNTERS, keyOf, type UsageDay } from './usage.ts';

/** The meters of all accounts that were used in this month or in this run. */
export class UsageLedger {
  readonly #meters = new Map<string, Meter>();
  #changed = new Set<Meter>();
  #day: string;

  /** @param stored the days of the current month */
  constructor(day: string, stored: readonly UsageDay[]) {
    this.#day = day;
    for (const one of stored) for (const row of one.accounts) this.meter(row).restore(row, one.day === day);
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

  /** Starts a later day. A clock that is set back is ignored, or the earlier day's usage would be overwritten. */
  advanceTo(day: string): void {
    if (day <= this.#day) return;
    for (const meter of this.#meters.values()) meter.beginDay(this.#day, day);
    this.#day = day;
  }
}
