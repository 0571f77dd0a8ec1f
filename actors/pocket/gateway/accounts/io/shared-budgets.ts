import { defineScript, type Valkey } from '#runtime/io/valkey/valkey.ts';
import type { BudgetPeriod } from '../../core/settings.ts';
import type { Meter } from '../core/meter.ts';
import { keyOf, periodOf } from '../core/usage.ts';

/** Longer than any period. */
const EXPIRY_S = 32 * 86_400;

/** Each run of a gateway stores its own total, so a repeat counts nothing twice. Returns the sum of the other runs. */
const EXCHANGE = defineScript(`
redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
redis.call('EXPIRE', KEYS[1], ARGV[3])
local sum = -tonumber(ARGV[2])
for _, units in ipairs(redis.call('HVALS', KEYS[1])) do sum = sum + tonumber(units) end
return sum`);

/** Lets the gateways on one Valkey spend from the same budgets. */
export class SharedBudgets {
  readonly #valkey: Valkey;
  readonly #runId: string;

  /** @param runId unique to this run of this gateway */
  constructor(valkey: Valkey, runId: string) {
    this.#valkey = valkey;
    this.#runId = runId;
  }

  /** Reports what this run has spent, and learns what the others have. @throws VALKEY_UNAVAILABLE, VALKEY_FULL */
  async exchange(meter: Meter, period: BudgetPeriod, day: string): Promise<void> {
    const spending = meter.spending[period];
    const key = this.#valkey.key(keyOf(meter.total), `budget:${periodOf(day, period)}`);
    const run = `${this.#runId}-${spending.visit}`;
    spending.otherRuns = await this.#valkey.run(EXCHANGE, [key], [run, spending.thisRun, EXPIRY_S]);
  }
}
