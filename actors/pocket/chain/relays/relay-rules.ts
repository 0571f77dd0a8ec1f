import { CodedError } from '../../../../runtime/errors.ts';
import { addedByRelays } from '../state/params.ts';
import { sessionWindows, type WindowOffsets } from './windows.ts';

/** What of a network relays go by. The same on all its nodes. */
export interface RelayRules {
  /** First height with relays; a session starts there. */
  readonly from: bigint;
  readonly blocksPerSession: bigint;
  readonly servicersPerSession: number;
  readonly fishermenPerSession: number;
  readonly offsets: WindowOffsets;
  /** uPOKT of `granularity` compute units. */
  readonly multiplier: bigint;
  readonly granularity: bigint;
  /** How many of a million claims have to be proved whatever they are worth. */
  readonly proofProbability_ppm: bigint;
  /** uPOKT from which on every claim has to be proved. */
  readonly proofThreshold: bigint;
  /** uPOKT that a claim of the threshold or more costs whose proof is missing; a smaller one costs in proportion. */
  readonly missingProofPenalty: bigint;
  readonly claimsPerBlock: number;
  readonly proofsPerBlock: number;
  /** Gateways that one application may name. */
  readonly maxGateways: number;
}

/** Far beyond any that is sensible, and sums and products still fit the formats. */
const LARGEST = 2n ** 62n;
/** Blocks of a session and of each window: a day of the quickest blocks. */
const LONGEST = 1_000_000n;
const MILLION = 1_000_000n;

/**
 * The rules of a network; null where it has no relays.
 * @param configured the height at which relays begin, where the genesis file is older than them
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
  return configured === null ? null : relayRules(new Map([...params, ...addedByRelays(params)]), BigInt(configured));
}

/**
 * Reads the parameters of relays, and refuses those that do not go together.
 * @param from first height with relays
 * @throws RELAY_PARAMS_INVALID: the message names the parameter and what to write instead
 */
export function relayRules(params: ReadonlyMap<string, string>, from: bigint): RelayRules {
  const whole = (name: string, min: bigint, max: bigint): bigint => {
    const text = params.get(name) ?? '';
    const value = /^[0-9]{1,39}$/.test(text) ? BigInt(text) : -1n;
    if (value >= min && value <= max) return value;
    throw invalid(name, text, `write a whole number from ${min} to ${max}`);
  };
  const rules: RelayRules = {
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
    proofProbability_ppm: whole('proof_request_probability_ppm', 0n, MILLION),
    proofThreshold: whole('proof_requirement_threshold', 1n, LARGEST),
    missingProofPenalty: whole('proof_missing_penalty', 0n, LARGEST),
    claimsPerBlock: Number(whole('claims_per_block', 1n, 10_000n)),
    proofsPerBlock: Number(whole('proofs_per_block', 1n, 10_000n)),
    maxGateways: Number(whole('app_max_gateways', 0n, 1_000n)),
  };
  checkTogether(rules);
  const { lastSettlement } = sessionWindows({ height: 0n, blocks: rules.blocksPerSession }, rules.offsets);
  // Who leaves in the first block of a session stays until its last claim is settled.
  for (const actor of ['app', 'servicer']) whole(`${actor}_unstaking_blocks`, lastSettlement + 1n, LARGEST);
  if (from % rules.blocksPerSession !== 0n) {
    const fix = `write a multiple of blocks_per_session, ${rules.blocksPerSession}`;
    throw invalid('relays_from_height', String(from), fix);
  }
  return rules;
}

/** What no parameter shows alone. */
function checkTogether(rules: RelayRules): void {
  const { grace, claimOpen, claimClose, proofOpen, proofClose } = rules.offsets;
  const refuse = (ok: boolean, name: string, value: bigint | number, fix: string): void => {
    if (!ok) throw invalid(name, String(value), fix);
  };
  refuse(claimOpen >= grace, 'claim_window_open_offset', claimOpen, `write at least session_grace, ${grace}`);
  // With less, the last who claim would know which claims are drawn.
  refuse(proofOpen >= 2n, 'proof_window_open_offset', proofOpen, 'write at least 2');
  // A quarter of a stake covers a session only if the claims on the one before it are in.
  const room = rules.blocksPerSession - claimOpen - 1n;
  refuse(
    claimClose <= room,
    'claim_window_close_offset',
    claimClose,
    `write at most ${room}: the claim window must end within the next session`,
  );
  refuse(
    proofClose >= claimClose,
    'proof_window_close_offset',
    proofClose,
    `write at least ${claimClose}, the length of the claim window`,
  );
  const { claimsPerBlock, proofsPerBlock } = rules;
  refuse(
    proofsPerBlock >= claimsPerBlock,
    'proofs_per_block',
    proofsPerBlock,
    `write at least claims_per_block, ${claimsPerBlock}`,
  );
  const { proofProbability_ppm: ppm, proofThreshold, missingProofPenalty } = rules;
  const isDear = missingProofPenalty * ppm >= proofThreshold * (MILLION - ppm);
  refuse(isDear, 'proof_missing_penalty', missingProofPenalty, 'raise it so that a false claim is not profitable');
}

function invalid(name: string, value: string, fix: string): CodedError {
  return new CodedError('RELAY_PARAMS_INVALID', `the parameter ${name} is "${value.slice(0, 40)}": ${fix}`, {
    name,
    fix,
  });
}
