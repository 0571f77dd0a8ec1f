import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import {
  AMOUNT_BYTES,
  type AmountList,
  amountAt,
  BALANCE_BYTES,
  type BalanceList,
  setAmount,
} from '#chain/state/balance-list.ts';
import { PARTIES_BYTES, type PartyRows } from '#chain/transactions/receipts.ts';
import { ABSENT, fitted, KeyTable } from '#wasm/key-table.ts';
import { copyWords, equalWords, viewOf } from '#wasm/slices.ts';
import type { Accounts } from '../balances.ts';
import { missedRead } from '../overlays/overlay.ts';
import type { TransactionBatch } from './transaction-batch.ts';

/** Room for the proposer and a few payouts. */
const SPARE_ACCOUNTS = 16;

/**
 * The accounts that a block touches, with their balances in the parent's state and so far. Plain transfers address them
 * by entry number, and the general ledger by hex address.
 */
export class BlockBalances implements Accounts {
  /** The entries of each plain transfer's sender and recipient. */
  readonly senders: Int32Array;
  readonly recipients: Int32Array;
  readonly #accounts: KeyTable;
  #parent: AmountList = new Uint8Array();
  #current: AmountList = new Uint8Array();
  #view = viewOf(this.#current);
  /** By entry, 1 if the account exists. */
  #exists: Uint8Array = new Uint8Array();
  #loaded = 0;
  /** The entries that the general ledger has used. */
  readonly #byHex = new Map<string, number>();
  /** The entries that have no account in the parent's state. */
  readonly #absent: number[] = [];

  /** Names the proposer and the accounts of the transactions. All must be decodable. */
  constructor(batch: TransactionBatch, proposer: Uint8Array) {
    this.#accounts = new KeyTable(ADDRESS_BYTES, 2 * batch.count + SPARE_ACCOUNTS);
    this.senders = new Int32Array(batch.count);
    this.recipients = new Int32Array(batch.count);
    this.touch(proposer);
    for (let index = 0; index < batch.count; index++) {
      if (!batch.isPlain(index)) continue;
      this.senders[index] = this.#accounts.add(batch.parties, index * PARTIES_BYTES);
      this.recipients[index] = this.#accounts.add(batch.parties, index * PARTIES_BYTES + ADDRESS_BYTES);
    }
    for (const { payer, reads } of batch.decodeOthers()) {
      if (payer !== null) this.touch(payer);
      for (const address of reads.accounts ?? []) this.touch(address);
    }
  }

  /** Names one more account to be read. */
  touch(address: Uint8Array): void {
    this.#accounts.add(address);
  }

  /** The concatenated addresses that were named since the last `load`. */
  unread(): Uint8Array {
    return this.#accounts.keysFrom(this.#loaded);
  }

  /** Sets the parent's balances of the `unread` addresses. @param stored 1 for each that has an account */
  load({ amounts, stored }: { amounts: AmountList; stored: Uint8Array }): void {
    this.#fit();
    this.#exists.set(stored, this.#loaded);
    for (let at = stored.indexOf(0); at >= 0; at = stored.indexOf(0, at + 1)) this.#absent.push(this.#loaded + at);
    this.#parent.set(amounts, this.#loaded * AMOUNT_BYTES);
    this.#current.set(amounts, this.#loaded * AMOUNT_BYTES);
    this.#loaded += amounts.length / AMOUNT_BYTES;
  }

  at(entry: number): bigint {
    return amountAt(this.#view, entry * AMOUNT_BYTES);
  }

  set(entry: number, amount: bigint): void {
    setAmount(this.#view, entry * AMOUNT_BYTES, amount);
  }

  existsAt(entry: number): boolean {
    return this.#exists[entry] === 1;
  }

  setExistsAt(entry: number, exists: boolean): void {
    this.#exists[entry] = Number(exists);
  }

  exists(address: string): boolean {
    return this.existsAt(this.#entryOf(address));
  }

  setExists(address: string, exists: boolean): void {
    this.setExistsAt(this.#entryOf(address), exists);
  }

  get(address: string): bigint {
    return this.at(this.#entryOf(address));
  }

  add(address: string, amount: bigint): void {
    const entry = this.#entryOf(address);
    this.set(entry, this.at(entry) + amount);
  }

  /** The balances that differ from the parent's, and which of them belong to each plain transfer. */
  changes(): { balances: BalanceList; partyRows: PartyRows } {
    const rows = new Uint16Array(this.#accounts.size);
    const list = new Uint8Array(this.#accounts.size * BALANCE_BYTES);
    const [parent, target] = [viewOf(this.#parent), viewOf(list)];
    let at = 0;
    for (let entry = 0; entry < this.#loaded; entry++) {
      const start = entry * AMOUNT_BYTES;
      if (equalWords(this.#view, start, parent, start, AMOUNT_BYTES)) continue;
      this.#accounts.copyKey(entry, list, at);
      copyWords(this.#view, start, target, at + ADDRESS_BYTES, AMOUNT_BYTES);
      rows[entry] = at / BALANCE_BYTES;
      at += BALANCE_BYTES;
    }
    return { balances: list.subarray(0, at), partyRows: this.#partyRows(rows) };
  }

  #partyRows(rowByEntry: Uint16Array): PartyRows {
    const rows = new Uint16Array(2 * this.senders.length);
    for (let index = 0; index < this.senders.length; index++) {
      rows[2 * index] = rowByEntry[this.senders[index]!]!;
      rows[2 * index + 1] = rowByEntry[this.recipients[index]!]!;
    }
    return new Uint8Array(rows.buffer);
  }

  /** The concatenated addresses that were read, and had no account in the parent's state. */
  newAddresses(): Uint8Array {
    const addresses = new Uint8Array(this.#absent.length * ADDRESS_BYTES);
    for (const [at, entry] of this.#absent.entries()) this.#accounts.copyKey(entry, addresses, at * ADDRESS_BYTES);
    return addresses;
  }

  /** @throws INTERNAL_ERROR if the account was not read */
  #entryOf(address: string): number {
    const known = this.#byHex.get(address);
    if (known !== undefined) return known;
    const entry = this.#accounts.find(fromHex(address));
    if (entry === ABSENT || entry >= this.#loaded) throw missedRead(`the balance of ${address}`);
    this.#byHex.set(address, entry);
    return entry;
  }

  #fit(): void {
    const bytes = this.#accounts.capacity * AMOUNT_BYTES;
    if (this.#current.length === bytes) return;
    this.#parent = fitted(this.#parent, bytes);
    this.#current = fitted(this.#current, bytes);
    this.#exists = fitted(this.#exists, this.#accounts.capacity);
    this.#view = viewOf(this.#current);
  }
}
