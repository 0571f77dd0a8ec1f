import {
  type EventFilter,
  type EventName,
  isChainEvent,
  type LiveEvent,
  matchesChangeEvent,
  matchesFilter,
} from '../routes/events.ts';
import { fromCursor, positionAt } from '../routes/holders/change-position.ts';

/** A subscriber that has this many unread events leaves its connection, and resumes when it has read them. */
const MAX_QUEUED_EVENTS = 10_000;

export type Event = Exclude<LiveEvent, { event: 'end' }>;

/**
 * One subscription's share of a connection: its position in the chain, and the events that it has not read. A node
 * sends an interrupted height again from its first event.
 */
export class Subscriber {
  readonly events: readonly EventName[];
  readonly filter: EventFilter;
  /** The first height that is not complete. It is infinite if the subscription has no events of the chain. */
  height: number;
  /** It leaves its connection when this height is complete. */
  lastHeight = Number.POSITIVE_INFINITY;
  /** When it gives up connecting. */
  giveUpAtMs: number;
  readonly #maxOutageMs: number;
  /** The position of the last event of `height` that was queued. */
  #delivered = -1;
  #queue: Event[] = [];
  #end: { readonly error?: unknown } | null = null;
  #wake = (): void => undefined;

  constructor(events: readonly EventName[], filter: EventFilter, height: number, maxOutageMs: number) {
    this.events = events;
    this.filter = filter;
    this.height = height;
    this.#maxOutageMs = maxOutageMs;
    this.giveUpAtMs = performance.now() + maxOutageMs;
  }

  get wantsToLeave(): boolean {
    return this.#queue.length >= MAX_QUEUED_EVENTS || this.height > this.lastHeight;
  }

  /** @param completed the height that is complete with this message */
  onMessage(event: Event | undefined, completed: number | undefined): void {
    this.giveUpAtMs = performance.now() + this.#maxOutageMs;
    if (event !== undefined && this.#admit(event)) {
      this.#queue.push(event);
      this.#wake();
    }
    if (completed !== undefined && completed >= this.height) [this.height, this.#delivered] = [completed + 1, -1];
  }

  /** Ends `read` after the queued events. */
  onLeft(error?: unknown): void {
    this.#end ??= { error };
    this.#wake();
  }

  /** Yields events until the subscriber has left its connection. */
  async *read(): AsyncGenerator<Event, void> {
    while (this.#queue.length > 0 || this.#end === null) {
      if (this.#queue.length === 0) await new Promise<void>((resolve) => (this.#wake = resolve));
      yield* this.#queue.splice(0);
    }
    const { error } = this.#end;
    this.#end = null;
    if (error !== undefined) throw error;
    // The time that its reader took was no outage.
    this.giveUpAtMs = performance.now() + this.#maxOutageMs;
  }

  #admit(event: Event): boolean {
    if (!this.events.includes(event.event)) return false;
    if (!isChainEvent(event.event)) return true;
    if ((event as { height: number }).height !== this.height) return false;
    if (event.event === 'transaction' && !matchesFilter(this.filter, event)) return false;
    if (event.event === 'balance_change' && !matchesChangeEvent(this.filter, event)) return false;
    if (positionOf(event) <= this.#delivered) return false;
    this.#delivered = positionOf(event);
    return true;
  }
}

/** An event in the API's form, or in the library's. */
type Positioned =
  | { readonly event: 'transaction'; readonly index: number }
  | { readonly event: 'balance_change'; readonly cursor: string; readonly height: number | bigint }
  | { readonly event: Exclude<EventName, 'transaction' | 'balance_change'> };

/** The order within a height: its transactions, its balance changes, a change of the validators, and the block. */
export function positionOf(event: Positioned): number {
  if (event.event === 'transaction') return event.index;
  // Counted from the block before, so that they lie above every index.
  if (event.event === 'balance_change') return Number(fromCursor(event.cursor) - positionAt(BigInt(event.height) - 1n));
  return event.event === 'validators' ? Number.MAX_SAFE_INTEGER : Number.POSITIVE_INFINITY;
}
