import { CodedError } from '#runtime/errors.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import { HEX_ADDRESS } from '../encoding/address-text.ts';
import { formatAmount, parseAmount } from '../encoding/amounts.ts';
import { decodeCanonical, defineFormat, encodeCanonical, ensure } from '../encoding/canonical.ts';
import { compareBytes, equalBytes, fromHex, toHex } from '../encoding/hex.ts';
import { ValidatorSetSchema } from '../gen/state_pb.ts';
import { ACTOR_VALIDATOR, type Actor, isActive } from '../state/actor.ts';
import type { Weight } from '../state/epoch.ts';

/** Bounds a QC: about 110 bytes for each signer. */
export const MAX_VALIDATORS = 1_000;
/** The most staked validators, so that half can be paused or unstaking. The ledger reads all of them in every block. */
export const MAX_STAKED_VALIDATORS = 2 * MAX_VALIDATORS;

/** The encoded size of one validator: hex address and key, power, and framing. */
const MAX_ENCODED_BYTES = 160;
const VALIDATOR_SET = defineFormat(
  ValidatorSetSchema,
  'validator set',
  'VALIDATORS',
  MAX_VALIDATORS * MAX_ENCODED_BYTES,
);
const KEY_HEX = /^[0-9a-f]{64}$/;
/** As encodeValidatorSet writes it: 1 is empty. */
const POWER = /^(?:|0|[2-9]|[1-9][0-9]{1,38})$/;

export interface Validator {
  /** 20 bytes. */
  address: Uint8Array;
  /** 32 bytes. */
  publicKey: Uint8Array;
  /** `host:port`, or with http:// or https:// before it. */
  serviceUrl: string;
  /** Its voting power: 1, or its stake (`vote_weight`). */
  power: bigint;
}

/** Whether each validator has one vote or votes with its stake. */
export type VoteWeight = 'validator' | 'stake';

export interface ValidatorSet {
  /** Ordered by address. Leader election uses the index. */
  readonly list: readonly Validator[];
  /** Sum of the powers. */
  readonly totalPower: bigint;
  /** By lower-case hex address. */
  byAddress(hex: string): Validator | undefined;
}

/** Builds a validator set from a list. @throws VALIDATORS_INVALID */
export function validatorSet(validators: readonly Validator[]): ValidatorSet {
  const byHex = new Map(validators.map((validator) => [toHex(validator.address), validator]));
  if (validators.length === 0 || validators.length > MAX_VALIDATORS || byHex.size !== validators.length) {
    throw new CodedError(
      'VALIDATORS_INVALID',
      `a network has 1 to ${MAX_VALIDATORS} validators of different addresses`,
      {
        validators: validators.length,
        addresses: byHex.size,
      },
    );
  }
  const list = [...validators].sort((a, b) => compareBytes(a.address, b.address));
  const totalPower = list.reduce((sum, { power }) => sum + power, 0n);
  return { list, totalPower, byAddress: (hex) => byHex.get(hex) };
}

/**
 * Returns the existing set if the members are unchanged, so that caches keyed by it stay valid. Otherwise builds a new
 * one.
 */
export function nextValidatorSet(set: ValidatorSet, validators: readonly Validator[]): ValidatorSet {
  const isSame = validators.length === set.list.length && set.list.every((one, i) => isEqual(one, validators[i]!));
  return isSame ? set : validatorSet(validators);
}

function isEqual(a: Validator, b: Validator): boolean {
  const isMember = equalBytes(a.address, b.address) && equalBytes(a.publicKey, b.publicKey);
  return isMember && a.power === b.power && a.serviceUrl === b.serviceUrl;
}

/**
 * The validator set for the height after a state: the validators that are neither paused nor unstaking, and of those
 * the largest stakes if there are too many. If votes are weighted by stake and all stakes are zero, each gets one vote,
 * or the chain would halt.
 * @param limit the maximum size of the set
 * @param delegated the epoch's amounts, which count as stake
 */
