/** Decides what a round asks of each URL. Every call spends a provider's quota. */
import { max } from '#chain/encoding/bigint.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import type { Verdict } from './assessment.ts';
import type { Finding } from './check.ts';

/** While no URL gets calls, each call waits for another round. That must not flood a backend. */
export const MIN_INTERVAL_MS = 250;

// These are multiples of `check_interval_ms`. With its default, an idle gateway makes under 3,000 calls a day.
/** Between two rounds while no client calls: 35 s. */
export const IDLE_INTERVALS = 7;
/** Between two full checks while clients call: 30 s. A provider can change its chain behind an open connection. */
const BUSY_FULL_INTERVALS = 6;
/** Between two full checks while no client calls: 10 minutes. */
const IDLE_FULL_INTERVALS = 120;
/** Between two comparisons of blocks, if nothing has changed: 30 minutes. */
export const COMPARISON_INTERVALS = 360;
/** The same while clients call and a URL is forked, which may be put right at any time: a minute. */
export const FORKED_COMPARISON_INTERVALS = 12;

/** A server that has answered in no known protocol is asked again after 5 minutes, and at last once a day. */
const UNKNOWN_FIRST_MS = 300_000;
const UNKNOWN_MAX_MS = 86_400_000;
/** A timer may fire a little early, which must not put a check off for a whole round. */
const EARLY_SHARE = 0.9;
/** A chain may grow this much faster than it did before the last check. */
const SPEED_MARGIN = 2;
/** A height that is off by more is reason to ask for the chain's name. Blocks come unevenly, so a few mean nothing. */
export const ODD_BLOCKS = 5n;
/** One that is off by more is reason to compare blocks, which costs calls of every URL. */
export const JUMP_BLOCKS = 64n;

/**
 * - `skip`: the last finding stands;
 * - `connect`: it only opens a connection, which costs no quota;
 * - `height`: it makes one call;
 * - `full`: it also asks for the chain's name, and whether the node syncs.
 */
export type Plan = 'skip' | 'connect' | 'height' | 'full';

/** The last check of a URL that made calls. */
export interface LastCheck {
  readonly finding: Finding;
  readonly calls: number;
  readonly atMs: number;
  /** The time of the last full one. */
  readonly fullMs: number;
  /** How many checks in a row have found a fault. */
  readonly faults: number;
  /** Since the check before it. */
  readonly blocksPerMs: number;
}

export interface Round {
  readonly nowMs: number;
  readonly intervalMs: number;
  /** True if a client has called since the last round. */
  readonly isBusy: boolean;
  /** True if the operator has asked for it, or a URL seems to have changed its chain. */
  readonly isThorough: boolean;
  readonly isChainKnown: boolean;
}

export interface UrlSituation {
  readonly last: LastCheck | undefined;
  readonly verdict: Pick<Verdict, 'cause'> | undefined;
  readonly isSocket: boolean;
  /** True until the time in its `Retry-After`. */
  readonly isPaused: boolean;
  /** True if clients' calls have just shown that it answers, and that it has the chain's head. */
  readonly isProven: boolean;
}

export function planCheck({ last, verdict, isSocket, isPaused, isProven }: UrlSituation, round: Round): Plan {
  const { nowMs, intervalMs, isBusy } = round;
  if (isPaused) return 'skip';
  if (last === undefined || verdict === undefined || round.isThorough) return 'full';
  const { failure, height } = last.finding;
  if (failure?.isUnreachable) return 'full';
  const isOver = (sinceMs: number, pauseMs: number): boolean => nowMs - sinceMs >= EARLY_SHARE * pauseMs;
  const unknownMs = round.isChainKnown ? undefined : findUnknownPauseMs(last, intervalMs);
  if (unknownMs !== undefined) return isOver(last.atMs, unknownMs) ? 'full' : 'connect';
  const idleMs = IDLE_INTERVALS * intervalMs;
  if (isSocket && verdict.cause === '') return isOver(last.atMs, idleMs) ? 'full' : 'skip';
  if (failure !== undefined || height === undefined || !['', 'AHEAD'].includes(verdict.cause)) {
    // A check of several calls is that much rarer, so a faulty URL costs no more than a sound one.
    const calls = Math.max(1, last.calls);
    const pauseMs = isBusy ? exponentialDelayMs(last.faults, MIN_INTERVAL_MS, calls * intervalMs) : calls * idleMs;
    if (!isOver(last.atMs, pauseMs)) return 'skip';
    if (verdict.cause !== 'BEHIND') return 'full';
  }
  if (isOver(last.fullMs, intervalMs * (isBusy ? BUSY_FULL_INTERVALS : IDLE_FULL_INTERVALS))) return 'full';
  return isProven ? 'skip' : 'height';
}

/** For a service that may be no chain. A refusal can also mean a key that is about to work. */
function findUnknownPauseMs({ finding, faults }: LastCheck, intervalMs: number): number | undefined {
  const { state, isRpc, cause } = finding.failure ?? {};
  if (state === 'wrong_protocol') return exponentialDelayMs(faults - 1, UNKNOWN_FIRST_MS, UNKNOWN_MAX_MS);
  if (isRpc && cause !== 'QUOTA_SPENT') return exponentialDelayMs(faults - 1, intervalMs, UNKNOWN_MAX_MS);
  return state === 'refused' ? exponentialDelayMs(faults - 1, intervalMs, IDLE_FULL_INTERVALS * intervalMs) : undefined;
}

/** By how many blocks a height is outside of what the last check lets one expect. A node of another chain is far off. */
export function measureSurprise(last: LastCheck | undefined, height: bigint | undefined, nowMs: number): bigint {
  const before = last?.finding.height;
  if (last === undefined || before === undefined || height === undefined) return 0n;
  const growth = BigInt(Math.ceil(SPEED_MARGIN * last.blocksPerMs * (nowMs - last.atMs)));
  return max(0n, max(before - height, height - before - growth));
}

/** How fast a URL's height has risen since its last check. */
export function measureSpeed(last: LastCheck | undefined, height: bigint | undefined, nowMs: number): number {
  const before = last?.finding.height;
  if (last === undefined || before === undefined || height === undefined || nowMs <= last.atMs) return 0;
  return Math.max(0, Number(height - before) / (nowMs - last.atMs));
}
