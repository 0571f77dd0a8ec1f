import * as z from 'zod';
import { MAX_STAKED_VALIDATORS } from '../consensus/validators.ts';
import { addressOf } from '../encoding/address.ts';
import { ADDRESS_PREFIX, ADDRESS_PREFIX_FIX, DEFAULT_ADDRESS_PREFIX, HEX_ADDRESS } from '../encoding/address-text.ts';
import { MAX_AMOUNT } from '../encoding/amounts.ts';
import { NETWORK_ID } from '../encoding/canonical.ts';
import { equalBytes, fromHex, toHex } from '../encoding/hex.ts';
import { hexSchema, userHexSchema } from '../encoding/schemas.ts';
import { DEFAULT_BLOCK_BYTES, MAX_BLOCK_BYTES } from '../encoding/sizes.ts';
import { isStorableText, SERVICE_ID } from '../encoding/text.ts';
import { DEFAULT_TOKEN, TOKEN_NAME, TOKEN_NAME_FIX } from '../encoding/token-name.ts';
import { findTypeFix } from '../governance/param-spec.ts';
import { PARAM_SPECS } from '../governance/parameters.ts';
import { FEATURES, LATEST_VERSION } from '../governance/versions.ts';
import {
  ACTOR_APP,
  ACTOR_FISHERMAN,
  ACTOR_GATEWAY,
  ACTOR_SERVICER,
  ACTOR_VALIDATOR,
  type Actor,
  NO_HEIGHT,
} from '../state/actor.ts';
import { actorOptions } from '../state/actor-options.ts';
import { MAX_PARAM_CHARACTERS, normalizeParamValue } from '../state/param-value.ts';
import { isOwnerParam, paramSince, RELAY_PARAMS } from '../state/params.ts';
import { IBC_POOLS } from '../state/pools.ts';
import { isServiceUrl, MAX_URL_CHARACTERS, SERVICE_URL_FIX } from '../transactions/service-url.ts';
import { AMOUNT, address, amount, whole } from './genesis-fields.ts';
import {
  delegatedGateways,
  delegation,
  geoZone,
  groups,
  ibcState,
  profile,
  reportCards,
  revenueShares,
  services,
} from './genesis-records.ts';

/** Each message says how to fix the entry. It is printed after the entry's path and value. */

const MAX_SECONDS = 253_402_300_799;
const TIME_FIX = 'expected an ISO 8601 time such as "2026-01-31T12:00:00.000Z", or {"seconds", "nanos"}';
const isoTime = z.iso
  .datetime({ offset: true, error: TIME_FIX })
  .refine((text) => Date.parse(text) >= 0, { error: 'expected a time after 1969' })
  .refine((text) => Date.parse(text) < (MAX_SECONDS + 1) * 1_000, { error: 'expected a time before the year 10000' })
  .transform((text) => BigInt(Date.parse(text)));
/** The earlier node's form. Microseconds are cut off. */
const protoTime = z
  .strictObject({ seconds: whole(0, MAX_SECONDS), nanos: whole(0, 999_999_999).default(0) })
  .transform(({ seconds, nanos }) => BigInt(seconds) * 1_000n + BigInt(Math.floor(nanos / 1_000_000)));
const genesisTime = z.union([isoTime, protoTime], TIME_FIX);

const account = z.strictObject({ address, amount });

const pool = account.refine((entry) => IBC_POOLS.some((known) => equalBytes(known.address, entry.address)), {
  error: `expected the address of one of the pools ${IBC_POOLS.map(({ name }) => name).join(', ')}: the name in ASCII, padded with zero bytes`,
  path: ['address'],
});

const chains = z
  .array(z.string().regex(SERVICE_ID, 'expected a relay chain id of four characters'))
  .nullish()
  .transform((ids) => ids ?? [])
  .refine((ids) => new Set(ids).size === ids.length, { error: 'list each relay chain only once' });

/** Needs no upper bound of its own: a height beyond 2^53 blocks is never reached. */
const eventHeight = whole(-1, Number.MAX_SAFE_INTEGER).default(-1).transform(BigInt);

