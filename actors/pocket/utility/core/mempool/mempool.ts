import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { min } from '#chain/encoding/bigint.ts';
import type { ByteList } from '#chain/encoding/byte-list.ts';
import type { HashList } from '#chain/encoding/hash-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { AMOUNT_BYTES, amountAt, setAmount } from '#chain/state/balance-list.ts';
import { PARTIES_BYTES } from '#chain/transactions/receipts.ts';
import { CodedError, invariant } from '#runtime/errors.ts';
import { ABSENT, fitted } from '#wasm/key-table.ts';
import { viewOf } from '#wasm/slices.ts';
import type { TransactionBatch } from '../ledger/batch/transaction-batch.ts';
import { type BlockLimits, scaleLimits } from '../ledger/block-space.ts';
import { getFalseVote, ibcBytesOf, type PreparedTransaction, weightOf } from '../ledger/prepared-transaction.ts';
import { type FilledSlots, hasSlot } from '../ledger/slots.ts';
import { type Entry, EntryStore } from './entry-store.ts';
import { Lanes } from './lanes.ts';
import { OfferSchedule } from './offer-schedule.ts';
import { PendingVouchers } from './pending-vouchers.ts';
import { Selection } from './selection.ts';
import { type Sender, Senders } from './senders.ts';
import { SlotIndex, senderLimit } from './slot-index.ts';

/** A full mempool refuses new transactions. Only unfunded ones are evicted. Transactions count by their weight. */
export interface MempoolLimits {
  readonly max_transactions: number;
  readonly max_bytes: number;
  readonly max_per_sender: number;
}

/**
 * The last part of the mempool is for senders that have nothing pending. A few heavy transactions could fill it, so they
 * get only its first half.
 */
const RESERVE = 0.1;
const MAX_LIGHT_WEIGHT = 4;

/** Above CROWDED, unfunded transactions are evicted until the mempool is down to ROOMY. */
const CROWDED = 0.85;
const ROOMY = 0.75;

/** Blocks have little room for IBC transactions, so their backlog must not keep out other transactions. */
const IBC_SHARE = 0.25;

/** One error serves all refusals, because an overloaded node makes thousands a second. */
const FULL = new CodedError('MEMPOOL_FULL', 'The mempool is full. Retry in a few seconds.');

/** Transactions that were removed without being committed. */
export interface Dropped {
  readonly count: number;
  /** The hashes of those that are in the journal. */
  readonly journaled: HashList;
}

/** Accepted transactions in order of arrival, with the accounting of their senders. It has no clock and does no I/O. */
export class Mempool {
  readonly offers = new OfferSchedule();
  readonly lanes = new Lanes();
  readonly governance = this.lanes.governance;
  readonly #limits: MempoolLimits;
  readonly #store: EntryStore;
  readonly #senders = new Senders();
  readonly #slots = new SlotIndex();
  readonly #vouchers = new PendingVouchers();
  /** Of everything except claims and proofs. */
  #sharedWeight = 0;
  /** A sender at its limit is usually refused many times in a row. */
  #lastSenderLimit: CodedError | null = null;
  /** The transactions that count against `ibc_bytes_per_block`. */
  readonly #ibc = { weight: 0, bytes: 0 };
  /** ABSENT for evidence. */
  #senderOf = new Int32Array();
  #weights = new Uint32Array();
  /** See `BatchPricing.cost`. It is an AmountList. */
  #costs = viewOf(new Uint8Array());
  /** 0 never expires. */
  #lastHeights = new Float64Array();
  /** 1 once it is in this node's journal. Only then is the client told that it is accepted. */
  #isJournaled = new Uint8Array();
  #journaledCount = 0;
  /** No entry has a lower last height, so most blocks need no scan for expired ones. */
  #firstExpiry = Number.POSITIVE_INFINITY;
  /** Senders that were found short since `dropUnpayable`. */
  readonly #short = new Set<Sender>();

