import type { Logger } from 'pino';
import type { Header } from '#chain/blocks/block.ts';
import { presentValidators } from '#chain/blocks/late-votes.ts';
import type { Clock } from '#runtime/clock.ts';
import type { Input } from '../core/input.ts';
import { getKnownBlock, hasPendingRequest, type State } from '../core/state.ts';
import { isSyncing } from '../core/sync/sync.ts';
import { RecentBlocks } from '../core/uptime/recent-blocks.ts';
import { MISS_CAUSES, type MissCause, Timeline } from '../core/uptime/timeline.ts';
import type { ConsensusMetrics } from '../metrics.ts';
import type { Uptime } from '../protocol.ts';

/** The core gets an input at least every `resend_ms`. If one is this late, its thread did not run. */
const LATE_TICK_MS = 250;
/** Missed blocks are logged at most this often, except for the first after a quiet period. */
const LOG_MS = 10_000;
/** The requests that execute or store a block. */
const BLOCK_REQUESTS = ['execute', 'executeRun', 'save', 'commit'] as const;

interface UptimeMonitorOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: ConsensusMetrics;
  readonly resendMs: number;
}

/** Counts the blocks that this node's validator signs and misses. As in the ledger, only the next header decides. */
export class UptimeMonitor {
  readonly #options: UptimeMonitorOptions;
  readonly #timeline: Timeline;
  readonly #recent = new RecentBlocks();
  #awaitsSigner = false;
  #votedHeight = 0n;
  #unlogged: { from: bigint; to: bigint; causes: Partial<Record<MissCause, number>> } | null = null;
  #loggedMs = Number.NEGATIVE_INFINITY;

  constructor(options: UptimeMonitorOptions) {
    this.#options = options;
    this.#timeline = new Timeline(options.resendMs + LATE_TICK_MS);
    // An alert on the rate would miss a series that appears with its first block.
    for (const cause of MISS_CAUSES) options.metrics.missedBlocks.inc({ cause }, 0);
  }

  get uptime(): Uptime | null {
    return this.#recent.summarize();
  }

  /** Call before the core gets the input, because a commit replaces the tip and the validator sets. */
  beforeInput(state: State, input: Input): void {
    if (input.kind === 'signed' || input.kind === 'proved') this.#awaitsSigner = false;
    if (input.kind !== 'committed') return;
    const request = state.asks.get(input.id);
    const first = state.decided && getKnownBlock(state, state.decided.qc.blockHash);
    if (request?.kind !== 'commit' || !first) return;
    // The process may have been suspended until now.
    this.afterInput(state);
    this.#count(state, [first.block.header, ...request.after.map(({ header }) => header)]);
  }

  afterInput(state: State): void {
    this.#awaitsSigner ||= hasPendingRequest(state, 'sign', 'prove');
    this.#votedHeight = state.commitVotes.get(state.selfHex)?.height ?? this.#votedHeight;
    const activity = {
      height: state.height,
      votedHeight: this.#votedHeight,
      hasProposal: state.view.proposals.size > 0,
      isExecuting: BLOCK_REQUESTS.some((kind) => state.paused.has(kind) || hasPendingRequest(state, kind)),
      awaitsSigner: this.#awaitsSigner,
      isBehind: isSyncing(state) || !state.sync.heard,
      isStandby: state.isStandby,
    };
    this.#timeline.record(activity, this.#options.clock.now());
    this.#logMisses();
  }

  /** Each header shows who signed its parent. All blocks of one commit have the same validator set. */
  #count({ tip, voters, validators, selfHex }: State, headers: readonly Header[]): void {
    let parentMs = Number(tip.timestamp_ms);
    for (const [index, header] of headers.entries()) {
      const [height, timeMs] = [header.height - 1n, Number(header.timestamp_ms)];
      if (height > 0n && (index === 0 ? voters : validators).byAddress(selfHex)) {
        const isSigned = presentValidators(header).has(selfHex);
        this.#add(height, isSigned ? null : this.#timeline.explain(height, parentMs, timeMs));
      }
      parentMs = timeMs;
    }
    this.#timeline.forgetBefore(parentMs);
  }

  #add(height: bigint, cause: MissCause | null): void {
    const { metrics } = this.#options;
    this.#recent.add(cause);
    if (cause === null) {
      metrics.signedBlocks.inc();
      return;
    }
    metrics.missedBlocks.inc({ cause });
    this.#unlogged ??= { from: height, to: height, causes: {} };
    this.#unlogged.to = height;
    this.#unlogged.causes[cause] = (this.#unlogged.causes[cause] ?? 0) + 1;
  }

  #logMisses(): void {
    const { clock, log } = this.#options;
    if (this.#unlogged === null || clock.monotonicMs() - this.#loggedMs < LOG_MS) return;
    log.warn(this.#unlogged, 'this validator has missed blocks');
    this.#unlogged = null;
    this.#loggedMs = clock.monotonicMs();
  }
}
