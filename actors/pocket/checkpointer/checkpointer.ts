import { type P2pProtocol, p2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import { type PersistenceProtocol, persistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { signerProtocol } from '#actors/pocket/signer/protocol.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeSignedHeader } from '#chain/ibc/checkpoint.ts';
import { encodeCheckpointVote, votesOfCommit } from '#chain/ibc/checkpoint-vote.ts';
import type { Context, Peer } from '#runtime/actor/actor.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import type { CheckpointerStart } from './config.ts';
import {
  Collector,
  type Decided,
  type Effect,
  MAX_LATE_HEIGHTS,
  type OpenHeight,
  type Reason,
} from './core/collector.ts';
import { BlockSource, type CommittedHeader } from './io/block-source.ts';
import { FailureLog } from './io/failure-log.ts';
import { submitFalseVote } from './io/submit-evidence.ts';
import { type CheckpointerMetrics, checkpointerMetrics } from './metrics.ts';
import type { CheckpointerProtocol } from './protocol.ts';

const TICK_MS = 500;
/** Old heights that peers, and separately API clients, may open. Each costs the signer one QC verification. */
const REQUEST_RATE = { perSecond: 4, burst: 16 };

/** Turns messages and timers into calls of the collector, and its effects into messages. */
export class Checkpointer {
  readonly #context: Context<CheckpointerProtocol, CheckpointerStart>;
  readonly #persistence: Peer<PersistenceProtocol>;
  readonly #p2p: Peer<P2pProtocol>;
  readonly #metrics: CheckpointerMetrics;
  readonly #failures: FailureLog;
  readonly #collector = new Collector();
  readonly #requests = new RateLimiter(REQUEST_RATE, 2);
  #blocks: BlockSource;
  /** The first height with a checkpoint. Null until persistence has named it. */
  #first: bigint | null = null;
  /** The heights of the window below this one are open. */
  #next = 0n;
  /** Where the search for missed changes of the validator set continues; null if it is done. */
  #searchFrom: bigint | null = null;
  /** The height of the newest stored checkpoint. */
  #newest = 0n;
  #latest: (CommittedHeader & { height: bigint }) | null = null;
  /** Checkpoints wait until a sync has paused or ended. */
  #isSyncing = false;
  #isFollowing = false;
  #address: Uint8Array | null = null;
  #cancelTick: () => void = () => undefined;
  #isStopped = false;

  constructor(context: Context<CheckpointerProtocol, CheckpointerStart>) {
    this.#context = context;
    this.#persistence = context.peer(persistenceProtocol);
    this.#p2p = context.peer(p2pProtocol);
    this.#metrics = checkpointerMetrics(context.metrics);
    this.#failures = new FailureLog(context.log, context.clock, this.#metrics);
    this.#blocks = new BlockSource(this.#persistence);
  }

  start(): void {
    this.#p2p.tell('followCheckpoints', { isOn: true });
    this.#spawn(this.#tick());
  }

  rebound(peer: string): void {
    if (peer === p2pProtocol.name) this.#p2p.tell('followCheckpoints', { isOn: true });
    if (peer !== persistenceProtocol.name) return;
    // Events were lost, and the database may now be a standby that lacks the last rows.
    this.#first = null;
    this.#blocks = new BlockSource(this.#persistence);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTick();
    this.#p2p.tell('followCheckpoints', { isOn: false });
  }

  onDecided({ isCatchingUp, ...block }: CommittedHeader & { isCatchingUp: boolean }): void {
    const { height } = decodeHeader(block.header);
    this.#latest = { ...block, height };
    this.#advance(height);
    this.#isSyncing = isCatchingUp;
    if (!this.#isSyncing) this.#spawn(this.#follow());
  }

  onVote(id: number, peerId: string, vote: Uint8Array): void {
    this.#run(this.#collector.receive(vote, { id, peerId }));
  }

  /** Opens a height on request, within the rate limit. */
  want(height: bigint, reason: Exclude<Reason, 'recent'>): void {
    if (this.#first === null || height < this.#first || height > this.#collector.tip) return;
    const nowMs = this.#nowMs();
    if (this.#collector.get(height) !== undefined) this.#collector.keep(height, reason, nowMs);
    else if (this.#requests.take(reason, 1, nowMs))
      this.#spawn(this.#failures.attempt('load', () => this.#load(height, reason)));
  }

  async votesFor(height: bigint): Promise<Uint8Array[]> {
    const open = this.#collector.get(height);
    if (open?.isStored === false) return open.tally.votes();
    if (height > this.#collector.tip) return [];
    const { signedHeader } = await this.#persistence.ask('checkpoint', { height });
    if (signedHeader !== null) return votesOfCommit(decodeSignedHeader(signedHeader).commit).map(encodeCheckpointVote);
    this.want(height, 'peer');
    return [];
  }

  async #tick(): Promise<void> {
    if (this.#first === null) await this.#failures.attempt('load', () => this.#readRange());
    // Each synced block sets the flag again.
    const isSyncing = this.#isSyncing;
    this.#isSyncing = false;
    if (!isSyncing) {
      this.#advance(this.#collector.tip);
      await this.#follow();
      await this.#repair();
      await this.#failures.attempt('load', () => this.#searchChanges());
    }
    this.#metrics.incomplete.set(this.#collector.incomplete);
    this.#metrics.held.set(this.#collector.heldVotes);
    if (!this.#isStopped) this.#cancelTick = this.#context.clock.after(TICK_MS, () => this.#spawn(this.#tick()));
  }

  async #readRange(): Promise<void> {
    this.#newest = (await this.#persistence.ask('checkpoint', { height: 0n })).height;
    const { first, tip } = await this.#persistence.ask('checkpointRange', {});
    this.#first = first;
    this.#next = first ?? 0n;
    this.#advance(tip);
  }

  #advance(tip: bigint): void {
    this.#run(this.#collector.advance(tip, this.#nowMs()));
    this.#reportLag();
  }

  /** Opens the heights of the window in order. After a failure, the next tick continues. */
  async #follow(): Promise<void> {
    if (this.#isFollowing) return;
    this.#isFollowing = true;
    await this.#failures.attempt('load', async () => {
      while (this.#first !== null && this.#next <= this.#collector.tip && !this.#isSyncing) {
        const height = this.#next;
        if (height < this.#collector.windowStart) this.#skipToWindow();
        else if (height === this.#latest?.height)
          await this.#open(await this.#blocks.complete(this.#latest, false), 'recent');
        else await this.#load(height, 'recent');
        if (this.#next === height) this.#next++;
      }
    });
    this.#isFollowing = false;
  }

  /** Of the skipped heights, only those that change the validator set are needed. */
  #skipToWindow(): void {
    if (this.#searchFrom === null || this.#next < this.#searchFrom) this.#searchFrom = this.#next;
    this.#next = this.#collector.windowStart;
  }

  /** Opens one page of missed changes. Half of the room for late heights is left for it. */
  async #searchChanges(): Promise<void> {
    const from = this.#searchFrom;
    if (from === null || this.#collector.incomplete > MAX_LATE_HEIGHTS / 2) return;
    const { heights, next } = await this.#persistence.ask('missedChanges', { from });
    for (const height of heights) await this.#load(height, 'recent');
    if (this.#searchFrom === from) this.#searchFrom = next;
  }

  async #load(height: bigint, reason: Reason): Promise<void> {
    const decided = await this.#blocks.load(height);
    if (decided !== null) await this.#open(decided, reason);
  }

  async #open(decided: Decided, reason: Reason): Promise<void> {
    this.#run(this.#collector.open(decided, reason, this.#nowMs()));
    await this.#vote(this.#collector.get(decided.checkpoint.header.height)!);
  }

  /** Signs an incomplete checkpoint if this node is one of its validators, and gossips the vote, again if need be. */
  async #vote({ tally, shown }: OpenHeight): Promise<void> {
    if (tally.isComplete) return;
    const signer = this.#context.peer(signerProtocol);
    await this.#failures.attempt('sign', async () => {
      this.#address ??= new Uint8Array((await signer.ask('identity', {})).address);
      const address = this.#address;
      const { validators, content } = tally.checkpoint;
      if (!validators.byAddress.has(toHex(address))) return;
      let vote = tally.voteOf(toHex(address));
      if (vote === undefined) {
        vote = encodeCheckpointVote({ ...content, address, ...(await signer.ask('checkpoint', shown)) });
        this.#run(this.#collector.receive(vote, { id: null, peerId: null }));
      }
      this.#p2p.tell('gossipCheckpointVote', { vote });
    });
  }

  /** Repeats whatever an overdue height lacks: this node's vote, the votes of others, or the write. */
  async #repair(): Promise<void> {
    for (const open of this.#collector.takeOverdue(this.#nowMs())) {
      if (open.tally.isComplete) await this.#store(open);
      await this.#vote(open);
      if (open.tally.isComplete) continue;
      const { height } = open.tally.checkpoint.header;
      await this.#failures.attempt('fetch', async () => {
        const { peerId, votes } = await this.#p2p.ask('checkpointVotes', { height });
        this.#run(this.#collector.receiveResponse(height, votes, peerId));
      });
    }
  }

  #run(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'verdict') this.#answer(effect);
      else if (effect.kind === 'store') this.#spawn(this.#store(effect.open));
      else if (effect.kind === 'report')
        this.#spawn(submitFalseVote(this.#context, this.#failures, effect.vote, () => this.#collector.tip));
      else this.#metrics.abandoned.inc();
    }
  }

  #answer({ id, peerId, outcome, verdict }: Extract<Effect, { kind: 'verdict' }>): void {
    this.#metrics.votes.inc({ outcome });
    if (id !== null) this.#p2p.tell('checkpointVerdict', { id, verdict });
    if (verdict === 'reject' && peerId !== null) this.#p2p.tell('invalidCheckpointVote', { peerId });
  }

  async #store(open: OpenHeight): Promise<void> {
    if (open.isStored || !(await this.#failures.attempt('store', () => this.#blocks.store(open.tally)))) return;
    open.isStored = true;
    const { height } = open.tally.checkpoint.header;
    if (height > this.#newest) this.#newest = height;
    this.#reportLag();
  }

  #reportLag(): void {
    if (this.#first === null) return;
    const covered = this.#newest >= this.#first ? this.#newest : this.#first - 1n;
    this.#metrics.height.set(Number(this.#newest));
    this.#metrics.lag.set(Math.max(0, Number(this.#collector.tip - covered)));
  }

  #spawn(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.#context.fail(error));
  }

  #nowMs(): number {
    return this.#context.clock.monotonicMs();
  }
}
