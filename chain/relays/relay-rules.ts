import { CodedError } from '#runtime/errors.ts';
import { checkedParam, checkNetworkParams } from '../governance/param-checks.ts';
import { type Params, protocolVersion } from '../governance/protocol-state.ts';
import { addedByRelays } from '../state/params.ts';
import type { WindowOffsets } from './windows.ts';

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

/**
 * The relay rules of a network, or null if it has no relays.
 * @param configured the height at which relays are enabled, if the genesis file predates them
 * @throws RELAY_PARAMS_INVALID, UTILITY_PARAM_INVALID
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
 * @throws RELAY_PARAMS_INVALID, UTILITY_PARAM_INVALID
 */
export function relayRules(params: Params, from: bigint): RelayRules {
  checkNetworkParams(params, true);
  return readRelayRules(params, from);
}

/** Parses the relay parameters without checking them against each other. @throws RELAY_PARAMS_INVALID */
export function readRelayRules(params: Params, from: bigint): RelayRules {
  const whole = (name: string): bigint => BigInt(checkedParam(params, name));
  return {
    version: protocolVersion(params),
    params,
    from,
    blocksPerSession: whole('blocks_per_session'),
    servicersPerSession: Number(whole('servicers_per_session')),
    fishermenPerSession: Number(whole('fisherman_per_session')),
    offsets: {
      grace: whole('session_grace'),
      claimOpen: whole('claim_window_open_offset'),
      claimClose: whole('claim_window_close_offset'),
      proofOpen: whole('proof_window_open_offset'),
      proofClose: whole('proof_window_close_offset'),
    },
    multiplier: whole('compute_units_to_tokens_multiplier'),
    granularity: whole('compute_unit_cost_granularity'),
    proofProbabilityPpm: whole('proof_request_probability_ppm'),
    proofThreshold: whole('proof_requirement_threshold'),
    missingProofPenalty: whole('proof_missing_penalty'),
    claimsPerBlock: Number(whole('claims_per_block')),
    proofsPerBlock: Number(whole('proofs_per_block')),
    reportsPerBlock: params.has('reports_per_block') ? Number(whole('reports_per_block')) : 0,
    maxGateways: Number(whole('app_max_gateways')),
  };
}

function invalid(name: string, value: string, fix: string): CodedError {
  return new CodedError('RELAY_PARAMS_INVALID', `the parameter ${name} is "${value.slice(0, 40)}": ${fix}`, {
    name,
    fix,
  });
}
