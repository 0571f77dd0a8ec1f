import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { invariant } from '#runtime/errors.ts';
import { ABSENT, fitted, KeyTable } from '#wasm/key-table.ts';

/** The number of an account that has pending transactions. ABSENT stands for one that has none. */
export type Sender = number;

/** What the mempool knows about each account with pending transactions. */
export class Senders {
  readonly #addresses = new KeyTable(ADDRESS_BYTES);
  #transactions = new Uint32Array();
  /** What counts against the sender's limit. */
  #weights = new Uint32Array();
  /** The sum of the costs of its transactions. It has no upper bound, so this is not a typed array. */
  readonly #pending: bigint[] = [];
  /** The last known committed balance. */
  readonly #balances: bigint[] = [];

  get size(): number {
    return this.#addresses.size;
  }

  find(addresses: Uint8Array, offset: number): Sender {
    return this.#addresses.find(addresses, offset);
  }

  weightOf(sender: Sender): number {
    return sender === ABSENT ? 0 : this.#weights[sender]!;
  }

  pendingOf(sender: Sender): bigint {
    return sender === ABSENT ? 0n : this.#pending[sender]!;
  }

  balanceOf(sender: Sender): bigint {
    return this.#balances[sender]!;
  }

  setBalance(sender: Sender, balance: bigint): void {
    this.#balances[sender] = balance;
  }

  /** True if it cannot pay for all its transactions. */
  isShort(sender: Sender): boolean {
    return sender !== ABSENT && this.#pending[sender]! > this.#balances[sender]!;
  }

  /** Counts one more transaction of the address at `offset`. */
  add(addresses: Uint8Array, offset: number, cost: bigint, weight: number): Sender {
    const sender = this.#addresses.add(addresses, offset);
    if (sender >= this.#transactions.length) {
      this.#transactions = fitted(this.#transactions, this.#addresses.capacity);
      this.#weights = fitted(this.#weights, this.#addresses.capacity);
    }
    this.#pending[sender] = this.#transactions[sender]!++ === 0 ? cost : this.#pending[sender]! + cost;
    this.#weights[sender]! += weight;
    return sender;
  }

  addPending(sender: Sender, amount: bigint): void {
    this.#pending[sender]! += amount;
  }

  remove(sender: Sender, cost: bigint, weight: number): void {
    this.#weights[sender]! -= weight;
    if (--this.#transactions[sender]! > 0) {
      this.#pending[sender]! -= cost;
      return;
    }
    invariant(this.#pending[sender] === cost, "a sender's last transaction is all that it has pending");
    this.#addresses.deleteEntry(sender);
  }
}
