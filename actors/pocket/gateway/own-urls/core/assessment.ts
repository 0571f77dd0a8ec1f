/** Decides which of the operator's URLs get calls, from rounds in which all of them are checked. */
import { max, min } from '#chain/encoding/bigint.ts';
import { type Chain, isNamed, listDistinct, mayBeSame } from './chain-name.ts';
import type { Finding } from './check.ts';
import { addHead, estimateHeadAt, findHeadBy, type Head } from './heads.ts';
import { protocolsFor } from './protocols.ts';

/** A lag or a lead beyond the allowance must also span this time, because a fast chain makes many blocks in a second. */
const LAG_MS = 10_000;
/** With a short `check_interval_ms`, it must span only this many rounds. */
const LAG_ROUNDS = 2;
/** Any block reaches a sound node in this time. With the interval of the checks, a stuck one is out within a minute. */
const STALL_MS = 50_000;
/** An operator who raises the allowance accepts more lag, so each block of it is worth this much time. */
const STALL_PER_BLOCK_MS = 10_000;
/** It bounds the history of heads. */
const MAX_STALL_MS = 600_000;
/** A node without a new block for this many of its protocol's shortest block times is stuck: 30 minutes for Bitcoin. */
const STUCK_BLOCKS = 30;
/** A height is remembered only if it has lasted for this many rounds. */
const VOUCHING_ROUNDS = 3;

/** `unchecked`: it accepts connections, and the service speaks no known protocol. */
export type CheckState =
  'healthy' | 'unchecked' | 'ahead' | 'behind' | 'down' | 'refused' | 'wrong_chain' | 'wrong_protocol';

export interface Rules {
  /** The chain to serve, once the configuration or an earlier round has fixed it. It stays even if every URL leaves it. */
  readonly chain: Chain | undefined;
  /** True for a single development node, which may restart with another chain. */
  readonly followsChain: boolean;
  /** The service's `sync_allowance` and `check_interval_ms`. */
  readonly allowance: bigint;
  readonly intervalMs: number;
}

export interface Check extends Finding {
  /** Identifies the URL across rounds. */
  readonly key: string;
  readonly isSocket: boolean;
  /** True if it has answered a client's call. */
  readonly hasServed: boolean;
  /** True if its blocks are not those of the service's chain. */
  readonly isForked: boolean;
}

/** What the rounds have shown of a URL's height. */
interface Progress {
  /** Its heights on the service's chain in the latest rounds that it answered, newest first. */
  readonly heights: readonly bigint[];
  /** When its height was last seen to rise. */
  readonly advancedMs: number;
  /** As much of its height as has lasted and is credible. It still counts while the URL is down. */
  readonly vouched: bigint | undefined;
  /** Since when it has stood still at a height that another URL, or its own headers, have gone beyond. */
  readonly overtakenMs: number | undefined;
}

export interface Verdict extends Progress {
  readonly state: CheckState;
  /** The code behind a state that needs attention. Otherwise it is empty. */
  readonly cause: string;
  readonly getsCalls: boolean;
  /** True if it may still answer some calls. It is then tried when no other URL is left. */
  readonly isLastResort: boolean;
  /** The chain that it has last shown. */
  readonly chain: Chain | undefined;
}

export interface Assessment {
  /** Undefined until a URL has shown a chain, and while they disagree about it. */
  readonly chain: Chain | undefined;
  readonly verdicts: ReadonlyMap<string, Verdict>;
  /** Newest first. */
  readonly heads: readonly Head[];
}

export const NOT_ASSESSED: Assessment = { chain: undefined, verdicts: new Map(), heads: [] };
const NO_PROGRESS: Progress = { heights: [], advancedMs: -Infinity, vouched: undefined, overtakenMs: undefined };

interface Limits {
  readonly allowance: bigint;
  readonly lagMs: number;
  readonly stallMs: number;
  readonly blockMs: number;
  readonly nowMs: number;
}

interface Track extends Progress {
  readonly check: Check;
  /** In this round, and on the service's chain. */
  readonly height: bigint | undefined;
  /** By its own word. It then has no vote on the chain's height. */
  readonly isSyncing: boolean;
}

