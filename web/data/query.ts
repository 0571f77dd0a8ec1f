/** An actor restarts in about a second. */
const RETRY_MS = 1_000;

/** An error response from the API, or no response (`UNREACHABLE`). */
export class ApiError extends Error {
  readonly code: string;
  /** True for a transient error: the node or one of its actors is restarting or busy. */
  readonly isTransient: boolean;

  constructor(code: string, message: string, isTransient: boolean) {
    super(message);
    this.code = code;
    this.isTransient = isTransient;
  }
}

export interface QueryState<T> {
  /** The latest response; undefined before the first. It is kept during a refresh and a transient error. */
  readonly value: T | undefined;
  readonly error: ApiError | undefined;
}

export const PENDING: QueryState<never> = { value: undefined, error: undefined };

/** A repeatable request. At most one is in flight, and transient errors are retried. */
export class Query<T> {
  readonly #send: () => Promise<T>;
  readonly #onChange: (state: QueryState<T>) => void;
  #state: QueryState<T> = PENDING;
  #isStale = false;
  #isInFlight = false;
  #isEnded = false;

  /** @param send fails with an ApiError */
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
        (error: ApiError) => ({ value: error.isTransient ? this.#state.value : undefined, error }),
      );
      if (this.#isEnded) return;
      this.#onChange(this.#state);
      if (!this.#state.error?.isTransient) continue;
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
