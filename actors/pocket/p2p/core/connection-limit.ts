import type { P2pConfig } from '../config.ts';

/** Room for duplicates and for peers that have not finished their handshake. */
const SPARE_CONNECTIONS = 16;

type Limits = Pick<P2pConfig, 'max_connections' | 'max_observers'>;

/** Observers get at most half of the configured connections. The other half stays free for validators, known or new. */
export function observerLimit({ max_connections, max_observers }: Limits): number {
  return Math.min(max_observers, Math.floor(max_connections / 2));
}

/** The configured limit, unless a full mesh of the validators and the observers do not fit in it. */
export function connectionLimit(limits: Limits, validators: number): number {
  const needed = validators + observerLimit(limits);
  return needed <= limits.max_connections ? limits.max_connections : needed + SPARE_CONNECTIONS;
}
