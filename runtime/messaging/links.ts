import type { Clock } from '../clock.ts';
import type { Link } from './link.ts';

/** A condition is also checked this often, because it may depend on shared memory. */
const RECHECK_MS = 100;

interface Connection {
  readonly link: Link;
  /** The peer's incarnation. */
  readonly incarnation: number;
  /** True if the peer listens to this actor's events. */
  readonly listener: boolean;
}

/** The current links of an actor, by peer. */
export class Links extends Map<string, Connection> {
  /** See `LinkEvents.large`. */
  onLarge: ((bytes: number) => void) | undefined;
  /** Called when a link has closed, and with the peer's `ChildSpec.card` before one opens. */
  onPeer: ((card?: unknown) => void) | undefined;
  /** See `changed`. */
  onChange: (() => void) | undefined;
  readonly #clock: Clock;
  readonly #waiters = new Set<() => void>();

  constructor(clock: Clock) {
    super();
    this.#clock = clock;
  }

  /** True while the actor waits for a peer: for room, or for a reply. */
  get isWaiting(): boolean {
    return this.#waiters.size > 0 || [...this.values()].some(({ link }) => link.hasPendingRequests);
  }

  get heldBytes(): number {
    let sum = 0;
    for (const { link } of this.values()) sum += link.heldBytes;
    return sum;
  }

  /** Call this when a link has opened, has closed or has room again. */
  changed(): void {
    this.onChange?.();
    for (const wake of this.#waiters) wake();
  }

  /** Waits until the condition holds. Resolves with false if it did not in time. */
  async until(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    const endMs = this.#clock.monotonicMs() + timeoutMs;
    while (!condition()) {
      const leftMs = endMs - this.#clock.monotonicMs();
      if (leftMs <= 0) return false;
      await this.#nextChange(Math.min(leftMs, RECHECK_MS));
    }
    return true;
  }

  /** Sends everything that is queued, as the peers make room for it. */
  async drain(timeoutMs: number): Promise<void> {
    await this.until(() => [...this.values()].every(({ link }) => !link.hasQueue), timeoutMs);
    this.flush();
  }

  /** Sends this turn's frames now. */
  flush(): void {
    for (const { link } of this.values()) link.flush();
  }

  #nextChange(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#waiters.delete(wake);
        cancel();
        resolve();
      };
      const cancel = this.#clock.after(timeoutMs, wake);
      this.#waiters.add(wake);
    });
  }
}
