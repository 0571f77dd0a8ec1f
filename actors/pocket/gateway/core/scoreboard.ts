import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { Reputation } from './reputation.ts';
import { BACKEND_ERRORS } from './rpc/error-kind.ts';

/** The most pairs of service and servicer that are tracked. The oldest is dropped. */
const MAX_TRACKED = 20_000;
/** For a wrong response or a refusal, which will not go away by itself. */
const MAJOR_PENALTY = 25;
const MINOR_PENALTY = 10;
const MAJOR_FAULTS: ReadonlySet<string> = new Set([
  'BACKEND_REFUSED',
  'ANSWER_FAULTY',
  'RELAY_ANSWER_INVALID',
  'RELAY_SESSION_OVER',
  'HTTP_ADDRESS_BLOCKED',
  ...Object.values(BACKEND_ERRORS),
]);
/** Failures that say nothing about the servicer. */
const NO_FAULTS: ReadonlySet<string> = new Set(['RELAY_CANCELLED', 'GATEWAY_FULL', 'RELAY_STREAMS_UNSUPPORTED']);
/** With these a servicer blames the request. That is accepted unless it does so repeatedly. */
const EXCUSES: ReadonlySet<string> = new Set([
  'RELAY_ANSWER_TOO_LARGE',
  'RELAY_TOO_LARGE',
  'RELAY_NO_ROOM',
  'RELAY_REQUEST_FORBIDDEN',
]);

export interface Circumstances {
  /** True if no retry hid the failure from the client. */
  readonly wasNoticed?: boolean;
  /** True if the request may have caused the failure. That counts as an excuse. */
  readonly isDoubtful?: boolean;
  /** The underlying error, for the log. */
  readonly cause?: string | undefined;
}

/** Counts a failure against a servicer. Returns false if it is not at fault. */
export function blame(
  reputation: Reputation,
  nowMs: number,
  reason: string,
  { wasNoticed = false, isDoubtful = false }: Circumstances = {},
): boolean {
  if (NO_FAULTS.has(reason) || ((isDoubtful || EXCUSES.has(reason)) && reputation.acceptExcuse())) return false;
  const penalty = MAJOR_FAULTS.has(reason) ? MAJOR_PENALTY : MINOR_PENALTY;
  reputation.recordFailure(nowMs, { reason, penalty, wasNoticed: wasNoticed || reason === 'RELAY_ANSWER_TOO_LARGE' });
  return true;
}

/** The reputation of each servicer for each service. It outlives sessions. */
export class Scoreboard {
  readonly #reputations = new BoundedMap<string, Reputation>(MAX_TRACKED);

  /** @param servicer 40 hex digits */
  get(service: string, servicer: string): Reputation {
    const key = service + servicer;
    const known = this.#reputations.get(key);
    if (known !== undefined) return known;
    const reputation = new Reputation();
    this.#reputations.set(key, reputation);
    return reputation;
  }

  forget(service: string, servicer: string): void {
    this.#reputations.delete(service + servicer);
  }
}
