import type { ConsensusState } from '#actors/pocket/consensus/protocol.ts';
import type { HistorySample } from '#api/routes/diagnostics.ts';
import { cached } from '../../core/cached.ts';
import type { Serializable } from '../../core/json.ts';
import { type LastCommit, measurePace, PACE_BLOCKS } from '../../core/live/pace.ts';
import type { ApiContext } from '../context.ts';
import { HEALTH_TIMEOUT_MS, type NodeState } from '../node-state.ts';
import { type NodeStats, nullOnError } from './node-stats.ts';

/** Threads report their CPU time at this interval. */
const SAMPLE_INTERVAL_MS = 2_000;
/**
 * Asking the other actors wakes each of them. While nobody reads the history, one answer serves for this many samples.
 * CPU usage is an average over that time anyway.
 */
const SAMPLES_PER_READING = 5;
/** Two minutes: the width of the page's charts. */
const MAX_SAMPLES = 60;
/** Blocks read for one response. Samples older than these get no block figures. */
const MAX_BLOCKS = 2_000;
const CACHE_MS = 900;

/** What the other actors report. */
interface Reading extends Pick<HistorySample, 'mempool_transactions' | 'peers' | 'cpu'> {
  readonly consensus: Pick<ConsensusState, 'syncing'> | null;
}

interface Sample extends Omit<Reading, 'consensus'>, Pick<HistorySample, 'time_ms'> {
  readonly commit: LastCommit;
}

/**
 * Keeps the node's recent figures, so that the page opens with full charts. Sampling never queries the database:
 * figures that follow from blocks are computed when the history is requested.
 */
export class Recorder {
  /** Oldest first. */
  readonly history: () => Promise<Serializable<HistorySample>[]>;
  readonly #context: ApiContext & { readonly state: NodeState; readonly stats: NodeStats };
  readonly #samples: Sample[] = [];
  /** The last reading, if it showed a synced node whose actors all responded. */
  #healthyReading: Reading | null = null;
  #sampleCount = 0;
  /** Every sample up to this number gets its own reading. */
  #watchedUntil = 0;
  #cancel = (): void => undefined;

  constructor(context: ApiContext, state: NodeState, stats: NodeStats) {
    this.#context = { ...context, state, stats };
    this.history = cached(context.clock, CACHE_MS, () => this.#readHistory());
  }

  start(): void {
    this.#cancel = this.#context.clock.after(SAMPLE_INTERVAL_MS, () => {
      this.start();
      void this.#sample();
    });
  }

  stop(): void {
    this.#cancel();
  }

  async #sample(): Promise<void> {
    const { clock, stats } = this.#context;
    const isDue = this.#sampleCount++ % SAMPLES_PER_READING === 0 || this.#sampleCount <= this.#watchedUntil;
    const { consensus, ...reading } = (isDue ? null : this.#healthyReading) ?? (await this.#readActors());
    this.#samples.push({ ...reading, time_ms: clock.now(), commit: stats.lastCommit(consensus) });
    if (this.#samples.length > MAX_SAMPLES) this.#samples.shift();
  }

  async #readActors(): Promise<Reading> {
    const { stats, p2p, state, utility } = this.#context;
    const options = { timeoutMs: HEALTH_TIMEOUT_MS };
    const [consensus, mempool, network, actors] = await Promise.all([
      nullOnError(state.consensus()),
      nullOnError(utility.ask('load', {}, options)),
      nullOnError(p2p.ask('peers', {}, options)),
      nullOnError(stats.readActors()),
    ]);
    const reading = {
      consensus,
      mempool_transactions: mempool?.transactions ?? null,
      peers: network?.peers.filter(({ connected }) => connected).length ?? null,
      cpu: Object.fromEntries((actors ?? []).map(({ name, cpu }) => [name, cpu])),
    };
    this.#healthyReading = consensus?.syncing === false && mempool && network && actors ? reading : null;
    return reading;
  }

  async #readHistory(): Promise<Serializable<HistorySample>[]> {
    const { stats, queries } = this.#context;
    this.#watchedUntil = this.#sampleCount + MAX_SAMPLES;
    const samples = [...this.#samples];
    const newBlocks = Number(stats.lastCommit(null).height - (samples[0]?.commit.height ?? 0n));
    // Twice the window: the database may be ahead of the last commit that was reported.
    const blocks = (await nullOnError(queries.pace(Math.min(MAX_BLOCKS, newBlocks + 2 * PACE_BLOCKS)))) ?? [];
    return samples.map(({ commit, ...sample }) => {
      const window = blocks.filter(({ height }) => height <= commit.height).slice(0, PACE_BLOCKS);
      return { ...sample, ...measurePace(window, commit, sample.time_ms) };
    });
  }
}
