import type { TEST_SETTINGS } from '#actors/pocket/consensus/testing/settings.ts';

/** Probabilities of faults, from 0 to 1. */
export interface NetworkConditions {
  loss: number;
  duplication: number;
  /** A message takes up to a second longer, and delays those behind it on the link. */
  lateness: number;
  /** A message overtakes those sent before it. */
  reordering: number;
  /** An actor responds with an unexpected error. */
  errorRate: number;
}

export const NO_FAULTS: NetworkConditions = { loss: 0, duplication: 0, lateness: 0, reordering: 0, errorRate: 0 };

export type WorldSettings = typeof TEST_SETTINGS;
