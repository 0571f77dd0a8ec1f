import { CodedError } from '#runtime/errors.ts';
import { recordMs } from '../record/histogram.ts';
import type { Counts, Kind, Run, Step } from '../record/run.ts';
import { BlockFollower } from './block-follower.ts';
import { findFailure, readMempool, readTip } from './node-checks.ts';
import type { Hooks, Plan, StepPlan } from './plan.ts';
import { Reader } from './reader.ts';
import { RATE_PER_THREAD, Signer } from './signer.ts';
import { countTransactions, LoadStep } from './step.ts';
import { MAX_BATCH, Submitter } from './submitter.ts';
import { Timeline } from './timeline.ts';
import { LAG_LIMIT_MS, type Tracked, Tracker } from './tracker.ts';

/** The time between sends. A bulk request has the transactions that became due in it. */
const TICK_MS = { bulk: 20, wallets: 10 };
/** In a closed loop, so many wallets start in one tick. More could overflow a listen queue when they reconnect. */
const WALLETS_PER_TICK = 250;
/** This sets the precision of latencies in bulk. With many nodes, each is polled less often. */
const POLL_MS = 50;
const MAX_POLLS_PER_SECOND = 200;
/** A request that the generator could not sign for so long is not sent. */
const MAX_LAG_MS = 5_000;
/** The time between two lookups of the latest committed transaction of each kind. */
const CHECK_MS = 2_000;
const SETTLE_MS = 60_000;

export type LoadResults = Pick<Run, 'started_at' | 'interval_s' | 'intervals'> & { readonly steps: Step[] };

/**
 * The load generator. At a fixed rate it is an open loop: a request is due at its time whatever the nodes do, and its
 * latency counts from that time until the node that received it has durably committed it.
 */
export class Load {
  /** The latest committed height of any node. */
  height: number;
  readonly #plan: Plan;
  readonly #hooks: Hooks;
  readonly #timeline: Timeline;
  readonly #tracker: Tracker;
  readonly #signer: Signer;
  readonly #submitter: Submitter;
  readonly #reader: Reader;
  readonly #followers: BlockFollower[];
  readonly #timers: NodeJS.Timeout[];
  readonly #steps: LoadStep[] = [];
  /** Each returns true when it has ended its wait. */
  readonly #waits = new Set<() => boolean>();
  readonly #unchecked = new Map<Kind, Tracked>();
  /** The first step that may have requests left. */
  #current = 0;
  /** The requests of all steps that were offered, and those of them that are being signed. */
  #taken = 0;
  #signing = 0;
  /** The `performance.now()` of the start. */
  #originMs = Infinity;
  #startedAtMs = 0;
  #lastBlockMs = 0;
  #isContinuing = false;
  #isHalted = false;
  #isClosed = false;
  #checking = Promise.resolve();
  #failure: unknown;

  /** @throws NODE_UNREACHABLE */
  static async open(plan: Plan, hooks: Hooks = {}): Promise<Load> {
    return new Load(plan, hooks, await readTip(plan.urls));
  }

