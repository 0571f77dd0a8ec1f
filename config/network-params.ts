import { hasRule } from '../actors/pocket/chain/governance/versions.ts';

/** Blocks under load, one every 0.5 s. An idle chain makes one per second, so each period lasts up to twice as long. */
const MINUTE = 120;
const HOUR = 60 * MINUTE;
const WEEK = 7 * 24 * HOUR;

/** A third above the minimum: it takes 29 slashes for downtime, or 6 for double-signing, to fall below it. */
export const RECOMMENDED_STAKE = 20_000_000_000n;

/**
 * The parameters that `potoroo genesis` writes. The built-in defaults were made for much slower blocks, and cannot
 * change because the hashes of existing genesis files cover them.
 */
export const NETWORK_PARAMS: Readonly<Record<string, number>> = {
  validator_maximum_missed_blocks: 6 * HOUR,
  // Shorter than unstaking: an offender cannot withdraw its stake while evidence is still accepted.
  validator_max_evidence_age_in_blocks: 2 * WEEK,
  ...Object.fromEntries(
    ['app', 'servicer', 'fisherman', 'validator'].flatMap((actor) => [
      [`${actor}_unstaking_blocks`, 3 * WEEK],
      [`${actor}_max_pause_blocks`, WEEK],
    ]),
  ),
  blocks_per_session: 10 * MINUTE,
  // A relay that was sent at the end of a session may take the gateway's whole timeout.
  session_grace: MINUTE / 2,
  claim_window_open_offset: MINUTE / 2,
  // Long enough for a reboot, and within `tx_window_blocks`: claims and proofs are valid until their window closes.
  claim_window_close_offset: 8 * MINUTE,
  proof_window_close_offset: 8 * MINUTE,
};

export function networkParams(version: number): Readonly<Record<string, number>> {
  if (!hasRule(version, 'stakedGateways')) return NETWORK_PARAMS;
  return { ...NETWORK_PARAMS, gateway_unstaking_blocks: 3 * WEEK, gateway_max_pause_blocks: WEEK };
}
