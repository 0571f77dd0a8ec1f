import type { Clock } from '#runtime/clock.ts';
import type { Failure } from './core/reply.ts';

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
  #pending: Promise<boolean> | undefined;
  #heldUntilMs = 0;

  constructor(options: IdentityGateOptions) {
    this.#options = options;
  }

  noteDisconnected(): void {
    this.#losses++;
  }

  /** Undefined if the call may be sent at once. Otherwise it resolves with whether it may be sent. */
  pass(): Promise<boolean> | undefined {
    if (this.#losses === this.#confirmedLosses) return undefined;
    if (this.#options.clock.monotonicMs() < this.#heldUntilMs) return this.#pending;
    this.#heldUntilMs = Number.POSITIVE_INFINITY;
    this.#pending = this.#confirm();
    return this.#pending;
  }

  async #confirm(): Promise<boolean> {
    const { clock, confirm, onDoubt } = this.#options;
    const losses = this.#losses;
    const outcome = await confirm();
    // A call without a response costs no quota, and the next one should find a node that is back.
    const isHeld =
      typeof outcome === 'boolean' ? !outcome : outcome.state !== 'down' || outcome.cause.startsWith('STATUS_');
    this.#heldUntilMs = isHeld ? clock.monotonicMs() + HOLD_MS : 0;
    if (outcome !== true) return onDoubt(outcome);
    this.#confirmedLosses = losses;
    return true;
  }
}