  private constructor(plan: Plan, hooks: Hooks, height: number) {
    const { urls, send = 'bulk' } = plan;
    const now = (): number => this.#now();
    this.height = height;
    this.#plan = plan;
    this.#hooks = hooks;
    this.#timeline = new Timeline(plan.intervalSeconds ?? 1);
    this.#tracker = new Tracker(this.#timeline, {
      onAccepted: ({ hash }) => hooks.onAccepted?.(hash),
      onCommit: (one, latencyMs) => {
        if (hooks.source === undefined) this.#unchecked.set(one.kind, one);
        hooks.onCommit?.(latencyMs);
      },
    });
    this.#signer = new Signer(plan, hooks.source);
    const onFailure = (one: Tracked, error: string): void => this.#onFailure(one, error);
    this.#submitter = new Submitter(plan, { ...hooks, tracker: this.#tracker, now, onFailure });
    this.#reader = new Reader(urls, now);
    // Wallets learn of their commits from responses, so the blocks of one node are enough.
    const followed = send === 'wallets' ? [urls] : urls.map((url) => [url]);
    const pollMs = Math.max(POLL_MS, (1_000 * followed.length) / MAX_POLLS_PER_SECOND);
    this.#followers = followed.map(
      (urls, node) => new BlockFollower({ urls, height, pollMs, onBlock: (...block) => this.#onBlock(node, ...block) }),
    );
    this.#timers = [setInterval(() => this.#tick(), TICK_MS[send]), setInterval(() => void this.#check(), CHECK_MS)];
  }

  /** When the first request was due, in ms since the epoch. The first `run` sets it. */
  get startedAtMs(): number {
    return this.#startedAtMs;
  }

  /** The totals of all steps so far, without the transactions that are about to be sent. */
  get progress(): Counts {
    const counts = countTransactions(this.#steps);
    const unsent = this.#steps.reduce((sum, { reached }) => sum + reached.dropped, 0);
    return { ...counts, offered: counts.offered - counts.unsent + unsent, unsent };
  }

  /** The requests that were offered, and have no outcome yet. */
  get awaited(): number {
    return this.#signing + this.#tracker.awaited + this.#reader.awaited;
  }

  /**
   * Offers one step, and resolves at its end. It begins where the last one ended, unless `pause` or `settle` came between.
   * @throws LOAD_TRANSACTION_FAILED
   */
  async run(plan: StepPlan): Promise<void> {
    if (this.#isHalted) return this.#throwFailure();
    if (this.#steps.length === 0) {
      this.#startedAtMs = Math.max(Date.now(), this.#plan.startAtMs ?? 0);
      this.#originMs = performance.now() + this.#startedAtMs - Date.now();
    }
    const earliestMs = this.#steps.at(-1)?.endMs ?? 0;
    const isOnTime = this.#isContinuing || this.#steps.length === 0;
    const step = new LoadStep(plan, isOnTime ? earliestMs : Math.max(earliestMs, this.#now()));
    this.#steps.push(step);
    this.#isContinuing = true;
    void this.#signer.scaleTo(plan.rate === 'max' ? RATE_PER_THREAD : plan.rate);
    await this.#until(() => step.hasEnded(this.#now()) || this.#now() >= step.fromMs);
    const [cpu, beganMs] = [process.cpuUsage(), this.#now()];
    await this.#until(() => step.hasEnded(this.#now()));
    const { user, system } = process.cpuUsage(cpu);
    step.cores = (user + system) / 1_000 / Math.max(TICK_MS.bulk, this.#now() - beganMs);
    this.#throwFailure();
  }

  /** Ends the current step, and drops the requests that wait for a connection. Those without an answer are still resent. */
  pause(): void {
    this.#isContinuing = false;
    this.#steps.at(-1)?.cut(this.#now());
    const { dispatcher } = this.#submitter;
    dispatcher.queue = dispatcher.queue.filter((one) => !this.#tracker.withdraw(one));
    this.#reader.dispatcher.queue = [];
    this.#offerDue(true);
  }

  /** Like `pause`, but later steps do not start either. */
  halt(): void {
    this.#isHalted = true;
    this.pause();
  }

  /**
   * Waits for the outcome of every request. After the limit, it asks the nodes which transactions they still have.
   * @throws LOAD_TRANSACTION_FAILED
   */
  async settle(limitMs = SETTLE_MS): Promise<void> {
    this.#isContinuing = false;
    await this.#until(() => this.awaited === 0 && this.#current === this.#steps.length, limitMs);
    await Promise.all(this.#plan.urls.map((url, node) => this.#findLost(url, node)));
    this.#tracker.commitSeen(this.#now(), 0);
    await this.#check();
    this.#throwFailure();
  }

  results(): LoadResults {
    const steps = this.#steps.map((step) => step.toRecord(this.#now()));
    return { started_at: new Date(this.#startedAtMs).toISOString(), steps, ...this.#timeline.toRecord() };
  }

  /** Ends every wait, connection and thread. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.halt();
    for (const timer of this.#timers) clearInterval(timer);
    for (const one of [...this.#followers, this.#submitter.dispatcher, this.#reader.dispatcher]) one.close();
    this.#endWaits();
    await this.#signer.close();
  }

  /** In ms since the start, and negative before it. */
  #now(): number {
    return performance.now() - this.#originMs;
  }

  #until(isReached: () => boolean, limitMs = Infinity): Promise<void> {
    const endMs = performance.now() + limitMs;
    return new Promise((resolve) => {
      const wait = (): boolean => {
        const isOver = this.#isClosed || isReached() || performance.now() >= endMs;
        if (isOver) resolve();
        return isOver;
      };
      if (!wait()) this.#waits.add(wait);
    });
  }

  #endWaits(): void {
    for (const wait of this.#waits) if (wait()) this.#waits.delete(wait);
  }

  #tick(): void {
    this.#tracker.commitSeen(this.#now());
    this.#flush();
    this.#offerDue(true);
    this.#endWaits();
  }

  #flush(): void {
    this.#submitter.dispatcher.flush();
    this.#reader.dispatcher.flush();
  }

  /** @param isTick false after a range is signed. Then only full batches go, and the rest waits for the next tick */
  #offerDue(isTick: boolean): void {
    while (this.#current < this.#steps.length && this.#signer.hasRoom && !this.#isClosed) {
      const [step, nowMs] = [this.#steps[this.#current]!, this.#now()];
      const due = step.countDue(nowMs, this.awaited);
      const count = this.#countToOffer(step, due, isTick);
      if (count > 0) this.#offer(step, count, nowMs);
      else if (due <= 0 && step.hasEnded(nowMs)) this.#current++;
      else return;
    }
  }

  #countToOffer({ plan, pending }: LoadStep, due: number, isTick: boolean): number {
    if (plan.rate === 'max' && this.#plan.send === 'wallets') return isTick ? Math.min(due, WALLETS_PER_TICK) : 0;
    // In a closed loop, a small batch is not worth a request.
    const least = isTick && plan.rate !== 'max' ? 1 : Math.min(MAX_BATCH, pending);
    return due < least ? 0 : Math.min(due, MAX_BATCH);
  }

  /** Counts the next requests of a step as offered, and sends as many as the limits allow. */
  #offer(step: LoadStep, count: number, nowMs: number): void {
    const { mix } = this.#signer.source;
    const [first, dueMs] = [this.#taken, step.plan.rate === 'max' ? nowMs : step.fromMs + step.taken * step.gapMs];
    const room = nowMs - dueMs > MAX_LAG_MS ? 0 : Math.min(count, step.pending - this.awaited);
    for (let at = 0; at < count; at++) {
      if (mix.kindOf(this.#taken++) === 'read') step.reads.offered++;
      else {
        step.reached.offered++;
        if (at >= room) step.reached.dropped++;
        this.#timeline.at(dueMs + at * step.gapMs).offered++;
      }
    }
    if (room > 0) this.#send(step, first, room, dueMs).catch((error: unknown) => this.#fail(error));
  }

  async #send(step: LoadStep, first: number, count: number, firstDueMs: number): Promise<void> {
    const { source } = this.#signer;
    this.#signing += count;
    const range = { first, count, height: BigInt(this.height) };
    const signed = (await this.#signer.sign(range).finally(() => (this.#signing -= count))).values();
    const nowMs = this.#now();
    for (let at = 0; at < count; at++) {
      const [kind, dueMs] = [source.mix.kindOf(first + at), firstDueMs + at * step.gapMs];
      if (at === 0 || step.gapMs > 0) recordMs(step.lag, nowMs - dueMs);
      if (kind !== 'read')
        this.#submitter.dispatcher.queue.push(this.#tracker.add(signed.next().value!, kind, step, dueMs));
      else
        this.#reader.dispatcher.queue.push({ address: source.addressOf(source.mix.turnOf(first + at)), step, dueMs });
    }
    this.#flush();
    this.#offerDue(false);
  }

  #onBlock(node: number, height: number, hashes: readonly string[]): void {
    const nowMs = this.#now();
    for (const hash of hashes) this.#tracker.seen(hash, node, nowMs);
    if (height <= this.height) return;
    this.height = height;
    this.#hooks.onBlock?.(hashes.length);
    if (nowMs < 0) return;
    const interval = this.#timeline.at(nowMs);
    interval.blocks++;
    interval.block_transactions += hashes.length;
    interval.block_gap_ms = Math.max(interval.block_gap_ms, nowMs - this.#lastBlockMs);
    this.#lastBlockMs = nowMs;
  }

  /** The transactions of a node that does not answer stay pending. */
  async #findLost(url: string, node: number): Promise<void> {
    const accepted = this.#tracker.listAccepted(node);
    const mempool = accepted.length === 0 || this.#isClosed ? null : await readMempool(url).catch(() => null);
    if (mempool === null) return;
    await this.#until(() => this.height >= mempool.height, LAG_LIMIT_MS);
    if (this.height < mempool.height) return;
    for (const one of accepted) if (!mempool.hashes.has(one.hash)) this.#tracker.missing(one);
  }

  /**
   * A list of hashes has no results, and looking up every transaction would double the load. Samples are enough, because
   * the accounts are funded for the whole run: what fails one, such as a closed referendum, fails all later ones.
   */
  #check(): Promise<void> {
    this.#checking = this.#checking.then(() => this.#checkSamples());
    return this.#checking;
  }

  async #checkSamples(): Promise<void> {
    const samples = [...this.#unchecked.values()];
    this.#unchecked.clear();
    const check = async (one: Tracked): Promise<void> => {
      const error = await findFailure(this.#plan.urls[one.node]!, one.hash);
      if (error !== null) this.#onFailure(one, error);
    };
    await Promise.all(samples.map(check));
  }

  #onFailure({ kind, hash }: Tracked, error: string): void {
    const message = `The load stopped, because its ${kind} ${hash} failed in its block: ${error}`;
    this.#fail(new CodedError('LOAD_TRANSACTION_FAILED', message, { kind, hash }));
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
    this.halt();
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }
}
