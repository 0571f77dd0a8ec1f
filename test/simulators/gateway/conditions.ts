import type { Check } from './oracle/history.ts';
import { MIN_OWNERS } from './world/settings.ts';
import type { World } from './world/world.ts';

/** The guarantees that have conditions. All other checks must pass in every run. */
export const CONDITIONAL_CHECKS: readonly Check[] = ['one-node', 'backwards', 'ranges', 'events'];

/**
 * True if every session has at least four owners, of which at most one is faulty. A faulty fallback URL counts as such
 * an owner. Only the seed's setup and its injected faults decide, and nothing that a gateway or a client has done.
 */
export function meetsConditions({ sessions, servicers, fallback, faulty, gateways }: World): boolean {
  const hasFaultyFallback = faulty.has(fallback) && gateways.some(({ hasFallback }) => hasFallback);
  return sessions.history.every((session) => {
    const countOwners = (some: typeof session): number => new Set(some.map((one) => one.output_addr[0])).size;
    const broken = session.filter(({ address }) => faulty.has(servicers[address[0]!]!));
    return countOwners(session) >= MIN_OWNERS && countOwners(broken) + Number(hasFaultyFallback) <= 1;
  });
}
