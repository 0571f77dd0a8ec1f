import { EVIDENCE_AGE, RELAY_ACTORS } from '#chain/governance/param-rules.ts';
import type { IntegerType } from '#chain/governance/param-spec.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { hasRule } from '#chain/governance/versions.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
/** The default `block_interval_ms`. An idle chain makes a block per second, so each period lasts up to twice as long. */
export const BLOCK_INTERVAL_MS = 500;
/** However slow blocks are, a claim gets enough of them to reach a proposer. */
const FEWEST_SESSION_BLOCKS = 20;
/** Within the default `tx_window_blocks`, beyond which no claim or proof is valid before version 4. */
const LONGEST_EARLY_WINDOW = 960;

/** A third above the minimum: it takes 29 slashes for downtime, or 6 for double-signing, to fall below it. */
export const RECOMMENDED_STAKE = 20_000_000_000n;

type Values = Readonly<Record<string, string>>;

/**
 * The parameters that `potoroo genesis` writes. The built-in defaults were made for much slower blocks, and cannot
 * change because the hashes of existing genesis files cover them. Each value that this adds is in governance's range.
 * @param chosen stored values that replace these. The evidence age and the windows follow them.
 */
export function networkParams(
  version: number,
  { blockIntervalMs = BLOCK_INTERVAL_MS, chosen = {} }: { blockIntervalMs?: number | undefined; chosen?: Values } = {},
): Values {
  const blocksIn = (ms: number): number => Math.ceil(ms / blockIntervalMs);
  const actors = [
    'validator',
    ...RELAY_ACTORS,
    'fisherman',
    ...(hasRule(version, 'stakedGateways') ? ['gateway'] : []),
  ];
  const periods = {
    ...inRange({
      validator_maximum_missed_blocks: blocksIn(DAY_MS / 4),
      blocks_per_session: Math.max(FEWEST_SESSION_BLOCKS, blocksIn(10 * MINUTE_MS)),
      ...Object.fromEntries(actors.map((actor) => [`${actor}_unstaking_blocks`, blocksIn(21 * DAY_MS)])),
      ...Object.fromEntries(actors.map((actor) => [`${actor}_max_pause_blocks`, blocksIn(7 * DAY_MS)])),
      ...(hasRule(version, 'referenda') && {
        commission_delay_blocks: blocksIn(DAY_MS),
        referendum_blocks: blocksIn(7 * DAY_MS),
        referendum_delay_blocks: blocksIn(DAY_MS),
      }),
    }),
    ...chosen,
  };
  const unstaking = ['validator', ...RELAY_ACTORS].map((actor) => Number(periods[`${actor}_unstaking_blocks`]));
  // The range ends at 5.8 days of the default blocks. docs/protocol/governance.md says what follows from that.
  const evidenceAge = Math.floor((2 * Math.min(...unstaking)) / 3);
  return {
    ...inRange({ [EVIDENCE_AGE]: evidenceAge, ...windowsOf(Number(periods.blocks_per_session), version) }),
    ...periods,
  };
}

/** A session of ten minutes gets half a minute of grace for its last relays, and eight minutes to claim after a reboot. */
function windowsOf(sessionBlocks: number, version: number): Record<string, number> {
  const grace = Math.min(Math.ceil(sessionBlocks / 20), sessionBlocks - 2);
  const wanted = Math.min(Math.floor((4 * sessionBlocks) / 5), sessionBlocks - grace - 1);
  const window = hasRule(version, 'wholeWindows') ? wanted : Math.min(wanted, LONGEST_EARLY_WINDOW);
  return {
    session_grace: grace,
    claim_window_open_offset: grace,
    claim_window_close_offset: window,
    proof_window_close_offset: window,
  };
}

/** NaN, which comes from a malformed choice, becomes the minimum. The error is then about the choice itself. */
function inRange(values: Readonly<Record<string, number>>): Values {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => {
      const { min, max } = PARAM_SPECS.get(name)!.type as IntegerType;
      return [name, String(value >= min ? Math.min(value, Number(max)) : min)];
    }),
  );
}
