/** Clients can cause single timeouts and refusals, so only this many in a row mark a backend as failing. */
const MAX_FAILURES_IN_A_ROW = 5;
/** A failing backend may get no more relays that could succeed, so the state expires. */
const FAILING_MS = 30_000;
/** A cause is logged again only after this long, however often the backend fails and recovers. */
const REPEAT_LOG_MS = 60_000;

/** `down`: it is unreachable, or fails its health check. `failing`: it accepts connections, but its calls fail. */
export type BackendState = 'unknown' | 'up' | 'failing' | 'down';

/** Tracks the state of a backend, and decides which events are worth a log line. Times are monotonic. */
export class BackendHealth {
  #state: BackendState = 'unknown';
  #cause = '';
  #failures = 0;
  #failedMs = 0;
  /** When each cause was last logged. Causes are error codes and a few statuses, so there are few. */
  readonly #loggedMs = new Map<string, number>();
  /** The causes that were logged since the backend last worked. */
  readonly #open = new Set<string>();

  get state(): BackendState {
    return this.#state;
  }

  /** The code of the failure behind the state; empty while the backend is up. */
  get cause(): string {
    return this.#state === 'up' ? '' : this.#cause;
  }

  /** Returns true if the failure should be logged. */
  fail(cause: string, isDown: boolean, nowMs: number): boolean {
    this.#cause = cause;
    this.#failedMs = nowMs;
    this.#failures++;
    if (isDown) this.#state = 'down';
    else if (this.#failures >= MAX_FAILURES_IN_A_ROW) this.#state = 'failing';
    const loggedMs = this.#loggedMs.get(cause);
    if (this.#open.has(cause) || (loggedMs !== undefined && nowMs - loggedMs < REPEAT_LOG_MS)) return false;
    this.#loggedMs.set(cause, nowMs);
    this.#open.add(cause);
    return true;
  }

  /** A call or a health check succeeded. Returns true if that should be logged as a recovery. */
  succeed(): boolean {
    this.#state = 'up';
    this.#failures = 0;
    if (this.#open.size === 0) return false;
    this.#open.clear();
    return true;
  }

  /** A connection was opened, which says nothing about calls. Returns true if that should be logged as a recovery. */
  connect(nowMs: number): boolean {
    if (this.#state === 'down') return this.succeed();
    if (this.#state === 'unknown' || nowMs - this.#failedMs >= FAILING_MS) this.#state = 'up';
    return false;
  }
}
