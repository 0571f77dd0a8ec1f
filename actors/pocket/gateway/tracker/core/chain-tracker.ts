import { BoundedMap } from '../../../../../runtime/util/bounded-map.ts';
import { max, min } from '../../../chain/encoding/bigint.ts';
import type { BlockId } from '../../core/rpc/block-number.ts';
import type { Tag } from '../../core/rpc/methods.ts';
import { BackendView, NEVER, REORG_DEPTH } from './backend-view.ts';

const MAX_BACKENDS = 256;
const MAX_HASHES = 1_024;
/** Older reports say too little about the present head to confirm or to contradict one. */
export const IDLE_MS = 10_000;
/** The chain's pace is measured over at least this time, and trusted up to this rate. */
const PACE_WINDOW_MS = 2_000;
const MAX_BLOCKS_PER_MS = 0.02;
/** The announced height falls once nobody has served it for this long: briefly if every backend denies it. */
const DENIED_MS = 5_000;
const UNREACHABLE_MS = 60_000;
const DISTRUST_MS = 5 * 60_000;

export interface TrackerRules {
  /** The service's `chain_id`. Without it, the majority decides. */
  readonly chainId: bigint | undefined;
  /** The service's `sync_allowance`. */
  readonly allowance: bigint;
  /** The owners in the session that can be asked. With fewer than three, there is no majority. */
  readonly owners: number;
  /** True if the session has one owner, whose report must suffice. */
  readonly hasOneOwner: boolean;
}

/** The heights of one tag. Unknown ones are -1. */
class Heights {
  /** The highest report that two owners have reached. */
  agreed = -1n;
  agreedMs = 0;
  pace = { height: -1n, atMs: 0, blocksPerMs: 0 };
  /** The highest plausible report that a client was shown, or the agreed one. No later request gets less. */
  announced = -1n;
  /** The highest plausible report. Undefined while no backend reports this tag. */
  newest: bigint | undefined;
  /** True while a higher report is neither plausible nor refuted. */
  isDisputed = false;
  /** When a report last reached the announced height, and whether a later one has not. */
  reachedMs = NEVER;
  isMissed = false;
  unavailableSinceMs: number | undefined;
}

/**
 * What a gateway knows about one service's chain. Heights come from head reports only. Servicers are not trusted: a
 * report is *plausible* if it exceeds the agreed height by no more than the allowance and the chain's usual growth.
 */
