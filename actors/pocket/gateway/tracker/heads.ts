import { sleep } from '../../../../runtime/clock.ts';
import { BoundedMap } from '../../../../runtime/util/bounded-map.ts';
import { max, min } from '../../chain/encoding/bigint.ts';
import { isTag, type Tag } from '../core/rpc/methods.ts';
import type { CommonOptions } from '../options.ts';
import { type Backend, isSeat } from '../route-picker.ts';
import { NEVER, REORG_DEPTH } from './core/backend-view.ts';
import { type ChainTracker, IDLE_MS } from './core/chain-tracker.ts';
import { isOnChain, type Subject } from './core/requirement.ts';
import type { Probes } from './probes.ts';

/** The most servicers that one refresh asks. It asks the next one once this part of a probe's time has passed. */
const MAX_PROBES = 5;
const PATIENCE = 1 / 8;
/** One for each backend that a tracker knows. */
const MAX_HINTS = 256;
/** A block that is forgotten costs another probe. */
const MAX_SHOWN_HASHES = 1_024;

/** A client has seen a block that may be above the announced height. */
interface Hint {
  readonly backend: Backend;
  readonly height: bigint;
  /** True if the client may have seen any block that the backend has. */
  readonly isOpen: boolean;
  /** As much of it as the backend's view had confirmed already. */
  readonly confirmed: bigint;
  readonly atMs: number;
  settled?: Promise<void>;
}

class Schedule {
  readonly hints = new BoundedMap<string, Hint>(MAX_HINTS);
  readonly shownHashes = new BoundedMap<string, true>(MAX_SHOWN_HASHES);
  /** True once a backend has shown the block after its head, as chains with preconfirmations do. */
  showsUnsealed = false;
  /** The probes that tell which `safe` or `finalized` block a client may have seen. */
  readonly tagProbes = new Set<Promise<void>>();
  readonly rounds = new Map<Tag, Promise<void>>();
  /** When each tag's latest refresh ended, and when a probe for it last began or ended. */
  readonly refreshedMs = { latest: NEVER, safe: NEVER, finalized: NEVER };
  readonly probedMs = { ...this.refreshedMs };
}

/** Keeps the announced heights current, and at least as high as every sealed block that a client has seen. */
export class Heads {
  readonly #options: CommonOptions;
  readonly #probes: Probes;
  readonly #schedules = new WeakMap<ChainTracker, Schedule>();

  constructor(options: CommonOptions, probes: Probes) {
    this.#options = options;
    this.#probes = probes;
  }

  /** A client is about to see something of this block. @param height undefined if its number is unknown */
  show(backend: Backend, height: bigint | undefined, hash?: string): void {
    const { tracker, view, address } = backend;
    const { hints, shownHashes } = this.#scheduleOf(tracker);
    const isKnown = height === undefined ? shownHashes.has(hash ?? '') : height <= tracker.tags.latest.announced;
    if (hash !== undefined && (isKnown || height === undefined)) shownHashes.set(hash, true);
    if (isKnown) return;
    const atMs = this.#options.clock.monotonicMs();
    const head = view.heightAt('latest', atMs);
    tracker.epoch++;
    if (height !== undefined && height <= head && tracker.isPlausible(view, 'latest', height, atMs)) {
      tracker.announce('latest', height);
      return;
    }
    const last = hints.get(address);
    const isOpen = height === undefined || last?.isOpen === true;
    const confirmed = max(min(head, height ?? head), last?.confirmed ?? -1n);
    hints.set(address, { backend, confirmed, height: max(height ?? -1n, last?.height ?? -1n), isOpen, atMs });
  }

