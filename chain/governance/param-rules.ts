import { UNIT_SUFFIXES } from './param-spec.ts';
import { PARAM_SPECS } from './parameters.ts';
import type { Params } from './protocol-state.ts';

/** A rule between parameters. Like a range, it decides the results of transactions, so only its texts may change. */
export interface ParamRule {
  readonly id: string;
  /**
   * What must obey it: every network, a network with relays, or only a change of one of its parameters. A network can
   * begin with values that break a rule of the last kind.
   */
  readonly binds: 'network' | 'relays' | 'change';
  readonly names: readonly string[];
  /** Contains each of the names. */
  readonly statement: string;
  /** Continues "so that". */
  readonly reason: string;
  /** @param values those of `names`, in their order */
  holds(...values: bigint[]): boolean;
}

export const EVIDENCE_AGE = 'validator_max_evidence_age_in_blocks';
/** The actors that are parties to claims. */
export const RELAY_ACTORS = ['app', 'servicer'];
/** Every open session adds a term to the actors that change in it, and a state value has a size limit. */
export const MAX_OPEN_SESSIONS = 16n;

const MILLION = 1_000_000n;
const WINDOWS = [
  'claim_window_open_offset',
  'claim_window_close_offset',
  'proof_window_open_offset',
  'proof_window_close_offset',
];
const WINDOWS_TEXT = `${WINDOWS[0]} + 2 × ${WINDOWS.slice(1).join(' + ')}`;

/** The blocks from the start of the next session to a session's last settlement (see `sessionWindows`). */
function settlementBlocks([claimOpen, claimClose, proofOpen, proofClose]: readonly bigint[]): bigint {
  return claimOpen! + 2n * claimClose! + proofOpen! + proofClose!;
}

function atLeast(upper: string, lower: string): Pick<ParamRule, 'names' | 'statement' | 'holds'> {
  return { names: [upper, lower], statement: `${upper} must be at least ${lower}`, holds: (a, b) => a >= b };
}

/** activation/conditions.ts adds the rules that depend on what is under way on the chain. */
export const PARAM_RULES: readonly ParamRule[] = [
  {
    id: 'claims-follow-grace',
    binds: 'relays',
    ...atLeast('claim_window_open_offset', 'session_grace'),
    reason: 'a claim can include the last relays',
  },
  {
    // A quarter of an application's stake covers a session only if the claims for the one before it are committed.
    id: 'claims-fit-session',
    binds: 'relays',
    names: ['claim_window_close_offset', 'claim_window_open_offset', 'blocks_per_session'],
    statement: 'blocks_per_session must exceed claim_window_open_offset + claim_window_close_offset',
    reason: "the claim window ends within the next session, and an application's stake covers its claims",
    holds: (close, open, session) => session > open + close,
  },
  {
    id: 'time-for-proofs',
    binds: 'relays',
    ...atLeast('proof_window_close_offset', 'claim_window_close_offset'),
    reason: 'every claim can be proved',
  },
  {
    id: 'room-for-proofs',
    binds: 'relays',
    ...atLeast('proofs_per_block', 'claims_per_block'),
    reason: 'every claim can be proved',
  },
  {
    id: 'false-claims-lose',
    binds: 'relays',
    names: ['proof_missing_penalty', 'proof_requirement_threshold', 'proof_request_probability_ppm'],
    statement:
      'proof_missing_penalty × p must be at least proof_requirement_threshold × (1 - p), where p is proof_request_probability_ppm',
    reason: 'a false claim is not profitable',
    holds: (penalty, threshold, ppm) => penalty * ppm >= threshold * (MILLION - ppm),
  },
  ...RELAY_ACTORS.map(
    (actor): ParamRule => ({
      id: 'unstaking-outlasts-claims',
      binds: 'relays',
      names: [`${actor}_unstaking_blocks`, 'blocks_per_session', ...WINDOWS],
      statement: `${actor}_unstaking_blocks must exceed blocks_per_session + ${WINDOWS_TEXT}`,
      reason: 'a stake stays until its last claim is settled',
      holds: (unstaking, session, ...windows) => unstaking > session + settlementBlocks(windows),
    }),
  ),
  ...['validator', ...RELAY_ACTORS].map(
    (actor): ParamRule => ({
      id: 'unstaking-outlasts-evidence',
      binds: actor === 'validator' ? 'network' : 'relays',
      ...atLeast(`${actor}_unstaking_blocks`, EVIDENCE_AGE),
      reason: 'no stake is returned while evidence is still accepted',
    }),
  ),
  ...['validator', ...RELAY_ACTORS, 'fisherman', 'gateway'].map(
    (actor): ParamRule => ({
      id: 'pause-can-end',
      binds: 'change',
      ...atLeast(`${actor}_max_pause_blocks`, `${actor}_minimum_pause_blocks`),
      reason: 'a paused actor can return before it is unstaked',
    }),
  ),
  {
    id: 'few-open-sessions',
    binds: 'change',
    names: ['blocks_per_session', ...WINDOWS],
    statement: `${MAX_OPEN_SESSIONS - 1n} × blocks_per_session must exceed ${WINDOWS_TEXT}`,
    reason: `at most ${MAX_OPEN_SESSIONS} sessions are open: an actor keeps a record of each, and its size is limited`,
    holds: (session, ...windows) => (MAX_OPEN_SESSIONS - 1n) * session > settlementBlocks(windows),
  },
];

/** The broken rules, among those whose parameters the network has. @param params values that are in their ranges */
export function findBrokenRules(params: Params): ParamRule[] {
  return PARAM_RULES.filter(
    ({ names, holds }) =>
      names.every((name) => params.has(name)) && !holds(...names.map((name) => BigInt(params.get(name)!))),
  );
}

/** A rule with the value of each of its parameters, and its reason. */
export function explainRule({ id, names, statement, reason }: ParamRule, params: Params): string {
  const withValue = (word: string): string =>
    names.includes(word) ? `${word} (${params.get(word)}${UNIT_SUFFIXES[PARAM_SPECS.get(word)!.unit]})` : word;
  return `${statement.replace(/\w+/g, withValue)}, so that ${reason} (rule ${id})`;
}
