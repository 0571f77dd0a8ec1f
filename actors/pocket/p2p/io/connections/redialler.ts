import type { Clock } from '#runtime/clock.ts';

/** Lets the returning peer finish its handshakes, and its neighbours come back with it. */
const DELAY_MS = 1_000;
/**
 * Backoff is short anyway if a peer has returned this recently, as while a mesh forms. It is also the shortest interval
 * between the rounds of dials that a flapping peer can cause.
 */
const QUIET_MS = 4_000;

/**
 * Ends the wait for the next dial when an outage seems to be over. After hours without a network every peer has the
 * longest backoff, and the first one to return is the sign that the others are back too.
 */
export class Redialler {
  readonly #clock: Clock;
  readonly #redial: () => void;
  #validators = 0;
  #peers = 0;
  #returnedAtMs: number;
  #cancel: () => void = () => undefined;

  constructor(clock: Clock, redial: () => void) {
    this.#clock = clock;
    this.#redial = redial;
    this.#returnedAtMs = clock.monotonicMs();
  }

  /** Reports the numbers of reachable validators and of authenticated peers. */
  onPeersChanged(validators: number, peers: number): void {
    const hasReturned = validators > this.#validators || (this.#peers === 0 && peers > 0);
    this.#validators = validators;
    this.#peers = peers;
    if (!hasReturned) return;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#returnedAtMs >= QUIET_MS) this.#cancel = this.#clock.after(DELAY_MS, this.#redial);
    this.#returnedAtMs = nowMs;
  }

  /** Dials at once, and again when the connections that are being refused just now have closed. */
  redialNow(): void {
    this.#redial();
    this.#cancel();
    this.#cancel = this.#clock.after(2 * DELAY_MS, this.#redial);
  }

  stop(): void {
    this.#cancel();
  }
}
