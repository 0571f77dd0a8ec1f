import type { TipBalances } from '#actors/pocket/persistence/protocol.ts';
import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { concatBytes } from '#wasm/slices.ts';

/** A request ends at this many addresses. They take persistence less than a millisecond. */
const MAX_BATCH = 1_024;

interface Read {
  readonly addresses: Uint8Array;
  readonly resolve: (balances: TipBalances | null) => void;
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

  /** The balances of concatenated addresses. Null if only the database knows. It never rejects. */
  read(addresses: Uint8Array): Promise<TipBalances | null> {
    // After a failure, nobody waits for a commit that hangs, and only one reader finds out if persistence is back.
    if (this.#hasFailed && (this.#isAsking || this.#tip.height === null)) return Promise.resolve(null);
    return new Promise((resolve) => {
      this.#waiting.push({ addresses, resolve });
      if (!this.#isAsking) void this.#drain();
    });
  }

  async #drain(): Promise<void> {
    this.#isAsking = true;
    while (this.#waiting.length > 0) {
      await new Promise<void>(this.#defer);
      await this.#answer(this.#takeBatch());
    }
    this.#isAsking = false;
  }

  /** A read is never split, so its balances have one height. */
  #takeBatch(): Read[] {
    let count = 0;
    for (let bytes = 0; count < this.#waiting.length && bytes < MAX_BATCH * ADDRESS_BYTES; count++)
      bytes += this.#waiting[count]!.addresses.length;
    return this.#waiting.splice(0, count);
  }

  async #answer(batch: readonly Read[]): Promise<void> {
    const accounts = concatBytes(batch.map(({ addresses }) => addresses));
    const tip = await this.#ask(accounts).catch(() => null);
    this.#hasFailed = tip === null;
    if (tip === null) {
      for (const { resolve } of [...batch, ...this.#waiting.splice(0)]) resolve(null);
      return;
    }
    let first = 0;
    for (const { addresses, resolve } of batch) {
      const end = first + addresses.length / ADDRESS_BYTES;
      resolve({ ...tip, amounts: tip.amounts.slice(first, end) });
      first = end;
    }
  }
}
