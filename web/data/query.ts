import { isOutage } from '#api/client/errors.ts';
import type { CodedError } from '#runtime/errors.ts';

/** An actor restarts in about a second. */
const RETRY_MS = 1_000;

export interface QueryState<T> {
  /** The latest response; undefined before the first. It is kept during a refresh and an outage. */
  readonly value: T | undefined;
  readonly error: CodedError | undefined;
}

export const PENDING: QueryState<never> = { value: undefined, error: undefined };

/** Data that a view keeps up to date. At most one request is in flight, and an outage makes it refresh by itself. */
export class Query<T> {
  readonly #send: () => Promise<T>;
  readonly #onChange: (state: QueryState<T>) => void;
  #state: QueryState<T> = PENDING;
  #isStale = false;
  #isInFlight = false;
  #isEnded = false;

  /** @param send fails with a CodedError */
  constructor(send: () => Promise<T>, onChange: (state: QueryState<T>) => void) {
    this.#send = send;
    this.#onChange = onChange;
  }

  /** Sends the request now, or after the one in flight. */
  async refresh(): Promise<void> {
    this.#isStale = true;
    if (this.#isInFlight) return;
    this.#isInFlight = true;
    while (this.#isStale && !this.#isEnded) {
      this.#isStale = false;
      this.#state = await this.#send().then(
        (value) => ({ value, error: undefined }),
        (error: CodedError) => ({ value: isOutage(error) ? this.#state.value : undefined, error }),
      );
      if (this.#isEnded) return;
      this.#onChange(this.#state);
      if (!isOutage(this.#state.error)) continue;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      this.#isStale = true;
    }
    this.#isInFlight = false;
  }

  /** Stops retrying and reporting. */
  end(): void {
    this.#isEnded = true;
  }
}
