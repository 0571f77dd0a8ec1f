import type { Context } from '../../../runtime/actor/actor.ts';
import { toErrorRecord } from '../../../runtime/errors.ts';
import type { MessageOf } from '../../../runtime/messaging/protocol.ts';
import { LruMap } from '../../../wasm/lru.ts';
import { addressHex } from '../chain/encoding/address.ts';
import { hexHashes, joinHashes } from '../chain/encoding/hash-list.ts';
import { toHex } from '../chain/encoding/hex.ts';
import type { Params } from '../chain/governance/protocol-state.ts';
import { unpackBalances } from '../chain/state/balance-list.ts';
import { persistenceProtocol } from '../persistence/protocol.ts';
import type { UtilityStart } from './config.ts';
import { dropOutdated } from './core/admission.ts';
import type { BlockLimits } from './core/block-space.ts';
import { type Dropped, Mempool } from './core/mempool.ts';
import { type PreparedTransaction, payersOf } from './core/prepared-transaction.ts';
import { RecentBlocks } from './core/recent-blocks.ts';
import { feeOf, type LedgerRules, rulesAt } from './core/rules.ts';
import { type FilledSlots, hasSlot, isSuperseded, slotsFilledBy } from './core/slots.ts';
import { MempoolJournal } from './journal/journal.ts';
import type { UtilityMetrics } from './metrics.ts';
import type { UtilityProtocol } from './protocol.ts';
import { readTip } from './read-tip.ts';

export type UtilityContext = Context<UtilityProtocol, UtilityStart>;
type Committed = MessageOf<(typeof persistenceProtocol)['emit']['committed']>;

/** Transactions checked per read from persistence. */
const RECONCILE_PAGE = 1_000;
/** Staged blocks whose slots are remembered until they are committed. Committing a forgotten one costs a reconciliation. */
const REMEMBERED_BLOCKS = 64;
/** Finds one transaction that is worth an early block. Claims, reports and proofs are not: their windows are counted in blocks. */
const ONE_URGENT: BlockLimits = {
  bytes: Number.POSITIVE_INFINITY,
  overheadBytes: 0,
  transactions: 1,
  claims: 0,
  proofs: 0,
  reports: 0,
};

/** Keeps the mempool in step with the chain. */
export class MempoolSync {
  readonly mempool: Mempool;
  readonly journal: MempoolJournal;
  readonly recent = new RecentBlocks();
  readonly #context: UtilityContext;
  readonly #genesisRules: LedgerRules;
  readonly #metrics: UtilityMetrics;
  /** By hex block hash. */
  readonly #stagedSlots = new LruMap<string, FilledSlots>(REMEMBERED_BLOCKS);
  #height = 0n;
  /** The parameters in the state of `#height`. */
  #params: Params;
  #rules: LedgerRules;
  #announcedEmpty = true;

  constructor(context: UtilityContext, rules: LedgerRules, metrics: UtilityMetrics) {
    this.#context = context;
    this.#genesisRules = rules;
    this.#params = context.config.genesis.params;
    this.#rules = rulesAt(rules, this.#params, 1n);
    this.#metrics = metrics;
    this.mempool = new Mempool(context.config.utility);
    this.journal = new MempoolJournal(context, this.mempool);
  }

  /** The first height that can include a newly admitted transaction. */
  get nextHeight(): bigint {
    return this.#height + 1n;
  }

  /** The rules of `nextHeight`. */
  get rules(): LedgerRules {
    return this.#rules;
  }

  /** Records the slots that a block will fill if it is committed. */
  staged(blockHash: Uint8Array, transactions: readonly PreparedTransaction[]): void {
    this.#stagedSlots.set(toHex(blockHash), slotsFilledBy(transactions));
  }

