import type { BalancePage } from '#actors/pocket/persistence/protocol.ts';
import type { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { max } from '#chain/encoding/bigint.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { AMOUNT_BYTES, amountAt, BALANCE_BYTES, type BalanceList } from '#chain/state/balance-list.ts';
import type { Clock } from '#runtime/clock.ts';
import { ABSENT, KeyTable } from '#wasm/key-table.ts';
import { copyWords, viewOf } from '#wasm/slices.ts';

/** A copy is made at this many requests within the period, and dropped after a period with fewer. */
export const BUSY = { reads: 1_000, periodMs: 60_000 };
/** An address, an amount, and at most 22 bytes of the hash table. */
const ACCOUNT_BYTES = 58;
/** The first pages are the slowest, because each account touches new memory of the hash table. */
const PAGE_ACCOUNTS = 2_048;
/** Room for new accounts. A full copy is replaced, because growing it would hold the thread. */
const SPARE = { share: 0.25, accounts: 32_768 };

/** The balances of some addresses, in their order. */
export interface Balances {
  readonly height: bigint;
  readonly amounts: readonly bigint[];
}

interface CopyOptions {
  readonly tip: SharedTip;
  readonly clock: Clock;
  readonly maxBytes: number;
  fetch(first: number, count: number): Promise<BalancePage>;
}

/**
 * This thread's copy of all balances, while clients read many.
 *
 * It follows every block from before its first page, and a page never overwrites a balance. So each account has the
 * balance of the last block that changed it, at whatever heights the pages were read.
 */
export class BalanceCopy {
  readonly #options: CopyOptions;
  /** Replaced when it is dropped, which ends its loading. */
  #current: { table?: Table } | null = null;
  #announced = 0n;
  #reads = 0;
  #periodStartMs: number;

  constructor(options: CopyOptions) {
    this.#options = options;
    this.#periodStartMs = options.clock.monotonicMs();
  }

  /** The balances of hex addresses at the tip. Null unless the copy is exactly there. */
  read(addresses: readonly string[]): Balances | null {
    const table = this.#current?.table;
    if (!table?.isLoaded || table.height !== this.#options.tip.height) return null;
    this.#reads++;
    return { height: table.height, amounts: addresses.map((address) => table.amountOf(fromHex(address))) };
  }

  /** Counts a read that had to go elsewhere. */
  onMiss(): void {
    this.#endPeriodIfDue();
    this.#reads++;
    if (this.#reads < BUSY.reads || this.#current !== null) return;
    const copy = {};
    this.#current = copy;
    this.#load(copy).catch(() => this.#current === copy && this.#drop());
  }

  onCommit({ height, balances }: { height: bigint; balances: BalanceList }): void {
    this.#announced = height;
    this.#endPeriodIfDue();
    const table = this.#current?.table;
    if (table === undefined || height <= table.height) return;
    // A lost event and a restored snapshot both leave a gap.
    if (height === table.height + 1n && table.put(balances, 'overwrite')) table.height = height;
    else this.#drop();
  }

  clear(): void {
    this.#announced = 0n;
    this.#drop();
  }

  #drop(): void {
    this.#current = null;
    this.#reads = 0;
  }

  #endPeriodIfDue(): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#periodStartMs < BUSY.periodMs) return;
    if (this.#reads < BUSY.reads) this.#drop();
    this.#reads = 0;
    this.#periodStartMs = nowMs;
  }

  /** If the accounts exceed the limit, the copy stays without a table. */
  async #load(copy: { table?: Table }): Promise<void> {
    const { fetch, maxBytes } = this.#options;
    let page = await fetch(0, 0);
    const wanted = page.accounts * (1 + SPARE.share) + SPARE.accounts;
    const capacity = Math.floor(Math.min(wanted, maxBytes / ACCOUNT_BYTES));
    if (capacity <= page.accounts) return;
    const table = new Table(capacity, max(page.height, this.#announced));
    copy.table = table;
    let first = 0;
    do {
      page = await fetch(first, PAGE_ACCOUNTS);
      if (this.#current !== copy) return;
      if (!table.put(page.balances, 'keep')) return this.#drop();
      first += PAGE_ACCOUNTS;
    } while (first < page.accounts);
    table.isLoaded = true;
  }
}

/** Balances by address, without an object for any. It never grows. */
class Table {
  /** The last block that was applied. */
  height: bigint;
  isLoaded = false;
  readonly #capacity: number;
  readonly #addresses: KeyTable;
  readonly #amounts: DataView;

  constructor(capacity: number, height: bigint) {
    this.height = height;
    this.#capacity = capacity;
    this.#addresses = new KeyTable(ADDRESS_BYTES, capacity);
    this.#amounts = viewOf(new Uint8Array(capacity * AMOUNT_BYTES));
  }

  amountOf(address: Uint8Array): bigint {
    const entry = this.#addresses.find(address);
    return entry === ABSENT ? 0n : amountAt(this.#amounts, entry * AMOUNT_BYTES);
  }

  /** @param known what happens to a balance that the table has @returns false if it is full */
  put(list: BalanceList, known: 'overwrite' | 'keep'): boolean {
    const source = viewOf(list);
    const firstWritten = known === 'keep' ? this.#addresses.size : 0;
    for (let at = 0; at < list.length; at += BALANCE_BYTES) {
      if (this.#addresses.size === this.#capacity) return false;
      const entry = this.#addresses.add(list, at);
      if (entry >= firstWritten)
        copyWords(source, at + ADDRESS_BYTES, this.#amounts, entry * AMOUNT_BYTES, AMOUNT_BYTES);
    }
    return true;
  }
}
