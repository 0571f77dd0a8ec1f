import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { isTag, type Tag } from '../core/rpc/methods.ts';
import type { CommonOptions } from '../options.ts';
import { type Backend, isSeat } from '../route-picker.ts';
import { NEVER, REORG_DEPTH } from './core/backend-view.ts';
import { type ChainTracker, IDLE_MS } from './core/chain-tracker.ts';
import { before, exceeds, type Height, higher, lower, reaches } from './core/height.ts';
import { isOnChain, type Subject } from './core/requirement.ts';
import { HeadRound, orderForProbe } from './head-round.ts';
import type { Probes } from './probes.ts';

/** One for each backend that a tracker knows. */
const MAX_HINTS = 256;
/** A block that is forgotten costs another probe. */
const MAX_SHOWN_HASHES = 1_024;
/** A poll finds a new block by itself, so it renews the heights only after this time without a report. */
const POLLING_IDLE_MS = 60_000;
/** The probes for a block that a backend has served by its number. Each may reach another of its nodes. */
const NUMBERED_HINT_PROBES = { usual: 5, balanced: 10 };

/** A client has seen a block that may be above the announced height. */
interface Hint {
  readonly backend: Backend;
  readonly height: Height;
  /** True if the client may have seen any block that the backend has. */
  readonly isOpen: boolean;
  /** True if the backend has served the block by its number, so that it is probably sealed. */
  readonly isByNumber: boolean;
  /** As much of it as the backend's view had confirmed already. */
  readonly confirmed: Height;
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
  /** When all owners were last asked about a hint. A liar must not cause that often. */
  askedAllMs = NEVER;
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
  show(backend: Backend, height: Height, hash?: string, isByNumber = false): void {
    const { tracker, view, address } = backend;
    const { hints, shownHashes } = this.#scheduleOf(tracker);
    const isKnown = height === undefined ? shownHashes.has(hash ?? '') : reaches(tracker.tags.latest.announced, height);
    if (hash !== undefined && (isKnown || height === undefined)) shownHashes.set(hash, true);
    if (isKnown) return;
    const atMs = this.#options.clock.monotonicMs();
    const head = view.heightAt('latest', atMs);
    tracker.epoch++;
    if (height !== undefined && reaches(head, height) && tracker.isPlausible(view, 'latest', height, atMs)) {
      tracker.announce('latest', height);
      return;
    }
    const last = hints.get(address);
    const isOpen = height === undefined || last?.isOpen === true;
    const confirmed = higher(lower(head, height ?? head), last?.confirmed);
    hints.set(address, {
      backend,
      confirmed,
      height: higher(height, last?.height),
      isOpen,
      isByNumber: isByNumber || last?.isByNumber === true,
      atMs,
    });
  }

  /** True if a client may have seen a block above the announced height. */
  hasHints(tracker: ChainTracker): boolean {
    return this.#scheduleOf(tracker).hints.size > 0;
  }

  hasShown(tracker: ChainTracker, hash: string): boolean {
    return this.#scheduleOf(tracker).shownHashes.has(hash);
  }

