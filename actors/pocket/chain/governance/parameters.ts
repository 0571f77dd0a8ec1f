import { MAX_AMOUNT } from '../encoding/amounts.ts';
import { LARGEST_STATE_BYTES, MAX_BLOCK_BYTES, MAX_IBC_TRANSACTION_BYTES } from '../encoding/sizes.ts';

/** A governance parameter. Its owner is the parameter `<name>_owner` (see `ownerOf`). */
export interface ParamSpec {
  readonly name: string;
  readonly defaultValue: string;
  /** The values that governance may set. */
  readonly type: ParamType;
  /** Which networks have it: all, or those with relays, with at least a protocol version, or that have had IBC. */
  readonly since: 'genesis' | 'relays' | 2 | 4 | 5 | 'ibc';
  /** When a change takes effect. A session keeps the `session` parameters that it began with. */
  readonly applies: 'block' | 'session';
}

type ParamType =
  | { readonly kind: 'integer'; readonly min: bigint; readonly max: bigint }
  | { readonly kind: 'choice'; readonly values: readonly string[] }
  /** Hex addresses in ascending order, separated by commas. It may be empty. */
  | { readonly kind: 'addresses'; readonly max: number };

type Row = readonly [name: string, defaultValue: string, type: ParamType];

function integer(min: bigint, max: bigint): ParamType {
  return { kind: 'integer', min, max };
}

const DEFAULT_FEE = '10000';
const PERCENT = integer(0n, 100n);
/** Up to 100 POKT, so that a mistyped fee cannot freeze ordinary balances. */
const FEE = integer(0n, 100_000_000n);
/** Up to 1 POKT, so that owners can always afford to govern and servicers to prove. */
const ESSENTIAL_FEE = integer(0n, 1_000_000n);
/** The longest session or window. */
const LONGEST = 1_000_000n;
/** About two months of the fastest blocks. A payout height is fixed at unstaking, so no later change shortens it. */
const LONGEST_WAIT = 10_000_000n;
/** Sums and products of such amounts still fit the formats. */
const LARGEST = 2n ** 62n;

/** The staking parameters of an actor type. */
function stakingRows(actor: string): Row[] {
  const chains: Row = [`${actor}_max_chains`, '15', integer(1n, 100n)];
  return [
    [`${actor}_minimum_stake`, '15000000000', integer(1n, MAX_AMOUNT)],
    [`${actor}_unstaking_blocks`, '2016', integer(1n, LONGEST_WAIT)],
    [`${actor}_minimum_pause_blocks`, '4', integer(0n, LONGEST_WAIT)],
    [`${actor}_max_pause_blocks`, '672', integer(0n, LONGEST_WAIT)],
    ...(actor === 'validator' ? [] : [chains]),
    ...feeRows(['stake', 'edit_stake', 'unstake', 'pause', 'unpause'].map((verb) => `${verb}_${actor}`)),
  ];
}

function feeRows(messages: readonly string[], type: ParamType = FEE, defaultValue = DEFAULT_FEE): Row[] {
  return messages.map((message) => [`message_${message}_fee`, defaultValue, type]);
}

function group(since: ParamSpec['since'], applies: ParamSpec['applies'], rows: readonly Row[]): ParamSpec[] {
  return rows.map(([name, defaultValue, type]) => ({ name, defaultValue, type, since, applies }));
}

/**
 * Every parameter. A genesis hash covers the names and defaults of its version, so a released group never changes.
 * The conditions between parameters are in conditions.ts and relays/relay-rules.ts.
 */
