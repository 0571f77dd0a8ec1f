import { invariant } from '#runtime/errors.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { BlockId } from '../../core/rpc/block-number.ts';
import type { Tag } from '../../core/rpc/methods.ts';
import { BackendView, NEVER, REORG_DEPTH } from './backend-view.ts';
import { before, exceeds, type Height, higher, lower, reaches } from './height.ts';
import { Polls } from './polls.ts';
import { StateShares } from './state-shares.ts';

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

interface Report {
  readonly view: BackendView;
  readonly height: bigint;
}

interface CanonicalBlock {
  readonly hash: string;
  /** The highest head under which it was seen. */
  readonly head: bigint;
  /** Set while no second owner has shown it. */
  readonly soleOwner: string | undefined;
  /** Another block at its height, the first owner that has reported it, and the head of that branch if it came with it. */
  rival?: { readonly hash: string; readonly owner: string; readonly head: Height };
}

/** The heights of one tag. */
class Heights {
  /** The highest report that two owners have reached. */
  agreed: Height;
  agreedMs = 0;
  pace: { readonly height: bigint; readonly atMs: number; readonly blocksPerMs: number } | undefined;
  /** The highest plausible report that a client was shown, or the agreed one. No later request gets less. */
  announced: Height;
  /** The highest plausible report. Undefined while no backend reports this tag. */
  newest: Height;
  /** True while a higher report is neither plausible nor refuted. */
  isDisputed = false;
  /** When a report last reached the announced height, and whether a later one has not. */
  reachedMs = NEVER;
  isMissed = false;
  unavailableSinceMs: number | undefined;

  /** Two owners have reached this height. */
  agree(height: bigint, reportedMs: number, nowMs: number): void {
    invariant(reaches(height, this.agreed), 'the agreed height falls only in a reorganization');
    [this.agreed, this.agreedMs] = [height, reportedMs];
    const { pace } = this;
    if (pace !== undefined && nowMs - pace.atMs < PACE_WINDOW_MS) return;
    const rate = pace === undefined ? 0 : Number(height - pace.height) / (nowMs - pace.atMs);
    this.pace = { height, atMs: nowMs, blocksPerMs: Math.min(rate, MAX_BLOCKS_PER_MS) };
  }

  /** The blocks that the chain has probably gained since the agreed height. */
  growth(nowMs: number): bigint {
    return BigInt(Math.ceil((this.pace?.blocksPerMs ?? 0) * Math.min(nowMs - this.agreedMs, IDLE_MS)));
  }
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
  readonly polls = new Polls();
  readonly stateShares = new StateShares();
  /** True if as many owners report one chain ID as another. Heights then mean nothing. */
  isSplit = false;
  /** The highest head of a credible backend, and of any backend. */
  highest: Height;
  furthest: Height;
  /** The highest head that any backend has ever reported. */
  peak: Height;
  readonly #backends = new BoundedMap<string, BackendView>(MAX_BACKENDS);
  readonly #blocks = new BoundedMap<bigint, CanonicalBlock>(MAX_HASHES);
  /** Replaced blocks, each with the head that a backend must pass to overrule that. */
  readonly #replaced = new BoundedMap<string, bigint>(MAX_HASHES);
  #majorityId: bigint | undefined;

  /** False if the service does not report heads, or if its chain is disputed. Its reads are then opaque. */
  get hasHeights(): boolean {
    if (this.isSplit) return false;
    if (this.furthest !== undefined) return true;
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
    const head = this.#replaced.get(hash ?? '');
    return head !== undefined && !exceeds(view.height, head);
  }

