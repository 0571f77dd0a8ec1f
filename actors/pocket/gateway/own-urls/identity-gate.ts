import type { Clock } from '#runtime/clock.ts';
import type { Failure } from './core/reply.ts';

/** This many lost connections in a row each cost a call. More mean a server that closes them all, as btcd does. */
const BURST = 5;
/** Such a server is then asked this often, unless a call fails. */
const REFILL_MS = 5_000;
/** A URL that has responded without showing the chain is not asked again for this long. */
const HOLD_MS = 1_000;

export interface IdentityGateOptions {
  readonly clock: Clock;
  /** Asks whether the URL is on the service's chain. Never rejects. */
  confirm(): Promise<boolean | Failure>;
  /** The URL has not shown the chain. Returns true if it may get calls all the same. */
  onDoubt(outcome: false | Failure): boolean;
}

/** Holds the calls for a URL whose connections are all new, until it has shown its chain. Its node may have restarted. */
export class IdentityGate {
  readonly #options: IdentityGateOptions;
  /** Before the first call there is no connection, so a restart would go unnoticed. */
  #losses = 1;
  #confirmedLosses = 0;
  /** When the whole burst is available again. */
  #refilledMs = Number.NEGATIVE_INFINITY;
  #pending: Promise<boolean> | undefined;
  #heldUntilMs = 0;

  constructor(options: IdentityGateOptions) {
    this.#options = options;
  }

  noteDisconnected(): void {
    this.#losses++;
  }

  /** After a failure, a lost connection is no routine. */
  noteFailure(): void {
    this.#refilledMs = Number.NEGATIVE_INFINITY;
  }

  /** Undefined if the call may be sent at once. Otherwise it resolves with whether it may be sent. */
  pass(): Promise<boolean> | undefined {
    if (this.#losses === this.#confirmedLosses) return undefined;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs < this.#heldUntilMs) return this.#pending;
    if (this.#refilledMs - nowMs > (BURST - 1) * REFILL_MS) return undefined;
    this.#heldUntilMs = Number.POSITIVE_INFINITY;
    this.#pending = this.#confirm();
    return this.#pending;
  }

  async #confirm(): Promise<boolean> {
    const { clock, confirm, onDoubt } = this.#options;
    const losses = this.#losses;
    const outcome = await confirm();
    const nowMs = clock.monotonicMs();
    // A refused connection costs no quota, and the next call should find a node that is back.
    this.#heldUntilMs = outcome === true || (outcome !== false && outcome.isUnreachable) ? 0 : nowMs + HOLD_MS;
    if (outcome !== true) return onDoubt(outcome);
    this.#confirmedLosses = losses;
    this.#refilledMs = Math.max(this.#refilledMs, nowMs) + REFILL_MS;
    return true;
  }
}
