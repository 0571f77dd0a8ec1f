/** Decides which of the operator's URLs get calls, from rounds in which all of them are checked. */
import { min } from '#chain/encoding/bigint.ts';
import type { Finding } from './check.ts';
import type { Chain } from './protocols.ts';

/** A lag or a lead counts only if it also spans this many rounds, because a fast chain makes many blocks in a second. */
const LAG_ROUNDS = 2;
/** A height that stands still for this long loses against a single URL that goes on, even if it has the majority. */
const STALL_MS = 60_000;

/** `unchecked`: it accepts connections, and the service speaks no known protocol. */
export type CheckState =
  'healthy' | 'unchecked' | 'ahead' | 'behind' | 'down' | 'refused' | 'wrong_chain' | 'wrong_protocol';

export interface Rules {
  /** The chain to serve, once the configuration or an earlier round has fixed it. It stays even if every URL leaves it. */
  readonly chain: Chain | undefined;
  /** True for a single development node, which may restart with another chain. */
  readonly followsChain: boolean;
  /** The service's `sync_allowance`. */
  readonly allowance: bigint;
}

export interface Check extends Finding {
  /** Identifies the URL across rounds. */
  readonly key: string;
  readonly isSocket: boolean;
  /** True if it has answered a client's call. */
  readonly hasServed: boolean;
}

export interface Verdict {
  readonly state: CheckState;
  /** The code behind a state that needs attention. Otherwise it is empty. */
  readonly cause: string;
  readonly getsCalls: boolean;
  /** True if it fails only some calls, for all that is known. It is then tried when no other URL is left. */
  readonly isLastResort: boolean;
  /** The chain that it has last shown. */
  readonly chain: Chain | undefined;
  /** Its heights on the service's chain in the latest rounds that it answered, newest first. */
  readonly heights: readonly bigint[];
  readonly advancedMs: number;
  /** As much of its height as has lasted and is credible. It still counts while the URL is down. */
  readonly vouched: bigint | undefined;
  /** True while it is beyond the allowance, also if that is too recent to count. */
  readonly isOutOfStep: boolean;
}

export interface Assessment {
  /** Undefined until a URL has shown a chain, and while they disagree about it. */
  readonly chain: Chain | undefined;
  readonly verdicts: ReadonlyMap<string, Verdict>;
  /** The chain's height in the latest rounds, newest first. */
  readonly heads: readonly bigint[];
}

export const NOT_ASSESSED: Assessment = { chain: undefined, verdicts: new Map(), heads: [] };

export function assess(last: Assessment, checks: readonly Check[], rules: Rules, nowMs: number): Assessment {
  const chain = chooseChain(last, checks, rules);
  const earlier = chain === last.chain ? last : NOT_ASSESSED;
  const tracks = checks.map((check) => track(earlier.verdicts.get(check.key), check, chain, nowMs));
  const head = findHead(tracks);
  const heads = head === undefined ? earlier.heads : [head, ...earlier.heads.slice(0, LAG_ROUNDS)];
  const isServing = checks.some(({ hasServed }) => hasServed);
  const verdicts = tracks.map((one): [string, Verdict] => {
    const { check, height, heights, advancedMs } = one;
    const classified =
      classifyCheck(check, chain, isServing) ??
      classifyHeight(one, { tracks, heads, allowance: rules.allowance, nowMs });
    const shown = check.chain ?? last.verdicts.get(check.key)?.chain;
    const vouched = height === undefined ? one.vouched : min(min(height, heights.at(-1)!), head!);
    const isCurrent = shown === chain && heights[0] !== undefined && heights[0] + rules.allowance >= heads[0]!;
    const isLastResort = isCurrent && ['down', 'refused'].includes(classified.state) && !check.failure?.isUnreachable;
    return [check.key, { isOutOfStep: false, ...classified, isLastResort, chain: shown, heights, advancedMs, vouched }];
  });
  return { chain, verdicts: new Map(verdicts), heads };
}

