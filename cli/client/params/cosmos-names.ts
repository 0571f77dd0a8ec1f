/** The nearest parameter for each of the Cosmos SDK and CometBFT. Units and ranges differ, so none is an alias. */
export const COSMOS_NAMES: ReadonlyMap<string, string> = new Map([
  ['unbonding_time', 'validator_unstaking_blocks'],
  ['unbonding_period', 'validator_unstaking_blocks'],
  ['min_self_delegation', 'validator_minimum_stake'],
  ['signed_blocks_window', 'validator_maximum_missed_blocks'],
  ['min_signed_per_window', 'validator_maximum_missed_blocks'],
  ['downtime_jail_duration', 'validator_minimum_pause_blocks'],
  ['slash_fraction_downtime', 'missed_blocks_burn_percentage'],
  ['slash_fraction_double_sign', 'double_sign_burn_percentage'],
  ['max_age_num_blocks', 'validator_max_evidence_age_in_blocks'],
  ['max_age_duration', 'validator_max_evidence_age_in_blocks'],
  ['min_deposit', 'referendum_deposit'],
  ['voting_period', 'referendum_blocks'],
  ['quorum', 'referendum_quorum'],
  ['threshold', 'referendum_threshold'],
  ['inflation', 'treasury_reward_ppm'],
  ['inflation_min', 'treasury_reward_ppm'],
  ['inflation_max', 'treasury_reward_ppm'],
  ['base_proposer_reward', 'proposer_percentage_of_fees'],
  ['minimum_gas_prices', 'message_send_fee'],
  ['tx_size_cost_per_byte', 'message_byte_fee'],
]);

/**
 * A sentence to append to the message about an unknown parameter, or nothing.
 * @param name may have its module in front, and any case, as in `staking.UnbondingTime`
 */
export function hintAtParam(name: string): string {
  const words = name
    .replace(/^.*[./]/, '')
    .replace(/[_-]/g, '')
    .toLowerCase();
  const nearest = [...COSMOS_NAMES].find(([cosmos]) => cosmos.replaceAll('_', '') === words)?.[1];
  return nearest === undefined ? '' : `. The nearest to this Cosmos parameter is ${nearest}`;
}
