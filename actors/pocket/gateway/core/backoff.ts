/** The backoff after the first failure. It doubles with each further failure. */
const BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 60_000;
/** The most servicers whose failures are tracked. */
const MAX_KNOWN = 10_000;

interface Failures {
  readonly count: number;
  readonly untilMs: number;
}

/** Tracks recent failures for each servicer and service. */
export class ServicerBackoff {
  readonly #failures = new Map<string, Failures>();

  recordFailure(name: string, nowMs: number): void {
    const count = (this.#failures.get(name)?.count ?? 0) + 1;
    this.#failures.delete(name);
    const [oldest] = this.#failures.keys();
    if (this.#failures.size >= MAX_KNOWN && oldest !== undefined) this.#failures.delete(oldest);
    const backoffMs = Math.min(BACKOFF_MS * 2 ** (count - 1), MAX_BACKOFF_MS);
    this.#failures.set(name, { count, untilMs: nowMs + backoffMs });
  }

  recordSuccess(name: string): void {
    this.#failures.delete(name);
  }

  /**
   * Picks a random candidate that is not in backoff. If all are, picks the one whose backoff ends first.
   * @param chance a random number in [0, 1)
   */
  choose<T>(candidates: readonly T[], nameOf: (one: T) => string, nowMs: number, chance: number): T | undefined {
    const until = (one: T): number => this.#failures.get(nameOf(one))?.untilMs ?? 0;
    const healthy = candidates.filter((one) => until(one) <= nowMs);
    if (healthy.length > 0) return healthy[Math.floor(chance * healthy.length)];
    return [...candidates].sort((a, b) => until(a) - until(b))[0];
  }
}
