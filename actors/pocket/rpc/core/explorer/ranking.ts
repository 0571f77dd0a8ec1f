import { ADDRESS_BYTES } from '../../../chain/encoding/address.ts';

/** Packed rows that begin with an address and a big-endian balance. */
export interface BalancePage {
  readonly data: Uint8Array;
  readonly row_bytes: number;
  readonly amount_bytes: number;
}

type Entry = readonly [address: string, amount: bigint];

/**
 * Finds the largest balances in a stream in which a later balance replaces an earlier one, in limited memory.
 * Invariant: it holds exactly the accounts that rank before `#floor`. The result is therefore always the start of the
 * true ranking. It is short only if nearly all of `capacity` accounts have fallen behind the floor.
 */
export class Ranking {
  readonly #capacity: number;
  #balances = new Map<string, bigint>();
  #floor: Entry = ['', 0n];

  /** @param capacity it holds up to twice as many accounts */
  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  add({ data, row_bytes, amount_bytes }: BalancePage): void {
    const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
    for (let start = 0; start < bytes.length; start += row_bytes) {
      const end = start + ADDRESS_BYTES;
      const address = bytes.toString('hex', start, end);
      const amount = BigInt(`0x0${bytes.toString('hex', end, end + amount_bytes)}`);
      if (compare([address, amount], this.#floor) < 0) this.#balances.set(address, amount);
      else this.#balances.delete(address);
      if (this.#balances.size > 2 * this.#capacity) this.#raiseFloor();
    }
  }

  /** Largest first, and equal balances by address. */
  top(count: number): Entry[] {
    return [...this.#balances].sort(compare).slice(0, count);
  }

  #raiseFloor(): void {
    const kept = this.top(this.#capacity + 1);
    this.#floor = kept.pop()!;
    this.#balances = new Map(kept);
  }
}

function compare(a: Entry, b: Entry): number {
  if (a[1] !== b[1]) return a[1] > b[1] ? -1 : 1;
  return a[0] < b[0] ? -1 : Number(a[0] > b[0]);
}
