/** The values of parameters that weaken a guarantee of SECURITY.md, for a new network and for governance. */

import { VALIDATOR_ALLOW_LIST, VOTE_WEIGHT } from '#chain/consensus/voting-rules.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { IBC_PARAMS } from '#chain/state/params.ts';
import type { Hazard } from './types.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** The names of parameters, a test of the value and of its duration if it counts blocks, and what follows. */
type Risk = readonly [names: RegExp, applies: (value: number, ms: number) => boolean, consequence: string];

const isZero = (value: number): boolean => value === 0;
const below = (limit: number) => (value: number) => value < limit;
const above = (limit: number) => (value: number) => value > limit;
const shorterThan = (limitMs: number) => (_blocks: number, ms: number) => ms < limitMs;
const longerThan = (limitMs: number) => (_blocks: number, ms: number) => ms > limitMs;

/** A parameter without a row is safe throughout its range, or is bound by a rule of param-rules.ts. */
const RISKS: readonly Risk[] = [
  [/_fee$|^ibc_fee_per_byte$/, isZero, 'anyone can fill blocks and disks at little or no cost'],
  [/^state_byte_price$/, below(4), 'it is cheap to fill the state, after which no account or stake can be added'],
  [/^max_state_bytes$/, above(2 ** 31), 'a full state needs more than 6 GB on every node'],
  [/^max_state_bytes$/, below(2 ** 26), 'it is cheap to fill the state, after which no account or stake can be added'],
  [
    /^proposer_percentage_of_fees$/,
    above(50),
    'a validator gets most of its fees back, so it fills its blocks cheaply',
  ],
  [/^double_sign_burn_percentage$/, isZero, 'an attempt to fork the chain costs no stake'],
  [/^missed_blocks_burn_percentage$/, isZero, 'downtime costs no stake'],
  [/^missed_blocks_burn_percentage$/, above(10), "one outage burns much of a validator's and its delegators' stake"],
  [/^double_sign_burn_percentage$/, above(50), "one operator's mistake burns most of its delegators' stake"],
  [/^validator_maximum_missed_blocks$/, shorterThan(30 * MINUTE_MS), 'a reboot can get a validator slashed'],
  [
    /^validator_maximum_missed_blocks$/,
    longerThan(7 * DAY_MS),
    'dead validators keep their votes, and can add up to a halt',
  ],
  [
    /^validator_max_evidence_age/,
    (blocks, ms) => blocks < 100 || ms < HOUR_MS,
    'evidence of double-signing can come too late for a slash',
  ],
  [
    /^validator_unstaking_blocks$/,
    shorterThan(DAY_MS),
    'a stake can leave before an attack is noticed, and light clients cannot rely on it',
  ],
  [/^fisherman_unstaking_blocks$/, shorterThan(HOUR_MS), 'a fisherman has little at stake once it has reported'],
  [
    /^validator_epoch_blocks$/,
    longerThan(12 * HOUR_MS),
    'leaders are known that far ahead, and delegators wait up to that much longer to leave',
  ],
  [/_max_pause_blocks$/, shorterThan(HOUR_MS), 'a pause ends in unstaking before the operator can react'],
  [/_minimum_pause_blocks$/, longerThan(DAY_MS), 'a repaired node cannot return sooner'],
  [/_minimum_stake$/, below(100e6), 'many cheap stakes can take the slots and sessions of honest ones'],
  [/^commission_delay_blocks$/, shorterThan(HOUR_MS), 'a commission can rise before delegators can react'],
  [/^referendum_deposit$/, below(10e6), 'it is cheap to block referenda with useless ones'],
  [/^referendum_blocks$/, shorterThan(DAY_MS), 'a referendum can end before its opponents have voted'],
  [/^referendum_delay_blocks$/, shorterThan(HOUR_MS), 'nobody can react to a passed referendum before it is executed'],
  [/^referendum_quorum$/, below(40), 'little more than a third of the stake passes a referendum alone'],
  [/^referendum_threshold$/, above(66), 'a third of the stake can block every referendum'],
  [
    /^(?:claim|proof)_window_close_offset$/,
    (blocks, ms) => blocks < 10 || ms < MINUTE_MS,
    'a restart or a few hostile proposers can cost an honest servicer its pay, or a fine',
  ],
  [/^(?:claims|reports)_per_block$/, below(20), 'honest claims and reports may find no room in their window'],
  [/^session_grace$/, isZero, 'relays fail at the end of each session'],
  [/^servicers_per_session$/, below(2), 'one servicer that fails cuts an application off for a session'],
  [/^fisherman_per_session$/, isZero, 'nobody checks the responses of servicers'],
  [/^target_num_relays$/, below(100), "a servicer's pay depends on chance"],
  [/^proof_missing_penalty$/, isZero, 'a false claim is not fined'],
  [/^compute_units_to_tokens_multiplier$/, isZero, 'servicers are not paid'],
];

/** A risk in the values of several parameters. It is not found if one of them is missing. */
type JointRisk = readonly [
  names: readonly string[],
  applies: (values: string[], intervalMs: number) => boolean,
  consequence: string,
];

const JOINT_RISKS: readonly JointRisk[] = [
  [
    // A network has the parameters of IBC once it has turned that on.
    ['validator_unstaking_blocks', [...IBC_PARAMS.keys()][0]!],
    ([blocks], intervalMs) => Number(blocks) * intervalMs < 14 * DAY_MS,
    "other chains' IBC clients soon expire, because unstaking takes less than two weeks",
  ],
  [
    ['proof_missing_penalty', 'servicer_minimum_stake'],
    ([penalty, stake]) => Number(penalty) > Number(stake),
    'a stake of servicer_minimum_stake cannot pay proof_missing_penalty, so false claims may pay off',
  ],
  [
    [VOTE_WEIGHT, VALIDATOR_ALLOW_LIST],
    ([weight, list]) => weight === 'validator' && list === '',
    'anyone can halt the chain with a few minimum stakes, because each validator has one vote and there is no allow list',
  ],
];

/**
 * The risks of one parameter's value.
 * @param params all that are known, with their new values
 * @param intervalMs the time between blocks under load. If it is unknown, NaN leaves periods unchecked
 */
export function findParamRisks(name: string, params: ReadonlyMap<string, string>, intervalMs: number): Hazard[] {
  if (PARAM_SPECS.get(name)?.isUnused !== false) return [];
  const value = Number(params.get(name));
  const alone = RISKS.filter(([names, applies]) => names.test(name) && applies(value, value * intervalMs));
  const joint = JOINT_RISKS.filter(
    ([names, applies]) =>
      names.includes(name) &&
      !IBC_PARAMS.has(name) &&
      names.every((one) => params.has(one)) &&
      applies(
        names.map((one) => params.get(one)!),
        intervalMs,
      ),
  );
  return [...alone, ...joint].map(([, , consequence]) => ({
    code: 'PARAM_RISK',
    problem: `with this ${name}, ${consequence}`,
    remedy: 'Choose a value nearer to the default',
  }));
}
