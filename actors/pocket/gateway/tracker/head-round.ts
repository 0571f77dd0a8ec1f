import { type Clock, sleep } from '#runtime/clock.ts';
import type { Tag } from '../core/rpc/methods.ts';
import { type Backend, isSeat } from '../route-picker.ts';
import type { ChainTracker } from './core/chain-tracker.ts';
import { before, exceeds, reaches } from './core/height.ts';
import type { Probes } from './probes.ts';

/** The most servicers that one round asks. It asks the next one once this part of a probe's time has passed. */
const MAX_PROBES = 5;
const HEDGE_TIME_SHARE = 1 / 8;

/** Asks backends for the block at one tag, until a report reaches the announced height. */
export class HeadRound {
  readonly #clock: Clock;
  readonly #probes: Probes;
  readonly #backends: readonly Backend[];
  readonly #tracker: ChainTracker;
  readonly #tag: Tag;
  readonly #beganMs: number;
  readonly #asked: Backend[] = [];
  readonly #pending = new Set<Promise<void>>();
  /** The backends that have answered, by owner. */
  readonly #reporters = new Map<string, Backend>();

  /** @param backends not empty. The fallback URL, if any, is the last. */
  constructor(clock: Clock, probes: Probes, backends: readonly Backend[], tag: Tag) {
    this.#clock = clock;
    this.#probes = probes;
    this.#backends = backends;
    this.#tracker = backends[0]!.tracker;
    this.#tag = tag;
    this.#beganMs = clock.monotonicMs();
  }

  /** @param owners how many must answer */
  async run(owners: number): Promise<void> {
    const last = this.#backends.at(-1)!;
    const hedgeMs = HEDGE_TIME_SHARE * this.#probes.timeoutMs(last.service);
    while (!this.#isDone(owners) && this.#asked.length < MAX_PROBES) {
      const next = this.#pickNext();
      if (next === undefined) break;
      void this.#ask(next);
      if (this.#asked.length >= owners) await Promise.race([Promise.all(this.#pending), sleep(this.#clock, hedgeMs)]);
    }
    while (this.#pending.size > 0 && !this.#isDone(owners)) await Promise.race(this.#pending);
    if (!this.#isReached() && !isSeat(last)) await this.#ask(last);
    if (!this.#isDone(owners)) this.#giveUp();
  }

  #isReached(): boolean {
    return this.#tracker.tags[this.#tag].reachedMs >= this.#beganMs;
  }

  #isDone(owners: number): boolean {
    const { newest, announced, isDisputed } = this.#tracker.tags[this.#tag];
    // A retry falls back to the announced height, so that must not be far behind.
    const hasJumped = exceeds(before(newest, this.#tracker.rules.allowance), announced);
    return this.#reporters.size >= (hasJumped ? 2 : owners) && this.#isReached() && !isDisputed;
  }

  #pickNext(): Backend | undefined {
    const { announced } = this.#tracker.tags[this.#tag];
    const unasked = this.#backends.filter((one) => isSeat(one) && !this.#asked.includes(one));
    const left = orderForProbe(unasked, this.#tag, true, this.#clock.monotonicMs());
    // After a low report, a backend that has had the announced block is the most likely to have it.
    const isMissed = this.#reporters.size > 0 && !this.#isReached();
    const holder = isMissed ? left.find(({ view }) => reaches(view.reports[this.#tag].height, announced)) : undefined;
    return holder ?? left.find(({ owner }) => this.#asked.every((one) => one.owner !== owner)) ?? left[0];
  }

  #ask(backend: Backend): Promise<void> {
    const probe = this.#probes.askHead(backend, this.#tag).then((isReported) => {
      this.#pending.delete(probe);
      if (isReported) this.#reporters.set(backend.owner, backend);
    });
    this.#asked.push(backend);
    this.#pending.add(probe);
    return probe;
  }

  #giveUp(): void {
    const [tracker, tag, nowMs] = [this.#tracker, this.#tag, this.#clock.monotonicMs()];
    const [first, second] = this.#reporters.values();
    const lone = first?.view.isCredible && second === undefined ? first.view.heightAt(tag, nowMs) : undefined;
    // Nobody is left to confirm or to contradict the only owner that answers.
    if (lone !== undefined && reaches(lone, tracker.tags[tag].announced)) tracker.announce(tag, lone);
    else if (!this.#isReached()) tracker.reportUnavailable(tag, nowMs);
  }
}

/** Backends take turns, so that every view is renewed. @param isAwaited if true, those that lag come later */
export function orderForProbe(backends: readonly Backend[], tag: Tag, isAwaited: boolean, nowMs: number): Backend[] {
  const rank = ({ view, reputation, tracker }: Backend): number => {
    if (view.isAhead || reputation.isDown(nowMs)) return 2;
    if (!isAwaited) return 0;
    const isFar =
      tag !== 'latest' && !reaches(view.height, before(tracker.tags.latest.announced, tracker.rules.allowance));
    return Number(isFar || nowMs < view.laggingUntilMs || reputation.state(nowMs) !== 'healthy');
  };
  return backends
    .filter(({ view }) => !view.isForeign)
    .sort((a, b) => rank(a) - rank(b) || a.view.askedMs(tag) - b.view.askedMs(tag));
}