const publicKey = userHexSchema(32, 'expected 64 hex digits').transform(fromHex);

const serviceUrl = z.string(SERVICE_URL_FIX).refine(isServiceUrl, { error: SERVICE_URL_FIX });
/** An application is never called. The earlier node wrote `unused` or nothing. */
const noServiceUrl = z
  .string()
  .max(MAX_URL_CHARACTERS)
  .refine(isStorableText, { error: 'remove the NUL character' })
  .default('');

function only(role: string) {
  return z.never(`remove it: only ${role} has it`).optional();
}

function actorEntry(type: number) {
  const isApp = type === ACTOR_APP;
  return z
    .strictObject({
      actor_type: z.literal(type, `omit it, or set it to ${type}`).default(type),
      address,
      public_key: publicKey,
      chains,
      service_url: isApp ? noServiceUrl : serviceUrl,
      staked_amount: amount,
      paused_height: eventHeight,
      unstaking_height: eventHeight,
      output: address,
      gateways: isApp ? delegatedGateways.default([]) : only('an application'),
      geo_zone: type === ACTOR_VALIDATOR ? only('an actor other than a validator') : geoZone.optional(),
      revenue_shares: type === ACTOR_SERVICER ? revenueShares.optional() : only('a servicer'),
      profile: type === ACTOR_VALIDATOR ? profile.optional() : only('a validator'),
      delegated_tokens: type === ACTOR_VALIDATOR ? amount.optional() : only('a validator'),
    })
    .refine((entry) => equalBytes(addressOf(entry.public_key), entry.address), {
      error: (issue) => `expected the address that belongs to the public key: ${addressText(issue.input)}`,
      path: ['address'],
    });
}

function actor(type: number) {
  return actorEntry(type).transform(toActor);
}

function toActor(entry: z.output<ReturnType<typeof actorEntry>>): Actor {
  return {
    type: entry.actor_type,
    address: entry.address,
    publicKey: entry.public_key,
    chains: entry.chains,
    serviceUrl: entry.service_url,
    stakedAmount: entry.staked_amount,
    pausedHeight: entry.paused_height,
    unstakingHeight: entry.unstaking_height,
    output: entry.output,
    missedBlocks: 0n,
    punishedHeight: 0n,
    terms: [],
    gateways: entry.gateways ?? [],
    ...actorOptions({ geoZone: entry.geo_zone, revenueShares: entry.revenue_shares }),
  };
}

function addressText(input: unknown): string {
  return toHex(addressOf((input as { public_key: Uint8Array }).public_key));
}

const validator = actorEntry(ACTOR_VALIDATOR)
  .transform((entry) => ({ ...toActor(entry), profile: entry.profile, delegatedTokens: entry.delegated_tokens ?? 0n }))
  .refine((entry) => entry.unstakingHeight === NO_HEIGHT, {
    error: 'expected -1: genesis validators cannot be unstaking',
    path: ['unstaking_height'],
  })
  .refine((entry) => entry.profile !== undefined || entry.delegatedTokens === 0n, {
    error: 'expected {"name", "commission"}: only a validator with a profile can have delegated_tokens',
    path: ['profile'],
  });

/** Values are texts in the state; the earlier node's file has numbers for some. */
const paramValue = z.union(
  [z.string().max(MAX_PARAM_CHARACTERS), z.number().int().nonnegative().transform(String)],
  `expected a whole number, or a string of at most ${MAX_PARAM_CHARACTERS} characters`,
);

function normalizeParams(values: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, normalizeParamValue(name, value)]));
}

const params = z
  .record(z.string(), paramValue)
  .overwrite(normalizeParams)
  .superRefine((values, context) => {
    for (const [name, value] of Object.entries(values)) {
      const fix = paramFix(name, value);
      if (fix) context.addIssue({ code: 'custom', path: [name], message: fix });
    }
  });

