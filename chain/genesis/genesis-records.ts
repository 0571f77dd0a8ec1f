import * as z from 'zod';
import { compareBytes, fromHex, normalizeHex, toHex } from '../encoding/hex.ts';
import { SERVICE_ID } from '../encoding/text.ts';
import { IBC_KEY, IBC_TREES, type IbcKey } from '../ibc/entries.ts';
import { CHECKPOINTS_PREFIX } from '../ibc/paths.ts';
import { findPricesProblem, MAX_COMPUTE_UNITS } from '../pricing/price.ts';
import { findSharesProblem, GEO_ZONE_FIX, isGeoZone } from '../state/actor-options.ts';
import { findProfileProblem, MAX_COMMISSION } from '../state/delegation/profile.ts';
import {
  DEFAULT_VOTING_BLOCKS,
  findPolicyProblem,
  type Group,
  isGroupAddress,
  MAX_GROUP_MEMBERS,
  newGroup,
} from '../state/groups/group.ts';
import { isAnyPoolAddress, isPoolAddress } from '../state/pools.ts';
import { parsePricesJson } from '../state/record-json.ts';
import { MAX_REPORT_SAMPLES } from '../state/relays/report.ts';
import { CARD_REPORTS, MAX_CARDS, type ReportCards } from '../state/relays/report-cards.ts';
import { isServiceName, SERVICE_NAME_FIX, type Service } from '../state/relays/service.ts';
import { address, amount, whole } from './genesis-fields.ts';

/** The parts of a genesis file that exist from protocol version 2. Each message says how to fix the entry. */

/** The upper bound of `app_max_gateways`. */
const MAX_DELEGATIONS = 1_000;
/** The largest packet has 62 KB. A value must fit into a snapshot together with its key. */
const MAX_IBC_VALUE_BYTES = 262_144;

/** Turns a function that names a broken rule into a check. */
function satisfying<T>(findProblem: (value: T) => string | null) {
  return (value: T, context: z.RefinementCtx): void => {
    const message = findProblem(value);
    if (message !== null) context.addIssue({ code: 'custom', message });
  };
}

function isUnique(keys: readonly string[]): boolean {
  return new Set(keys).size === keys.length;
}

const payee = address.refine((bytes) => !isPoolAddress(toHex(bytes)), 'expected an account, not a pool');
const serviceId = z.string().regex(SERVICE_ID, 'expected a service ID of four letters or digits');
const units = whole(1, Number(MAX_COMPUTE_UNITS));

export const geoZone = z.string(GEO_ZONE_FIX).refine(isGeoZone, GEO_ZONE_FIX);

export const delegatedGateways = z
  .array(address)
  .max(MAX_DELEGATIONS, `expected at most ${MAX_DELEGATIONS} gateways`)
  .refine((list) => isUnique(list.map(toHex)), 'list each gateway only once')
  .transform((list) => list.sort(compareBytes));

export const revenueShares = z
  .array(z.strictObject({ address: payee, basis_points: whole(1, 10_000) }))
  .transform((shares) => shares.map((one) => ({ address: one.address, basisPoints: one.basis_points })))
  .superRefine(satisfying(findSharesProblem));

const TARGET_FIX = 'expected 64 hex digits, not all 0; omit it if every relay counts';

const service = z
  .strictObject({
    id: serviceId,
    name: z.string().refine(isServiceName, SERVICE_NAME_FIX).optional(),
    owner: payee.optional(),
    compute_units: units.default(1),
    methods: z.array(z.strictObject({ name: z.string(), units })).default([]),
    target: z
      .string()
      .overwrite(normalizeHex)
      .regex(/^(?!0+$)[0-9a-f]{64}$/, TARGET_FIX)
      .transform(fromHex)
      .optional(),
    average_relays: amount.refine((relays) => relays <= 2n ** 63n, 'expected at most 2^63').default(0n),
  })
  .transform(
    ({ id, name = '', owner = null, target = null, average_relays: average, ...prices }): Service => ({
      id,
      name,
      owner,
      average,
      paid: 0n,
      terms: [],
      now: { ...parsePricesJson(prices), target },
    }),
  )
  .superRefine(satisfying(findServiceProblem));

