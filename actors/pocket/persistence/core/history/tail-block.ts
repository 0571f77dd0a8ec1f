import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { BALANCE_BYTES, type BalanceList } from '#chain/state/balance-list.ts';
import { thirdPartiesOf } from '#chain/transactions/receipts.ts';
import { invariant } from '#runtime/errors.ts';
import { sha256Batch } from '#wasm/hash/sha256-batch.ts';
import { KeyTable } from '#wasm/key-table.ts';
import { copyBytes, copyWords, equalRanges, equalWords, viewOf } from '#wasm/slices.ts';
import { type EntryList, forEachParty, type IndexedBlock } from './index-entries.ts';
import { ADDRESS_KEY, HASH_KEY, HASH_PREFIX_BYTES, NUMBER_BYTES, SLOTS, TAG_BYTES } from './layout.ts';

/**
 * What makes a block searchable until a segment covers it: a row of table `index_tail`, and the block's balances.
 * Nothing in it is sorted. The block's addresses are numbered: first those of its balances, by slot, and then the
 * parties whose balances did not change. The SQL functions read `data` too (`io/schema/lookups.ts`). It has:
 *
 * 1. The hash prefix (6) of each transaction.
 * 2. The tag of each address: the first 4 bytes of the SHA-256 of the block's hash and the address. That hash depends
 *    on the addresses, so nobody can choose many with one tag. A lookup compares the address behind a matching tag.
 * 3. The addresses (20) that have no balance.
 * 4. For each address, the number of slots before its own (3, big-endian), and then the number of all.
 * 5. The slots (3) of the transactions of each address.
 */
export interface TailBlock {
  readonly height: bigint;
  readonly hash: Uint8Array;
  readonly transactions: number;
  readonly addresses: number;
  readonly balances: BalanceList;
  readonly data: Uint8Array;
}

/** Far more than the transactions or parties of the largest block. */
const MAX_NUMBER = 2 ** (8 * NUMBER_BYTES) - 1;

/** The offsets of parts 2 to 5. */
function layoutOf({ transactions, addresses, balances }: Omit<TailBlock, 'data'>) {
  const tagsAt = transactions * HASH_PREFIX_BYTES;
  const othersAt = tagsAt + addresses * TAG_BYTES;
  const startsAt = othersAt + (addresses - balances.length / BALANCE_BYTES) * ADDRESS_BYTES;
  return { tagsAt, othersAt, startsAt, slotsAt: startsAt + (addresses + 1) * NUMBER_BYTES };
}

export function encodeTailBlock(source: IndexedBlock, hash: Uint8Array): TailBlock {
  const { height, receipts, balances } = source;
  const { others, numbers, slots } = numberParties(source);
  const transactions = receipts.hashes.length / HASH_BYTES;
  const addresses = balances.length / BALANCE_BYTES + others.length;
  invariant(Number.isInteger(transactions) && Number.isInteger(addresses), 'a block has whole hashes and balances');
  invariant(hash.length === HASH_BYTES, 'tags are salted with a whole block hash');
  invariant(transactions <= SLOTS && addresses <= SLOTS, 'every slot of a block fits in an index position');
  const head = { height, hash, transactions, addresses, balances };
  const { tagsAt, othersAt, startsAt, slotsAt } = layoutOf(head);
  const data = new Uint8Array(slotsAt + numbers.length * NUMBER_BYTES);
  for (let from = 0, to = 0; to < tagsAt; from += HASH_BYTES) {
    to = copyBytes(receipts.hashes, from, from + HASH_PREFIX_BYTES, data, to);
  }
  for (const [index, address] of others.entries()) data.set(address, othersAt + index * ADDRESS_BYTES);
  const view = viewOf(data);
  const starts = new Uint32Array(addresses + 1);
  for (let party = 0; party < numbers.length; party++) starts[numbers[party]! + 1]!++;
  for (let number = 1; number <= addresses; number++) {
    starts[number]! += starts[number - 1]!;
    setNumber(view, startsAt, number, starts[number]!);
  }
  for (let party = 0; party < numbers.length; party++)
    setNumber(view, slotsAt, starts[numbers[party]!]!++, slots[party]!);
  const block = { ...head, data };
  writeTags(block, data.subarray(tagsAt));
  return block;
}

