import { persistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import type { HashList } from '#chain/encoding/hash-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { AMOUNT_BYTES, BALANCE_BYTES } from '#chain/state/balance-list.ts';
import { PARTIES_BYTES } from '#chain/transactions/receipts.ts';
import { STEP_WEIGHT } from '#chain/transactions/weight.ts';
import type { Context } from '#runtime/actor/actor.ts';
import { sleep } from '#runtime/clock.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import type { MessageOf } from '#runtime/messaging/protocol.ts';
import { ABSENT } from '#wasm/key-table.ts';
import { LruMap } from '#wasm/lru.ts';
import { viewOf } from '#wasm/slices.ts';
import type { UtilityStart } from './config.ts';
import { RecentTransfers } from './core/ledger/batch/recent-transfers.ts';
import type { TransactionBatch } from './core/ledger/batch/transaction-batch.ts';
import { canChangePowers } from './core/ledger/forecast/power-changes.ts';
import { accountPrice } from './core/ledger/max-fee.ts';
import { weightOf } from './core/ledger/prepared-transaction.ts';
import { feeOf, type LedgerRules, rulesAt, transferFee } from './core/ledger/rules.ts';
import { type FilledSlots, hasSlot, isSuperseded, slotsFilledBy } from './core/ledger/slots.ts';
import { dropOutdated, type TipView } from './core/mempool/admission.ts';
import type { Entry } from './core/mempool/entry-store.ts';
import { GossipQueue } from './core/mempool/gossip-queue.ts';
import { type Dropped, Mempool } from './core/mempool/mempool.ts';
import type { BlockLoad } from './core/mempool/offer-schedule.ts';
import { BatchPricing } from './core/mempool/pricing.ts';
import { type BatchPart, readForAdmission } from './core/reads/views.ts';
import { DeliveryMonitor } from './delivery-monitor.ts';
import { Forecaster } from './forecaster.ts';
import { MempoolJournal } from './journal/journal.ts';
import type { UtilityMetrics } from './metrics.ts';
import type { DropReason, UtilityProtocol } from './protocol.ts';
import { loadParams, loadState, nullIfTipMoved } from './state-loader.ts';

export type UtilityContext = Context<UtilityProtocol, UtilityStart>;
export type Committed = MessageOf<(typeof persistenceProtocol)['emit']['committed']>;

/** A read is repeated if a block is committed before its result is used. That is rare, even while the node syncs. */
const MAX_READS = 8;
/** A block's event follows within a few turns of the event loop, unless a restart of persistence has lost it. */
const EVENT_WAIT_MS = 100;
/** Staged blocks whose slots are remembered until they commit. A forgotten one costs a reconciliation. */
const REMEMBERED_BLOCKS = 64;

/**
 * Owns the transactions that wait for a block (the mempool, its journal and the gossip queue), and keeps them in
 * step with the chain.
 */
export class PendingTransactions {
  readonly mempool: Mempool;
  /** It also has transfers that are not pending, such as deferred gossip. */
  readonly recent = new RecentTransfers();
  readonly journal: MempoolJournal;
  readonly gossip: GossipQueue;
  readonly delivery: DeliveryMonitor;
  readonly #context: UtilityContext;
  readonly #genesisRules: LedgerRules;
  readonly #metrics: UtilityMetrics;
  readonly #forecaster: Forecaster;
  /** By hex block hash. */
  readonly #staged = new LruMap<string, { slots: FilledSlots; isFull: boolean }>(REMEMBERED_BLOCKS);
  #isCatchingUp = false;
  #height = 0n;
  /** The parameters in the state of `#height`. */
  #params: Params;
  #rules: LedgerRules;
  /** The height at which the mempool was last announced with transactions. Null if it was announced as empty. */
  #announcedHeight: bigint | null = null;
  /** The replay keys that the current pass of `repricePage` has yet to visit. */
  #unpriced: HashList = new Uint8Array();
  /** True if a price or a rule has changed since that pass began. */
  #needsPricePass = false;

  constructor(context: UtilityContext, rules: LedgerRules, metrics: UtilityMetrics) {
    this.#context = context;
    this.#genesisRules = rules;
    this.#params = context.config.genesis.params;
    this.#rules = rulesAt(rules, this.#params, 1n);
    this.#metrics = metrics;
    this.#forecaster = new Forecaster(context.peer(persistenceProtocol));
    this.mempool = new Mempool(context.config.utility, rules.networkId);
    this.mempool.governance.setOwners(this.#rules.params);
    this.gossip = new GossipQueue(rules.networkId, this.recent);
    this.journal = new MempoolJournal(context, this.mempool);
    const { clock, log } = context;
    const { emptyBlockInterval_ms: emptyBlockIntervalMs } = context.config.genesis;
    this.delivery = new DeliveryMonitor({ clock, log, metrics, mempool: this.mempool, emptyBlockIntervalMs });
  }

  /** While this is true, peers may long since have committed the pending transactions, or seen them expire. */
  get isCatchingUp(): boolean {
    return this.#isCatchingUp;
  }

  /** The first height that can include a newly admitted transaction. */
  get nextHeight(): bigint {
    return this.#height + 1n;
  }

  /** The rules of `nextHeight`. */
  get rules(): LedgerRules {
    return this.#rules;
  }

  /** Records a staged block's slots, and whether it is full. @param maxTransactions this node's own limit */
  staged(blockHash: Uint8Array, batch: TransactionBatch, maxTransactions: number): void {
    // The proposer's own limit is unknown, so half counts as full.
    const isFull =
      2 * batch.weight() >= maxTransactions || 2 * batch.transactions.bytes.length >= this.#rules.maxBlockBytes;
    this.#staged.set(toHex(blockHash), { slots: slotsFilledBy(batch.decodeOthers()), isFull });
  }

  /** Applies a committed block to the mempool. True if the mempool must also be reconciled. */
  committed(event: Committed): boolean {
    if (event.height <= this.#height) return false;
    const missed = event.height > this.#height + 1n;
    const { replayKeys, balances } = event;
    const before = this.#rules;
    for (let index = 0; index < replayKeys.length / HASH_BYTES; index++)
      this.mempool.removeCommitted(replayKeys, index);
    this.gossip.committed(event.hashes);
    const staged = this.#staged.get(toHex(event.blockHash));
    if (staged !== undefined) this.#left('superseded', this.mempool.dropFilled(staged.slots));
    this.#isCatchingUp = event.isCatchingUp;
    this.#countBlock(replayKeys.length === 0 ? 'empty' : staged?.isFull ? 'full' : 'has_room');
    this.#moveTo(event.height, event.params === null ? this.#params : new Map(event.params), event.stateBytes);
    const amounts = viewOf(balances);
    for (let at = 0; at < balances.length; at += BALANCE_BYTES)
      this.mempool.setBalance(balances, at, amounts, at + ADDRESS_BYTES);
    this.#dropUnpayable();
    this.#left('unfunded', this.mempool.dropUnfunded());
    // A vote that was in the future when it was admitted may have turned out to be true.
    this.recheck(this.mempool.falseVotesUpTo(event.height));
    this.announce();
    const hasNewRules = event.params !== null || before.allowV1Transactions !== this.#rules.allowV1Transactions;
    this.#needsPricePass ||= hasNewRules || hasPriceChanged(before, this.#rules);
    return missed || (staged === undefined && this.mempool.hasSlotted);
  }

  /** Checks the whole mempool against the tip. Used when events may have been lost. */
  async reconcile(): Promise<void> {
    const { height, params, stateBytes } = await loadParams(this.#context.peer(persistenceProtocol), null);
    if (height >= this.#height) this.#moveTo(height, params, stateBytes);
    this.#isCatchingUp = (await this.#context.peer(persistenceProtocol).ask('catchUp', {})).isCatchingUp;
    await this.#check(this.#allReplayKeys());
  }

  get hasStalePrices(): boolean {
    return this.#needsPricePass || this.#unpriced.length > 0;
  }

  /**
   * Brings a part of the mempool up to the current prices and rules. Anyone can move the price of growth for a fee,
   * so admission does not wait for a whole pass. A stale cost charges nobody, because the proposer checks it again.
   */
  async repricePage(): Promise<void> {
    if (this.#unpriced.length === 0) {
      this.#unpriced = this.#allReplayKeys();
      this.#needsPricePass = false;
    }
    this.#unpriced = await this.#checkPage(this.#unpriced);
    if (this.#unpriced.length === 0) this.#finishCheck();
  }

  #allReplayKeys(): HashList {
    return this.mempool.store.replayKeysOf(this.mempool.page(0, this.mempool.size));
  }

  /** Drops, in the background, superseded claims, proofs and evidence, and gossip that would now take the quorum. */
  recheck(entries: readonly Entry[]): void {
    const { store } = this.mempool;
    const suspects = entries.filter((entry) => {
      const other = store.other(entry);
      if (other === null) return false;
      return hasSlot(other) || (!this.mempool.isJournaled(entry) && canChangePowers(other.transaction.message));
    });
    if (suspects.length === 0) return;
    this.#check(store.replayKeysOf(suspects)).catch((error: unknown) => {
      this.#context.log.warn({ error: toErrorRecord(error), count: suspects.length }, 'mempool recheck failed');
    });
  }

  /**
   * Reads the tip for a batch and uses it. The tip is at least as new as the last block that the mempool has seen, so
   * nothing is admitted that this block would have removed.
   * @throws INTAKE_FULL, or an error from persistence
   */
  async withTip(
    batch: TransactionBatch,
    part: BatchPart,
    steps: { prepare?(tip: TipView): Promise<void>; use(tip: TipView): void },
  ): Promise<void> {
    const persistence = this.#context.peer(persistenceProtocol);
    // A forecast that is a block old will do, because the proposer checks again.
    let forecasts: TipView['forecasts'] | null = null;
    for (let reads = 0; reads < MAX_READS; reads++) {
      const reading = readForAdmission(batch, part, this.#rules, this.nextHeight);
      const tip = await loadState(persistence, null, reading).catch(nullIfTipMoved);
      if (tip === null) continue;
      forecasts ??= await this.#forecaster.forecast(batch, part.others, tip, this.#rules).catch(nullIfTipMoved);
      if (forecasts === null) continue;
      await steps.prepare?.(tip);
      if (tip.height >= this.#height) return steps.use({ ...tip, forecasts });
    }
    throw new CodedError('INTAKE_FULL', 'The node is catching up with the chain. Retry in a few seconds.');
  }

  /**
   * Waits until the mempool has seen this block. A read's response can overtake the block's event, and its transactions
   * would then count twice: in the balance, and as pending.
   */
  async awaitBlock(height: bigint): Promise<void> {
    const { clock } = this.#context;
    const endMs = clock.monotonicMs() + EVENT_WAIT_MS;
    while (this.#height < height && clock.monotonicMs() < endMs) await sleep(clock, 1);
  }

  async #check(replayKeys: HashList): Promise<void> {
    for (let left = replayKeys; left.length > 0;) left = await this.#checkPage(left);
    this.#finishCheck();
  }

  /** Checks the first of these transactions, up to STEP_WEIGHT. Returns the replay keys of the others. */
  async #checkPage(replayKeys: HashList): Promise<HashList> {
    const { store } = this.mempool;
    const found: number[] = [];
    let end = 0;
    for (let weight = 0; weight < STEP_WEIGHT && end * HASH_BYTES < replayKeys.length; end++) {
      const entry = store.find(replayKeys, end);
      if (entry === ABSENT) continue;
      found.push(end);
      weight += weightOf(store.other(entry));
    }
    const entries = (): Entry[] => found.map((index) => store.find(replayKeys, index)).filter((one) => one !== ABSENT);
    this.#left('outdated', dropOutdated(this.mempool, this.#rules, this.nextHeight, entries()));
    const batch = store.toBatch(entries());
    if (batch.count > 0)
      await this.withTip(batch, { others: batch.others }, { use: (tip) => this.#compare(batch, tip) });
    else if (found.length > 0) await sleep(this.#context.clock, 0);
    return replayKeys.subarray(end * HASH_BYTES);
  }

  /** Both steps can scan the whole mempool, so they do not follow each page. */
  #finishCheck(): void {
    this.#dropUnpayable();
    this.announce();
  }

  #compare(batch: TransactionBatch, tip: TipView): void {
    const { mempool } = this;
    for (const index of tip.replayed) mempool.removeCommitted(batch.replayKeys, index);
    const superseded = batch.others.filter((index) => isSuperseded(batch.decode(index), tip, this.#rules.version));
    this.#drop('superseded', batch, superseded);
    const amounts = viewOf(tip.balances);
    const aboveMaxFee: number[] = [];
    const pricing = new BatchPricing(batch, this.#rules, tip);
    for (let index = 0; index < batch.count; index++) {
      const entry = mempool.store.find(batch.replayKeys, index);
      if (entry !== ABSENT) mempool.setCost(entry, pricing.cost(index));
      mempool.setBalance(batch.parties, index * PARTIES_BYTES, amounts, index * AMOUNT_BYTES);
      if (pricing.maxFeeError(index) !== null) aboveMaxFee.push(index);
    }
    this.#drop('max_fee', batch, aboveMaxFee);
    // Every proposal would execute these for nothing. The node that has journaled one keeps it, and offers it again.
    const isJournaled = (index: number): boolean => mempool.isJournaled(mempool.store.findExactly(batch, index));
    const unsafe = batch.others.filter((index) => tip.forecasts?.get(index)?.quorumError && !isJournaled(index));
    this.#drop('outdated', batch, unsafe);
  }

  #drop(reason: DropReason, batch: TransactionBatch, indexes: readonly number[]): void {
    const entries = indexes.map((index) => this.mempool.store.findExactly(batch, index));
    this.#left(reason, this.mempool.drop(entries.filter((entry) => entry !== ABSENT)));
  }

  /**
   * Tells consensus when the mempool becomes empty or non-empty, or stays non-empty after a block, or unconditionally
   * with `always`. Unfunded transactions do not count. Deferred gossip does, because a proposal would take it.
   */
  announce(always = false): void {
    const { size, bytes } = this.mempool;
    this.#metrics.transactions.set(size);
    this.#metrics.bytes.set(bytes);
    this.#metrics.weight.set(this.mempool.weight);
    const { deferred } = this.gossip;
    this.#metrics.gossipDeferred.set(deferred);
    const isEmpty = deferred === 0 && !this.mempool.hasUrgent;
    const height = isEmpty ? null : this.#height;
    if (!always && this.#announcedHeight === height) return;
    this.#announcedHeight = height;
    const load = isEmpty ? { transactions: 0, bytes: 0 } : { transactions: size + deferred, bytes };
    this.#context.emit('mempool', { ...load, height: this.#height });
  }

  #countBlock(load: BlockLoad): void {
    this.mempool.offers.onBlock(load, !this.isCatchingUp);
    this.recent.onBlock();
    this.delivery.onBlock();
  }

  #moveTo(height: bigint, params: Params, stateBytes: number): void {
    const rules = rulesAt(this.#genesisRules, params, height + 1n, stateBytes, this.#rules);
    this.#height = height;
    this.journal.moveTo(height);
    this.#params = params;
    if (rules.params !== this.#rules.params) this.mempool.governance.setOwners(rules.params);
    this.#rules = rules;
    this.#left('expired', this.mempool.expire(height + 1n));
  }

  #dropUnpayable(): void {
    const rules = this.#rules;
    const dropped = this.mempool.dropUnpayable((other) => (other === null ? transferFee(rules) : feeOf(rules, other)));
    this.#left('unpayable', dropped);
  }

  #left(reason: DropReason, { count, journaled }: Dropped): void {
    if (count === 0) return;
    this.#metrics.dropped.inc({ reason }, count);
    this.#context.log.info({ reason, transactions: count }, 'dropped transactions from the mempool');
    this.journal.forget(journaled);
    this.delivery.onDropped(reason, journaled);
  }
}

/** True if a pending transaction may now have another cost. */
function hasPriceChanged(before: LedgerRules, after: LedgerRules): boolean {
  if (accountPrice(after) !== accountPrice(before)) return true;
  return after.fees !== before.fees && [...after.fees].some(([name, fee]) => fee !== before.fees.get(name));
}
