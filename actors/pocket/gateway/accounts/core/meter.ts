import type { BudgetPeriod } from '../../core/settings.ts';
import { type AccountId, emptyRow, type UsageCounter, type UsageRow } from './usage.ts';

/** The compute units of one budget period. */
interface Spending {
  /** Tells apart the times that this run has begun the same period, as after a correction of the clock. */
  readonly visit: number;
  /** By this gateway, including its earlier runs. */
  local: number;
  thisRun: number;
  /** By all other runs of all gateways, as Valkey last reported. */
  otherRuns: number;
}

/** Counts the usage of one account. It outlives the account, so a key that is added again keeps what it has spent. */
export class Meter {
  /** Since the gateway started. */
  readonly total: UsageRow;
  today: UsageRow;
  /** The units of the relays in flight. They count towards the budget, so that concurrent relays cannot exceed it. */
  reservedUnits = 0;
  readonly spending: Record<BudgetPeriod, Spending> = { day: noSpending(0), month: noSpending(0) };
  readonly #onChange: (meter: Meter) => void;

  constructor(id: AccountId, onChange: (meter: Meter) => void) {
    this.total = emptyRow(id, '');
    this.today = emptyRow(id, '');
    this.#onChange = onChange;
  }

  add(counter: UsageCounter, amount: number): void {
    this.total[counter] += amount;
    this.today[counter] += amount;
    if (counter === 'compute_units') {
      spend(this.spending.day, amount);
      spend(this.spending.month, amount);
    }
    this.#onChange(this);
  }

  /** This gateway's earlier runs are in both counts, unless Valkey has lost them. */
  spentUnits(period: BudgetPeriod): number {
    const { local, thisRun, otherRuns } = this.spending[period];
    return Math.max(local, thisRun + otherRuns);
  }

  /** Takes over a stored row of the period that has just begun. */
  restore(period: BudgetPeriod, row: UsageRow): void {
    this.spending[period].local += row.compute_units;
    if (period === 'day') this.today = { ...row };
  }

  begin(period: BudgetPeriod): void {
    if (period === 'day') this.today = emptyRow(this.today, this.today.name);
    this.spending[period] = noSpending(this.spending[period].visit + 1);
  }
}

function noSpending(visit: number): Spending {
  return { visit, local: 0, thisRun: 0, otherRuns: 0 };
}

function spend(spending: Spending, units: number): void {
  spending.local += units;
  spending.thisRun += units;
}
