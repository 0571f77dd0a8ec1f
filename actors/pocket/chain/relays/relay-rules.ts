import { CodedError } from '../../../../runtime/errors.ts';
import { type Params, protocolVersion } from '../governance/protocol-state.ts';
import { addedByRelays } from '../state/params.ts';
import { sessionWindows, type WindowOffsets } from './windows.ts';

/** The relay parameters of a network at one height, or of one session (see session-rules.ts). */
export interface RelayRules {
  /** The protocol version. In the rules of a session, it is the version in which the session began. */
  readonly version: number;
  /** The values that these rules were read from. */
  readonly params: Params;
  /** First height with relays; a session starts there. */
  readonly from: bigint;
  readonly blocksPerSession: bigint;
  readonly servicersPerSession: number;
  readonly fishermenPerSession: number;
  readonly offsets: WindowOffsets;
  /** uPOKT of `granularity` compute units. */
  readonly multiplier: bigint;
  readonly granularity: bigint;
  /** The probability, in parts per million, that a claim below the threshold needs a proof. */
  readonly proofProbabilityPpm: bigint;
  /** Claims of at least this many uPOKT always need a proof. */
  readonly proofThreshold: bigint;
  /**
   * The fine in uPOKT for a missing proof of a claim at or above the threshold. Smaller claims pay proportionally less.
   */
  readonly missingProofPenalty: bigint;
  readonly claimsPerBlock: number;
  readonly proofsPerBlock: number;
  /** The most reports in a block, and the most proofs of reports. 0 before fishermen can report. */
  readonly reportsPerBlock: number;
  /** The most gateways that one application can delegate to. */
  readonly maxGateways: number;
}

/** Far above any sensible value, yet sums and products still fit the formats. */
const LARGEST = 2n ** 62n;
/** The longest session or window: about a day of the fastest blocks. */
const LONGEST = 1_000_000n;
const MILLION = 1_000_000n;

/**
 * The relay rules of a network, or null if it has no relays.
 * @param configured the height at which relays are enabled, if the genesis file predates them
 * @throws RELAY_PARAMS_INVALID
 */
export function relayRulesOf(
  { hasRelays, params }: { readonly hasRelays: boolean; readonly params: ReadonlyMap<string, string> },
  configured: number | null,
): RelayRules | null {
  if (configured !== null && hasRelays) {
    throw invalid(
      'relays_from_height',
      String(configured),
      'remove it from the configuration: the genesis file already sets it',
    );
  }
  if (hasRelays) return relayRules(params, 0n);
  if (configured === null) return null;
  const rules = relayRules(new Map([...params, ...addedByRelays(params)]), BigInt(configured));
  if (rules.from % rules.blocksPerSession === 0n) return rules;
  const fix = `expected a multiple of blocks_per_session, ${rules.blocksPerSession}`;
  throw invalid('relays_from_height', String(configured), fix);
}

/**
 * Parses the relay parameters and checks that they are consistent.
 * @param from the first height with relays
 * @throws RELAY_PARAMS_INVALID
 */
export function relayRules(params: Params, from: bigint): RelayRules {
  const rules = readRelayRules(params, from);
  checkTogether(rules);
  const { lastSettlement } = sessionWindows({ height: 0n, blocks: rules.blocksPerSession }, rules.offsets);
  // An actor that unstakes in a session's first block must stay until its last claim is settled.
  for (const actor of ['app', 'servicer']) readWhole(params, `${actor}_unstaking_blocks`, lastSettlement + 1n, LARGEST);
  return rules;
}

function readWhole(params: Params, name: string, min: bigint, max: bigint): bigint {
  const text = params.get(name) ?? '';
  const value = /^[0-9]{1,39}$/.test(text) ? BigInt(text) : -1n;
  if (value >= min && value <= max) return value;
  throw invalid(name, text, `expected a whole number from ${min} to ${max}`);
}

/** Parses the relay parameters without checking them against each other. @throws RELAY_PARAMS_INVALID */
export function readRelayRules(params: Params, from: bigint): RelayRules {
  const whole = (name: string, min: bigint, max: bigint): bigint => readWhole(params, name, min, max);
  return {
    version: protocolVersion(params),
    params,
    from,
    blocksPerSession: whole('blocks_per_session', 1n, LONGEST),
    servicersPerSession: Number(whole('servicers_per_session', 1n, 1_000n)),
    fishermenPerSession: Number(whole('fisherman_per_session', 0n, 1_000n)),
    offsets: {
      grace: whole('session_grace', 0n, LONGEST),
      claimOpen: whole('claim_window_open_offset', 0n, LONGEST),
      claimClose: whole('claim_window_close_offset', 0n, LONGEST),
      proofOpen: whole('proof_window_open_offset', 0n, LONGEST),
      proofClose: whole('proof_window_close_offset', 0n, LONGEST),
    },
    multiplier: whole('compute_units_to_tokens_multiplier', 0n, LARGEST),
    granularity: whole('compute_unit_cost_granularity', 1n, LARGEST),
    proofProbabilityPpm: whole('proof_request_probability_ppm', 0n, MILLION),
    proofThreshold: whole('proof_requirement_threshold', 1n, LARGEST),
    missingProofPenalty: whole('proof_missing_penalty', 0n, LARGEST),
    claimsPerBlock: Number(whole('claims_per_block', 1n, 10_000n)),
    proofsPerBlock: Number(whole('proofs_per_block', 1n, 10_000n)),
    reportsPerBlock: params.has('reports_per_block') ? Number(whole('reports_per_block', 1n, 10_000n)) : 0,
    maxGateways: Number(whole('app_max_gateways', 0n, 1_000n)),
  };
}

/** The checks that span several parameters. */
function checkTogether(rules: RelayRules): void {
  const { grace, claimOpen, claimClose, proofOpen, proofClose } = rules.offsets;
  const refuse = (ok: boolean, name: string, value: bigint | number, fix: string): void => {
    if (!ok) throw invalid(name, String(value), fix);
  };
  refuse(claimOpen >= grace, 'claim_window_open_offset', claimOpen, `expected at least session_grace, ${grace}`);
  // With less, the last claimants would know the draw.
  refuse(proofOpen >= 2n, 'proof_window_open_offset', proofOpen, 'expected at least 2');
  // A quarter of the stake covers a session only if the claims for the session before it are committed.
  const room = rules.blocksPerSession - claimOpen - 1n;
  refuse(
    claimClose <= room,
    'claim_window_close_offset',
    claimClose,
    `expected at most ${room}: the claim window must end within the next session`,
  );
  refuse(
    proofClose >= claimClose,
    'proof_window_close_offset',
    proofClose,
    `expected at least ${claimClose}, the length of the claim window`,
  );
  const { claimsPerBlock, proofsPerBlock } = rules;
  refuse(
    proofsPerBlock >= claimsPerBlock,
    'proofs_per_block',
    proofsPerBlock,
    `expected at least claims_per_block, ${claimsPerBlock}`,
  );
  const { proofProbabilityPpm: ppm, proofThreshold, missingProofPenalty } = rules;
  const isPenaltyEnough = missingProofPenalty * ppm >= proofThreshold * (MILLION - ppm);
  refuse(
    isPenaltyEnough,
    'proof_missing_penalty',
    missingProofPenalty,
    'raise it so that a false claim is not profitable',
  );
}

function invalid(name: string, value: string, fix: string): CodedError {
  return new CodedError('RELAY_PARAMS_INVALID', `the parameter ${name} is "${value.slice(0, 40)}": ${fix}`, {
    name,
    fix,
  });
}
