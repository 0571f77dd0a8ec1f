import type { P2pConfig } from '../config.ts';

/** Room for duplicates and for peers that have not finished their handshake. */
const SPARE_CONNECTIONS = 16;

/**
 * Peers per validator key: its sentries, or a node, its replacement and their stale connections. `max_observers` does
 * not cover validators.
 */
export const MAX_PEERS_OF_ADDRESS = 4;

type Limits = Pick<P2pConfig, 'max_connections' | 'max_observers'>;

/** Observers get at most half of the configured connections. The other half stays free for validators, known or new. */
export function observerLimit({ max_connections, max_observers }: Limits): number {
  return Math.min(max_observers, Math.floor(max_connections / 2));
}

/** The connections of the mesh: one for each validator, or one for each of its sentries that is connected. */
export function countMeshSlots(validators: readonly string[], peersOf: (validator: string) => number): number {
  return validators.reduce((sum, validator) => sum + Math.max(1, peersOf(validator)), 0);
}

/** The configured limit, unless the reserved slots and the observers do not fit in it. */
export function connectionLimit(limits: Limits, reserved: number): number {
  const needed = reserved + observerLimit(limits);
  return needed <= limits.max_connections ? limits.max_connections : needed + SPARE_CONNECTIONS;
}
