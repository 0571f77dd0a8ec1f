import { type EventFilter, type EventName, isChainEvent } from '#api/routes/events.ts';

/** The events that one client subscribed to. */
export interface Subscription {
  readonly events: ReadonlySet<EventName>;
  readonly filter: EventFilter;
}

/** True if the subscription has per-height events, which can be replayed. All others are transient. */
export function hasChainEvents({ events }: Subscription): boolean {
  return [...events].some(isChainEvent);
}