export function activeValidators(
  actors: Iterable<Actor>,
  weight: VoteWeight,
  limit: number,
  delegated: readonly Weight[] = [],
): Validator[] {
  const added = new Map(delegated.map((one) => [toHex(one.address), one.weight]));
  const active = [...actors]
    .filter((actor) => actor.type === ACTOR_VALIDATOR && isActive(actor))
    .map(({ address, publicKey, serviceUrl, stakedAmount }) => {
      return { address, publicKey, serviceUrl, power: stakedAmount + (added.get(toHex(address)) ?? 0n) };
    });
  active.sort((a, b) => {
    if (a.power !== b.power) return a.power > b.power ? -1 : 1;
    return compareBytes(a.address, b.address);
  });
  const chosen = active.slice(0, limit);
  const isByStake = weight === 'stake' && chosen.some(({ power }) => power > 0n);
  return isByStake ? chosen : chosen.map((validator) => ({ ...validator, power: 1n }));
}

/** True if the voters hold more than two thirds of the power. Duplicates and non-members are ignored. */
export function isQuorumOf(set: ValidatorSet, ballots: Iterable<{ readonly address: Uint8Array }>): boolean {
  return 3n * powerOf(set, ballots) > 2n * set.totalPower;
}

/** True if this power exceeds what can be faulty, so that it includes an honest validator. */
export function isAboveFaultThreshold(set: ValidatorSet, power: bigint): boolean {
  return power > (set.totalPower - 1n) / 3n;
}

/** The total power of the voters. Duplicates and non-members are ignored. */
export function powerOf(set: ValidatorSet, ballots: Iterable<{ readonly address: Uint8Array }>): bigint {
  const counted = new Set<Validator>();
  for (const { address } of ballots) {
    const validator = set.byAddress(toHex(address));
    if (validator) counted.add(validator);
  }
  return [...counted].reduce((sum, { power }) => sum + power, 0n);
}

/** Round robin: the ((height + round) mod N) + 1st validator, whatever the step. */
export function leaderOf(set: ValidatorSet, height: bigint, round: number): Validator {
  const index = (height + BigInt(round)) % BigInt(set.list.length);
  return set.list[Number(index)]!;
}

/**
 * The SHA3-256 of the canonical list of addresses and keys, ordered by address. Powers other than 1 are included, so
 * the hash commits to the weights.
 */
export function validatorSetHash(set: ValidatorSet): Uint8Array {
  return sha3_256(encodeValidatorSet(set));
}

/** The bytes that validatorSetHash hashes. They do not include service URLs. */
export function encodeValidatorSet(set: ValidatorSet): Uint8Array {
  const validators = set.list.map(({ address, publicKey, power }) => ({
    address: toHex(address),
    pubKey: toHex(publicKey),
    votingPower: power === 1n ? '' : formatAmount(power),
  }));
  return encodeCanonical(ValidatorSetSchema, { validators });
}

/** Decodes an untrusted set. Compare its hash before use. Service URLs are empty. @throws VALIDATORS_* */
export function decodeValidatorSet(bytes: Uint8Array): ValidatorSet {
  const { validators } = decodeCanonical(VALIDATOR_SET, bytes);
  const list = validators.map(({ address, pubKey, votingPower }): Validator => {
    ensure(HEX_ADDRESS.test(address), 'VALIDATORS', 'address', 'must be 40 lower-case hex digits');
    ensure(KEY_HEX.test(pubKey), 'VALIDATORS', 'pub_key', 'must be 64 lower-case hex digits');
    ensure(POWER.test(votingPower), 'VALIDATORS', 'voting_power', 'must be a whole number, and empty for 1');
    const power = votingPower === '' ? 1n : parseAmount(votingPower);
    return { address: fromHex(address), publicKey: fromHex(pubKey), serviceUrl: '', power };
  });
  const isAscending = validators.every(({ address }, index) => index === 0 || validators[index - 1]!.address < address);
  ensure(isAscending, 'VALIDATORS', 'validators', 'must be sorted by address, each address once');
  return validatorSet(list);
}