  constructor(limits: MempoolLimits, networkId: string) {
    this.#limits = limits;
    this.#store = new EntryStore(networkId);
  }

  /** Finds and reads entries. */
  get store(): Omit<EntryStore, 'add' | 'remove'> {
    return this.#store;
  }

  get size(): number {
    return this.#store.size;
  }

  get bytes(): number {
    return this.#store.bytes;
  }

  /** What counts against `max_transactions`. */
  get weight(): number {
    return this.#sharedWeight;
  }

  /** True if a funded transaction is worth an early block. Claims, reports and proofs are not: their windows count blocks. */
  get hasUrgent(): boolean {
    const left = new Map<Sender, bigint>();
    for (let entry = this.#store.oldest; entry !== ABSENT; entry = this.#store.after(entry)) {
      if (!isClaim(this.#store.other(entry)) && this.#isFunded(left, entry)) return true;
    }
    return false;
  }

  /** True if a claim, a proof or evidence is pending. */
  get hasSlotted(): boolean {
    return !this.#slots.isEmpty;
  }

  get journaledCount(): number {
    return this.#journaledCount;
  }

  isJournaled(entry: Entry): boolean {
    return this.#isJournaled[entry] === 1;
  }

  markJournaled(entry: Entry): void {
    if (!this.isJournaled(entry)) this.#journaledCount++;
    this.#isJournaled[entry] = 1;
  }

  /** The transactions in this node's journal, oldest first. */
  journaled(): ByteList {
    return this.#store.toList(this.#filter((entry) => this.isJournaled(entry)));
  }

  /** The journaled entries that remain of the first `arrivals` transactions. */
  journaledAmongFirst(arrivals: number): { funded: Entry[]; unfunded: Entry[] } {
    const funded: Entry[] = [];
    const unfunded: Entry[] = [];
    const left = new Map<Sender, bigint>();
    for (let entry = this.#store.oldest; entry !== ABSENT; entry = this.#store.after(entry)) {
      if (this.offers.arrivalOf(entry) >= arrivals) break;
      const list = this.#isFunded(left, entry) ? funded : unfunded;
      if (this.isJournaled(entry)) list.push(entry);
    }
    return { funded, unfunded };
  }

  /** The entries to gossip again. Peers would refuse an unfunded one. */
  dueForOffer(): Entry[] {
    const hasPriority = this.hasSlotted || !this.lanes.isEmpty;
    if (!hasPriority && !this.offers.mayBeDue(this.#store.oldest)) return [];
    const left = new Map<Sender, bigint>();
    return this.#filter((entry) => this.#isFunded(left, entry) && this.offers.isDue(entry));
  }

  /** Entries from a position on, oldest first. */
  page(offset: number, limit: number): Entry[] {
    const page: Entry[] = [];
    let position = 0;
    for (let entry = this.#store.oldest; entry !== ABSENT && page.length < limit; entry = this.#store.after(entry)) {
      if (position++ >= offset) page.push(entry);
    }
    return page;
  }

  /** What the pending transactions of this transaction's payer cost together. */
  pendingOf(batch: TransactionBatch, index: number): bigint {
    return this.#senders.pendingOf(this.#senders.find(batch.parties, index * PARTIES_BYTES));
  }

  /** What the pending transactions spend from a voucher balance, by its key. */
  pendingVouchersOf(key: string): bigint {
    return this.#vouchers.of(key);
  }

  /** @throws CodedError MEMPOOL_FULL, SENDER_LIMIT */
  checkRoom(batch: TransactionBatch, index: number): void {
    const other = batch.other(index);
    if (other !== null && hasSlot(other)) {
      this.#slots.checkRoom(other);
      return;
    }
    const at = index * PARTIES_BYTES;
    const pending = this.#senders.weightOf(this.#senders.find(batch.parties, at));
    if (other !== null && this.lanes.hasRoomFor(other, pending === 0)) return;
    const { max_transactions, max_bytes, max_per_sender } = this.#limits;
    const weight = weightOf(other);
    const share = this.#sharedWeight === 0 ? 1 : usableShare(pending, weight);
    // Lanes and the journal can exceed the limit. They must not let a few senders close the reserve.
    const isReserved = share === 1 && this.#senders.size * weight < RESERVE * max_transactions;
    // A transaction that weighs more than a limit is admitted alone.
    if (!isReserved && this.#sharedWeight > 0 && this.#sharedWeight + weight > Math.ceil(share * max_transactions))
      throw FULL;
    if (this.#sharedBytes + batch.lengthOf(index) > share * max_bytes) throw FULL;
    if (ibcBytesOf(other) > 0 && this.#isIbcFull) throw FULL;
    if (pending === 0 || pending + weight <= max_per_sender) return;
    const sender = toHex(batch.parties.subarray(at, at + ADDRESS_BYTES));
    if (this.#lastSenderLimit?.data.sender !== sender) this.#lastSenderLimit = senderLimit(sender, max_per_sender);
    throw this.#lastSenderLimit;
  }

  get #isIbcFull(): boolean {
    return this.#fullness(this.#ibc.weight, this.#ibc.bytes) >= IBC_SHARE;
  }

  /**
   * Adds a transaction. The caller has checked limits, duplicates and funds.
   * @param balance the sender's committed balance
   */
  add(batch: TransactionBatch, index: number, fullCost: bigint, balance: bigint): Entry {
    const other = batch.other(index);
    const entry = this.#store.add(batch, index);
    if (entry >= this.#senderOf.length) this.#grow();
    // A rollback can return a failed transfer of the largest amount, whose fee comes on top.
    const cost = min(fullCost, MAX_AMOUNT);
    let sender = ABSENT;
    if (other === null || other.payer !== null) {
      sender = this.#senders.add(batch.parties, index * PARTIES_BYTES, cost, sharedWeightOf(other));
      this.#senders.setBalance(sender, balance);
    }
    if (other !== null && hasSlot(other)) this.#slots.add(other, entry);
    if (other !== null) this.#vouchers.count(other, 1n);
    this.#count(other, 1);
    const lastHeight = batch.lastHeights[index]!;
    if (lastHeight > 0) this.#firstExpiry = Math.min(this.#firstExpiry, lastHeight);
    this.#senderOf[entry] = sender;
    this.#weights[entry] = weightOf(other);
    this.#lastHeights[entry] = lastHeight;
    this.#isJournaled[entry] = 0;
    const hasLane = other !== null && this.lanes.add(other, entry, this.#senders.weightOf(sender) === other.weight);
    this.offers.onAdded(entry, other, hasLane);
    setAmount(this.#costs, entry * AMOUNT_BYTES, cost);
    return entry;
  }

  /** Replaces what an entry costs its sender, after a price has changed. */
  setCost(entry: Entry, fullCost: bigint): void {
    const sender = this.#senderOf[entry]!;
    const cost = min(fullCost, MAX_AMOUNT);
    if (sender !== ABSENT) this.#senders.addPending(sender, cost - amountAt(this.#costs, entry * AMOUNT_BYTES));
    setAmount(this.#costs, entry * AMOUNT_BYTES, cost);
  }

  /** Removes a committed transaction, even if the block has it with a different signature. */
  removeCommitted(replayKeys: HashList, index: number): void {
    const entry = this.#store.find(replayKeys, index);
    if (entry === ABSENT) return;
    this.offers.onCommitted(entry);
    this.#remove(entry);
  }

  drop(entries: readonly Entry[]): Dropped {
    const journaled = this.#store.hashesOf(entries.filter((entry) => this.isJournaled(entry)));
    for (const entry of entries) this.#remove(entry);
    return { count: entries.length, journaled };
  }

  /** The pending evidence of false checkpoints up to a height. */
  falseVotesUpTo(height: bigint): Entry[] {
    return this.#slots.evidence().filter((entry) => {
      const vote = getFalseVote(this.#store.other(entry)!);
      return vote !== null && vote.height <= height;
    });
  }

  /** Drops the claims, proofs and evidence whose slots a committed block has filled. */
  dropFilled(filled: FilledSlots): Dropped {
    return this.drop(this.#slots.competingFor(filled));
  }

  /** Drops transactions whose last valid height is below `nextHeight`. */
  expire(nextHeight: bigint): Dropped {
    const next = Number(nextHeight);
    if (next <= this.#firstExpiry) return this.drop([]);
    this.#firstExpiry = Number.POSITIVE_INFINITY;
    const expired = this.#filter((entry) => {
      const last = this.#lastHeights[entry]!;
      if (last >= next) this.#firstExpiry = Math.min(this.#firstExpiry, last);
      return last !== 0 && last < next;
    });
    return this.drop(expired);
  }

  /** Records the committed balance of the pending sender at `offset`, if any. Call `dropUnpayable` next. */
  setBalance(addresses: Uint8Array, offset: number, amounts: DataView, amountOffset: number): void {
    const sender = this.#senders.find(addresses, offset);
    if (sender === ABSENT) return;
    this.#senders.setBalance(sender, amountAt(amounts, amountOffset));
    if (this.#senders.isShort(sender)) this.#short.add(sender);
  }

  /**
   * Drops the newest transactions of senders whose new balance cannot pay all their fees. Transactions whose fees are
   * covered stay and wait for funds.
   * @param feeOf gets null for a plain transfer
   */
  dropUnpayable(feeOf: (other: PreparedTransaction | null) => bigint): Dropped {
    if (this.#short.size === 0) return this.drop([]);
    const left = new Map<Sender, bigint>();
    const unpayable = this.#filter((entry) => {
      const sender = this.#senderOf[entry]!;
      return this.#short.has(sender) && !this.#spend(left, sender, feeOf(this.#store.other(entry)));
    });
    this.#short.clear();
    return this.drop(unpayable);
  }

  /**
   * If the mempool is nearly full, drops transactions whose senders can pay only the fee: the newest first, starting
   * with the sender that has the most. Unfunded transfers therefore cannot keep others out, but are kept while there is
   * room.
   */
  dropUnfunded(): Dropped {
    let [weight, bytes] = [this.#sharedWeight, this.#sharedBytes];
    if (this.#fullness(weight, bytes) <= CROWDED) return this.drop([]);
    const left = new Map<Sender, bigint>();
    const unfunded = this.#filter((entry) => !this.#isFunded(left, entry)).reverse();
    const backlogOf = (entry: Entry): number => this.#senders.weightOf(this.#senderOf[entry]!);
    unfunded.sort((a, b) => backlogOf(b) - backlogOf(a) || this.#senderOf[a]! - this.#senderOf[b]!);
    const evicted: Entry[] = [];
    for (const entry of unfunded) {
      if (this.#fullness(weight, bytes) <= ROOMY) break;
      evicted.push(entry);
      if (isClaim(this.#store.other(entry))) continue;
      weight -= weightOf(this.#store.other(entry));
      bytes -= this.#store.lengthOf(entry);
    }
    return this.drop(evicted);
  }

  /**
   * The candidates for a proposal: evidence and the owners' governance, then proofs and claims, then the validators'
   * referendum messages, then the rest. Those keep their order of arrival however they were chosen, so they form runs of
   * gossiped batches. A transaction that its sender cannot pay at the tip uses none of the limits.
   * @param excluded transactions that the ledger has already rejected for this proposal
   */
  candidates(limits: BlockLimits, excluded?: ReadonlySet<Entry>): Entry[] {
    const { actors, referenda, delegators } = this.lanes;
    const first = [...this.#slots.evidence(), ...this.governance.entries(), ...this.#slots.submissions()];
    const early = [...first, ...referenda.entries()];
    const late = this.#store.allExcept(early);
    let selection = this.#newSelection(limits, excluded);
    if (this.#sharedWeight > limits.transactions || !selection.takeAll(early) || !selection.takeAll(late)) {
      selection = this.#newSelection(limits, excluded);
      if (selection.takeAll(first)) {
        for (const lane of [actors, referenda, delegators]) selection.takeLane(lane.entries());
        selection.takeFairly(early.length === first.length ? late : this.#store.allExcept(first));
      }
    }
    return selection.takenOf(early).concat(selection.takenOf(late));
  }

  /** The candidates, followed by those of further blocks, which can replace any that the ledger rejects. */
  lookAhead(limits: BlockLimits, blocks: number, excluded: ReadonlySet<Entry>): Entry[] {
    const further = this.candidates(scaleLimits(limits, blocks), excluded);
    return [...new Set(this.candidates(limits, excluded).concat(further))];
  }

  #newSelection(limits: BlockLimits, excluded?: ReadonlySet<Entry>): Selection {
    const left = new Map<Sender, bigint>();
    const reserve = (entry: Entry): boolean => !excluded?.has(entry) && this.#isFunded(left, entry);
    return new Selection({ store: this.#store, senders: this.#senderOf, weights: this.#weights, reserve }, limits);
  }

  /** The weight of the funded transactions without claims and proofs, counted up to `limit`. */
  proposableWeight(limit: number): number {
    const left = new Map<Sender, bigint>();
    let weight = 0;
    for (let entry = this.#store.oldest; entry !== ABSENT && weight < limit; entry = this.#store.after(entry)) {
      if (this.#isFunded(left, entry)) weight += sharedWeightOf(this.#store.other(entry));
    }
    return Math.min(weight, limit);
  }

  /** Compares the counts and indexes with the entries. For tests, because it scans them once for each sender. */
  checkInvariants(): void {
    const store = this.#store;
    const entries = this.#filter(() => true);
    const sumOf = (value: (entry: Entry) => number): number => entries.reduce((sum, entry) => sum + value(entry), 0);
    invariant(entries.length === this.size, 'the order of arrival has every entry');
    invariant(this.bytes === sumOf((entry) => store.lengthOf(entry)), 'the bytes add up');
    invariant(this.#ibc.bytes === sumOf((entry) => ibcBytesOf(store.other(entry))), 'the IBC bytes add up');
    invariant(this.#journaledCount === sumOf((entry) => this.#isJournaled[entry]!), 'the journaled entries add up');
    invariant(this.#sharedWeight === sumOf((entry) => sharedWeightOf(store.other(entry))), 'the weights add up');
    const slotted = [...this.#slots.evidence(), ...this.#slots.submissions()];
    for (const entry of [...slotted, ...this.lanes.entries()]) {
      invariant(store.other(entry) !== null, 'a lane has only pending entries');
    }
    for (const entry of entries) {
      const [other, lastHeight] = [store.other(entry), this.#lastHeights[entry]!];
      invariant(slotted.includes(entry) === (other !== null && hasSlot(other)), 'every slot is indexed');
      invariant(lastHeight === 0 || lastHeight >= this.#firstExpiry, 'nothing expires before the next scan');
    }
    this.#checkSenders(entries);
  }

  #checkSenders(entries: readonly Entry[]): void {
    const senders = new Set(entries.map((entry) => this.#senderOf[entry]!).filter((sender) => sender !== ABSENT));
    invariant(senders.size === this.#senders.size, 'every sender has a pending transaction');
    for (const sender of senders) {
      const own = entries.filter((entry) => this.#senderOf[entry] === sender);
      const cost = own.reduce((sum, entry) => sum + amountAt(this.#costs, entry * AMOUNT_BYTES), 0n);
      const weight = own.reduce((sum, entry) => sum + sharedWeightOf(this.#store.other(entry)), 0);
      invariant(this.#senders.pendingOf(sender) === cost, "a sender's costs add up");
      invariant(this.#senders.weightOf(sender) === weight, "a sender's weights add up");
    }
  }

  /** @param left the remaining balances of senders that cannot pay for all their transactions */
  #isFunded(left: Map<Sender, bigint>, entry: Entry): boolean {
    const sender = this.#senderOf[entry]!;
    return !this.#senders.isShort(sender) || this.#spend(left, sender, amountAt(this.#costs, entry * AMOUNT_BYTES));
  }

  /** Takes the amount from what is left of the sender's balance. Returns false if that is not enough. */
  #spend(left: Map<Sender, bigint>, sender: Sender, amount: bigint): boolean {
    const rest = (left.get(sender) ?? this.#senders.balanceOf(sender)) - amount;
    if (rest >= 0n) left.set(sender, rest);
    return rest >= 0n;
  }

  /** From 0, empty, to 1. */
  #fullness(weight: number, bytes: number): number {
    return Math.max(weight / this.#limits.max_transactions, bytes / this.#limits.max_bytes);
  }

  /** Everything except claims and proofs counts against the limits. */
  get #sharedBytes(): number {
    return this.#store.bytes - this.#slots.claimBytes;
  }

  /** Oldest first. */
  #filter(isWanted: (entry: Entry) => boolean): Entry[] {
    const entries: Entry[] = [];
    for (let entry = this.#store.oldest; entry !== ABSENT; entry = this.#store.after(entry)) {
      if (isWanted(entry)) entries.push(entry);
    }
    return entries;
  }

  #remove(entry: Entry): void {
    const other = this.#store.other(entry);
    this.#store.remove(entry);
    const sender = this.#senderOf[entry]!;
    if (sender !== ABSENT)
      this.#senders.remove(sender, amountAt(this.#costs, entry * AMOUNT_BYTES), sharedWeightOf(other));
    if (other !== null && hasSlot(other)) this.#slots.remove(other);
    if (other !== null) this.#vouchers.count(other, -1n);
    if (other !== null) this.lanes.remove(entry);
    this.#count(other, -1);
    if (this.isJournaled(entry)) this.#journaledCount--;
    if (this.size === 0) this.#assertEmpty();
  }

  #count(other: PreparedTransaction | null, sign: 1 | -1): void {
    this.#sharedWeight += sign * sharedWeightOf(other);
    if (ibcBytesOf(other) === 0) return;
    this.#ibc.weight += sign * weightOf(other);
    this.#ibc.bytes += sign * ibcBytesOf(other);
  }

  /** A count that drifts would refuse transactions for ever. With nothing pending, it shows without a scan. */
  #assertEmpty(): void {
    invariant(this.#sharedBytes === 0 && this.#ibc.bytes === 0, 'an empty mempool counts no bytes');
    invariant(this.#store.heldBytes === 0, 'an empty mempool holds no batch');
    invariant(this.#sharedWeight === 0 && this.#ibc.weight === 0, 'an empty mempool weighs nothing');
    invariant(this.#senders.size === 0 && this.#journaledCount === 0, 'an empty mempool counts no transactions');
    invariant(!this.hasSlotted && this.lanes.isEmpty, 'an empty mempool has empty lanes');
  }

  #grow(): void {
    const { capacity } = this.#store;
    this.#senderOf = fitted(this.#senderOf, capacity);
    this.#weights = fitted(this.#weights, capacity);
    this.#costs = viewOf(fitted(new Uint8Array(this.#costs.buffer), capacity * AMOUNT_BYTES));
    this.#lastHeights = fitted(this.#lastHeights, capacity);
    this.#isJournaled = fitted(this.#isJournaled, capacity);
    this.offers.grow(capacity);
  }
}

function isClaim(other: PreparedTransaction | null): boolean {
  return other !== null && other.claim !== null;
}

/** What a transaction counts against the limits of the mempool and of its sender. */
function sharedWeightOf(other: PreparedTransaction | null): number {
  return isClaim(other) ? 0 : weightOf(other);
}

/** How far a transaction may fill the mempool. @param pending the weight that its sender has there */
function usableShare(pending: number, weight: number): number {
  if (pending > 0) return 1 - RESERVE;
  return weight <= MAX_LIGHT_WEIGHT ? 1 : 1 - RESERVE / 2;
}