function findServiceProblem({ name, owner, now }: Service): string | null {
  if (owner !== null) return name === '' ? 'add a name' : findPricesProblem(now);
  const isPlain = name === '' && now.computeUnits === 1n && now.methods.length === 0;
  return isPlain ? null : 'add an owner: a service without one has no name and no prices';
}

export const services = z
  .array(service)
  .refine((list) => isUnique(list.map(({ id }) => id)), 'list each service only once')
  .transform((list) => list.sort((a, b) => (a.id < b.id ? -1 : 1)));

const result = z
  .strictObject({ samples: whole(1, MAX_REPORT_SAMPLES), correct: whole(0, MAX_REPORT_SAMPLES) })
  .refine(({ samples, correct }) => correct <= samples, 'correct must not exceed samples');

const REPORTS_FIX = `expected 1 to ${CARD_REPORTS} reports`;
const cards = z
  .array(
    z.strictObject({ service: serviceId, reports: z.array(result).min(1, REPORTS_FIX).max(CARD_REPORTS, REPORTS_FIX) }),
  )
  .max(MAX_CARDS, `expected at most ${MAX_CARDS} cards`)
  .refine((list) => isUnique(list.map((card) => card.service)), 'list each service only once');

export const reportCards = z
  .array(z.strictObject({ servicer: address, cards }))
  .refine((list) => isUnique(list.map(({ servicer }) => toHex(servicer))), 'list each servicer only once')
  .transform((list): ReportCards[] => list.sort((a, b) => compareBytes(a.servicer, b.servicer)));

const blocks = whole(0, Number.MAX_SAFE_INTEGER).transform(BigInt);

const group = z
  .strictObject({
    address: address.refine(
      (bytes) => isGroupAddress(bytes),
      'expected the address of a group: it begins with 47726f75703a',
    ),
    members: z.array(address).transform((list) => list.sort(compareBytes)),
    threshold: whole(1, MAX_GROUP_MEMBERS),
    delay_blocks: blocks,
    voting_blocks: blocks.default(DEFAULT_VOTING_BLOCKS),
  })
  .transform(({ address, members, threshold, delay_blocks: delayBlocks, voting_blocks: votingBlocks }) =>
    newGroup(address, { members, threshold, delayBlocks, votingBlocks }),
  )
  .superRefine(satisfying(({ policy }: Group) => findPolicyProblem(policy)));

/** From protocol version 4. */
export const groups = z
  .array(group)
  .refine((list) => isUnique(list.map((one) => toHex(one.address))), 'list each group only once')
  .transform((list) => list.sort((a, b) => compareBytes(a.address, b.address)));

const IBC_VALUE_FIX = `expected 1 to ${MAX_IBC_VALUE_BYTES} bytes in lower-case hex`;

const ibcEntry = z.strictObject({
  tree: z.enum(IBC_TREES, `expected one of: ${IBC_TREES.join(', ')}`),
  key: z
    .string()
    .regex(IBC_KEY, 'expected 1 to 512 printable ASCII characters')
    .refine((key) => !key.startsWith(CHECKPOINTS_PREFIX), 'remove it: a new chain has no checkpoints'),
  value: z
    .string(IBC_VALUE_FIX)
    .max(2 * MAX_IBC_VALUE_BYTES, IBC_VALUE_FIX)
    .regex(/^(?:[0-9a-f]{2})+$/, IBC_VALUE_FIX)
    .transform(fromHex),
});

const pathOf = ({ tree, key }: IbcKey): string => `${tree} ${key}`;

/** From protocol version 4. */
export const ibcState = z
  .array(ibcEntry)
  .refine((list) => isUnique(list.map(pathOf)), 'list each key only once')
  .transform((list) => list.sort((a, b) => (pathOf(a) < pathOf(b) ? -1 : 1)));

/** From protocol version 5, like the next. */
export const profile = z
  .strictObject({ name: z.string(), website: z.string().default(''), commission: whole(0, MAX_COMMISSION) })
  .superRefine(satisfying(findProfileProblem));

export const delegation = z.strictObject({
  delegator: address.refine((bytes) => !isAnyPoolAddress(toHex(bytes)), 'expected an account, not a pool'),
  validator: address,
  shares: amount.refine((shares) => shares > 0n, 'expected more than 0'),
});
