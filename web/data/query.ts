/** An actor restarts in about a second. */
const AGAIN_MS = 1_000;

/** An error response from the API, or no response (`UNREACHABLE`). */
export class ApiError extends Error {
  readonly code: string;
  /** True for a transient error: the node or one of its actors is restarting or busy. */
  readonly isTransient: boolean;

  constructor(code: string, message: string, passes: boolean) {
    super(message);
    this.code = code;
    this.isTransient = passes;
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
  readonly #question: () => Promise<T>;
  readonly #tell: (answer: QueryState<T>) => void;
  #answer: QueryState<T> = PENDING;
  #isWanted = false;
  #isAsking = false;
  #isOver = false;

  /** @param question fails with an ApiError */
  constructor(question: () => Promise<T>, tell: (answer: QueryState<T>) => void) {
    this.#question = question;
    this.#tell = tell;
  }

  /** Sends the request now, or after the one in flight. */
  async refresh(): Promise<void> {
    this.#isWanted = true;
    if (this.#isAsking) return;
    this.#isAsking = true;
    while (this.#isWanted && !this.#isOver) {
      this.#isWanted = false;
      this.#answer = await this.#question().then(
        (value) => ({ value, error: undefined }),
        (error: ApiError) => ({ value: error.isTransient ? this.#answer.value : undefined, error }),
      );
      if (this.#isOver) return;
      this.#tell(this.#answer);
      if (!this.#answer.error?.isTransient) continue;
      await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
      this.#isWanted = true;
    }
    this.#isAsking = false;
  }

  /** Stops retrying and reporting. */
  end(): void {
    this.#isOver = true;
  }
}
