import { BoundedMap } from '../../../../../runtime/bounded-map.ts';
import { max } from '../../../chain/encoding/bigint.ts';
import type { BlockId } from '../../core/rpc/block-number.ts';
import { BackendView, REORG_DEPTH } from './backend-view.ts';

const MAX_BACKENDS = 256;
const MAX_BLOCK_NUMBERS = 1_024;
/** An older height no longer counts as a vote. */
const VOTE_MS = 60_000;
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

/**
 * What a gateway knows about one service's chain. Servicers are not trusted:
 * - the *agreed* height is one that two owners have reached;
 * - a height is *plausible* if it exceeds the agreed one by no more than the allowance and the chain's usual growth;
 * - the *announced* height is the highest plausible one that a client has seen.
 */
export class ChainTracker {
  rules: TrackerRules = { chainId: undefined, allowance: 0n, owners: 0, hasOneOwner: false };
  agreed = -1n;
  /** Changes with the announced height and with each reorganization or write. */
  epoch = 0;
  reorganizations = 0;
  /** True if as many owners report one chain ID as another. Heights then mean nothing. */
  isSplit = false;
  readonly #backends = new BoundedMap<string, BackendView>(MAX_BACKENDS);
  /** The recent hashes of the canonical chain, and the numbers of recent blocks of any branch. */
  readonly #hashes = new BoundedMap<bigint, string>(2 * Number(REORG_DEPTH));
  readonly #numbers = new BoundedMap<string, bigint>(MAX_BLOCK_NUMBERS);
  #majorityId: bigint | undefined;
  #announced = -1n;
  #missedSinceMs: number | undefined;
  #agreedMs = 0;
  #pace = { height: -1n, atMs: 0, blocksPerMs: 0 };
  #reports = 0;

  get announced(): bigint {
    return this.isSplit ? -1n : this.#announced;
  }

