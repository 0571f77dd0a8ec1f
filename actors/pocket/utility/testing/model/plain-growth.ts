import type { MessageStake } from '#chain/transactions/messages.ts';
import type { PlainState } from './plain-state.ts';

/** The limit and price of the state. It knows the sizes of new accounts and stakes, and is given the parent's. */
export class PlainGrowth {
  readonly #state: PlainState;
  #price = 0n;
  #free = Number.POSITIVE_INFINITY;
  /** The bytes that the current transaction adds. */
  added = 0;
  /** The uPOKT that this block has charged. */
  charged = 0n;

  constructor(state: PlainState) {
    this.#state = state;
  }

  begin(stateBytes: number): void {
    this.charged = 0n;
    if (!this.#state.inForce.has('max_state_bytes')) return;
    const limit = Number(this.#state.param('max_state_bytes'));
    this.#free = Math.max(0, limit - stateBytes);
    this.#price = stateBytes > limit / 2 ? this.#state.param('state_byte_price') : 0n;
    for (let step = 17; step < 32; step++) if (stateBytes >= (step * limit) / 32) this.#price *= 2n;
  }

  accountPrice(address: string): bigint {
    return this.#state.balances.has(address) ? 0n : 256n * this.#price;
  }

  send(from: string, to: string, amount: bigint): boolean {
    return this.#pay(from, to, amount, this.#state.balances.has(to) ? 0 : 256);
  }

  stake(from: string, pool: string, { amount, serviceUrl, chains }: MessageStake): boolean {
    return this.#pay(from, pool, amount, 2_048 + 2 * serviceUrl.length + 5 * (256 + 64 * chains.length));
  }

  /** Charges for what the current transaction adds. @param allowance what its maximum fee leaves, if it has one */
  charge(payer: string, allowance: bigint | null): boolean {
    if (this.added <= 0) return true;
    const price = this.#price * BigInt(this.added);
    if (this.added > this.#free || price > (allowance ?? price)) return false;
    if (!this.#state.move(payer, 'FeeCollector', price)) return false;
    this.#free -= this.added;
    this.charged += price;
    return true;
  }

  #pay(from: string, to: string, amount: bigint, bytes: number): boolean {
    this.added += bytes;
    return this.#state.move(from, to, amount);
  }
}