/** Without a fixed chain, the URLs that answer must agree. A majority would only hide a mistake. */
function chooseChain(last: Assessment, checks: readonly Check[], rules: Rules): Chain | undefined {
  const [first, second] = new Set(checks.flatMap(({ chain }) => chain ?? []));
  const shown = second === undefined ? first : undefined;
  const isFollowed = rules.followsChain && checks.some(({ key }) => last.verdicts.has(key));
  return rules.chain ?? shown ?? (isFollowed ? last.chain : undefined);
}

interface Track extends Pick<Verdict, 'heights' | 'advancedMs' | 'vouched'> {
  readonly check: Check;
  /** In this round, and on the service's chain. */
  readonly height: bigint | undefined;
}

function track(last: Verdict | undefined, check: Check, chain: Chain | undefined, nowMs: number): Track {
  const isForeign = check.chain !== undefined && check.chain !== chain;
  const { heights = [], advancedMs = nowMs, vouched } = (isForeign ? undefined : last) ?? {};
  const height = isForeign ? undefined : check.height;
  if (height === undefined) return { check, height, heights, advancedMs, vouched };
  const recent = [height, ...heights.slice(0, LAG_ROUNDS)];
  return { check, height, heights: recent, advancedMs: height === heights[0] ? advancedMs : nowMs, vouched };
}

/**
 * Of three or more URLs, the second highest counts, so that a single wrong one cannot push the others out. A URL that
 * is down keeps its word, or one that is stuck would get calls again as soon as it is alone.
 */
function findHead(tracks: readonly Track[]): bigint | undefined {
  const descending = (a: bigint, b: bigint): number => Number(b - a);
  const reported = tracks.flatMap(({ height }) => height ?? []).sort(descending);
  const remembered = tracks.flatMap(({ height, vouched }) => (height === undefined ? (vouched ?? []) : []));
  const credible = reported[reported.length >= 3 ? 1 : 0];
  return credible === undefined ? undefined : [credible, ...remembered].sort(descending)[0];
}

type Classification = Pick<Verdict, 'state' | 'cause' | 'getsCalls'> & { readonly isOutOfStep?: boolean };

const HEALTHY: Classification = { state: 'healthy', cause: '', getsCalls: true };
const UNCHECKED: Classification = { state: 'unchecked', cause: '', getsCalls: true };

/** Undefined if the URL has answered, on the service's chain. @param isServing true once any URL has served a client */
function classifyCheck(check: Check, chain: Chain | undefined, isServing: boolean): Classification | undefined {
  const { failure, isSocket } = check;
  if (check.chain !== undefined && check.chain !== chain) {
    return { state: 'wrong_chain', cause: chain === undefined ? 'CHAINS_DIFFER' : 'OTHER_CHAIN', getsCalls: false };
  }
  // A WebSocket may serve nothing but subscriptions.
  if (failure === undefined) return check.chain === undefined ? UNCHECKED : undefined;
  const { state, cause, isUnreachable } = failure;
  if (chain !== undefined || isUnreachable) return { state, cause, getsCalls: false };
  // A service that is no chain may reject the check in any way, and still serve its own paths.
  return state === 'wrong_protocol' || isServing || isSocket ? UNCHECKED : { state, cause, getsCalls: true };
}

interface Field {
  readonly tracks: readonly Track[];
  readonly heads: readonly bigint[];
  readonly allowance: bigint;
  readonly nowMs: number;
}

function classifyHeight(
  { height, heights, advancedMs }: Track,
  { tracks, heads, allowance, nowMs }: Field,
): Classification {
  if (height === undefined) return HEALTHY;
  const [head, earlierHead] = [heads[0]!, heads.at(-1)!];
  const isMoving = (sinceMs: number): boolean => nowMs - sinceMs < STALL_MS;
  const isOvertaken = tracks.some((other) => (other.height ?? 0n) > height + allowance && isMoving(other.advancedMs));
  const lags = height + allowance < head;
  if ((lags && height < earlierHead) || (isOvertaken && !isMoving(advancedMs))) {
    return { state: 'behind', cause: 'BEHIND', getsCalls: false };
  }
  const leads = head + allowance < height;
  // It may be the only one that is right, so the chain tracker decides about its answers.
  if (leads && head < heights.at(-1)!) return { state: 'ahead', cause: 'AHEAD', getsCalls: true };
  return { ...HEALTHY, isOutOfStep: lags || leads };
}
