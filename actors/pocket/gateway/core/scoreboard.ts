import { Reputation } from './reputation.ts';

/** The most pairs of service and servicer that are tracked. The oldest is dropped. */
const MAX_TRACKED = 20_000;
/** For a wrong response or a refusal, which will not go away by itself. */
const MAJOR_PENALTY = 25;
const MINOR_PENALTY = 10;
const MAJOR_FAULTS: ReadonlySet<string> = new Set([
  ...['BACKEND_REFUSED', 'ANSWER_FAULTY', 'RELAY_ANSWER_INVALID'],
  ...['RELAY_SESSION_OVER', 'HTTP_ADDRESS_BLOCKED'],
]);
/** Failures that the request or the gateway caused. */
const NO_FAULTS: ReadonlySet<string> = new Set([
  ...['RELAY_CANCELLED', 'RELAY_ANSWER_TOO_LARGE', 'RELAY_TOO_LARGE', 'RELAY_NO_ROOM', 'GATEWAY_FULL'],
  ...['RELAY_STREAMS_UNSUPPORTED', 'RELAY_REQUEST_FORBIDDEN'],
]);

/** The points that a failure costs its servicer. 0 if the servicer is not at fault. */
export function penaltyFor(reason: string): number {
  if (NO_FAULTS.has(reason)) return 0;
  return MAJOR_FAULTS.has(reason) ? MAJOR_PENALTY : MINOR_PENALTY;
}

/** The reputation of each servicer for each service. It outlives sessions. */
export class Scoreboard {
  readonly #reputations = new Map<string, Reputation>();

  /** @param servicer 40 hex digits */
  get(service: string, servicer: string): Reputation {
    const key = service + servicer;
    const known = this.#reputations.get(key);
    if (known !== undefined) return known;
    if (this.#reputations.size >= MAX_TRACKED) this.#reputations.delete(this.#reputations.keys().next().value!);
    const reputation = new Reputation();
    this.#reputations.set(key, reputation);
    return reputation;
  }
}
