import type { Settings } from '../core/state.ts';

export const NETWORK_ID = 'simulation';

/** Settings for test networks: one small block per second, and two-second rounds. */
export const TEST_SETTINGS: Omit<Settings, 'networkId' | 'self'> = {
  blockIntervalMs: 500,
  emptyBlockIntervalMs: 1_000,
  earlyBlocks: true,
  maxBlockBytes: 100_000,
  timeoutMs: 2_000,
  timeoutCapMs: 60_000,
  resendMs: 500,
  maxClockDriftMs: 5_000,
  election: 'round_robin',
  beaconFrom: null,
  snapshotThresholdBlocks: 0,
  history: { retention: 1, startFrom: 'snapshot', stateFrom: 0n, joiningUntil: 0n },
};
