import type { Logger } from 'pino';
import { submissionFees } from '#chain/transactions/fees.ts';
import type { Clock } from '#runtime/clock.ts';
import type { ChainView } from './chain-view.ts';
import { fetchBalance } from './fee-budget.ts';
import type { Caller } from './node-api.ts';

/** A process may hold hundreds of keys, and the warning comes long before a balance runs out. */
const CHECK_MS = 60_000;
/** The interval while the node or its parameters are unknown. */
const RETRY_MS = 1_000;
/** A balance is low if it pays for fewer claims or reports than this, with their proofs. */
const ENOUGH_SUBMISSIONS = 100n;

export interface BalanceMonitorOptions {
  readonly kind: 'claim' | 'report';
  /** Hex addresses of the keys that pay the fees. */
  readonly addresses: readonly string[];
  readonly api: Caller;
  readonly chain: Pick<ChainView, 'params'>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Finds the keys that will soon be unable to pay their fees. Rewards go to the output address, never to them. */
export class BalanceMonitor {
  readonly #options: BalanceMonitorOptions;
  readonly #low = new Set<string>();
  #cancel = (): void => undefined;
  #isStopped = false;

  constructor(options: BalanceMonitorOptions) {
    this.#options = options;
  }

  /** Hex addresses. */
  get lowKeys(): ReadonlySet<string> {
    return this.#low;
  }

  async start(): Promise<void> {
    // ChainView logs node outages.
    const isChecked = await this.#check().catch(() => false);
    if (!this.#isStopped)
      this.#cancel = this.#options.clock.after(isChecked ? CHECK_MS : RETRY_MS, () => void this.start());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  async #check(): Promise<boolean> {
    const { kind, addresses, api, chain, log } = this.#options;
    if (chain.params === undefined) return false;
    const { submission, proof } = submissionFees(kind, chain.params);
    const wanted = ENOUGH_SUBMISSIONS * (submission + proof);
    for (const address of addresses) {
      const balance = await fetchBalance(api, address);
      if (balance >= wanted) this.#low.delete(address);
      else if (!this.#low.has(address)) {
        this.#low.add(address);
        log.warn({ address, balance, wanted }, `the balance of this key is low: fund it, or its ${kind}s will stop`);
      }
    }
    return true;
  }
}
