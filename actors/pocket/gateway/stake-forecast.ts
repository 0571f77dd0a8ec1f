import type { Logger } from 'pino';
import type { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import type { StakeStatus } from '#actors/pocket/relay/chain/stake-monitor.ts';
import { max } from '#chain/encoding/bigint.ts';
import { UNSTAKE_DIVISOR } from '#chain/relays/payment.ts';
import { integerParam } from '#chain/state/param-value.ts';
import type { Clock } from '#runtime/clock.ts';

const HOUR_MS = 3_600_000;
/** The spending is averaged over about this long. */
const MEMORY_MS = 24 * HOUR_MS;
/** A stake that lasts less than this is low. It leaves time to get funds from a cold key, also over a holiday. */
const WARNING_MS = 7 * 24 * HOUR_MS;

/** An application's stake, and what it has recently spent in uPOKT. */
interface Spending {
  readonly stake: bigint;
  readonly seenMs: number;
  readonly spent: number;
  readonly periodMs: number;
}

export interface StakeOutlook {
  /** Hex address. */
  readonly application: string;
  /** The uPOKT that it can spend before it begins to unstake. */
  readonly spendable: bigint;
  readonly isLow: boolean;
}

export interface StakeForecastOptions {
  readonly chain: Pick<ChainView, 'params'>;
  /** The configured applications, by hex address. */
  readonly statuses: () => ReadonlyMap<string, StakeStatus>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Finds the applications that will soon have spent their stake. It also sees what other gateways spend. */
export class StakeForecast {
  readonly #options: StakeForecastOptions;
  readonly #spending = new Map<string, Spending>();
  readonly #warned = new Set<string>();

  constructor(options: StakeForecastOptions) {
    this.#options = options;
  }

  /** The applications that can pay. Empty until the chain's parameters are known. */
  get outlooks(): StakeOutlook[] {
    return [...this.#options.statuses()].flatMap(([address, { state }]) =>
      state === 'staked' ? (this.#outlookOf(address) ?? []) : [],
    );
  }

  /** Records a stake, and warns when it becomes low. */
  observe(application: string, stake: bigint): void {
    const { clock, log } = this.#options;
    const seenMs = clock.monotonicMs();
    const before = this.#spending.get(application) ?? { stake, seenMs, spent: 0, periodMs: 0 };
    const spent = before.spent + Number(max(before.stake - stake, 0n));
    const periodMs = before.periodMs + seenMs - before.seenMs;
    const weight = Math.min(1, MEMORY_MS / periodMs);
    this.#spending.set(application, { stake, seenMs, spent: spent * weight, periodMs: periodMs * weight });
    const outlook = this.#outlookOf(application);
    if (!outlook?.isLow) this.#warned.delete(application);
    else if (!this.#warned.has(application)) {
      this.#warned.add(application);
      log.warn(
        { application, spendable: outlook.spendable },
        'application is running out of stake, and will then unstake: raise it with `potoroo application edit`',
      );
    }
  }

  #outlookOf(application: string): StakeOutlook | undefined {
    const { params } = this.#options.chain;
    const spending = this.#spending.get(application);
    if (params === undefined || spending === undefined) return undefined;
    const floor = integerParam(params, 'app_minimum_stake') / UNSTAKE_DIVISOR;
    const spendable = max(spending.stake - floor, 0n);
    // A session's claims arrive together, so a shorter period would overstate the rate.
    const expected = (spending.spent * WARNING_MS) / Math.max(spending.periodMs, HOUR_MS);
    // The first condition needs no history, so it also holds after a restart.
    return { application, spendable, isLow: spendable < floor || spendable < expected };
  }
}
