import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import type { BalanceList } from '#chain/state/balance-list.ts';
import { ENTRY_BYTES } from '#chain/state/state-size.ts';
import {
  detailOf,
  HEIGHT_BYTES,
  PARTIES_BYTES,
  type PackedReceipts,
  type PartyRows,
  type ReceiptDetail,
  type ReceiptRow,
} from '#chain/transactions/receipts.ts';
import { STEP_WEIGHT } from '#chain/transactions/weight.ts';
import { CodedError } from '#runtime/errors.ts';
import { finishSteps, type Steps } from '#runtime/util/steps.ts';
import { keepShape } from '#wasm/keep-shape.ts';
import { ABSENT, KeyTable } from '#wasm/key-table.ts';
import { viewOf } from '#wasm/slices.ts';
import { type BlockLimits, BlockSpace } from '../block-space.ts';
import { HeldTransactions } from '../forecast/held-transactions.ts';
import { BlockLedger, type BlockTerms, type LedgerChanges } from '../ledger.ts';
import { type LedgerRules, MAX_BLOCK_TRANSACTIONS } from '../rules.ts';
import type { StateView } from '../state-view.ts';
import type { BlockBalances } from './block-balances.ts';
import type { TransactionBatch } from './transaction-batch.ts';
import { TransferRules } from './transfer-rules.ts';

/** In records and changes of balances. */
const LARGE_OUTCOME = 8_000;

/** The parent's state, as far as a batch needs it. */
export interface BatchView extends StateView {
  /** The ledger writes to them. */
  readonly accounts: BlockBalances;
  /** The indexes of the transactions that are in the replay window. */
  readonly replayed: readonly number[];
}

/** The result of a block. */
export interface BlockOutcome {
  readonly receipts: PackedReceipts;
  readonly balances: BalanceList;
  readonly partyRows: PartyRows;
  readonly changes: LedgerChanges;
}

/**
 * Applies a batch as one block. The fast path handles one case: a plain transfer that succeeds. Every other
 * transaction, and every failure, goes to the general ledger, which works on the same balances. The caller has verified
 * all signatures, those in evidence against the keys in the parent's state.
 */
export class BatchLedger {
  readonly #batch: TransactionBatch;
  readonly #proposer: Uint8Array;
  readonly #accounts: BlockBalances;
  readonly #general: BlockLedger;
  readonly #held: HeldTransactions;
  readonly #transferRules: TransferRules;
  /** The batch's replay keys that are in the window, or applied so far. */
  readonly #usedKeys: KeyTable;
  readonly #details: ReceiptDetail[] = [];
  #fastTransfers = 0;
  /** What the general ledger has done since the last pause. */
  #stepWeight = 0;

  constructor(batch: TransactionBatch, view: BatchView, rules: LedgerRules, terms: BlockTerms) {
    this.#batch = batch;
    this.#proposer = terms.proposer;
    this.#accounts = view.accounts;
    this.#general = new BlockLedger(view, view.accounts, rules, terms);
    this.#held = new HeldTransactions(this.#general);
    this.#transferRules = new TransferRules(rules, terms.height);
    this.#usedKeys = KeyTable.ofDigests(batch.count);
    for (const index of view.replayed) this.#useKey(index);
    // Other messages can read too much state to keep.
    if (batch.others.length === 0) keepShape(this);
  }

  /** The state transition. @throws CodedError with the reason why the block is invalid */
  applyAll(): BlockOutcome {
    return finishSteps(this.applyInSteps());
  }

