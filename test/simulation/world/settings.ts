import type { TEST_SETTINGS } from '../../../actors/pocket/consensus/testing/settings.ts';

/** What the network and the actors do to messages; probabilities from 0 to 1. */
export interface NetworkConditions {
  loss: number;
  duplication: number;
  /** How likely a message takes up to a second more, and all that follow it on that way wait for it. */
  lateness: number;
  /** How likely a message overtakes those sent before it. */
  reordering: number;
  /** How likely an actor answers with an unexpected error. */
  trouble: number;
}

export const CALM: NetworkConditions = { loss: 0, duplication: 0, lateness: 0, reordering: 0, trouble: 0 };

export type WorldSettings = typeof TEST_SETTINGS;