export const PARAM_SPECS: ReadonlyMap<string, ParamSpec> = new Map(
  [
    ...group('genesis', 'block', [
      ['proposer_percentage_of_fees', '10', PERCENT],
      ['missed_blocks_burn_percentage', '1', PERCENT],
      ['double_sign_burn_percentage', '5', PERCENT],
      // A certificate needs only a quorum, so a healthy validator can be missing from one or two in a row.
      ['validator_maximum_missed_blocks', '5', integer(3n, LONGEST_WAIT)],
      ['validator_max_evidence_age_in_blocks', '8', integer(1n, LONGEST)],
      ['app_session_tokens_multiplier', '100', integer(0n, LARGEST)],
      ...['app', 'servicer', 'fisherman', 'validator'].flatMap(stakingRows),
      ...feeRows(['double_sign', 'send', 'fisherman_pause_servicer']),
      ...feeRows(['change_parameter', 'test_score', 'prove_test_score'], ESSENTIAL_FEE),
    ]),
    ...group('genesis', 'session', [
      ['blocks_per_session', '1', integer(2n, LONGEST)],
      ['servicers_per_session', '24', integer(1n, 1_000n)],
      ['fisherman_per_session', '1', integer(0n, 1_000n)],
    ]),
    ...group('relays', 'block', [
      ...feeRows(['claim', 'proof'], ESSENTIAL_FEE, '1000'),
      ...feeRows(['delegate', 'undelegate']),
      ['app_max_gateways', '7', integer(0n, 100n)],
    ]),
    ...group('relays', 'session', [
      ['session_grace', '6', integer(0n, LONGEST)],
      ['claim_window_open_offset', '6', integer(0n, LONGEST)],
      // A transaction that is sent when its window opens needs a block to reach the proposer.
      ['claim_window_close_offset', '47', integer(1n, LONGEST)],
      ['proof_window_open_offset', '2', integer(2n, LONGEST)],
      ['proof_window_close_offset', '47', integer(1n, LONGEST)],
      ['compute_units_to_tokens_multiplier', '42000000', integer(0n, LARGEST)],
      ['compute_unit_cost_granularity', '1000000', integer(1n, LARGEST)],
      ['proof_request_probability_ppm', '250000', integer(0n, 1_000_000n)],
      ['proof_requirement_threshold', '20000000', integer(1n, LARGEST)],
      ['proof_missing_penalty', '320000000', integer(0n, LARGEST)],
      ['claims_per_block', '500', integer(1n, 10_000n)],
      ['proofs_per_block', '500', integer(1n, 10_000n)],
    ]),
    ...group(2, 'block', [
      ...feeRows(['upgrade', 'feature', 'dao_treasury', 'report', 'report_proof'], ESSENTIAL_FEE),
      ['add_service_fee', '1000000000', integer(0n, LARGEST)],
      ...feeRows(['service', 'revenue_share']),
      ...stakingRows('gateway'),
    ]),
    ...group(2, 'session', [
      ['target_num_relays', '100000', integer(1n, LARGEST)],
      ['fisherman_allow_list', '', { kind: 'addresses', max: 64 }],
      ['reports_per_block', '200', integer(1n, 10_000n)],
    ]),
    ...group(4, 'session', [
      // A network starts with the weight in its genesis file, not with this default.
      ['vote_weight', 'validator', { kind: 'choice', values: ['stake', 'validator'] }],
      // As many as fit into MAX_PARAM_CHARACTERS.
      ['validator_allow_list', '', { kind: 'addresses', max: 99 }],
    ]),
    ...group(4, 'block', [
      ...feeRows(['group_create'], FEE, '100000'),
      ...feeRows(
        ['propose', 'approve', 'revoke', 'execute', 'update'].map((verb) => `group_${verb}`),
        ESSENTIAL_FEE,
      ),
      ['max_state_bytes', '1073741824', integer(4_096n, BigInt(LARGEST_STATE_BYTES))],
      ['state_byte_price', '40', integer(0n, 1_000_000n)],
      ['report_card_sessions', '96', integer(1n, LONGEST)],
      ['message_byte_fee', '40', integer(0n, 1_000n)],
    ]),
    ...group(5, 'block', [
      // The epoch in progress keeps its length.
      ['validator_epoch_blocks', '1200', integer(4n, 100_000n)],
      ['minimum_delegation', '1000000', integer(1n, LARGEST)],
      ['commission_delay_blocks', '172800', integer(1n, LONGEST_WAIT)],
      // An open referendum keeps these five. The ranges keep a third of the stake from deciding alone.
      ['referendum_deposit', '1000000000', integer(1n, 100_000_000_000n)],
      ['referendum_blocks', '1209600', integer(20n, LONGEST_WAIT)],
      ['referendum_delay_blocks', '172800', integer(0n, LONGEST_WAIT)],
      ['referendum_quorum', '40', integer(34n, 67n)],
      ['referendum_threshold', '50', integer(50n, 75n)],
      ...feeRows(['stake_delegation', 'referendum'], ESSENTIAL_FEE),
    ]),
    ...group('ibc', 'block', [
      ...feeRows(['ibc', 'transfer']),
      ['ibc_fee_per_byte', '1', integer(0n, 10_000n)],
      // A block must have room for the largest client update.
      ['ibc_bytes_per_block', '524288', integer(BigInt(MAX_IBC_TRANSACTION_BYTES), BigInt(MAX_BLOCK_BYTES))],
      ['ibc_recovery_address', '', { kind: 'addresses', max: 1 }],
    ]),
  ].map((spec) => [spec.name, spec]),
);
