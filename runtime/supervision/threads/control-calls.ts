import { afterAwake, type Clock } from '../../clock.ts';
import { CodedError } from '../../errors.ts';
import { afterOwnTime, type ThreadUsage } from '../limits/own-time.ts';

/** Ends the comlink calls to one thread at its death or their deadline, because a call to a dead thread never settles. */
export class ControlCalls {
  readonly #actor: string;
  readonly #clock: Clock;
  /** Rejects each pending call. A race with the death would be retained for as long as the thread lives. */
  readonly #pending = new Set<(reason: CodedError) => void>();
  #death: CodedError | undefined;

  constructor(actor: string, clock: Clock, died: Promise<{ readonly reason: CodedError }>) {
    this.#actor = actor;
    this.#clock = clock;
    void died.then(({ reason }) => {
      this.#death = reason;
      for (const reject of this.#pending) reject(reason);
    });
  }

  /**
   * @param what the name of the call for the error message, such as `start` or `stop`
   * @param timeoutMs may be infinite
   * @param usage if given, only the thread's own time counts
   * @throws CONTROL_TIMEOUT, or the reason why the thread died
   */
  async run<T>(what: string, call: () => Promise<T>, timeoutMs: number, usage?: () => ThreadUsage): Promise<T> {
    let abort!: (reason: CodedError) => void;
    const aborted = new Promise<never>((_, reject) => {
      abort = reject;
    });
    const cancel = this.#after(timeoutMs, usage, () => {
      const data = { actor: this.#actor, what, timeout_ms: timeoutMs };
      abort(new CodedError('CONTROL_TIMEOUT', `${this.#actor} did not ${what} within ${timeoutMs} ms`, data));
    });
    this.#pending.add(abort);
    try {
      // The call is made even to a dead thread, which closes a port that it transfers.
      const result = Promise.race([call(), aborted]);
      if (this.#death) abort(this.#death);
      return await result;
    } finally {
      this.#pending.delete(abort);
      cancel();
    }
  }

  #after(timeoutMs: number, usage: (() => ThreadUsage) | undefined, expire: () => void): () => void {
    if (timeoutMs === Infinity) return () => undefined;
    return usage ? afterOwnTime(this.#clock, timeoutMs, usage, expire) : afterAwake(this.#clock, timeoutMs, expire);
  }
}