  /** Like `applyAll`. Nothing limits the weight of another node's block. */
  *applyInSteps(): Steps<BlockOutcome> {
    if (this.#batch.countMessages() > MAX_BLOCK_TRANSACTIONS) {
      throw new CodedError(
        'BLOCK_TOO_LARGE',
        `With those in batches, it has more than ${MAX_BLOCK_TRANSACTIONS} messages.`,
      );
    }
    for (let index = 0; index < this.#batch.count; index++) {
      if (this.#tryTransfer(index)) continue;
      this.#general.admit(this.#batch.decode(index), this.#isReplay(index));
      this.#record(index, this.#general.apply(this.#batch.decode(index), index));
      if (this.#endsStep(index)) yield;
    }
    return yield* this.end();
  }

  /**
   * Applies the transactions that a proposal can take, in order, until it is full.
   * @returns `rejected`: those that would make the block invalid or cannot be paid in full. They use none of the
   * limits.
   */
  select(limits: BlockLimits): { chosen: number[]; rejected: number[] } {
    return finishSteps(this.selectInSteps(limits));
  }

  *selectInSteps(limits: BlockLimits): Steps<{ chosen: number[]; rejected: number[] }> {
    const batch = this.#batch;
    const space = new BlockSpace(limits);
    const chosen: number[] = [];
    const rejected: number[] = [];
    for (let index = 0; index < batch.count; index++) {
      const other = batch.other(index);
      const fit = space.fit(batch.lengthOf(index), other);
      if (fit === 'full') break;
      if (fit === 'skip') continue;
      if (this.#tryTransfer(index) || this.#tryGeneral(index)) {
        space.take(batch.lengthOf(index), other);
        chosen.push(index);
      } else {
        rejected.push(index);
      }
      if (batch.isDecoded(index) && this.#endsStep(index)) yield;
    }
    return { chosen, rejected };
  }

  /** Ends the block, after every transaction of the batch was applied. @throws CodedError if the block is invalid */
  *end(): Steps<BlockOutcome> {
    const { hashes, replayKeys, parties } = this.#batch;
    this.#general.collectFees(this.#transferRules.fee * BigInt(this.#fastTransfers));
    const changes = this.#general.end(this.#proposer);
    const receipts = { hashes, replayKeys, validUntil: packLastHeights(this.#batch), parties, details: this.#details };
    const history = { ...this.#general.history, newAddresses: this.#accounts.newAddresses() };
    const { balances, partyRows } = this.#accounts.changes();
    // Sending a large outcome to persistence is a step of its own.
    if (changes.values.length + history.balanceChanges.length > LARGE_OUTCOME) yield;
    return { receipts, balances, partyRows, changes: { ...changes, history } };
  }

  /** Counts a transaction of the general ledger. The fast path takes about 15 ms for a whole block. */
  #endsStep(index: number): boolean {
    this.#stepWeight += this.#batch.decode(index).weight;
    if (this.#stepWeight < STEP_WEIGHT) return false;
    this.#stepWeight = 0;
    return true;
  }

  /** Applies a valid, funded plain transfer. Otherwise only returns false. */
  #tryTransfer(index: number): boolean {
    if (!this.#transferRules.allows(this.#batch, index)) return false;
    if (!this.#batch.allowsFee(index, this.#transferRules.fee)) return false;
    const accounts = this.#accounts;
    const amount = this.#batch.amountOf(index);
    const sender = accounts.senders[index]!;
    const left = accounts.at(sender) - amount - this.#transferRules.fee;
    const recipient = accounts.recipients[index]!;
    const isNew = !accounts.existsAt(recipient);
    if (left < 0n || (isNew && !this.#canCreateAccount(index, left)) || !this.#useKey(index)) return false;
    accounts.set(sender, left);
    if (isNew) {
      this.#payForAccount(index);
      accounts.setExistsAt(recipient, true);
    }
    accounts.set(recipient, accounts.at(recipient) + amount);
    this.#fastTransfers++;
    return true;
  }

  /** @param left the sender's balance after the transfer and its fee */
  #canCreateAccount(index: number, left: bigint): boolean {
    const { budget } = this.#general;
    if (!budget.fits(ENTRY_BYTES)) return false;
    const price = budget.quote(ENTRY_BYTES);
    return left >= price && this.#batch.allowsFee(index, this.#transferRules.fee + price);
  }

  #payForAccount(index: number): void {
    const price = this.#general.budget.quote(ENTRY_BYTES);
    this.#general.budget.take(ENTRY_BYTES);
    if (price === 0n) return;
    const at = index * PARTIES_BYTES;
    this.#general.chargeGrowth(index, this.#batch.parties.subarray(at, at + ADDRESS_BYTES), price);
  }

  /** Applies a transaction if it is valid at this point of the block, can be paid in full, and keeps the quorum. */
  #tryGeneral(index: number): boolean {
    const prepared = this.#batch.decode(index);
    if (prepared.payer !== null && !this.#general.canPayInFull(prepared)) return false;
    try {
      this.#general.admit(prepared, this.#isReplay(index));
    } catch (error) {
      if (error instanceof CodedError) return false;
      throw error;
    }
    const receipt = this.#held.applyOrHold(prepared, index);
    if (receipt !== null) this.#record(index, receipt);
    return receipt !== null;
  }

  #record(index: number, receipt: ReceiptRow): void {
    this.#useKey(index);
    const detail = detailOf(receipt, index);
    if (detail !== null) this.#details.push(detail);
  }

  #isReplay(index: number): boolean {
    return this.#usedKeys.find(this.#batch.replayKeys, index * HASH_BYTES) !== ABSENT;
  }

  /** Returns false if the transaction's replay key was used before. */
  #useKey(index: number): boolean {
    const before = this.#usedKeys.size;
    this.#usedKeys.add(this.#batch.replayKeys, index * HASH_BYTES);
    return this.#usedKeys.size > before;
  }
}

function packLastHeights(batch: TransactionBatch): Uint8Array {
  const packed = new Uint8Array(batch.count * HEIGHT_BYTES);
  const view = viewOf(packed);
  for (let index = 0; index < batch.count; index++) {
    const height = batch.other(index)?.transaction.validUntilHeight ?? BigInt(batch.lastHeights[index]!);
    view.setBigUint64(index * HEIGHT_BYTES, height);
  }
  return packed;
}
