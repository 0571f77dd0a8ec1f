import { concatBytes } from '../../../../../wasm/slices.ts';
import type { TipBalances } from '../../../persistence/protocol.ts';
import type { SharedTip } from '../../../persistence/shared-tip.ts';

/** Addresses in one request. They take persistence less than a millisecond. */
const MAX_BATCH = 1_024;

/** One balance, and the sum of all, at the tip. */
interface TipBalance extends Omit<TipBalances, 'amounts'> {
  readonly amount: bigint;
}

interface Read {
  readonly address: Uint8Array;
  readonly resolve: (balance: TipBalance | null) => void;
}

/**
 * Reads balances from the memory of persistence. One request is in flight at a time, however many clients read, and
 * the others wait for the next: the current one may have been answered before they came. Each belongs to an HTTP
 * request, so `rpc.max_concurrent_requests` bounds them.
 */
export class BalanceReader {
  readonly #tip: SharedTip;
  readonly #ask: (accounts: Uint8Array) => Promise<TipBalances | null>;
  readonly #defer: (task: () => void) => void;
  readonly #waiting: Read[] = [];
  #isAsking = false;
  #hasFailed = false;

  /** @param defer runs a task after the HTTP requests that have already arrived */
  constructor(
    tip: SharedTip,
    defer: (task: () => void) => void,
    ask: (accounts: Uint8Array) => Promise<TipBalances | null>,
  ) {
    this.#tip = tip;
    this.#defer = defer;
    this.#ask = ask;
  }

  /** Null if only the database knows. It never rejects. */
  read(address: Uint8Array): Promise<TipBalance | null> {
    // After a failure, nobody waits for a commit that hangs, and only one reader finds out if persistence is back.
    if (this.#hasFailed && (this.#isAsking || this.#tip.height === null)) return Promise.resolve(null);
    return new Promise((resolve) => {
      this.#waiting.push({ address, resolve });
      if (!this.#isAsking) void this.#drain();
    });
  }

  async #drain(): Promise<void> {
    this.#isAsking = true;
    while (this.#waiting.length > 0) {
      await new Promise<void>(this.#defer);
      await this.#answer(this.#waiting.splice(0, MAX_BATCH));
    }
    this.#isAsking = false;
  }

  async #answer(batch: readonly Read[]): Promise<void> {
    const accounts = concatBytes(batch.map(({ address }) => address));
    const tip = await this.#ask(accounts).catch(() => null);
    this.#hasFailed = tip === null;
    if (tip === null) {
      for (const { resolve } of [...batch, ...this.#waiting.splice(0)]) resolve(null);
      return;
    }
    const { height, amounts, total } = tip;
    for (const [index, { resolve }] of batch.entries()) resolve({ height, amount: amounts[index]!, total });
  }
}
