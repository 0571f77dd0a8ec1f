import { divideUp, max } from '../encoding/bigint.ts';
import { MAX_VALUE_BYTES } from '../encoding/sizes.ts';
import { explainRule, findBrokenRules, MAX_OPEN_SESSIONS, RELAY_ACTORS } from '../governance/param-rules.ts';
import { listFeatures, type Params, pendingUpgrade } from '../governance/protocol-state.ts';
import { type RelayRules, readRelayRules } from '../relays/relay-rules.ts';
import { sessionRules } from '../relays/session-rules.ts';
import { sessionWindows } from '../relays/windows.ts';
import { integerParam } from '../state/param-value.ts';
import type { SessionStart } from '../state/relays/session-start.ts';

/** A term with the largest price table, rounded up. */
const SERVICE_TERM_BYTES = 5_000;
const STAKED_WITH_TERMS = ['app', 'servicer', 'fisherman', 'gateway'];

/** The chain in the block that changes a parameter. */
export interface ChainMoment {
  readonly height: bigint;
  /** The open sessions, oldest first. The last one is in progress. */
  readonly sessions: readonly SessionStart[];
}

interface Condition {
  /** The parameters that it constrains. */
  readonly names: readonly string[];
  readonly holds: boolean;
  readonly fix: string;
}

/**
 * Checks a changed parameter against the others, the open sessions and the pending upgrades. A network may have
 * begun with values that violate a condition, so only those that name the parameter are checked.
 * @param params the parameters after the change
 * @returns how to fix the conflict, or null if there is none
 */
export function findConflict(name: string, params: Params, moment: ChainMoment): string | null {
  const broken = findBrokenRules(params).filter(({ names }) => names.includes(name));
  if (broken.length > 0) return broken.map((rule) => explainRule(rule, params)).join('; ');
  const conditions = sessionConditions(params, readRelayRules(params, 0n), moment);
  return conditions.find(({ names, holds }) => !holds && names.includes(name))?.fix ?? null;
}

/**
 * Checks the parameters that a network enters version 2 with. They need not meet the conditions, but an actor or a
 * service with a term for every open session must fit a state value, or no block could store it.
 * @returns how to fix them, or null if they fit
 */
export function findOversizedTerms({ params, blocksPerSession, offsets, maxGateways }: RelayRules): string | null {
  const chains = STAKED_WITH_TERMS.map((actor) => Number(params.get(`${actor}_max_chains`) ?? 0));
  // Governance can raise both limits to 100. A service ID takes 6 bytes, a gateway 22, and the rest at most 400.
  const actorBytes = 400 + 6 * Math.min(1_000, Math.max(100, ...chains)) + 22 * Math.max(100, maxGateways);
  const most = Math.floor(MAX_VALUE_BYTES / Math.max(SERVICE_TERM_BYTES, actorBytes)) - 2;
  const { lastSettlement } = sessionWindows({ height: 0n, blocks: blocksPerSession }, offsets);
  if (lastSettlement / blocksPerSession < most) return null;
  return `a session must be settled within ${most} sessions. Lower proof_window_open_offset or proof_window_close_offset, or raise blocks_per_session`;
}

/** The conditions that protect what is already under way. */
function sessionConditions(params: Params, next: RelayRules, { height, sessions }: ChainMoment): Condition[] {
  const windows = sessions.map((session) => sessionWindows(session, sessionRules(session, next).offsets));
  const current = windows.at(-1)!;
  const settled = windows.reduce((last, { lastSettlement }) => max(last, lastSettlement), height);
  const heights = [
    pendingUpgrade(params)?.height ?? null,
    ...listFeatures(params).map(({ switchHeight }) => switchHeight),
  ];
  return [
    {
      names: ['blocks_per_session'],
      holds: current.claimClose <= current.end + next.blocksPerSession,
      fix: `the claim window of the current session closes at height ${current.claimClose}, after the next session would end. Lower claim_window_close_offset first, and retry in the next session`,
    },
    {
      names: ['blocks_per_session'],
      holds: settled < current.end + MAX_OPEN_SESSIONS * next.blocksPerSession,
      fix: `more than ${MAX_OPEN_SESSIONS} sessions would begin before the open ones are settled at height ${settled}. Shorten sessions in smaller steps`,
    },
    {
      names: ['blocks_per_session'],
      holds: heights.every((at) => at === null || sessionStartFrom(at, current.end + 1n, next.blocksPerSession) === at),
      fix: 'a pending upgrade or feature would no longer activate at a session start. Cancel it first',
    },
    ...RELAY_ACTORS.map((actor) => ({
      names: [`${actor}_unstaking_blocks`],
      holds: height + integerParam(params, `${actor}_unstaking_blocks`) >= settled,
      fix: `an actor could leave before the open sessions are settled at height ${settled}. Retry later`,
    })),
  ];
}

/**
 * The first future session start at or after a height.
 * @param nextStart the first height of the next session
 * @param blocks the length of that session and all later ones
 */
export function sessionStartFrom(height: bigint, nextStart: bigint, blocks: bigint): bigint {
  return height <= nextStart ? nextStart : nextStart + divideUp(height - nextStart, blocks) * blocks;
}