export class ChainTracker {
  rules: TrackerRules = { chainId: undefined, allowance: 0n, owners: 0, hasOneOwner: true };
  readonly tags = { latest: new Heights(), safe: new Heights(), finalized: new Heights() };
  /** Rises whenever a client may learn something new. An answer that is not final is reused only within its epoch. */
  epoch = 0;
  reorganizations = 0;
  /** True if as many owners report one chain ID as another. Heights then mean nothing. */
  isSplit = false;
  /** The highest head of a credible backend, and of any backend. */
  highest = -1n;
  furthest = -1n;
  /** The highest head that any backend has ever reported. */
  peak = -1n;
  readonly #backends = new BoundedMap<string, BackendView>(MAX_BACKENDS);
  /** Recent canonical blocks, each with the highest head under which it was seen, and the latest other opinion. */
  readonly #blocks = new BoundedMap<bigint, { hash: string; head: bigint; rival?: { hash: string; owner: string } }>(
    MAX_HASHES,
  );
  /** Replaced blocks, each with the head that a backend must pass to overrule that. */
  readonly #replaced = new BoundedMap<string, bigint>(MAX_HASHES);
  #majorityId: bigint | undefined;

  /** False if the service does not report heads, or if its chain is disputed. Its reads are then opaque. */
  get hasHeights(): boolean {
    if (this.isSplit || this.furthest >= 0n) return !this.isSplit;
    const asked = [...this.#backends.values()].filter(({ probes }) => probes.latest !== undefined);
    return asked.filter(({ isHeadless }) => isHeadless).length <= asked.length / 2;
  }

  view(servicer: string, owner: string): BackendView {
    const view = this.#backends.get(servicer) ?? new BackendView(owner);
    view.owner = owner;
    this.#backends.setNewest(servicer, view);
    return view;
  }

  configure(rules: TrackerRules, nowMs: number): void {
    const isOtherChain = rules.chainId !== this.rules.chainId;
    this.rules = rules;
    if (isOtherChain) this.#electChain(nowMs);
  }

  /** True if the servicer is known to be on another chain, or to claim blocks that do not exist. */
  isDiscredited(servicer: string): boolean {
    return this.#backends.get(servicer)?.isCredible === false;
  }

  isReplaced(hash: string | undefined, view: BackendView): boolean {
    return view.height <= (this.#replaced.get(hash ?? '') ?? -2n);
  }

  isPlausible(view: BackendView, tag: Tag, height: bigint, nowMs: number): boolean {
    const { agreed, agreedMs, pace } = this.tags[tag];
    if (view.isForeign) return false;
    if (height <= agreed || nowMs < view.distrustedUntilMs) return height <= agreed;
    const growth = Math.ceil(pace.blocksPerMs * Math.min(nowMs - agreedMs, IDLE_MS));
    if (this.rules.owners < 3 || height <= agreed + this.rules.allowance + BigInt(growth)) return true;
    // If no other owner answers, nothing speaks against the report.
    return !view.isAhead && this.#rank(tag, nowMs, IDLE_MS).every((one) => one.view.owner === view.owner);
  }

  reportChainId(view: BackendView, chainId: bigint, nowMs: number): void {
    if (view.chainId === chainId) return;
    // The servicer has another backend now.
    if (view.chainId !== undefined) Object.assign(view, new BackendView(view.owner));
    view.chainId = chainId;
    this.#electChain(nowMs);
  }

  /** Takes a head report. @param sentMs when it was requested: a slow response must not undo a later one */
  reportHead(view: BackendView, tag: Tag, height: bigint, sentMs: number, nowMs: number, header?: BlockId): void {
    if (height < view.reports[tag].height && sentMs < view.reports[tag].atMs) return;
    if (height < view.reports[tag].height) view.wentBackMs = nowMs;
    view.reports[tag] = { height, atMs: nowMs };
    this.peak = max(this.peak, height);
    view.peak = max(view.peak, height);
    if (height > (view.staleBranch?.upTo ?? height)) view.staleBranch = undefined;
    if (header !== undefined) this.reportBlock(view, header, nowMs);
    this.#update(tag, nowMs, view);
    const heights = this.tags[tag];
    heights.isMissed = view.heightAt(tag, nowMs) < heights.announced || !this.isPlausible(view, tag, height, nowMs);
    if (!heights.isMissed) [heights.reachedMs, heights.unavailableSinceMs] = [nowMs, undefined];
  }

  /** The block is in the backend's chain. If it is of a replaced branch, the backend's view is cut back. */
  reportBlock(view: BackendView, { number, hash, parentHash }: BlockId, nowMs: number): void {
    // A block above the backend's head may not be sealed.
    const isRecent =
      number > this.tags.latest.announced - REORG_DEPTH && number <= max(view.height, this.tags.latest.announced);
    if (!isRecent || !view.isCredible || this.isSplit) return;
    if (parentHash === null || this.#reportHash(view, number - 1n, parentHash, nowMs))
      this.#reportHash(view, number, hash, nowMs);
  }

  announce(tag: Tag, height: bigint): void {
    const heights = this.tags[tag];
    if (height <= heights.announced) return;
    heights.announced = height;
    heights.newest = max(heights.newest ?? height, height);
    this.epoch++;
  }

  /** No backend that was asked has the announced height. If that lasts, the chain has shrunk. */
  reportUnavailable(tag: Tag, nowMs: number): void {
    const heights = this.tags[tag];
    const best = this.#rank(tag, nowMs, IDLE_MS).find(({ view, height }) => this.isPlausible(view, tag, height, nowMs));
    const isDenied = [...this.#backends.values()].every(
      (view) =>
        view.isForeign || nowMs < view.distrustedUntilMs || view.heightAt(tag, nowMs, Infinity) < heights.announced,
    );
    heights.unavailableSinceMs ??= nowMs;
    if (best === undefined) heights.newest = undefined;
    else if (nowMs - heights.unavailableSinceMs > (isDenied ? DENIED_MS : UNREACHABLE_MS))
      this.#reset(tag, best.height);
  }

  /** The backend has claimed a block that it lacks. For a while, its height counts only once another reaches it. */
  distrust(view: BackendView, nowMs: number): void {
    view.distrustedUntilMs = nowMs + DISTRUST_MS;
    this.#update('latest', nowMs, view);
  }

  /** Returns true if the block is canonical. The longer branch wins, or a new one to which two owners have moved. */
  #reportHash(view: BackendView, number: bigint, hash: string, nowMs: number): boolean {
    const { announced } = this.tags.latest;
    const known = this.#blocks.get(number);
    const head = this.isPlausible(view, 'latest', view.height, nowMs) ? max(view.height, number) : number;
    if (known !== undefined && known.hash !== hash) {
      if (head <= known.head) {
        const isStale = view.peak < known.head || this.isReplaced(hash, view);
        const isSeconded = this.rules.hasOneOwner || (known.rival?.hash === hash && known.rival.owner !== view.owner);
        if (isStale) view.markStale(number, known.head);
        else [known.rival, view.staleBranch] = [{ hash, owner: view.owner }, undefined];
        this.epoch++;
        if (isStale || !isSeconded) return false;
        if (view.peak >= announced) this.#fall('latest', head);
      }
      // A block that was seen under a higher head may belong to the new branch.
      for (const [at, block] of this.#blocks) {
        if (at >= number && this.#blocks.delete(at) && block.head <= known.head)
          this.#replaced.set(block.hash, max(head, announced));
      }
      for (const one of this.#backends.values()) one.markStale(number, max(one.height, announced));
      this.reorganizations++;
      this.epoch++;
    }
    if (view.staleBranch !== undefined && number >= view.staleBranch.from) {
      if (known === undefined && (head < announced || this.isReplaced(hash, view))) return true;
      view.staleBranch = undefined;
    }
    this.#replaced.delete(hash);
    this.#blocks.set(number, { ...known, hash, head: max(head, known?.head ?? head) });
    return true;
  }

  #fall(tag: Tag, height: bigint): void {
    const { announced, agreed } = this.tags[tag];
    Object.assign(this.tags[tag], new Heights(), { announced: min(announced, height), agreed: min(agreed, height) });
    this.reorganizations++;
    this.epoch++;
  }

  /** Gives up the announced height, and what is known about branches. */
  #reset(tag: Tag, height: bigint): void {
    this.#fall(tag, height);
    this.#blocks.clear();
    this.#replaced.clear();
  }

  #electChain(nowMs: number): void {
    const views = [...this.#backends.values()];
    const owners = new Map<bigint, Set<string>>();
    for (const { chainId, owner } of views) {
      if (chainId !== undefined) owners.set(chainId, (owners.get(chainId) ?? new Set<string>()).add(owner));
    }
    const [first, second] = [...owners].sort(([, a], [, b]) => b.size - a.size);
    const isTie = first !== undefined && first[1].size === second?.[1].size;
    // A chain ID that had a majority survives a tie.
    if (!isTie) this.#majorityId = (first?.[1].size ?? 0) > 1 ? first![0] : undefined;
    const expected = this.rules.chainId ?? this.#majorityId;
    this.isSplit = isTie && expected === undefined;
    let hasChanged = false;
    for (const view of views) {
      const isForeign = expected !== undefined && (view.chainId ?? expected) !== expected;
      hasChanged ||= isForeign !== view.isForeign && view.height >= 0n;
      view.isForeign = isForeign;
    }
    if (!hasChanged) return;
    for (const tag of ['latest', 'safe', 'finalized'] as const) {
      this.#reset(tag, this.#rank(tag, nowMs)[0]?.height ?? -1n);
      this.#update(tag, nowMs);
    }
  }

  /** The recent reports from the service's chain, highest first. */
  #rank(tag: Tag, nowMs: number, maxAgeMs?: number): { view: BackendView; height: bigint }[] {
    const all = Array.from(this.#backends.values(), (view) => ({ view, height: view.heightAt(tag, nowMs, maxAgeMs) }));
    return all
      .filter(({ view, height }) => height >= 0n && !view.isForeign)
      .sort((a, b) => Number(b.height - a.height));
  }

  #update(tag: Tag, nowMs: number, reporter?: BackendView): void {
    const heights = this.tags[tag];
    const ranked = this.#rank(tag, nowMs);
    const voter = ranked.find(({ view }) => this.rules.hasOneOwner || view.owner !== ranked[0]!.view.owner);
    if (voter !== undefined && voter.height >= heights.agreed) {
      const { height, atMs } = heights.pace;
      const blocksPerMs = height < 0n ? 0 : Math.min(Number(voter.height - height) / (nowMs - atMs), MAX_BLOCKS_PER_MS);
      if (height < 0n || nowMs - atMs >= PACE_WINDOW_MS)
        heights.pace = { height: voter.height, atMs: nowMs, blocksPerMs };
      [heights.agreed, heights.agreedMs] = [voter.height, voter.view.reports[tag].atMs];
      this.announce(tag, voter.height);
    }
    if (tag === 'latest') this.#assess(reporter, nowMs);
    const credible = ranked.filter(({ view }) => view.isCredible);
    const best = credible.find(({ view, height }) => this.isPlausible(view, tag, height, nowMs));
    heights.newest =
      credible.length > 0 && (best || heights.announced >= 0n)
        ? max(best?.height ?? -1n, heights.announced)
        : undefined;
    heights.isDisputed = best !== credible[0];
  }

  /** Sets aside the backends whose heads two other owners contradict. */
  #assess(reporter: BackendView | undefined, nowMs: number): void {
    const { agreed, announced } = this.tags.latest;
    [this.highest, this.furthest] = [-1n, -1n];
    for (const view of this.#backends.values()) {
      if (view.isForeign) continue;
      const other = reporter?.isCredible && reporter.owner !== view.owner ? reporter.owner : undefined;
      const isPlausible = this.isPlausible(view, 'latest', view.height, nowMs);
      view.leads = view.height > agreed && isPlausible ? view.leads + Number(other !== undefined) : 0;
      if (isPlausible) view.doubters.clear();
      else if (other !== undefined && !view.isAhead) view.doubters.add(other);
      view.isAhead = !isPlausible && (view.doubters.size > 1 || nowMs < view.distrustedUntilMs);
      this.furthest = max(this.furthest, view.height);
      if (!view.isAhead) this.highest = max(this.highest, view.height);
    }
    // Only a claim that was accepted for lack of a majority can be this far off.
    if (this.furthest >= announced && announced > this.highest + this.rules.allowance + REORG_DEPTH)
      this.#reset('latest', this.highest);
  }
}