  isPlausible(view: BackendView, tag: Tag, height: Height, nowMs: number): boolean {
    const heights = this.tags[tag];
    if (view.isForeign) return false;
    if (reaches(heights.agreed, height)) return true;
    if (nowMs < view.distrustedUntilMs) return false;
    if (this.rules.owners < 3) return true;
    if (reaches(heights.agreed, before(height, this.rules.allowance + heights.growth(nowMs)))) return true;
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
    if (!reaches(height, view.reports[tag].height)) {
      if (sentMs < view.reports[tag].atMs) return;
      [view.wentBackBeforeMs, view.wentBackMs] = [view.wentBackMs, nowMs];
    }
    view.reports[tag] = { height, atMs: nowMs };
    this.peak = higher(this.peak, height);
    view.peak = higher(view.peak, height);
    if (exceeds(height, view.staleBranch?.upTo)) view.staleBranch = undefined;
    if (header !== undefined) this.reportBlock(view, header, nowMs);
    this.#update(tag, nowMs, view);
    const heights = this.tags[tag];
    heights.isMissed =
      !reaches(view.heightAt(tag, nowMs), heights.announced) || !this.isPlausible(view, tag, height, nowMs);
    if (!heights.isMissed) [heights.reachedMs, heights.unavailableSinceMs] = [nowMs, undefined];
    else if (heights.unavailableSinceMs === undefined && this.#isAbandoned(tag, nowMs))
      heights.unavailableSinceMs = nowMs;
  }

  /** The block is in the backend's chain. If it is of a replaced branch, the backend's view is cut back. */
  reportBlock(view: BackendView, { number, hash, parentHash }: BlockId, nowMs: number): void {
    const { announced } = this.tags.latest;
    if (!view.isCredible || this.isSplit || reaches(announced, number + REORG_DEPTH)) return;
    // A block above the backend's head may not be sealed.
    if (exceeds(number, higher(view.height, announced))) return;
    // A block that is canonical already does not end a shorter branch, even if its parent replaces an outdated hash.
    const isHead = reaches(number, view.height) && this.#blocks.get(number)?.hash !== hash;
    if (parentHash === null || this.#reportHash(view, number - 1n, parentHash, isHead, nowMs))
      this.#reportHash(view, number, hash, isHead, nowMs);
  }

  announce(tag: Tag, height: Height): void {
    const heights = this.tags[tag];
    if (reaches(heights.announced, height)) return;
    heights.announced = height;
    heights.unavailableSinceMs = undefined;
    heights.newest = higher(heights.newest, height);
    this.epoch++;
  }

  /** No backend that was asked has the announced height. If that lasts, the chain has shrunk. */
  reportUnavailable(tag: Tag, nowMs: number): void {
    const heights = this.tags[tag];
    const best = this.#rank(tag, nowMs, IDLE_MS).find(({ view, height }) => this.isPlausible(view, tag, height, nowMs));
    const isDenied = ![...this.#backends.values()].some((view) => this.#mayHaveAnnounced(view, tag, nowMs));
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

  /** A backend that has reported heights has turned out to be on another chain, so only the others' reports count. */
  forgetHeights(nowMs: number): void {
    for (const tag of ['latest', 'safe', 'finalized'] as const) {
      this.#reset(tag, this.#rank(tag, nowMs)[0]?.height);
      this.#update(tag, nowMs);
    }
  }

  /** True if two or more owners have had the announced height, and all deny it now. */
  #isAbandoned(tag: Tag, nowMs: number): boolean {
    if (tag !== 'latest') return false;
    const former = [...this.#backends.values()].filter(({ peak }) => reaches(peak, this.tags.latest.announced));
    if (former.some((view) => this.#mayHaveAnnounced(view, tag, nowMs))) return false;
    return former.some(({ owner }) => owner !== former[0]!.owner);
  }

  #mayHaveAnnounced(view: BackendView, tag: Tag, nowMs: number): boolean {
    if (view.isForeign || nowMs < view.distrustedUntilMs) return false;
    // The last report before an outage may be that of a node that lags behind the backend's others.
    const isUnreachable = view.askedMs(tag) > view.reports[tag].atMs;
    const lag = view.isBalanced && isUnreachable ? this.rules.allowance : 0n;
    return reaches(view.heightAt(tag, nowMs, Infinity), before(this.tags[tag].announced, lag));
  }

  /** Returns true if the block is canonical. The longer branch wins, or a new one to which two owners have moved. */
  #reportHash(view: BackendView, number: bigint, hash: string, isHead: boolean, nowMs: number): boolean {
    const { announced } = this.tags.latest;
    const known = this.#blocks.get(number);
    const head = this.isPlausible(view, 'latest', view.height, nowMs) ? higher(number, view.height) : number;
    if (known !== undefined && known.hash !== hash) {
      const isLonger = head > known.head;
      if (!isLonger && !this.#voteForRival(view, number, hash, known, isHead ? head : undefined)) return false;
      // An older block does not show that its branch is shorter: the low head may be another node's.
      if (!isLonger && isHead && reaches(view.peak, announced)) this.#fall('latest', higher(head, known.rival?.head));
      this.#replaceBranch(number, known.head, head, announced);
    }
    if (view.staleBranch !== undefined && number >= view.staleBranch.from) {
      // With nothing to compare it to, the block may still be of the replaced branch.
      const mayBeStale = !reaches(head, announced) || this.isReplaced(hash, view);
      if (known === undefined && mayBeStale) return true;
      view.staleBranch = undefined;
    }
    this.#replaced.delete(hash);
    this.#blocks.set(number, {
      ...known,
      hash,
      head: higher(head, known?.head),
      soleOwner: findSoleOwner(known, hash, view.owner),
    });
    return true;
  }

  /** The backend is on another branch that is no longer. Returns true if it is the second owner to have moved there. */
  #voteForRival(view: BackendView, number: bigint, hash: string, known: CanonicalBlock, head: Height): boolean {
    this.epoch++;
    // One owner's longer branch may be an abandoned one, so the branch that it displaced counts again once it is level.
    const isLevel = reaches(view.height, higher(known.head, this.tags.latest.announced));
    const mayReturn = isLevel && known.soleOwner !== undefined && known.soleOwner !== view.owner;
    // Behind a load balancer, the peak may be another node's, and this one may never have left its branch.
    const reached = view.isSurelyBalanced ? view.height : view.peak;
    if (!reaches(reached, known.head) || (this.isReplaced(hash, view) && !mayReturn)) {
      view.markStale(number, known.head);
      return false;
    }
    const isSecond = known.rival?.hash === hash && known.rival.owner !== view.owner;
    if (!isSecond) known.rival = { hash, owner: view.owner, head };
    view.staleBranch = undefined;
    return isSecond || this.rules.hasOneOwner;
  }

  /** @param announced as it was before the reorganization */
  #replaceBranch(from: bigint, oldHead: bigint, newHead: bigint, announced: Height): void {
    for (const [number, block] of this.#blocks) {
      if (number < from) continue;
      this.#blocks.delete(number);
      // A block that was seen under a higher head may belong to the new branch.
      if (block.head <= oldHead) this.#replaced.set(block.hash, higher(newHead, announced));
    }
    for (const view of this.#backends.values()) view.markStale(from, higher(view.height, announced));
    this.#noteReorganization();
  }

  #fall(tag: Tag, height: Height): void {
    const { announced, agreed } = this.tags[tag];
    Object.assign(this.tags[tag], new Heights(), {
      announced: lower(announced, height),
      agreed: lower(agreed, height),
    });
    this.#noteReorganization();
  }

  #noteReorganization(): void {
    this.reorganizations++;
    this.epoch++;
    this.polls.clear();
  }

