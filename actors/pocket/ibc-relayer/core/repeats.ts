/** Decides which failed requests are repeated. Behind a load balancer, the next try may reach a better node. */

import { toErrorRecord } from '#runtime/errors.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { mayBeTooLarge } from './transactions.ts';

const FIRST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 1_000;

/** The most repeats of one request, by the kind of its error. */
const LIMITS = {
  final: 0,
  /** Each try is slow, or the URL or login is probably wrong. */
  unlikely: 1,
  /** A search does not show the node's height. Few, because a pruned node misses every old packet. */
  missing: 3,
  /** The request itself may be the cause. The pauses add up to 1.3 s. */
  unclear: 7,
  /** The pauses add up to 15 s: more than two blocks of a usual Cosmos chain. */
  passing: 21,
} as const;

/** The data of an error that the next try may not have. */
export const MAY_PASS = { mayPass: true } as const;

const BROKEN = [
  'HTTP_UNREACHABLE',
  'HTTP_TIMEOUT',
  'HTTP_BROKEN',
  'IBC_ENDPOINT_INVALID',
  'NODE_ANSWER',
  'NODE_BEHIND',
];

/** True if the error says nothing about the request, so that the same one can succeed later. */
export function isOutage(error: unknown): boolean {
  const { code, data } = toErrorRecord(error);
  if (code === 'IBC_ENDPOINT_LIMITED') return true;
  // CometBFT may send its own errors with status 500.
  const lowestStatus = code === 'IBC_ENDPOINT_ERROR' ? 502 : 500;
  return data.status !== 413 && (BROKEN.includes(code) || Number(data.status) >= lowestStatus);
}

/** Throws any other error again. */
export function ignoreOutage(error: unknown): undefined {
  if (!isOutage(error)) throw error;
}

/** Counts the repeats of one request. */
export class Repeats {
  readonly #counts = new Map<keyof typeof LIMITS, number>();

  /**
   * The pause before the next try, or null to give up.
   * @param hasServed false if no request has succeeded yet. A wrong URL is then reported quickly.
   */
  nextPauseMs(error: unknown, hasServed: boolean): number | null {
    const kind = classify(error, hasServed);
    const count = this.#counts.get(kind) ?? 0;
    this.#counts.set(kind, count + 1);
    return count < LIMITS[kind] ? exponentialDelayMs(count, FIRST_PAUSE_MS, LONGEST_PAUSE_MS) : null;
  }
}

function classify(error: unknown, hasServed: boolean): keyof typeof LIMITS {
  const { code, data } = toErrorRecord(error);
  const status = Number(data.status ?? 200);
  if (code === 'IBC_PACKET_UNAVAILABLE') return 'missing';
  if (!isOutage(error)) return data.mayPass === true ? 'unclear' : 'final';
  if (code === 'IBC_ENDPOINT_LIMITED') return 'final';
  if (code === 'HTTP_TIMEOUT' || (status >= 400 && status < 500)) return 'unlikely';
  if (!hasServed) return code === 'HTTP_UNREACHABLE' ? 'unlikely' : 'unclear';
  const isMalformed = ['IBC_ENDPOINT_INVALID', 'NODE_ANSWER'].includes(code) && status < 500;
  return isMalformed || mayBeTooLarge(error) ? 'unclear' : 'passing';
}
