import type { Peer } from '../../../runtime/actor/behaviour.ts';
import { viewOf } from '../../../wasm/slices.ts';
import { AMOUNT_BYTES, amountAt } from '../chain/state/balance-list.ts';
import type { PersistenceProtocol } from '../persistence/protocol.ts';
import type { TransactionBatch } from './core/batch/transaction-batch.ts';
import { beginBlock, type Forecast, forecastEach, type NextBlock, quickForecast } from './core/forecast/forecast.ts';
import { canChangePowers } from './core/forecast/power-changes.ts';
import type { QuorumGuard } from './core/forecast/quorum-guard.ts';
import type { TipView } from './core/mempool/admission.ts';
import type { PreparedTransaction } from './core/prepared-transaction.ts';
import type { LedgerRules } from './core/rules.ts';
import { readView } from './reads/read-view.ts';

/** Makes the forecasts for admission. It reads the validators once for each height, and other state only if it must. */
export class Forecaster {
  readonly #persistence: Peer<PersistenceProtocol>;
  #latest: { readonly height: bigint; readonly guard: QuorumGuard } | null = null;

  constructor(persistence: Peer<PersistenceProtocol>) {
    this.#persistence = persistence;
  }

  /** By index. @param others as for `readTip` */
  async forecast(
    batch: TransactionBatch,
    others: readonly number[],
    tip: TipView,
    rules: LedgerRules,
  ): Promise<Map<number, Forecast>> {
    const terms = { rules, height: tip.height + 1n };
    const changing = new Set(others.filter((index) => canChangePowers(batch.decode(index).transaction.message)));
    const [first] = changing;
    const guard = first === undefined ? null : await this.#guardAt(terms, batch.decode(first));
    const balances = viewOf(tip.balances);
    const forecasts = new Map<number, Forecast>();
    const unknown: number[] = [];
    for (const index of others.filter((one) => !tip.replayed.has(one))) {
      const balance = amountAt(balances, index * AMOUNT_BYTES);
      const quick = quickForecast(batch.decode(index), balance, rules, changing.has(index) ? guard : null);
      if (quick === null) unknown.push(index);
      else forecasts.set(index, quick);
    }
    if (unknown.length === 0) return forecasts;
    const transactions = unknown.map((index) => batch.decode(index));
    const next = await readView(this.#persistence, null, transactions, terms);
    for (const [at, forecast] of forecastEach(transactions, next).entries()) forecasts.set(unknown[at]!, forecast);
    return forecasts;
  }

  /** @param changing any transaction that can change voting powers. Its view has the bonds that a guard needs. */
  async #guardAt(terms: Pick<NextBlock, 'rules' | 'height'>, changing: PreparedTransaction): Promise<QuorumGuard> {
    if (this.#latest?.height === terms.height) return this.#latest.guard;
    const { guard } = beginBlock(await readView(this.#persistence, null, [changing], terms));
    this.#latest = { height: terms.height, guard };
    return guard;
  }
}