  /** Gives up the announced height, and what is known about branches. */
  #reset(tag: Tag, height: Height): void {
    this.#fall(tag, height);
    this.#blocks.clear();
    this.#replaced.clear();
  }

  #electChain(nowMs: number): void {
    const views = [...this.#backends.values()];
    const [first, second] = countChainVotes(views);
    const isTie = first !== undefined && first.owners === second?.owners;
    // A chain ID that had a majority survives a tie.
    if (!isTie) this.#majorityId = first !== undefined && first.owners > 1 ? first.chainId : undefined;
    const expected = this.rules.chainId ?? this.#majorityId;
    this.isSplit = isTie && expected === undefined;
    let hasChanged = false;
    for (const view of views) {
      const isForeign = expected !== undefined && (view.chainId ?? expected) !== expected;
      hasChanged ||= isForeign !== view.isForeign && view.height !== undefined;
      view.isForeign = isForeign;
    }
    if (hasChanged) this.forgetHeights(nowMs);
  }

  /** The recent reports from the service's chain, highest first. */
  #rank(tag: Tag, nowMs: number, maxAgeMs?: number): Report[] {
    const all = Array.from(this.#backends.values(), (view) => ({ view, height: view.heightAt(tag, nowMs, maxAgeMs) }));
    return all
      .filter((one): one is Report => one.height !== undefined && !one.view.isForeign)
      .sort((a, b) => Number(b.height - a.height));
  }

  #update(tag: Tag, nowMs: number, reporter?: BackendView): void {
    const heights = this.tags[tag];
    const ranked = this.#rank(tag, nowMs);
    const voter = ranked.find(({ view }) => this.rules.hasOneOwner || view.owner !== ranked[0]!.view.owner);
    if (voter !== undefined && reaches(voter.height, heights.agreed)) {
      heights.agree(voter.height, voter.view.reports[tag].atMs, nowMs);
      this.announce(tag, voter.height);
    }
    if (tag === 'latest') this.#assess(reporter, nowMs);
    const credible = ranked.filter(({ view }) => view.isCredible);
    const best = credible.find(({ view, height }) => this.isPlausible(view, tag, height, nowMs));
    heights.newest = credible.length > 0 ? higher(best?.height, heights.announced) : undefined;
    invariant(reaches(heights.announced, heights.agreed), 'the agreed height is announced');
    heights.isDisputed = best !== credible[0];
  }

  /** Sets aside the backends whose heads two other owners contradict. */
  #assess(reporter: BackendView | undefined, nowMs: number): void {
    const { announced } = this.tags.latest;
    [this.highest, this.furthest] = [undefined, undefined];
    for (const view of this.#backends.values()) {
      if (view.isForeign) continue;
      const isOther = reporter?.isCredible && reporter.owner !== view.owner;
      this.#assessHead(view, isOther ? reporter.owner : undefined, nowMs);
      this.furthest = higher(this.furthest, view.height);
      if (!view.isAhead) this.highest = higher(this.highest, view.height);
    }
    // Only a claim that was accepted for lack of a majority can be this far off.
    const isFarOff = exceeds(before(announced, this.rules.allowance + REORG_DEPTH), this.highest);
    if (isFarOff && reaches(this.furthest, announced)) this.#reset('latest', this.highest);
  }

  /** @param other the other owner that has just reported a head, if any */
  #assessHead(view: BackendView, other: string | undefined, nowMs: number): void {
    if (this.isPlausible(view, 'latest', view.height, nowMs)) {
      view.leads = exceeds(view.height, this.tags.latest.agreed) ? view.leads + Number(other !== undefined) : 0;
      view.doubters.clear();
      view.isAhead = false;
      return;
    }
    view.leads = 0;
    if (other !== undefined && !view.isAhead) view.doubters.add(other);
    view.isAhead = view.doubters.size > 1 || nowMs < view.distrustedUntilMs;
  }
}

/** Returns the owner that shows this hash, unless another one has shown it too. */
function findSoleOwner(known: CanonicalBlock | undefined, hash: string, owner: string): string | undefined {
  if (known?.hash === hash) return known.soleOwner === owner ? owner : undefined;
  return known?.rival?.hash === hash && known.rival.owner !== owner ? undefined : owner;
}

/** The reported chain IDs, with that of the most owners first. */
function countChainVotes(views: readonly BackendView[]): { chainId: bigint; owners: number }[] {
  const owners = new Map<bigint, Set<string>>();
  for (const { chainId, owner } of views) {
    if (chainId !== undefined) owners.set(chainId, (owners.get(chainId) ?? new Set<string>()).add(owner));
  }
  return Array.from(owners, ([chainId, { size }]) => ({ chainId, owners: size })).sort((a, b) => b.owners - a.owners);
}