  /** A client is about to see whichever block the backend has at `safe` or `finalized`. */
  showTag(backend: Backend, tag: Tag): void {
    const { tracker, view } = backend;
    const { tagProbes } = this.#scheduleOf(tracker);
    const nowMs = this.#options.clock.monotonicMs();
    if (view.reports[tag].height === undefined) return;
    const announceReport = (): void => {
      const { height, atMs } = view.reports[tag];
      if (tracker.isPlausible(view, tag, height, atMs)) tracker.announce(tag, height);
    };
    // The witness is of the right node, but may be older than the answer. With the probe it is the other way round.
    announceReport();
    const probe = this.#probes.askHead(backend, tag, nowMs).then(() => {
      tagProbes.delete(probe);
      announceReport();
    });
    tagProbes.add(probe);
  }

  /** Resolves when the requirements of these calls can be fixed. Never rejects. @param backends not empty */
  async refresh(backends: readonly Backend[], subjects: readonly Subject[], isPolling = false): Promise<void> {
    const { clock, settings } = this.#options;
    const { tracker, service } = backends[0]!;
    const final = before(tracker.tags.latest.agreed, settings.service(service).finalityDepth);
    const recent = subjects.filter((one) => dependsOnHead(one, final));
    if (recent.length === 0) return;
    const { hints, tagProbes } = this.#scheduleOf(tracker);
    const beganMs = clock.monotonicMs();
    if (this.#isIdle(tracker, isPolling, beganMs)) await this.#round(backends, 'latest');
    if (hints.size > 0 && !arePastHints(recent, [...hints.values()], tracker))
      await this.#settleAll(backends, [...hints.values()]);
    for (const subject of recent) {
      for (const tag of findTags(subject, tracker)) {
        if (tag !== 'latest') await Promise.all(tagProbes);
        const round = this.#refreshTag(backends, tag, subject, beganMs);
        if (round !== undefined) await round;
      }
    }
  }

  #isIdle(tracker: ChainTracker, isPolling: boolean, nowMs: number): boolean {
    if (isPolling && nowMs - tracker.tags.latest.reachedMs < POLLING_IDLE_MS) return false;
    return nowMs - this.#scheduleOf(tracker).probedMs.latest >= IDLE_MS;
  }

  /** Returns the round for which the call must wait, if any. */
  #refreshTag(backends: readonly Backend[], tag: Tag, { kind }: Subject, beganMs: number): Promise<void> | undefined {
    const { clock, settings } = this.#options;
    const { tracker, service } = backends[0]!;
    const { head_refresh_ms } = settings.service(service);
    const { refreshedMs, probedMs } = this.#scheduleOf(tracker);
    const { reachedMs, isMissed, isDisputed, announced } = tracker.tags[tag];
    const isStale = beganMs - Math.max(isDisputed ? NEVER : reachedMs, refreshedMs[tag]) >= head_refresh_ms;
    // A call for the head is its own probe, and a chain without the tag is asked only now and then.
    const isDue = isStale && announced !== undefined && (kind !== 'head' || isMissed);
    if (isDue || beganMs - probedMs[tag] >= IDLE_MS) return this.#round(backends, tag);
    // Steady traffic renews the height in the background, before it is stale.
    if (tag === 'latest' && !isStale && beganMs - probedMs.latest >= head_refresh_ms / 2) {
      probedMs.latest = beganMs;
      const [next] = orderForProbe(backends.filter(isSeat), tag, false, clock.monotonicMs());
      if (next !== undefined) void this.#probes.askHead(next, tag);
    }
    return undefined;
  }

  #scheduleOf(tracker: ChainTracker): Schedule {
    return this.#schedules.get(tracker) ?? this.#schedules.set(tracker, new Schedule()).get(tracker)!;
  }

  /** A client that follows blocks leaves a hint at each backend. Once the highest is settled, those need no probe. */
  async #settleAll(backends: readonly Backend[], hints: readonly Hint[]): Promise<void> {
    const settle = (hint: Hint): Promise<void> => (hint.settled ??= this.#settle(backends, hint));
    const highest = hints.reduce<Height>((most, { height }) => higher(most, height), undefined);
    await Promise.all(
      hints.filter(({ height, isOpen, isByNumber }) => isOpen || !isByNumber || height === highest).map(settle),
    );
    await Promise.all(hints.map(settle));
  }

  /** Announces as much of a hint as its backend confirms, or all of it if the backend cannot be asked. */
  async #settle(backends: readonly Backend[], hint: Hint): Promise<void> {
    const { backend, isOpen, atMs } = hint;
    const { tracker, view, address } = backend;
    const schedule = this.#scheduleOf(tracker);
    const isNeeded = isOpen || exceeds(hint.height, tracker.tags.latest.announced);
    const confirmed = higher(hint.confirmed, lower(hint.height, view.heightAt('latest', atMs)));
    const wasCredible = view.isCredible;
    const isReported = isNeeded && (await this.#askAbout(hint));
    const nowMs = this.#options.clock.monotonicMs();
    let sealed = hint.height;
    if (isReported) sealed = this.#compareWithHead(hint, nowMs);
    else if (isNeeded && schedule.showsUnsealed) {
      // The last block may be a preconfirmation, so it needs another backend's report.
      await this.#round(backends, 'latest');
      sealed = lower(hint.height, higher(before(hint.height, 1n), tracker.highest));
    }
    const height = higher(confirmed, sealed);
    if (view.isCredible && !tracker.isPlausible(view, 'latest', height, nowMs)) await this.#round(backends, 'latest');
    if (wasCredible && view.isAhead) await this.#askOtherOwners(backends, hint);
    if (isReported ? view.isCredible : isLikely(hint, height, backends, nowMs)) tracker.announce('latest', height);
    if (schedule.hints.get(address) === hint) schedule.hints.delete(address);
  }

  /** The two owners that contradict a shown block may both be stuck. Resolves early if another one confirms it. */
  async #askOtherOwners(backends: readonly Backend[], { backend, atMs }: Hint): Promise<void> {
    const schedule = this.#scheduleOf(backend.tracker);
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - schedule.askedAllMs < IDLE_MS) return;
    schedule.askedAllMs = nowMs;
    const probes = backends
      .filter((one) => isSeat(one) && one.owner !== backend.owner && one.view.reports.latest.atMs < atMs)
      .map((one) => this.#probes.askHead(one, 'latest'));
    const all = Promise.all(probes);
    await Promise.race([all, ...probes.map((probe) => probe.then(() => (backend.view.isAhead ? all : undefined)))]);
  }

  /** Returns true if the hint's backend has reported its head. */
  async #askAbout({ backend, height, isByNumber, atMs }: Hint): Promise<boolean> {
    for (let probes = 0; probes < NUMBERED_HINT_PROBES[backend.view.isBalanced ? 'balanced' : 'usual']; probes++) {
      if (!(await this.#probes.askHead(backend, 'latest', atMs))) return false;
      // The nodes of one backend are no further apart than the allowance.
      const mayBeOtherNode = reaches(backend.view.height, before(height, backend.tracker.rules.allowance));
      if (!isByNumber || reaches(backend.view.height, height) || !mayBeOtherNode) break;
    }
    return true;
  }

  /** Returns as much of a hint as the backend's new report confirms. */
  #compareWithHead({ backend: { view, tracker }, height, isOpen }: Hint, nowMs: number): Height {
    const head = view.heightAt('latest', nowMs);
    if (head !== undefined && height === head + 1n && !view.isBalanced) this.#scheduleOf(tracker).showsUnsealed = true;
    return isOpen ? head : lower(head, height);
  }

  /** Concurrent requests share a round. */
  #round(backends: readonly Backend[], tag: Tag): Promise<void> {
    const { clock } = this.#options;
    const { tracker } = backends[0]!;
    const { rounds, refreshedMs, probedMs } = this.#scheduleOf(tracker);
    const running = rounds.get(tag);
    if (running !== undefined) return running;
    // After a pause, reaching the announced height says little.
    const owners = clock.monotonicMs() - probedMs[tag] >= IDLE_MS && !tracker.rules.hasOneOwner ? 2 : 1;
    const round = new HeadRound(clock, this.#probes, backends, tag).run(owners).finally(() => {
      refreshedMs[tag] = probedMs[tag] = clock.monotonicMs();
      rounds.delete(tag);
    });
    rounds.set(tag, round);
    return round;
  }
}

