import type { CoreEvent } from '../core/effect.ts';

/** The events of one kind that a core has reported. */
export function eventsOf<K extends CoreEvent['fact']>(core: { readonly events: readonly CoreEvent[] }, kind: K) {
  return core.events.filter((event): event is Extract<CoreEvent, { fact: K }> => event.fact === kind);
}
