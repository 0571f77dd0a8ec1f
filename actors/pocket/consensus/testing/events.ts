import type { CoreEvent } from '../core/effect.ts';

/** The events of one kind that a core has reported. */
export function eventsOf<K extends CoreEvent['kind']>(core: { readonly events: readonly CoreEvent[] }, kind: K) {
  return core.events.filter((event): event is Extract<CoreEvent, { kind: K }> => event.kind === kind);
}