export function assess(last: Assessment, found: readonly Check[], rules: Rules, nowMs: number): Assessment {
  const chain = chooseChain(last, found, rules);
  const checks = found.map((one) => (chain && one.chain && mayBeSame(one.chain, chain) ? { ...one, chain } : one));
  const earlier = chain === last.chain ? last : NOT_ASSESSED;
  const limits = toLimits(rules, chain, nowMs);
  const tracks = checks.map((check) => track(earlier.verdicts.get(check.key), check, chain, limits));
  const head = findHead(tracks, limits);
  const heads =
    head === undefined
      ? earlier.heads
      : addHead(earlier.heads, { height: head, atMs: nowMs }, rules.allowance, limits.stallMs);
  const isServing = checks.some(({ hasServed }) => hasServed);
  const verdicts = tracks.map((tracked): [string, Verdict] => {
    const one = { ...tracked, overtakenMs: isOvertaken(tracked, tracks) ? (tracked.overtakenMs ?? nowMs) : undefined };
    const { check, heights, advancedMs, overtakenMs } = one;
    const classified = classifyCheck(check, chain, isServing) ?? classifyHeight(one, heads, limits);
    const shown = check.chain ?? last.verdicts.get(check.key)?.chain;
    const isLastResort = (shown ?? chain) === chain && !check.isForked && mayAnswer(one, classified, heads, limits);
    const progress = { heights, advancedMs, overtakenMs, vouched: vouch(one, head) };
    return [check.key, { ...classified, ...progress, isLastResort, chain: shown }];
  });
  return { chain, verdicts: new Map(verdicts), heads };
}

/** Without a fixed chain, the URLs that answer must agree. A majority would only hide a mistake. */
function chooseChain(last: Assessment, checks: readonly Check[], rules: Rules): Chain | undefined {
  const fixed = rules.chain;
  if (fixed !== undefined && isNamed(fixed)) return fixed;
  const counts = ({ chain, isForked }: Check): boolean =>
    fixed === undefined || (chain !== undefined && !isForked && mayBeSame(chain, fixed));
  const [first, second] = listDistinct(checks.filter(counts).flatMap(({ chain }) => chain ?? []));
  const isFollowed = rules.followsChain && checks.some(({ key }) => last.verdicts.has(key));
  return (second === undefined ? first : undefined) ?? fixed ?? (isFollowed ? last.chain : undefined);
}

function toLimits({ allowance, intervalMs }: Rules, chain: Chain | undefined, nowMs: number): Limits {
  return {
    allowance,
    lagMs: Math.min(LAG_MS, LAG_ROUNDS * intervalMs),
    stallMs: Math.min(MAX_STALL_MS, Math.max(STALL_MS, Number(allowance) * STALL_PER_BLOCK_MS)),
    blockMs: Math.min(...protocolsFor(chain).map(({ blockMs }) => blockMs)),
    nowMs,
  };
}

function track(last: Progress | undefined, check: Check, chain: Chain | undefined, limits: Limits): Track {
  const isForeign = check.isForked || (check.chain !== undefined && check.chain !== chain);
  const { heights, advancedMs, vouched, overtakenMs } = (isForeign ? undefined : last) ?? NO_PROGRESS;
  const height = isForeign ? undefined : check.height;
  const lacksBlocks = height !== undefined && height + limits.allowance < (check.headerHeight ?? 0n);
  const isSyncing = check.isSyncing === true || lacksBlocks;
  if (height === undefined) return { check, height, isSyncing, heights, advancedMs, vouched, overtakenMs };
  return {
    check,
    height,
    isSyncing,
    vouched,
    heights: [height, ...heights].slice(0, VOUCHING_ROUNDS),
    advancedMs: height > (heights[0] ?? height) ? limits.nowMs : advancedMs,
    overtakenMs: height === heights[0] ? overtakenMs : undefined,
  };
}

/**
 * Of three or more URLs, the second highest counts, so that a single wrong one cannot push the others out. A URL that
 * is down keeps its word, or one that is stuck would get calls again as soon as it is alone. Two that agree overrule it.
 */
function findHead(tracks: readonly Track[], { allowance, lagMs, blockMs }: Limits): bigint | undefined {
  const votes = tracks.flatMap(({ height, isSyncing }) => (isSyncing ? [] : (height ?? [])));
  votes.sort((a, b) => Number(b - a));
  const credible = votes[votes.length >= 3 ? 1 : 0];
  const tolerance = max(allowance, BigInt(Math.ceil(lagMs / blockMs)));
  if (credible === undefined || votes.some((vote, i) => i > 0 && votes[i - 1]! - vote <= tolerance)) return credible;
  return tracks.flatMap(({ height, vouched }) => (height === undefined ? (vouched ?? []) : [])).reduce(max, credible);
}

