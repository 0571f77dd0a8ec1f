import type { HashList } from '#chain/encoding/hash-list.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { DEFAULT_TOKEN } from '#chain/encoding/token-name.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { findIbcObstacle } from '#chain/ibc/ibc-feature.ts';
import { AMOUNT_BYTES, type AmountList, amountAt } from '#chain/state/balance-list.ts';
import { effectiveMessage, isGovernanceMessage, isMemberMessage } from '#chain/transactions/message-kinds.ts';
import { mapMessages } from '#chain/transactions/rows/nested.ts';
import { RESULT_OK } from '#chain/transactions/submission-codes.ts';
import { STEP_WEIGHT } from '#chain/transactions/weight.ts';
import { CodedError } from '#runtime/errors.ts';
import { keepShape } from '#wasm/keep-shape.ts';
import { ABSENT } from '#wasm/key-table.ts';
import { viewOf } from '#wasm/slices.ts';
import type { Refusal, SubmitReply } from '../../protocol.ts';
import type { BatchRange, TransactionBatch } from '../ledger/batch/transaction-batch.ts';
import { TransferRules } from '../ledger/batch/transfer-rules.ts';
import { isProof } from '../ledger/block-space.ts';
import type { CheckpointRecord } from '../ledger/checkpoints/record.ts';
import { checkPayeesAt } from '../ledger/forecast/payees.ts';
import { checkAuthority, checkGovernanceMessage } from '../ledger/governance/messages.ts';
import { requireExistingOwner } from '../ledger/governance/owners.ts';
import { accountPrice } from '../ledger/max-fee.ts';
import { type GroupOverlay, requireMember } from '../ledger/overlays/group-view.ts';
import {
  checkStatelessRules,
  expiredError,
  liveMessages,
  type PreparedTransaction,
  requireBoundClaim,
  requirePrintableUrl,
  weightOf,
} from '../ledger/prepared-transaction.ts';
import type { RelayOverlay } from '../ledger/relays/relay-overlay.ts';
import { validateSubmission } from '../ledger/relays/submissions.ts';
import { toResult } from '../ledger/result-codes.ts';
import type { LedgerRules } from '../ledger/rules.ts';
import { hasSlot, requireOpenSlot } from '../ledger/slots.ts';
import type { StateView } from '../ledger/state-view.ts';
import { mayHaveLane } from './lanes.ts';
import type { Dropped, Mempool } from './mempool.ts';
import { voucherSpending } from './pending-vouchers.ts';
import { BatchPricing, type PriceView } from './pricing.ts';

export type Source = 'submit' | 'gossip' | 'journal';

/** The committed state that a batch is validated against. */
export interface TipView extends PriceView, Pick<StateView, 'validators' | 'epoch' | 'stakes'> {
  readonly height: bigint;
  /** The balance of each transaction's payer. */
  readonly balances: AmountList;
  /** The indexes of the transactions that are in the replay window. */
  readonly replayed: ReadonlySet<number>;
  /** The relay state at the start of the next block. Null if the batch has no claim, proof or governance message. */
  readonly relays: RelayOverlay | null;
  /** The record at the start of the next block. Absent if the batch has no evidence of a false checkpoint. */
  readonly checkpoints?: CheckpointRecord | undefined;
  /** The groups that the batch names. */
  readonly groups: GroupOverlay;
  /** 0 if the batch has no governance message. */
  readonly daoBalance: bigint;
  /** The voucher balances that the batch spends from, by key. Those of zero are absent. */
  readonly vouchers: ReadonlyMap<string, bigint>;
}

/** These are common under load, and creating an error costs more than admitting a transfer. */
const DUPLICATE = new CodedError('TX_DUPLICATE', 'The transaction is already in the mempool.');
const COMMITTED = new CodedError('TX_COMMITTED', 'The transaction is already committed.');

/** What a transfer that is never decoded counts in a step. Its signature is verified in slices anyway. */
const FAST_PATH_WEIGHT = 1 / 6;

/** Admits one batch: `precheck`, then the caller verifies signatures and reads the tip, then `admit`. */
export class Admission {
  readonly batch: TransactionBatch;
  /** The result code of each transaction so far. */
  readonly codes: Uint16Array;
  readonly #source: Source;
  readonly #mempool: Mempool;
  readonly #token: string;
  readonly #refusals: Refusal[] = [];
  /** For a duplicate, the hash of the version that is kept. */
  readonly #hashes: HashList;
  /** The indexes that are being admitted. */
  #step: BatchRange;

  constructor(batch: TransactionBatch, source: Source, mempool: Mempool, token = DEFAULT_TOKEN) {
    this.#token = token;
    this.batch = batch;
    this.codes = new Uint16Array(batch.count);
    this.#source = source;
    this.#mempool = mempool;
    this.#hashes = batch.hashes.slice();
    this.#step = { from: 0, to: batch.count };
    keepShape(this);
  }

  get step(): BatchRange {
    return this.#step;
  }

