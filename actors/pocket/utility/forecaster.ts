import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { AMOUNT_BYTES, amountAt } from '#chain/state/balance-list.ts';
import type { Peer } from '#runtime/actor/behaviour.ts';
import { viewOf } from '#wasm/slices.ts';
import type { TransactionBatch } from './core/ledger/batch/transaction-batch.ts';
import {
  beginBlock,
  type Forecast,
  forecastEach,
  type NextBlock,
  quickForecast,
} from './core/ledger/forecast/forecast.ts';
import { canChangePowers } from './core/ledger/forecast/power-changes.ts';
import type { QuorumGuard } from './core/ledger/forecast/quorum-guard.ts';
import type { PreparedTransaction } from './core/ledger/prepared-transaction.ts';
import type { LedgerRules } from './core/ledger/rules.ts';
import type { TipView } from './core/mempool/admission.ts';
import { readForTrial } from './core/reads/views.ts';
import { loadState } from './state-loader.ts';

/** Makes the forecasts for admission. It reads the validators once for each height, and other state only if it must. */
export class Forecaster {
  readonly #persistence: Peer<PersistenceProtocol>;
  #latest: { readonly height: bigint; readonly guard: QuorumGuard } | null = null;

  constructor(persistence: Peer<PersistenceProtocol>) {
    this.#persistence = persistence;
  }

  /** By index. @param others as in `BatchPart` @throws PARENT_UNKNOWN if a commit has replaced `tip` */
  async forecast(
    batch: TransactionBatch,
    others: readonly number[],
    tip: TipView & { readonly blockHash: Uint8Array },
    rules: LedgerRules,
  ): Promise<Map<number, Forecast>> {
    const terms = { rules, height: tip.height + 1n };
    const load = (transactions: readonly PreparedTransaction[]): Promise<NextBlock> =>
      loadState(this.#persistence, tip.blockHash, readForTrial(transactions, terms));
    const changing = new Set(others.filter((index) => canChangePowers(batch.decode(index).transaction.message)));
    const [first] = changing;
    // The view of any transaction that can change voting powers has the bonds that a guard needs.
    if (first !== undefined && this.#latest?.height !== terms.height)
      this.#latest = { height: terms.height, guard: beginBlock(await load([batch.decode(first)])).guard };
    const guard = this.#latest?.guard ?? null;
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
    const next = await load(transactions);
    for (const [at, forecast] of forecastEach(transactions, next).entries()) forecasts.set(unknown[at]!, forecast);
    return forecasts;
  }
}
