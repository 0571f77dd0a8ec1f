import type { Chain } from './core/chain.ts';
import type { Job, JobOptions, Outcome } from './job.ts';

const INTERVAL_MS = 30_000;

/** Publishes the balance of the account that pays the fees on one chain. */
export class BalanceJob implements Job {
  readonly subject: Job['subject'];
  readonly #chain: Chain;
  readonly #options: JobOptions;
  #dueMs = -Infinity;
  #isLow = false;

  constructor(chain: Chain, options: JobOptions) {
    this.subject = { chain: chain.name, id: 'account' };
    this.#chain = chain;
    this.#options = options;
  }

  async runRound(): Promise<Outcome> {
    const { clock, log, metrics } = this.#options;
    if (clock.monotonicMs() < this.#dueMs) return 'idle';
    const { address, denom, balance, minBalance } = await this.#chain.funds();
    this.#dueMs = clock.monotonicMs() + INTERVAL_MS;
    const labels = { chain: this.#chain.name, denom };
    metrics.balance.set(labels, Number(balance));
    metrics.minBalance.set(labels, Number(minBalance));
    if (balance < minBalance && !this.#isLow) {
      log.warn({ ...labels, address, balance: String(balance), code: 'IBC_BALANCE_LOW' }, 'the account needs funds');
    }
    this.#isLow = balance < minBalance;
    return 'idle';
  }
}