function vouch({ height, heights, vouched, isSyncing }: Track, head: bigint | undefined): bigint | undefined {
  if (height !== undefined) return isSyncing ? undefined : min(min(height, heights.at(-1)!), head!);
  return vouched === undefined ? undefined : min(vouched, head ?? vouched);
}

/** A single URL that goes on is enough, even against a majority that stands still. */
function isOvertaken({ check, height, advancedMs }: Track, tracks: readonly Track[]): boolean {
  if (height === undefined) return false;
  const hasPassed = (other: Track): boolean =>
    !other.isSyncing && (other.height ?? 0n) > height && other.advancedMs >= Math.max(0, advancedMs);
  return height < (check.headerHeight ?? 0n) || tracks.some(hasPassed);
}

type Classification = Pick<Verdict, 'state' | 'cause' | 'getsCalls'>;

const HEALTHY: Classification = { state: 'healthy', cause: '', getsCalls: true };
const UNCHECKED: Classification = { state: 'unchecked', cause: '', getsCalls: true };
const BEHIND: Classification = { state: 'behind', cause: 'BEHIND', getsCalls: false };
const SYNCING: Classification = { state: 'behind', cause: 'SYNCING', getsCalls: false };
/** It may be the only one that is right, so the chain tracker decides about its answers. */
const AHEAD: Classification = { state: 'ahead', cause: 'AHEAD', getsCalls: true };

/** Undefined if the URL has answered, on the service's chain. @param isServing true once any URL has served a client */
function classifyCheck(check: Check, chain: Chain | undefined, isServing: boolean): Classification | undefined {
  const { failure, isSocket } = check;
  if (check.chain !== undefined && check.chain !== chain) {
    return { state: 'wrong_chain', cause: chain === undefined ? 'CHAINS_DIFFER' : 'OTHER_CHAIN', getsCalls: false };
  }
  if (check.isForked && failure === undefined) return { state: 'wrong_chain', cause: 'OTHER_BLOCKS', getsCalls: false };
  // A WebSocket may serve nothing but subscriptions.
  if (failure === undefined) return check.chain === undefined ? UNCHECKED : undefined;
  const { state, cause, isUnreachable } = failure;
  if (chain !== undefined || isUnreachable || state === 'behind') return { state, cause, getsCalls: false };
  // A service that is no chain may reject the check in any way, and still serve its own paths.
  return state === 'wrong_protocol' || isServing || isSocket ? UNCHECKED : { state, cause, getsCalls: true };
}

function classifyHeight(one: Track, heads: readonly Head[], limits: Limits): Classification {
  const { height, isSyncing, overtakenMs, check } = one;
  const { allowance, lagMs, stallMs, blockMs, nowMs } = limits;
  if (isSyncing) return SYNCING;
  if (height === undefined) return HEALTHY;
  const [head, earlierHead] = [heads[0]!.height, estimateHeadAt(heads, nowMs - lagMs, blockMs)];
  if (height + allowance < head && height < earlierHead) return BEHIND;
  if (height < (findHeadBy(heads, nowMs - stallMs) ?? 0n)) return BEHIND;
  if (nowMs - (overtakenMs ?? nowMs) >= stallMs) return height < (check.headerHeight ?? 0n) ? SYNCING : BEHIND;
  return height - head > max(allowance, head - earlierHead) ? AHEAD : HEALTHY;
}

/** A node that syncs or still makes progress has some answers. One that fails its check may fail only some calls. */
function mayAnswer(one: Track, { state, cause }: Classification, heads: readonly Head[], limits: Limits): boolean {
  const { allowance, lagMs, stallMs, blockMs, nowMs } = limits;
  if (cause === 'SYNCING') return true;
  if (cause === 'BEHIND') return nowMs - one.advancedMs < Math.max(stallMs, STUCK_BLOCKS * blockMs);
  const [height] = one.heights;
  const [head] = heads;
  if (height === undefined) return false;
  const isCurrent =
    head === undefined ||
    height + allowance >= head.height ||
    height >= estimateHeadAt(heads, head.atMs - lagMs, blockMs);
  return isCurrent && (state === 'down' || state === 'refused') && !one.check.failure?.isUnreachable;
}