  /** A client is about to see whichever block the backend has at `safe` or `finalized`. */
  showTag(backend: Backend, tag: Tag): void {
    const { tracker, view } = backend;
    const { tagProbes } = this.#scheduleOf(tracker);
    const nowMs = this.#options.clock.monotonicMs();
    if (view.reports[tag].height < 0n) return;
    const probe = this.#probes.askHead(backend, tag, nowMs).then(() => {
      tagProbes.delete(probe);
      const { height, atMs } = view.reports[tag];
      if (tracker.isPlausible(view, tag, height, atMs)) tracker.announce(tag, height);
    });
    tagProbes.add(probe);
  }

  /** Resolves when the requirements of these calls can be fixed. Never rejects. @param backends not empty */
  async refresh(backends: readonly Backend[], subjects: readonly Subject[]): Promise<void> {
    const { clock, settings } = this.#options;
    const { tracker, service } = backends[0]!;
    const { head_refresh_ms, finality_depth } = settings.service(service);
    const { latest } = tracker.tags;
    const final = latest.agreed - BigInt(finality_depth);
    const recent = subjects.filter(
      (one) => isOnChain(one) && !(one.isFixed && typeof one.block === 'bigint' && one.block <= final),
    );
    if (recent.length === 0) return;
    const { hints, tagProbes, refreshedMs, probedMs } = this.#scheduleOf(tracker);
    const beganMs = clock.monotonicMs();
    if (beganMs - probedMs.latest >= IDLE_MS) await this.#round(backends, 'latest');
    if (hints.size > 0)
      await Promise.all([...hints.values()].map((hint) => (hint.settled ??= this.#settle(backends, hint))));
    for (const { kind, block, first } of recent) {
      const isPastHead = kind === 'range' && typeof block === 'bigint' && block > latest.announced;
      for (const tag of [isPastHead || latest.isMissed ? 'latest' : undefined, block, first]) {
        if (!isTag(tag)) continue;
        if (tag !== 'latest') await Promise.all(tagProbes);
        const { reachedMs, isMissed, isDisputed, announced } = tracker.tags[tag];
        const isStale = beganMs - Math.max(isDisputed ? NEVER : reachedMs, refreshedMs[tag]) >= head_refresh_ms;
        // A call for the head is its own probe, and a chain without the tag is asked only now and then.
        const isDue = isStale && announced >= 0n && (kind !== 'head' || isMissed);
        if (isDue || beganMs - probedMs[tag] >= IDLE_MS) await this.#round(backends, tag);
        else if (tag === 'latest' && !isStale && beganMs - probedMs.latest >= head_refresh_ms / 2) {
          probedMs.latest = beganMs;
          const [next] = this.#order(backends.filter(isSeat), tag, false);
          if (next !== undefined) void this.#probes.askHead(next, tag);
        }
      }
    }
  }

  #scheduleOf(tracker: ChainTracker): Schedule {
    return this.#schedules.get(tracker) ?? this.#schedules.set(tracker, new Schedule()).get(tracker)!;
  }

  /** Announces as much of a hint as its backend confirms, or all of it if the backend cannot be asked. */
  async #settle(backends: readonly Backend[], hint: Hint): Promise<void> {
    const { backend, isOpen, atMs } = hint;
    const { tracker, view, address } = backend;
    const isNeeded = isOpen || hint.height > tracker.tags.latest.announced;
    const confirmed = max(hint.confirmed, min(hint.height, view.heightAt('latest', atMs)));
    const isReported = isNeeded && (await this.#probes.askHead(backend, 'latest', atMs));
    const nowMs = this.#options.clock.monotonicMs();
    const head = view.heightAt('latest', nowMs);
    const schedule = this.#scheduleOf(tracker);
    schedule.showsUnsealed ||= isReported && !view.isBalanced && hint.height === head + 1n;
    const isInDoubt = isNeeded && !isReported && schedule.showsUnsealed;
    if (isInDoubt) await this.#round(backends, 'latest');
    const limit = isReported ? head : isInDoubt ? max(hint.height - 1n, tracker.highest) : hint.height;
    const height = max(confirmed, isReported && isOpen ? head : min(limit, hint.height));
    if (view.isCredible && !tracker.isPlausible(view, 'latest', height, nowMs)) await this.#round(backends, 'latest');
    // A client names the block of a hint, and some backends answer for any number.
    const isLikely = height <= tracker.highest + REORG_DEPTH && tracker.isPlausible(view, 'latest', height, nowMs);
    if (isReported ? view.isCredible : isLikely) tracker.announce('latest', height);
    if (schedule.hints.get(address) === hint) schedule.hints.delete(address);
  }

  /** Concurrent requests share a round. */
  #round(backends: readonly Backend[], tag: Tag): Promise<void> {
    const { rounds } = this.#scheduleOf(backends[0]!.tracker);
    if (!rounds.has(tag))
      rounds.set(
        tag,
        this.#ask(backends, tag).finally(() => rounds.delete(tag)),
      );
    return rounds.get(tag)!;
  }

  /** Asks until a report reaches the announced height. After a pause that says little, so two owners must answer. */
  async #ask(backends: readonly Backend[], tag: Tag): Promise<void> {
    const { clock } = this.#options;
    const { tracker, service } = backends[0]!;
    const { refreshedMs, probedMs } = this.#scheduleOf(tracker);
    const heights = tracker.tags[tag];
    const beganMs = clock.monotonicMs();
    const wanted = beganMs - probedMs[tag] >= IDLE_MS && !tracker.rules.hasOneOwner ? 2 : 1;
    const [owners, asked, pending] = [new Map<string, Backend>(), [] as Backend[], new Set<Promise<void>>()];
    // A retry falls back to the announced height, so that must not be far behind.
    const hasJumped = (): boolean => (heights.newest ?? -1n) > heights.announced + tracker.rules.allowance;
    const isDone = (): boolean =>
      owners.size >= (hasJumped() ? 2 : wanted) && heights.reachedMs >= beganMs && !heights.isDisputed;
    while (!isDone()) {
      const left = this.#order(
        backends.filter((one) => isSeat(one) && !asked.includes(one)),
        tag,
        true,
      );
      const holder =
        owners.size > 0 && heights.reachedMs < beganMs
          ? left.find(({ view }) => view.reports[tag].height >= heights.announced)
          : undefined;
      const next = holder ?? left.find(({ owner }) => asked.every((one) => one.owner !== owner)) ?? left[0];
      if (next === undefined || asked.push(next) > MAX_PROBES) break;
      const probe = this.#probes.askHead(next, tag).then((isReported) => {
        pending.delete(probe);
        if (isReported) owners.set(next.owner, next);
      });
      pending.add(probe);
      if (asked.length >= wanted)
        await Promise.race([Promise.all(pending), sleep(clock, PATIENCE * this.#probes.timeoutMs(service))]);
    }
    while (pending.size > 0 && !isDone()) await Promise.race(pending);
    const last = backends.at(-1)!;
    if (heights.reachedMs < beganMs && !isSeat(last) && (await this.#probes.askHead(last, tag)))
      owners.set(last.owner, last);
    const { view } = (owners.size === 1 && [...owners.values()][0]) || {};
    const lone = view?.isCredible && !isDone() ? view.heightAt(tag, clock.monotonicMs()) : -1n;
    // Nobody is left to confirm or to contradict the only owner that answers.
    if (lone >= max(0n, heights.announced)) tracker.announce(tag, lone);
    else if (heights.reachedMs < beganMs) tracker.reportUnavailable(tag, clock.monotonicMs());
    refreshedMs[tag] = probedMs[tag] = clock.monotonicMs();
  }

  /** Backends take turns, so that every view is renewed. @param isAwaited if true, those that lag come later */
  #order(backends: readonly Backend[], tag: Tag, isAwaited: boolean): Backend[] {
    const nowMs = this.#options.clock.monotonicMs();
    const rank = ({ view, reputation, tracker }: Backend): number => {
      if (view.isAhead || reputation.isDown(nowMs)) return 2;
      const isFar = tag !== 'latest' && view.height < tracker.tags.latest.announced - tracker.rules.allowance;
      return Number(isAwaited && (isFar || nowMs < view.laggingUntilMs || reputation.state(nowMs) !== 'healthy'));
    };
    return backends
      .filter(({ view }) => !view.isForeign)
      .sort((a, b) => rank(a) - rank(b) || a.view.askedMs(tag) - b.view.askedMs(tag));
  }
}