  /** The highest block that a credible backend has reported. */
  get highest(): bigint {
    let highest = -1n;
    for (const view of this.#backends.values()) if (view.isCredible) highest = max(highest, view.height);
    return highest;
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

  noteWrite(): void {
    this.epoch++;
  }

  numberOf(hash: string): bigint | undefined {
    return this.#numbers.get(hash);
  }

  isPlausible(view: BackendView, height: bigint, nowMs: number): boolean {
    if (view.isForeign) return false;
    if (nowMs < view.distrustedUntilMs) return height <= this.agreed;
    if (this.rules.owners < 3) return true;
    const growth = Math.ceil(this.#pace.blocksPerMs * Math.min(nowMs - this.#agreedMs, VOTE_MS));
    return this.agreed >= 0n && height <= this.agreed + this.rules.allowance + BigInt(growth);
  }

  reportChainId(view: BackendView, chainId: bigint, nowMs: number): void {
    if (view.chainId === chainId) return;
    // The servicer has another backend now.
    if (view.chainId !== undefined) Object.assign(view, new BackendView(view.owner));
    view.chainId = chainId;
    this.#electChain(nowMs);
  }

  /** The backend has no block after this one. */
  reportHead(view: BackendView, height: bigint, nowMs: number): void {
    Object.assign(view, { height, isHead: true, reportedMs: nowMs, headReport: ++this.#reports });
    const leader = this.findLeader();
    for (const one of this.#backends.values()) {
      if (one !== leader) one.leads = 0;
      else if (one.owner !== view.owner && view.isCredible) one.leads++;
    }
    this.#update(view, nowMs);
  }

  /** The backend has this block. */
  reportHeight(view: BackendView, height: bigint, nowMs: number): void {
    if (height <= view.height) return;
    Object.assign(view, { height, isHead: false, reportedMs: nowMs });
    this.#update(view, nowMs);
  }

  /** The backend lacks this block. An old one is pruned, which says nothing about its head. */
  reportMissing(view: BackendView, number: bigint): void {
    if (number <= view.height && number > view.height - REORG_DEPTH) view.height = number - 1n;
  }

  /** Lets calls for this hash find a backend that has the block. */
  rememberNumber(hash: string, number: bigint): void {
    if (number > this.#announced - REORG_DEPTH) this.#numbers.set(hash, number);
  }

  /** The block is in the backend's chain. Report its height first. Returns false if it is of a replaced branch. */
  reportBlock(view: BackendView, { number, hash, parentHash }: BlockId, nowMs: number): boolean {
    if (number <= this.#announced - REORG_DEPTH || !view.isCredible || this.isSplit) return true;
    this.rememberNumber(hash, number);
    const isParentCurrent = parentHash === null || this.#reportHash(view, number - 1n, parentHash, nowMs);
    return isParentCurrent && this.#reportHash(view, number, hash, nowMs);
  }

  /** A client is about to learn of this block from this backend. */
  announce(view: BackendView, height: bigint, nowMs: number): void {
    if (height <= this.#announced) return;
    if (this.isPlausible(view, height, nowMs)) this.#setAnnounced(height);
    else view.shown = height;
  }

  /** True if backends have reported only heads below the announced height for some time. It may be gone. */
  isAnnouncedInDoubt(nowMs: number): boolean {
    return nowMs - (this.#missedSinceMs ?? nowMs) > DENIED_MS;
  }

  /** No backend served the announced height. If that lasts, the chain has shrunk. @param height the best on offer */
  reportUnavailable(height: bigint, nowMs: number): void {
    if (height >= this.#announced) return;
    this.#missedSinceMs ??= nowMs;
    const timeoutMs = this.highest >= this.#announced ? UNREACHABLE_MS : DENIED_MS;
    if (nowMs - this.#missedSinceMs > timeoutMs) this.#fallTo(height);
  }

  /** The credible backend that alone has reported the highest block. */
  findLeader(): BackendView | undefined {
    const [first, second] = topOwners([...this.#backends.values()].filter(({ isCredible }) => isCredible));
    return first !== undefined && first.height > (second?.height ?? -1n) ? first : undefined;
  }

  /** The backend has claimed a block that it lacks. For a while, its height counts only once another reaches it. */
  distrust(view: BackendView, nowMs: number): void {
    view.distrustedUntilMs = nowMs + DISTRUST_MS;
    this.#update(view, nowMs);
  }

  #reportHash(view: BackendView, number: bigint, hash: string, nowMs: number): boolean {
    const known = this.#hashes.get(number);
    const isUpToDate = view.height >= this.#announced;
    view.hashes.set(number, hash);
    if (known !== undefined && known !== hash) {
      if (!isUpToDate) {
        view.markStale(number, this.#announced);
        return false;
      }
      const others = [...this.#backends.values()].filter((one) => one.owner !== view.owner && one.isCredible);
      const isSeconded = others.some(({ hashes }) => hashes.get(number) === hash);
      // Of two branches of equal length, one servicer's word does not replace the known one.
      if (!isSeconded && (this.findLeader() !== view || !this.isPlausible(view, view.height, nowMs))) return true;
      this.#reorganize(number, hash);
    }
    this.#hashes.set(number, hash);
    if ((known === hash || isUpToDate) && number >= (view.staleBranch?.from ?? 0n)) view.staleBranch = undefined;
    return true;
  }

  #reorganize(number: bigint, hash: string): void {
    this.#forgetHashesAfter(number);
    for (const view of this.#backends.values()) {
      if (view.height >= number && view.hashes.get(number) !== hash) view.markStale(number, view.height);
    }
  }

  #fallTo(height: bigint): void {
    this.#forgetHashesAfter(-1n);
    this.#setAnnounced(height);
  }

  #forgetHashesAfter(number: bigint): void {
    for (const known of this.#hashes.keys()) if (known > number) this.#hashes.delete(known);
    this.reorganizations++;
    this.epoch++;
  }

  #setAnnounced(height: bigint): void {
    this.#announced = height;
    this.#missedSinceMs = undefined;
    this.epoch++;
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
    this.agreed = -1n;
    this.#agree(nowMs);
    if (this.highest < this.#announced) this.#fallTo(this.highest);
  }

  #update(reporter: BackendView, nowMs: number): void {
    if (!reporter.isForeign) {
      if (reporter.height >= this.#announced) this.#missedSinceMs = undefined;
      else if (reporter.isHead) this.#missedSinceMs ??= nowMs;
    }
    this.#agree(nowMs);
    for (const view of this.#backends.values()) this.#assess(view, nowMs);
    // Only a claim that was accepted for lack of a majority can be this far off.
    const highest = this.highest;
    const isRefuted = ({ isAhead, height }: BackendView): boolean => isAhead && height >= this.#announced;
    if (this.#announced > highest + this.rules.allowance && [...this.#backends.values()].some(isRefuted)) {
      this.#fallTo(highest);
    }
  }

  #agree(nowMs: number): void {
    const voters = [...this.#backends.values()].filter((view) => !view.isForeign && nowMs - view.reportedMs < VOTE_MS);
    const position = this.rules.hasOneOwner ? 0 : 1;
    const voter = topOwners(voters)[position];
    if (voter === undefined) return;
    const lower = topOwners(voters.filter(({ isHead, height }) => isHead && height < this.agreed));
    if (voter.height < this.agreed && lower.length <= position) return;
    this.agreed = voter.height;
    this.#agreedMs = voter.reportedMs;
    const { height, atMs } = this.#pace;
    if (!voter.isHead || (height >= 0n && nowMs - atMs < PACE_WINDOW_MS)) return;
    const blocksPerMs = height < 0n ? 0 : Number(voter.height - height) / (nowMs - atMs);
    this.#pace = {
      height: voter.height,
      atMs: nowMs,
      blocksPerMs: Math.max(0, Math.min(blocksPerMs, MAX_BLOCKS_PER_MS)),
    };
  }

  #assess(view: BackendView, nowMs: number): void {
    if (view.shown > this.#announced && this.isPlausible(view, view.shown, nowMs)) this.#setAnnounced(view.shown);
    if (view.shown <= this.#announced) view.shown = -1n;
    if (view.height < 0n || view.isForeign || this.isPlausible(view, view.height, nowMs)) {
      view.implausibleSince = undefined;
      view.isAhead = false;
      return;
    }
    view.implausibleSince ??= this.#reports;
    const since = view.implausibleSince;
    const witnesses = [...this.#backends.values()].filter(
      (one) => one.owner !== view.owner && !one.isForeign && one.headReport > since,
    );
    view.isAhead ||= nowMs < view.distrustedUntilMs || topOwners(witnesses).length > 1;
    if (view.isAhead) view.shown = -1n;
  }
}

/** The highest backend, and the highest one of another owner. */
function topOwners(views: BackendView[]): BackendView[] {
  const [first, ...rest] = views.sort((a, b) => Number(b.height - a.height));
  const second = rest.find(({ owner }) => owner !== first!.owner);
  return [first, second].filter((view) => view !== undefined);
}