  /** Applies a committed block to the mempool. Returns true if the event was not enough and the mempool must be reconciled. */
  committed(event: Committed): boolean {
    if (event.height <= this.#height) return false;
    const missed = event.height > this.#height + 1n;
    const replayKeys = hexHashes(event.replayKeys);
    const accounts = unpackBalances(event.balances);
    this.recent.add(event.height, replayKeys, accounts);
    for (const key of replayKeys) this.mempool.removeCommitted(key);
    const filled = this.#stagedSlots.get(toHex(event.blockHash));
    if (filled !== undefined) this.#left('superseded', this.mempool.dropFilled(filled));
    this.#moveTo(event.height, event.params === null ? this.#params : new Map(event.params));
    for (const { address, amount } of accounts) this.#dropUnpayable(addressHex(address), amount);
    this.#left('unfunded', this.mempool.dropUnfunded());
    this.announce();
    return missed || (filled === undefined && this.mempool.hasSlotted);
  }

  /** Checks the whole mempool against the tip. Used when events may have been lost. */
  async reconcile(): Promise<void> {
    const { height, params } = await this.#context.peer(persistenceProtocol).ask('params', { at: null });
    if (height >= this.#height) this.#moveTo(height, new Map(params));
    await this.#check(this.mempool.page(0, this.mempool.size));
  }

  /** Drops, in the background, the claims, proofs and evidence among these that the tip has superseded. */
  recheck(transactions: readonly PreparedTransaction[]): void {
    const suspects = transactions.filter(hasSlot);
    if (suspects.length === 0) return;
    this.#check(suspects).catch((error: unknown) => {
      this.#context.log.warn({ error: toErrorRecord(error), count: suspects.length }, 'mempool recheck failed');
    });
  }

  async #check(transactions: readonly PreparedTransaction[]): Promise<void> {
    for (let at = 0; at < transactions.length; at += RECONCILE_PAGE) {
      const page = transactions.slice(at, at + RECONCILE_PAGE);
      const tip = await readTip(this.#context.peer(persistenceProtocol), page, this.#rules, this.nextHeight);
      for (const key of tip.replayed) this.mempool.removeCommitted(key);
      const superseded = page.filter((one) => isSuperseded(one, tip)).map(({ hashHex }) => hashHex);
      this.#left('superseded', this.mempool.drop(superseded));
      for (const sender of payersOf(page).keys()) {
        const balance = this.recent.balanceSince(tip.height, sender) ?? tip.accounts.get(sender) ?? 0n;
        this.#dropUnpayable(sender, balance);
      }
    }
    this.announce();
  }

  /**
   * Tells consensus when the mempool becomes empty or non-empty, or unconditionally with `always`. Unfunded transactions
   * do not count.
   */
  announce(always = false): void {
    const { size, bytes } = this.mempool;
    this.#metrics.transactions.set(size);
    this.#metrics.bytes.set(bytes);
    const isEmpty = this.mempool.candidates(ONE_URGENT).length === 0;
    if (!always && this.#announcedEmpty === isEmpty) return;
    this.#announcedEmpty = isEmpty;
    this.#context.emit('mempool', isEmpty ? { transactions: 0, bytes: 0 } : { transactions: size, bytes });
  }

  #moveTo(height: bigint, params: Params): void {
    const isChanged = params !== this.#params;
    this.#height = height;
    this.journal.moveTo(height);
    this.#params = params;
    this.#rules = rulesAt(this.#genesisRules, params, height + 1n);
    this.#left('expired', this.mempool.expire(height + 1n));
    if (isChanged) this.#left('outdated', dropOutdated(this.mempool, this.#rules, height + 1n));
  }

  #dropUnpayable(sender: string, balance: bigint): void {
    this.#left(
      'unpayable',
      this.mempool.dropUnpayable(sender, balance, (one) => feeOf(this.#rules, one.transaction.message)),
    );
  }

  #left(reason: string, dropped: readonly Dropped[]): void {
    if (dropped.length === 0) return;
    this.#metrics.dropped.inc({ reason }, dropped.length);
    this.#context.log.info({ reason, transactions: dropped.length }, 'dropped transactions from the mempool');
    this.journal.forget(joinHashes(dropped.filter(({ journaled }) => journaled).map(({ hash }) => hash)));
  }
}
