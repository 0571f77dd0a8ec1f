import { CodedError } from '../../errors.ts';
import { BoundedMap } from '../../util/bounded-map.ts';

/** When the cache is full, the oldest entry is dropped. */
const MAX_ENTRIES = 20_000;

interface Failure {
  readonly code: string;
  readonly message: string;
  readonly untilMs: number;
}

/** Remembers failed lookups for a while, so that repeating a bad request does not query the node again. */
export class FailureCache {
  readonly #failures = new BoundedMap<string, Failure>(MAX_ENTRIES);

  add(key: string, { code, message }: { code: string; message: string }, untilMs: number): void {
    this.#failures.setNewest(key, { code, message, untilMs });
  }

  /** @throws the remembered error, unless it has expired */
  throwIfFailed(key: string, nowMs: number): void {
    const failure = this.#failures.get(key);
    if (failure === undefined) return;
    if (nowMs < failure.untilMs) throw new CodedError(failure.code, failure.message);
    this.#failures.delete(key);
  }
}
