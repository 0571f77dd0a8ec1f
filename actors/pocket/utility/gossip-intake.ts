import { toErrorRecord } from '../../../runtime/errors.ts';
import { countItems } from '../chain/encoding/byte-list.ts';
import { p2pProtocol } from '../p2p/protocol.ts';
import type { BatchAdmitter } from './batch-admitter.ts';
import { DEFER_MS, type Gossip, type TakenGossip } from './core/mempool/gossip-queue.ts';
import { isAlwaysInvalid } from './core/result-codes.ts';
import type { MempoolSync, UtilityContext } from './mempool-sync.ts';
import type { UtilityMetrics } from './metrics.ts';

/** A proposer admits gossip in steps of this many. It bounds what one validator's invalid signatures can delay a proposal. */
const PROPOSAL_STEP = 2_000;

/** Queues the transactions of other nodes, admits them, and forwards or reports them. */
export class GossipIntake {
  readonly #context: UtilityContext;
  readonly #keeper: MempoolSync;
  readonly #admitter: BatchAdmitter;
  readonly #metrics: UtilityMetrics;
  readonly #onDue: () => void;
  #cancelCheck: (() => void) | null = null;

  /** @param onDue is called when `hasDue` may have become true */
  constructor(
    context: UtilityContext,
    keeper: MempoolSync,
    admitter: BatchAdmitter,
    metrics: UtilityMetrics,
    onDue: () => void,
  ) {
    this.#context = context;
    this.#keeper = keeper;
    this.#admitter = admitter;
    this.#metrics = metrics;
    this.#onDue = onDue;
  }

  get hasDue(): boolean {
    return this.#keeper.gossip.hasDue(this.#context.clock.monotonicMs());
  }

  receive(gossip: Gossip): void {
    this.#metrics.gossipIn.inc(countItems(gossip.transactions));
    const dropped = this.#keeper.gossip.add(gossip, this.#context.clock.monotonicMs());
    if (dropped > 0) this.#metrics.gossipDropped.inc({ reason: 'in_full' }, dropped);
    this.#keeper.announce();
    this.#check();
  }

  async admitDue(limit: number): Promise<void> {
    await this.#admit(this.#keeper.gossip.takeDue(limit, this.#context.clock.monotonicMs()));
  }

  /** Admits deferred gossip until the mempool can fill a proposal of this many transactions. */
  async admitForProposal(transactions: number): Promise<void> {
    const { mempool, gossip, journal } = this.#keeper;
    // Twice as many may be read, because some are refused.
    for (let left = 2 * transactions; left > 0 && !journal.hasDue; ) {
      const wanted = transactions - mempool.countProposable(transactions);
      const taken = gossip.takeDeferred(Math.min(wanted, PROPOSAL_STEP), this.#context.clock.monotonicMs());
      if (taken.transactions.length === 0 || !(await this.#admit(taken))) return;
      left -= countItems(taken.transactions);
    }
  }

  stop(): void {
    this.#cancelCheck?.();
  }

  /** One timer serves all deferred batches, so that they are admitted together. */
  #check(): void {
    this.#onDue();
    if (this.#keeper.gossip.isEmpty) return;
    this.#cancelCheck ??= this.#context.clock.after(DEFER_MS / 4, () => {
      this.#cancelCheck = null;
      this.#check();
    });
  }

  /** Returns false if admission failed, or a peer sent a transaction that no honest node accepts. */
  async #admit({ transactions, sources }: TakenGossip): Promise<boolean> {
    if (transactions.length === 0) return true;
    try {
      const admission = await this.#admitter.admit(transactions, 'gossip');
      let first = 0;
      for (const { peerId, isForwarded, count } of sources) {
        if (!isForwarded) this.#admitter.gossipAccepted(admission, first, first + count);
        if (admission.codes.subarray(first, first + count).some(isAlwaysInvalid)) this.#blame(peerId, isForwarded);
        first += count;
      }
      return !admission.codes.some(isAlwaysInvalid);
    } catch (error) {
      const count = countItems(transactions);
      this.#metrics.gossipDropped.inc({ reason: 'in_failed' }, count);
      this.#context.log.warn(
        { error: toErrorRecord(error), transactions: count },
        'failed to validate gossiped transactions',
      );
      this.#keeper.announce();
      return false;
    }
  }

  #blame(peerId: string, isValidator: boolean): void {
    if (isValidator) this.#keeper.gossip.suspect(peerId, this.#context.clock.monotonicMs());
    else this.#context.peer(p2pProtocol).tell('worthless', { peerId });
  }
}
