import type { Connection } from '@libp2p/interface';
import type { Clock } from '#runtime/clock.ts';
import { measureRoundTripMs } from '#runtime/io/libp2p/muxer.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { DISTANT_MS } from '../../protocol.ts';
import type { Session } from '../connections/session.ts';
import type { Sessions } from '../connections/sessions.ts';

/** A busy process answers late, so one slow ping proves nothing. */
const SLOW_PINGS = 3;
const FIRST_DELAY_MS = 250;
const LAST_DELAY_MS = 60_000;

/**
 * Finds the distant validators. A connection is pinged at growing intervals until one ping is fast, so a local network
 * has no timer. A peer that delays its answers only gets more votes.
 */
export class RoundTripMeter {
  readonly #clock: Clock;
  readonly #sessions: Sessions;
  readonly #onChanged: () => void;
  readonly #measured = new WeakSet<Connection>();
  readonly #timers = new Set<() => void>();
  #isStopped = false;

  constructor(clock: Clock, sessions: Sessions, onChanged: () => void) {
    this.#clock = clock;
    this.#sessions = sessions;
    this.#onChanged = onChanged;
  }

  measureNewPeers(): void {
    for (const session of this.#sessions.all) {
      const { current, proven } = session;
      if (!current || !proven || this.#measured.has(current)) continue;
      this.#measured.add(current);
      void this.#ping(session, current, 1);
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#timers) cancel();
  }

  async #ping(session: Session, connection: Connection, count: number): Promise<void> {
    const roundTripMs = await measureRoundTripMs(connection);
    if (roundTripMs === null || this.#isStopped) return;
    const isSlow = roundTripMs > DISTANT_MS;
    if (session.isDistant !== isSlow && (!isSlow || count >= SLOW_PINGS)) {
      session.isDistant = isSlow;
      this.#onChanged();
    }
    if (!isSlow) return;
    const cancel = this.#clock.after(exponentialDelayMs(count, FIRST_DELAY_MS, LAST_DELAY_MS), () => {
      this.#timers.delete(cancel);
      void this.#ping(session, connection, count + 1);
    });
    this.#timers.add(cancel);
  }
}
