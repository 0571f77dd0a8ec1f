/** The values of parameters that weaken a guarantee of SECURITY.md, for a new network and for governance. */

import { VALIDATOR_ALLOW_LIST, VOTE_WEIGHT } from '#chain/consensus/voting-rules.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { IBC_PARAMS } from '#chain/state/params.ts';
import { findPriceRisks } from './price-risks.ts';
import type { Hazard } from './types.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** The safe values of a parameter. A limit in milliseconds is one of a period, which the parameter counts in blocks. */
interface Limits {
  readonly least?: number;
  readonly most?: number;
  readonly leastMs?: number;
  readonly mostMs?: number;
}

/** The names of parameters, their safe values, and what follows from others. No value has two of these risks. */
type Risk = readonly [names: RegExp, limits: Limits, consequence: string];

const isZero: Limits = { least: 1 };
const below = (least: number): Limits => ({ least });
const above = (most: number): Limits => ({ most });
const shorterThan = (leastMs: number): Limits => ({ leastMs });
const longerThan = (mostMs: number): Limits => ({ mostMs });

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
    { least: 100, leastMs: HOUR_MS },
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
    { least: 10, leastMs: MINUTE_MS },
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
interface JointRisk {
  readonly name: string;
  readonly params: readonly string[];
  applies(values: string[], intervalMs: number): boolean;
  readonly consequence: string;
  readonly remedy: string;
}

const JOINT_RISKS: readonly JointRisk[] = [
  {
    name: 'ibc-clients-expire',
    // A network has the parameters of IBC once it has turned that on.
    params: ['validator_unstaking_blocks', [...IBC_PARAMS.keys()][0]!],
    applies: ([blocks], intervalMs) => Number(blocks) * intervalMs < 14 * DAY_MS,
    consequence: "other chains' IBC clients soon expire, because unstaking takes less than two weeks",
    remedy: 'Choose at least 14 days',
  },
  {
    name: 'penalty-above-stake',
    params: ['proof_missing_penalty', 'servicer_minimum_stake'],
    applies: ([penalty, stake]) => Number(penalty) > Number(stake),
    consequence: 'a stake of servicer_minimum_stake cannot pay proof_missing_penalty, so false claims may pay off',
    remedy: 'Keep the penalty within that stake',
  },
  {
    name: 'cheap-votes',
    params: [VOTE_WEIGHT, VALIDATOR_ALLOW_LIST],
    applies: ([weight, list]) => weight === 'validator' && list === '',
    consequence:
      'anyone can halt the chain with a few minimum stakes, because each validator has one vote and there is no allow list',
    remedy: `Set ${VOTE_WEIGHT} to stake, or list the validators in ${VALIDATOR_ALLOW_LIST}`,
  },
];

const UNITS: Readonly<Record<string, string>> = { upokt: ' uPOKT', percent: '%', blocks: ' blocks', bytes: ' bytes' };

/**
 * The risks of one parameter's value.
 * @param params all that are known, with their new values
 * @param intervalMs the time between blocks under load. If it is unknown, NaN leaves periods unchecked
 * @param before the values in force, if there is a chain
 */
export function findParamRisks(
  name: string,
  params: ReadonlyMap<string, string>,
  intervalMs: number,
  before: ReadonlyMap<string, string> = new Map(),
): Hazard[] {
  const spec = PARAM_SPECS.get(name);
  if (spec?.isUnused !== false) return [];
  const withValue = (one: string): string => `${one}=${params.get(one)}`;
  const toHazard = (subject: string, consequence: string, remedy: string): Hazard => ({
    code: 'PARAM_RISK',
    problem: `with this ${name}, ${consequence}`,
    remedy,
    subject,
  });
  const alone = RISKS.flatMap(([names, limits, consequence]) => {
    const broken = names.test(name) ? findBrokenLimit(Number(params.get(name)), limits, intervalMs) : null;
    return broken === null ? [] : toHazard(withValue(name), consequence, `Choose ${broken}${UNITS[spec.unit] ?? ''}`);
  });
  const joint = JOINT_RISKS.flatMap((risk) => {
    const named = risk.params.filter((one) => !IBC_PARAMS.has(one));
    const values = risk.params.flatMap((one) => params.get(one) ?? []);
    if (!named.includes(name) || values.length < risk.params.length || !risk.applies(values, intervalMs)) return [];
    return toHazard([risk.name, ...named.map(withValue)].join(':'), risk.consequence, risk.remedy);
  });
  return [...alone, ...joint, ...findPriceRisks(name, params, before)];
}

/** Such as `at least 40`. Null for a safe value. */
function findBrokenLimit(value: number, limits: Limits, intervalMs: number): string | null {
  const { least = 0, most = Number.POSITIVE_INFINITY, leastMs = 0, mostMs = Number.POSITIVE_INFINITY } = limits;
  const hasPeriods = !Number.isNaN(intervalMs);
  const low = hasPeriods ? Math.max(least, Math.ceil(leastMs / intervalMs)) : least;
  const high = hasPeriods ? Math.min(most, Math.floor(mostMs / intervalMs)) : most;
  if (value < low) return `at least ${low}`;
  return value > high ? `at most ${high}` : null;
}
