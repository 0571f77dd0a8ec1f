import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { Height } from './height.ts';

/** A call that is forgotten gets the checks of a first one again. */
const MAX_POLLS = 10_000;
const POLL_LIFE_MS = 60_000;

/** An earlier call has found nothing. */
export interface Poll {
  /** The announced height up to which its hash is known to be in no block. */
  readonly absentUpTo: Height;
  /** The owner that has answered. The next poll asks another, and so is its second opinion. */
  readonly owner: string | undefined;
  readonly atMs: number;
}

/** The things for which a service's clients wait. */
export class Polls {
  readonly #polls = new BoundedMap<string, Poll>(MAX_POLLS);

  find(key: string | undefined, nowMs: number): Poll | undefined {
    const poll = key === undefined ? undefined : this.#polls.get(key);
    return poll !== undefined && nowMs - poll.atMs < POLL_LIFE_MS ? poll : undefined;
  }

  note(key: string, poll: Poll): void {
    // The copy does not keep the request's body alive.
    this.#polls.setNewest(Buffer.from(key).toString(), poll);
  }

  end(key: string): void {
    this.#polls.delete(key);
  }

  /** Another branch may have what the old one lacked. */
  clear(): void {
    this.#polls.clear();
  }
}
