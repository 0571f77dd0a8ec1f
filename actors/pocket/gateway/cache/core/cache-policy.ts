import { isObject, parseJson, splitJson } from '#actors/pocket/relay/wire/json-text.ts';
import { isShallow } from '../../core/rpc/json-depth.ts';
import { memberText } from '../../core/rpc/rpc-exchange.ts';

/** An answer that only one owner has given is served for this long, and this often. */
const UNCONFIRMED_MS = 60_000;
const UNCONFIRMED_HITS = 150;
/** More than the transactions of any block. A longer trace is not examined, and so not cached. */
const MAX_TRACE_ENTRIES = 65_536;
const INTERRUPTION = /"error":\s*"[^"]{0,100}(?:timeout|timed out|deadline|cancel|abort|interrupt)/i;

export interface CacheEntry {
  /** The source text of the result. */
  readonly result: string;
  readonly servicer: string;
  /** The highest block that the result shows, or -1. */
  readonly height: bigint;
  /** Undefined if the result has parts from several owners. */
  readonly owner: string | undefined;
  /** The owner of the previous result, if that was another one. */
  readonly rival?: string | undefined;
  /** True once two owners have given this result. */
  readonly isConfirmed: boolean;
  /** For a result near the tip: the tracker's epoch, with which it expires. */
  readonly epoch?: number;
  /** A monotonic time. An expired entry stays for a while, to be compared with the next answer. */
  readonly untilMs: number;
  hitsLeft: number;
}

export function isFresh(entry: CacheEntry, epoch: number, nowMs: number): boolean {
  return nowMs < entry.untilMs && entry.hitsLeft > 0 && (entry.epoch ?? epoch) === epoch;
}

/**
 * True if a tracer has given up inside a result, so that the next try may do better. In a block's trace, an entry's own
 * `error` is the tracer's. That of a transaction that has failed is inside the entry's `result`.
 */
export function hasFailedTrace(method: string | null, response: string): boolean {
  if (!method?.includes('trace') || !response.includes('"error"')) return false;
  if (INTERRUPTION.test(response)) return true;
  const result = method.startsWith('debug_traceBlock') ? memberText(response, 'result') : undefined;
  const entries = result?.startsWith('[') ? splitJson(result, MAX_TRACE_ENTRIES) : [];
  if (entries.length === MAX_TRACE_ENTRIES) return true;
  return entries.some((entry) => entry.startsWith('{') && (memberText(entry, 'error') ?? 'null') !== 'null');
}

export function hitsFor(isConfirmed: boolean): number {
  return isConfirmed ? Number.POSITIVE_INFINITY : UNCONFIRMED_HITS;
}

/** The entry for a final answer. One that contradicts the previous one is not served until another owner repeats it. */
export function toFinalEntry(
  answer: Pick<CacheEntry, 'result' | 'servicer' | 'owner' | 'height'>,
  previous: CacheEntry | undefined,
  ttlMs: number,
  nowMs: number,
): CacheEntry {
  const earlier = previous?.epoch === undefined ? previous : undefined;
  if (earlier !== undefined && !isSameResult(earlier.result, answer.result)) {
    return { ...answer, rival: earlier.owner, isConfirmed: false, untilMs: nowMs, hitsLeft: 0 };
  }
  const isConfirmed = earlier?.owner !== undefined && answer.owner !== undefined && earlier.owner !== answer.owner;
  const untilMs = nowMs + (isConfirmed ? ttlMs : Math.min(ttlMs, UNCONFIRMED_MS));
  return { ...answer, isConfirmed, untilMs, hitsLeft: hitsFor(isConfirmed) };
}

/** Each node software has its own order of members. */
function isSameResult(a: string, b: string): boolean {
  if (a === b) return true;
  const [first, second] = [parseJson(a), parseJson(b)];
  if (first === undefined || !isShallow([first, second])) return false;
  return JSON.stringify(first, sortMembers) === JSON.stringify(second, sortMembers);
}

function sortMembers(_key: string, value: unknown): unknown {
  return isObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
}