/** The address number and the transaction's slot of each party, and the addresses that have no balance. */
function numberParties({ receipts, balances, partyRows = new Uint8Array() }: IndexedBlock) {
  const payees = receipts.details.reduce((sum, detail) => sum + thirdPartiesOf(detail).length, 0);
  const most = (2 * receipts.hashes.length) / HASH_BYTES + payees;
  const [numbers, slots] = [new Uint32Array(most), new Uint32Array(most)];
  const [parties, rows, hints] = [viewOf(receipts.parties), viewOf(balances), viewOf(partyRows)];
  let search: AddressNumbers | undefined;
  let count = 0;
  forEachParty(receipts, (slot, bytes, at) => {
    const hintAt = 2 * (at / ADDRESS_BYTES);
    const hasHint = bytes === receipts.parties && hintAt + 2 <= partyRows.length;
    const rowAt = hasHint ? hints.getUint16(hintAt, true) * BALANCE_BYTES : balances.length;
    if (rowAt < balances.length && equalWords(parties, at, rows, rowAt, ADDRESS_BYTES)) {
      numbers[count] = rowAt / BALANCE_BYTES;
    } else {
      search ??= new AddressNumbers(balances, most);
      numbers[count] = search.numberOf(bytes, at);
    }
    slots[count++] = slot;
  });
  return { others: search?.others ?? [], numbers: numbers.subarray(0, count), slots };
}

/** Numbers the addresses of a block: first those of its balances, and then any others as they occur. */
class AddressNumbers {
  readonly others: Uint8Array[] = [];
  readonly #changed: number;
  readonly #table: KeyTable;
  /** By entry of the table. */
  readonly #numbers: Uint32Array;

  constructor(balances: BalanceList, maxOthers: number) {
    this.#changed = balances.length / BALANCE_BYTES;
    this.#table = new KeyTable(ADDRESS_BYTES, this.#changed);
    this.#numbers = new Uint32Array(this.#changed + maxOthers);
    for (let row = 0; row < this.#changed; row++) this.#numbers[this.#table.add(balances, row * BALANCE_BYTES)] = row;
  }

  numberOf(bytes: Uint8Array, at: number): number {
    const known = this.#table.size;
    const entry = this.#table.add(bytes, at);
    if (entry === known) {
      this.#numbers[entry] = this.#changed + this.others.length;
      this.others.push(bytes.subarray(at, at + ADDRESS_BYTES));
    }
    return this.#numbers[entry]!;
  }
}

function writeTags(block: TailBlock, tags: Uint8Array): void {
  const [hash, balances, data] = [viewOf(block.hash), viewOf(block.balances), viewOf(block.data)];
  const { othersAt } = layoutOf(block);
  const changed = block.balances.length / BALANCE_BYTES;
  sha256Batch(
    block.addresses,
    HASH_BYTES + ADDRESS_BYTES,
    (number, _, at, input) => {
      copyWords(hash, 0, input, at, HASH_BYTES);
      if (number < changed) copyWords(balances, number * BALANCE_BYTES, input, at + HASH_BYTES, ADDRESS_BYTES);
      else copyWords(data, othersAt + (number - changed) * ADDRESS_BYTES, input, at + HASH_BYTES, ADDRESS_BYTES);
    },
    (number, buffer, at) => copyBytes(buffer, at, at + TAG_BYTES, tags, number * TAG_BYTES),
  );
}

/** @throws RangeError if the row is damaged */
export function hasValidTags(block: TailBlock): boolean {
  const tags = new Uint8Array(block.addresses * TAG_BYTES);
  writeTags(block, tags);
  return equalRanges(tags, 0, block.data, layoutOf(block).tagsAt, tags.length);
}

/**
 * Adds the entries of a block to a list. A balance is paired with the first transaction of its address.
 * @throws RangeError if the row is damaged
 */
export function addTailEntries(block: TailBlock, entries: EntryList): void {
  const { othersAt, startsAt, slotsAt } = layoutOf(block);
  const [balances, data] = [viewOf(block.balances), viewOf(block.data)];
  const height = Number(block.height);
  const changed = block.balances.length / BALANCE_BYTES;
  for (let slot = 0; slot < block.transactions; slot++) {
    entries.setKey(HASH_KEY, data, slot * HASH_PREFIX_BYTES);
    entries.addTransaction(height, slot);
  }
  for (let number = 0, party = getNumber(data, startsAt, 0); number < block.addresses; number++) {
    const end = getNumber(data, startsAt, number + 1);
    if (end < party) throw new RangeError(`the index row of block ${height} is damaged`);
    if (number < changed) {
      entries.setKey(ADDRESS_KEY, balances, number * BALANCE_BYTES);
      if (party < end) entries.addPair(height, getNumber(data, slotsAt, party++), number);
      else entries.addBalance(height, number);
    } else {
      entries.setKey(ADDRESS_KEY, data, othersAt + (number - changed) * ADDRESS_BYTES);
    }
    for (; party < end; party++) entries.addTransaction(height, getNumber(data, slotsAt, party));
  }
}

function getNumber(view: DataView, start: number, index: number): number {
  const at = start + index * NUMBER_BYTES;
  return (view.getUint8(at) << 16) | view.getUint16(at + 1);
}

function setNumber(view: DataView, start: number, index: number, value: number): void {
  invariant(value <= MAX_NUMBER, 'a number of a tail row fits in its bytes');
  const at = start + index * NUMBER_BYTES;
  view.setUint8(at, value >> 16);
  view.setUint16(at + 1, value);
}
