import { p2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import { countItems } from '#chain/encoding/byte-list.ts';
import { RESULT_DUPLICATE, RESULT_OK } from '#chain/transactions/submission-codes.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { BatchAdmitter } from './batch-admitter.ts';
import { isAlwaysInvalid } from './core/ledger/result-codes.ts';
import { DEFER_MS, type Gossip, type TakenGossip } from './core/mempool/gossip-queue.ts';
import type { UtilityMetrics } from './metrics.ts';
import type { PendingTransactions, UtilityContext } from './pending-transactions.ts';

/** A proposer admits gossip in steps of this many, which bounds the delay from invalid signatures. */
const PROPOSAL_STEP = 2_000;
/** A few refusals are normal, because nodes see balances at different heights. This many cost about 5 ms. */
const TOLERATED_REFUSALS = 256;
/** With worker threads, this many deferred transfers are admitted at once. Fewer delay a block by about 2 ms. */
const EARLY_TRANSFERS = 128;

/** Queues the transactions of other nodes, admits them, and forwards or reports them. */
export class GossipIntake {
  readonly #context: UtilityContext;
  readonly #pending: PendingTransactions;
  readonly #admitter: BatchAdmitter;
  readonly #metrics: UtilityMetrics;
  readonly #onDue: () => void;
  #cancelCheck: (() => void) | null = null;
  /** The admission of deferred transfers that is in progress. */
  #admitting: Promise<unknown> | null = null;

  /** @param onDue is called when `hasDue` or `canAdmitEarly` may have become true */
  constructor(
    context: UtilityContext,
    pending: PendingTransactions,
    admitter: BatchAdmitter,
    metrics: UtilityMetrics,
    onDue: () => void,
  ) {
    this.#context = context;
    this.#pending = pending;
    this.#admitter = admitter;
    this.#metrics = metrics;
    this.#onDue = onDue;
  }

  get hasDue(): boolean {
    return this.#pending.gossip.hasDue(this.#context.clock.monotonicMs());
  }

  /** Deferring saves CPU time, but leaves the work to the block. Spare cores do it beforehand. */
  get canAdmitEarly(): boolean {
    const { gossip } = this.#pending;
    return this.#admitter.hasPool && !gossip.isEmpty && gossip.deferred >= EARLY_TRANSFERS;
  }

  receive(gossip: Gossip): void {
    this.#metrics.gossipIn.inc(countItems(gossip.transactions));
    const isGrowthFree = !this.#pending.rules.space?.isScarce;
    const dropped = this.#pending.gossip.add(gossip, this.#context.clock.monotonicMs(), isGrowthFree);
    if (dropped > 0) this.#metrics.gossipDropped.inc({ reason: 'in_full' }, dropped);
    this.#pending.announce();
    this.#check();
  }

  async admitDue(limit: number): Promise<void> {
    const { gossip } = this.#pending;
    const { deferred } = gossip;
    const nowMs = this.#context.clock.monotonicMs();
    const taken = gossip.takeDue(limit, nowMs);
    const wereAllDeferred = deferred - gossip.deferred === countItems(taken.transactions);
    const isTrusted = taken.sources.every(({ peerId }) => !gossip.isSuspect(peerId, nowMs));
    await (wereAllDeferred && isTrusted ? this.#admitDeferred(taken) : this.#admit(taken));
  }

  /** Admits a step of deferred gossip before it is due. */
  async admitEarly(): Promise<void> {
    await this.#admitDeferred(this.#pending.gossip.takeDeferred(PROPOSAL_STEP, this.#context.clock.monotonicMs()));
  }

  /** Admits deferred gossip until the mempool can fill a proposal of this weight. */
  async admitForProposal(transactions: number): Promise<void> {
    const { mempool, gossip, journal } = this.#pending;
    // Those transfers have left the queue, and are not in the mempool yet.
    if (this.#admitting !== null && mempool.proposableWeight(transactions) < transactions) await this.#admitting;
    // Twice as many may be read, because some are refused.
    for (let left = 2 * transactions; left > 0 && !journal.hasDue;) {
      const wanted = transactions - mempool.proposableWeight(transactions);
      const taken = gossip.takeDeferred(Math.min(wanted, PROPOSAL_STEP), this.#context.clock.monotonicMs());
      const codes = await this.#admit(taken);
      if (codes === null || codes.some(isAlwaysInvalid)) return;
      for (const peerId of findWasteful(taken, codes)) this.#blame(peerId, true);
      left -= codes.length;
    }
  }

  stop(): void {
    this.#cancelCheck?.();
  }

  /** A proposal with room waits for these transfers, because it would otherwise have taken them itself. */
  async #admitDeferred(taken: TakenGossip): Promise<void> {
    this.#admitting = this.#admit(taken);
    await this.#admitting;
    this.#admitting = null;
  }

  /** One timer serves all deferred batches, so that they are admitted together. */
  #check(): void {
    this.#onDue();
    if (this.#pending.gossip.isEmpty) return;
    this.#cancelCheck ??= this.#context.clock.after(DEFER_MS / 4, () => {
      this.#cancelCheck = null;
      this.#check();
    });
  }

  /** Returns the result codes. Null if there was nothing to admit, or admission failed. */
  async #admit({ transactions, sources }: TakenGossip): Promise<Uint16Array | null> {
    if (transactions.length === 0) return null;
    try {
      const admission = await this.#admitter.admit(transactions, 'gossip');
      let first = 0;
      for (const { peerId, isForwarded, count } of sources) {
        if (!isForwarded) this.#admitter.gossipAccepted(admission, first, first + count);
        if (admission.codes.subarray(first, first + count).some(isAlwaysInvalid)) this.#blame(peerId, isForwarded);
        first += count;
      }
      return admission.codes;
    } catch (error) {
      const count = countItems(transactions);
      this.#metrics.gossipDropped.inc({ reason: 'in_failed' }, count);
      this.#context.log.warn(
        { error: toErrorRecord(error), transactions: count },
        'failed to validate gossiped transactions',
      );
      this.#pending.announce();
      return null;
    }
  }

  #blame(peerId: string, isValidator: boolean): void {
    if (isValidator) this.#pending.gossip.suspect(peerId, this.#context.clock.monotonicMs());
    else this.#context.peer(p2pProtocol).tell('worthless', { peerId });
  }
}

/** Peers whose transactions were mostly refused. Such transfers are free to send, but not to verify. */
function findWasteful({ sources }: TakenGossip, codes: Uint16Array): string[] {
  const peers = new Map<string, { sent: number; refused: number }>();
  let first = 0;
  for (const { peerId, count } of sources) {
    const { sent, refused } = peers.get(peerId) ?? { sent: 0, refused: 0 };
    const own = codes.subarray(first, first + count).filter((code) => code !== RESULT_OK && code !== RESULT_DUPLICATE);
    peers.set(peerId, { sent: sent + count, refused: refused + own.length });
    first += count;
  }
  const wasteful = [...peers].filter(([, { sent, refused }]) => refused > Math.max(TOLERATED_REFUSALS, sent / 2));
  return wasteful.map(([peerId]) => peerId);
}
