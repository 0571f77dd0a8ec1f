import type { Clock } from '../../../runtime/clock.ts';
import type { BatchAdmitter } from './batch-admitter.ts';
import type { Mempool } from './core/mempool/mempool.ts';

/** Time for the gossip mesh to form, and for more peers to connect. */
const SETTLE_MS = 2_000;
/** A few blocks' worth, about half a megabyte. The rest reach other nodes in this node's proposals. */
const MAX_SENT = 2_000;

/**
 * Gossip that is sent while no peer is connected is lost. When a validator connects, the oldest journaled transactions
 * are sent again. Peers ignore those that they already have.
 */
export class Regossip {
  readonly #clock: Clock;
  readonly #mempool: Mempool;
  readonly #admitter: BatchAdmitter;
  #validators = 0;
  #cancel: (() => void) | null = null;

  constructor(clock: Clock, mempool: Mempool, admitter: BatchAdmitter) {
    this.#clock = clock;
    this.#mempool = mempool;
    this.#admitter = admitter;
  }

  /** Call when the number of connected validators changes. */
  connected(validators: number): void {
    const more = validators > this.#validators;
    this.#validators = validators;
    if (!more || this.#cancel !== null) return;
    this.#cancel = this.#clock.after(SETTLE_MS, () => {
      this.#cancel = null;
      this.#send();
    });
  }

  stop(): void {
    this.#cancel?.();
  }

  #send(): void {
    this.#admitter.gossip(this.#mempool.journaled(MAX_SENT));
  }
}
