import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { type Comparison, compareBlocks, sampleBlocks } from './core/blocks.ts';
import { type Chain, listDistinct, mayBeSame } from './core/chain-name.ts';
import { COMPARISON_INTERVALS, FORKED_COMPARISON_INTERVALS, type Round } from './core/schedule.ts';
import type { ChainRecord } from './io/chain-record.ts';
import type { CheckResult, WatchedUrl } from './watched-url.ts';

/** A comparison costs calls of every URL, so one that keeps failing or jumping gets only this many. */
const CHANGE_RATE = { perSecond: 1 / 1_200, burst: 10 };

export interface ComparisonContext {
  readonly round: Round;
  /** The service's chain, if it is fixed. */
  readonly chain: Chain | undefined;
  readonly record: ChainRecord;
  /** How many URLs overrule the stored checkpoint. */
  readonly quorum: number;
}

/** Compares the blocks of the URLs now and then, and whenever one may have become another node. */
export class BlockComparer {
  readonly #changes = new RateLimiter(CHANGE_RATE, 1);
  #comparedMs = Number.NEGATIVE_INFINITY;

  /** Returns undefined if no comparison is due. */
  async compare(
    results: ReadonlyMap<WatchedUrl, CheckResult>,
    { round, chain: fixed, record, quorum }: ComparisonContext,
  ): Promise<Comparison | undefined> {
    const [first, second] = listDistinct([...results.values()].flatMap(({ chain }) => chain ?? []));
    const chain = fixed ?? (second === undefined ? first : undefined);
    if (chain === undefined) return undefined;
    const nodes = [...results].filter(([, one]) => one.protocol && !one.failure && mayBeSame(one.chain!, chain));
    const query = nodes[0]?.[1].protocol?.blocks;
    const hasChange = nodes.some(([, { mayHaveChanged }]) => mayHaveChanged);
    const hasFork = nodes.some(([{ memory }]) => memory.isForked);
    if (query === undefined || !this.#isDue(round, hasChange, hasFork)) return undefined;
    this.#comparedMs = round.nowMs;
    const candidates = nodes.map(([{ key, ask, own, memory }, { height, isSyncing = false }]) => {
      const isWitness = record.hasShown(own.url);
      return { key, ask, height, isSyncing, isWitness, isForked: memory.isForked };
    });
    const known = record.landmarksOf(chain);
    return compareBlocks(query, known, await sampleBlocks(query, known, candidates), quorum);
  }

  #isDue({ nowMs, intervalMs, isBusy, isThorough }: Round, hasChange: boolean, hasFork: boolean): boolean {
    const intervals = isBusy && hasFork ? FORKED_COMPARISON_INTERVALS : COMPARISON_INTERVALS;
    if (isThorough || nowMs - this.#comparedMs >= intervals * intervalMs) return true;
    return hasChange && this.#changes.take('', 1, nowMs);
  }
}