/** True if a hint counts up to this height, although its backend cannot be asked. */
function isLikely(hint: Hint, height: Height, backends: readonly Backend[], nowMs: number): boolean {
  const { tracker, view } = hint.backend;
  const isPlausible = tracker.isPlausible(view, 'latest', height, nowMs);
  // A client may have named the block, and some backends answer for any number.
  if (!reaches(tracker.highest, before(height, REORG_DEPTH)))
    return isPlausible && !hint.isByNumber && tracker.rules.owners < 3;
  // In an outage, only reports from before the hint speak against it.
  return isPlausible || (view.isCredible && backends.every((one) => one.view.reports.latest.atMs < hint.atMs));
}

/** A call for a block that is later than all that clients have seen cannot read backwards, so the hints can wait a little. */
function arePastHints(subjects: readonly Subject[], hints: readonly Hint[], { tags, rules }: ChainTracker): boolean {
  return subjects.every(({ kind, block }) => {
    if (kind !== 'block' || typeof block !== 'bigint') return false;
    const isNear = reaches(tags.latest.announced, before(block, rules.allowance));
    return isNear && hints.every(({ height, isOpen }) => !isOpen && exceeds(block, height));
  });
}

function dependsOnHead(subject: Subject, final: Height): boolean {
  const isFinal = subject.isFixed && typeof subject.block === 'bigint' && reaches(final, subject.block);
  return subject.isPending || (isOnChain(subject) && !isFinal);
}

/** The tags whose heights must be current for a call. */
function findTags({ kind, block, first }: Subject, { tags: { latest } }: ChainTracker): Tag[] {
  const isPastHead = kind === 'range' && typeof block === 'bigint' && exceeds(block, latest.announced);
  return [isPastHead || latest.isMissed ? 'latest' : undefined, block, first].filter(isTag);
}