  get reply(): SubmitReply {
    return { hashes: this.#hashes, refusals: this.#refusals.sort((a, b) => a.index - b.index) };
  }

  /**
   * Calls `admitStep` for consecutive parts of the batch, each of about STEP_WEIGHT. Meanwhile, the other methods see only
   * that part. Every transaction must be plain, decoded or refused.
   */
  async inSteps(rules: LedgerRules, nextHeight: bigint, admitStep: () => Promise<void>): Promise<void> {
    const { batch } = this;
    const transferRules = new TransferRules(rules, nextHeight);
    const highestFee = transferRules.fee + accountPrice(rules);
    for (let from = 0, to = 0; from < batch.count; from = to) {
      for (let weight = 0; to < batch.count && weight < STEP_WEIGHT; to++) {
        if (this.codes[to] !== RESULT_OK) continue;
        const isFast = transferRules.allows(batch, to) && batch.allowsFee(to, highestFee);
        weight += isFast ? FAST_PATH_WEIGHT : weightOf(batch.other(to));
      }
      this.#step = { from, to };
      await admitStep();
    }
    this.#step = { from: 0, to: batch.count };
  }

  /** The indexes of the transactions that are not refused. */
  remaining(): number[] {
    const indexes: number[] = [];
    const { from, to } = this.#step;
    for (let index = from; index < to; index++) if (this.codes[index] === RESULT_OK) indexes.push(index);
    return indexes;
  }

  /** Those of `remaining` that are not plain transfers. */
  remainingOthers(): number[] {
    const { from, to } = this.#step;
    return this.batch.others.filter((index) => index >= from && index < to && this.codes[index] === RESULT_OK);
  }

  /** @param error is thrown again unless it has a result code */
  refuse(index: number, error: unknown): void {
    const { code, message } = toResult(error, this.#token);
    this.codes[index] = code;
    this.#refusals.push({ index, code, message });
  }

  /** The checks that need neither the state nor the signature. */
  precheck(rules: LedgerRules, nextHeight: bigint): void {
    const transferRules = new TransferRules(rules, nextHeight);
    this.#refuseExpiredTransfers(nextHeight);
    for (const index of this.remaining()) {
      try {
        if (!transferRules.allows(this.batch, index)) checkPolicy(this.batch.decode(index), rules, nextHeight);
        this.#checkDuplicate(index);
        // An earlier release may have accepted it, and what is accepted is not lost.
        if (this.#source === 'submit') checkPayeesAt(this.batch, index);
        const other = this.batch.other(index);
        if (other !== null && mayHaveLane(other)) continue;
        if (this.#source !== 'journal') this.#mempool.checkRoom(this.batch, index);
      } catch (error) {
        this.refuse(index, error);
      }
    }
  }

  /** An old backlog has thousands of them, with few last heights. They are not decoded, and share their errors. */
  #refuseExpiredTransfers(nextHeight: bigint): void {
    const errors = new Map<number, CodedError>();
    const next = Number(nextHeight);
    for (let index = this.#step.from; index < this.#step.to; index++) {
      const last = this.batch.lastHeights[index]!;
      if (last === 0 || last >= next || !this.batch.isPlain(index) || this.codes[index] !== RESULT_OK) continue;
      if (!errors.has(last)) errors.set(last, expiredError(BigInt(last), nextHeight));
      this.refuse(index, errors.get(last));
    }
  }

  /** Adds the remaining transactions that the state allows to the mempool, in order. */
  admit(tip: TipView, rules: LedgerRules): void {
    const pricing = new BatchPricing(this.batch, rules, tip);
    const balances = viewOf(tip.balances);
    this.#mempool.lanes.setTip(tip);
    for (const index of this.remaining()) {
      try {
        if (tip.replayed.has(index)) throw COMMITTED;
        this.#checkDuplicate(index);
        const feeError = pricing.maxFeeError(index);
        if (feeError !== null) throw feeError;
        const other = this.batch.other(index);
        if (other !== null) this.#checkMessage(index, other, tip, rules);
        this.#add(index, pricing, amountAt(balances, index * AMOUNT_BYTES));
      } catch (error) {
        this.refuse(index, error);
      }
    }
  }

  /** A journaled transaction was already accepted, so it waits for funds or expires as without a restart. */
  #add(index: number, pricing: BatchPricing, balance: bigint): void {
    const other = this.batch.other(index);
    const cost = pricing.cost(index);
    const isJournaled = this.#source === 'journal';
    if (!isJournaled || (other !== null && hasSlot(other))) this.#mempool.checkRoom(this.batch, index);
    if (!isJournaled && other?.payer !== null) this.#requireFunds(index, cost, balance, pricing);
    const entry = this.#mempool.add(this.batch, index, cost, balance);
    if (isJournaled) this.#mempool.markJournaled(entry);
  }

  /** @throws CodedError TX_DUPLICATE */
  #checkDuplicate(index: number): void {
    const { store } = this.#mempool;
    const same = store.find(this.batch.replayKeys, index);
    if (same === ABSENT) return;
    this.#hashes.set(store.hashesOf([same]), index * HASH_BYTES);
    throw DUPLICATE;
  }

  /**
   * A client's governance message that would fail in the next block is refused, so that the mistake costs no fee. One
   * that follows a pending transaction of its sender may depend on it, and peers at other heights may have other
   * owners.
   * @throws CodedError EVIDENCE_*, QUORUM_AT_RISK, and the errors of claims, proofs and governance messages
   */
  #checkMessage(
    index: number,
    prepared: PreparedTransaction,
    tip: TipView,
    { params, validatorLimit, version }: LedgerRules,
  ): void {
    const { message } = prepared.transaction;
    const height = tip.height + 1n;
    const isPredictable = this.#source === 'submit' && this.#mempool.pendingOf(this.batch, index) === 0n;
    if (isPredictable && message.type === 'utility.MessageReferendumSubmit') {
      mapMessages(message.messages, (inner) => checkAuthority(inner, params));
    }
    if (isPredictable && isGovernanceMessage(message)) {
      const electorate = () => ({
        validators: [...tip.validators.values()],
        epoch: tip.epoch ?? null,
        limit: validatorLimit,
        signers: null,
      });
      checkGovernanceMessage(message, {
        height,
        params,
        sessions: tip.relays!.sessions,
        daoBalance: tip.daoBalance,
        electorate,
      });
    }
    if (isMemberMessage(message)) requireMember(tip.groups, message);
    // A block of protocol version 4 would accept a missing owner, and nothing could undo that.
    if (hasRule(version, 'groups')) requireExistingOwner(tip.groups, effectiveMessage(message), version);
    // A journaled claim was in its window when it was accepted, and its last valid height expires it.
    if (prepared.claim !== null && this.#source !== 'journal') validateSubmission(tip.relays!, prepared, height);
    if (this.#source !== 'journal') this.#requireVouchers(prepared, tip);
    requireOpenSlot(prepared, tip, version);
    const quorumError = tip.forecasts?.get(index)?.quorumError;
    if (quorumError && this.#source !== 'journal') throw quorumError;
  }

  /** @throws CodedError INSUFFICIENT_FUNDS */
  #requireVouchers(prepared: PreparedTransaction, { vouchers }: TipView): void {
    const spending = voucherSpending(prepared);
    if (spending === null) return;
    const balance = vouchers.get(spending.key) ?? 0n;
    const needed = this.#mempool.pendingVouchersOf(spending.key) + spending.amount;
    if (balance >= needed) return;
    const message = `The account has ${balance} of this voucher; this transaction and its pending ones need ${needed}.`;
    throw new CodedError('INSUFFICIENT_FUNDS', message, { balance, needed });
  }

  /** @throws CodedError INSUFFICIENT_FUNDS */
  #requireFunds(index: number, cost: bigint, balance: bigint, pricing: BatchPricing): void {
    const needed = this.#mempool.pendingOf(this.batch, index) + cost;
    if (balance >= needed) return;
    // A proof goes ahead in the block, so what else its sender has pending must not keep it out.
    if (balance >= cost && isProof(this.batch.other(index))) return;
    const growth = pricing.describeGrowth(index);
    const message = `The account has ${balance} uPOKT; this transaction and its pending ones need ${needed}${growth}.`;
    throw new CodedError('INSUFFICIENT_FUNDS', message, { balance, needed });
  }
}

/**
 * The stateless rules of blocks, and the mempool's own: a block of protocol version 1 may contain what they refuse.
 * @throws CodedError TX_*, EVIDENCE_TERMS, FEATURE_INVALID
 */
function checkPolicy(prepared: PreparedTransaction, rules: LedgerRules, height: bigint): void {
  checkStatelessRules(prepared, rules, height);
  requirePrintableUrl(prepared);
  requireBoundClaim(prepared);
  requireUsableFeature(prepared, rules);
}

/** @throws CodedError FEATURE_INVALID */
function requireUsableFeature({ transaction }: PreparedTransaction, rules: LedgerRules): void {
  const enablesIbc = liveMessages(transaction.message).some(
    (one) => one.type === 'utility.MessageFeature' && one.name === 'ibc' && one.enabled && one.height !== 0n,
  );
  const blocker = enablesIbc ? findIbcObstacle(rules) : null;
  if (blocker !== null) throw new CodedError('FEATURE_INVALID', `${blocker}. Only a new genesis file can change that.`);
}

/**
 * After a parameter change or an upgrade, drops the pending transactions that the new rules refuse. They would
 * otherwise be tried for every proposal until they expire, and outdated evidence would keep out its replacement.
 */
export function dropOutdated(
  mempool: Mempool,
  rules: LedgerRules,
  height: bigint,
  entries = mempool.page(0, mempool.size),
): Dropped {
  const batch = mempool.store.toBatch(entries);
  const transferRules = new TransferRules(rules, height);
  const isOutdated = (_: unknown, index: number): boolean => {
    try {
      if (!transferRules.allows(batch, index)) checkStatelessRules(batch.decode(index), rules, height);
      return false;
    } catch (error) {
      if (error instanceof CodedError) return true;
      throw error;
    }
  };
  return mempool.drop(entries.filter(isOutdated));
}