function paramFix(name: string, value: string): string | null {
  if (paramSince(name) === undefined) return 'remove it: unknown parameter';
  if (isOwnerParam(name)) return HEX_ADDRESS.test(value) ? null : 'expected an address: 40 hex digits';
  const { genesisType, unit } = PARAM_SPECS.get(name)!;
  const fix = findTypeFix(genesisType, unit, value);
  // Whether the range of an older parameter binds depends on the network, so `checkNetworkParams` decides.
  return RELAY_PARAMS.has(name) && AMOUNT.test(value) && BigInt(value) <= MAX_AMOUNT ? null : fix;
}

const CHAIN_ID_FIX = 'expected the id of the network: 1 to 64 printable ASCII characters without spaces';

/** The lists that a state file can continue. */
export const listsSchema = z.strictObject({
  accounts: z.array(account).default([]),
  applications: z.array(actor(ACTOR_APP)).default([]),
  servicers: z.array(actor(ACTOR_SERVICER)).default([]),
  fishermen: z.array(actor(ACTOR_FISHERMAN)).default([]),
  gateways: z.array(actor(ACTOR_GATEWAY)).default([]),
  services: services.default([]),
  report_cards: reportCards.default([]),
  groups: groups.default([]),
  ibc_state: ibcState.default([]),
  delegations: z.array(delegation).default([]),
});

const stateFile = z.strictObject({
  sha256: hexSchema(32, 'expected 64 lower-case hex digits'),
  bytes: whole(0, Number.MAX_SAFE_INTEGER),
});

/** The file. Unknown keys are refused: a misspelt key would otherwise make a different network. */
export const genesisSchema = z.strictObject({
  genesis_time: genesisTime,
  chain_id: z.string(CHAIN_ID_FIX).regex(NETWORK_ID, CHAIN_ID_FIX),
  /** The prefix of Bech32 addresses. */
  address_prefix: z
    .string(ADDRESS_PREFIX_FIX)
    .regex(ADDRESS_PREFIX, ADDRESS_PREFIX_FIX)
    .default(DEFAULT_ADDRESS_PREFIX),
  /** The name of the network's own token. */
  token: z.string(TOKEN_NAME_FIX).regex(TOKEN_NAME, TOKEN_NAME_FIX).default(DEFAULT_TOKEN),
  max_block_bytes: whole(1, MAX_BLOCK_BYTES).default(DEFAULT_BLOCK_BYTES),
  block_interval_ms: whole(1, 3_600_000).default(500),
  empty_block_interval_ms: whole(1, 3_600_000).default(1_000),
  /** 1,000 blocks are 8 to 16 minutes: long enough to sign offline, short enough to keep the replay window small. */
  tx_window_blocks: whole(1, 100_000).default(1_000),
  /** How voting power is assigned. The default is `validator`, which the hashes of older networks cover. */
  vote_weight: z.enum(['validator', 'stake'], 'expected "validator" (one each) or "stake"').optional(),
  /** How the leader of a round is found. */
  leader_election: z
    .enum(
      ['round_robin', 'sortition'],
      'expected "round_robin" or "sortition" (stake-weighted, by verifiable random functions)',
    )
    .default('round_robin'),
  allow_v1_transactions: z.boolean('expected true or false').default(false),
  /** Absent in files that predate relays. Nodes of those networks have the height in their configuration. */
  relays_from_height: z.literal(0, 'expected 0; omit it for a network without relays').optional(),
  /** Absent in files that predate protocol versions. Version 2 includes relays. */
  protocol_version: whole(1, LATEST_VERSION).default(1),
  /** The features that are on from the start. */
  features: z.array(z.enum(Object.keys(FEATURES), `expected one of: ${Object.keys(FEATURES).join(', ')}`)).default([]),
  pools: z.array(pool).default([]),
  validators: z
    .array(validator, 'expected the list of validators')
    .min(1, 'expected at least one validator')
    .max(MAX_STAKED_VALIDATORS, `expected at most ${MAX_STAKED_VALIDATORS} validators`),
  ...listsSchema.shape,
  state_file: stateFile.optional(),
  params: params.default({}),
});

export type GenesisFile = z.output<typeof genesisSchema>;
