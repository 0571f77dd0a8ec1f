import type { SoftwareName } from '../nodes/software.ts';
import type { DialectName } from './dialects.ts';
import type { Fault } from './faults.ts';

export const PROFILES = {
  chaos: 'any backend may have any fault',
  'one-broken': 'one backend among four or more owners has faults, so no valid read may fail',
  steady: '24 healthy servicers get 20 calls a second, and the paid calls are counted',
  direct: 'each client runs through the gateway and against each healthy backend, and the outcomes are compared',
  polling: '24 healthy servicers get polls, mistakes and many clients, and the paid calls are counted',
} as const;
export type Profile = keyof typeof PROFILES;

/** These count paid calls, with 24 healthy servicers and the default settings. */
export function isBilled(profile: Profile): boolean {
  return profile === 'steady' || profile === 'polling';
}

/** In these, backends follow their software in everything. In the others, only for state above their head. */
export function hasFullNodes(profile: Profile): boolean {
  return profile === 'direct' || profile === 'polling';
}

/** Progress and the guarantees about blocks are promised from this many owners on. */
export const MIN_OWNERS = 4;

export interface WorldSettings {
  readonly seed: number;
  readonly profile: Profile;
  readonly chain: DialectName;
  readonly blockMs: number;
  readonly backends: number;
  readonly gateways: number;
  readonly faults: readonly Fault[];
  /** The backends run these in turn. */
  readonly software: readonly SoftwareName[];
}
