import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { encodeCanonical, isUint32, isUint64, NETWORK_ID } from '../encoding/canonical.ts';
import { compareBytes, toHex } from '../encoding/hex.ts';
import { HASH_BYTES } from '../encoding/sizes.ts';
import { ElectionInputSchema } from '../gen/sortition_pb.ts';
import { VRF_OUTPUT_BYTES } from './ecvrf.ts';

/**
 * Leader election by sortition, as in the published design of Pocket V1. Each validator determines privately whether it
 * is a candidate, with a probability proportional to its stake. Others learn this only from its proof. Every staked
 * uPOKT is drawn with the same small probability, and the VRF output determines how many of a validator's were drawn.
 * The owner of the best one leads. If none was drawn, a weighted round robin selects the leader.
 *
 * All arithmetic is on integers, so every machine gets the same result.
 */

const DOMAIN = 'potoroo/election/v1';

/**
 * The average number of uPOKT drawn per round across the network; a network constant. With 7, one round in a thousand
 * (e^-7) has no candidate and falls back to the round robin, whose leader an attacker can predict. A round averages at
 * most 7 proofs to verify, each taking a few milliseconds.
 */
export const EXPECTED_CANDIDATES = 7;
/** More would only cost more proofs. Bounds the rounding error of candidateWeight. */
export const MAX_EXPECTED_CANDIDATES = 100;
/** With 100 expected, the probability of a weight of 512 is below 2^-512, so no output yields it. */
const MAX_WEIGHT = 512;

/** The step of the round robin on a ring of size 2^64: 2^64 divided by the golden ratio, rounded down. */
export const GOLDEN_STEP = 0x9e37_79b9_7f4a_7c15n;
const TURN_BITS = 64n;

export interface StakedValidator {
  /** 20 bytes. */
  readonly address: Uint8Array;
  /** uPOKT. */
  readonly stake: bigint;
}

export interface Candidate {
  /** 20 bytes. */
  readonly address: Uint8Array;
  /** The 32-byte result of candidateValue. */
  readonly value: Uint8Array;
}

/**
 * The VRF input for a round: the canonical encoding of domain, network, height, round and parent.
 *
 * Before protocol version 5, the parent's proposer can grind: each attempt gives it another draw for the next height,
 * at the cost of rebuilding the block. From then on, the epoch's seed takes the parent's place.
 * @param election parentHash: 32 bytes, the epoch's seed or the hash of the block at height - 1
 * @throws CodedError SORTITION_INVALID
 */
export function electionInput(election: {
  networkId: string;
  height: bigint;
  round: number;
  parentHash: Uint8Array;
}): Uint8Array {
  const { networkId, height, round, parentHash } = election;
  check(NETWORK_ID.test(networkId), 'the network id must be 1 to 64 printable ASCII characters', { networkId });
  checkView(height, round);
  check(parentHash.length === HASH_BYTES, 'the hash of the parent must be 32 bytes', { bytes: parentHash.length });
  return encodeCanonical(ElectionInputSchema, { domain: DOMAIN, networkId, height, round, parentHash });
}

/**
 * The number of a validator's uPOKT that are drawn; 0 means that it is not a candidate. This is the smallest j with
 * output < CDF(j). The output is read as a fraction (64 big-endian bytes over 2^512). The CDF is that of a binomial
 * distribution with `stake` trials and probability expected / totalStake. The probability is capped at one half, which
 * affects only networks with a few uPOKT.
 *
 * Fractions are multiples of 2^-512, rounded down. The first term is at least 2^(-2 * expected), with an error of at
 * most 2 * stake * 2^-512. Each further term adds only its own rounding error. For 1000 validators with the maximum
 * stake and 100 expected, the error of the CDF is therefore below 2^-170. That bounds the probability that the result
 * differs from exact arithmetic.
 * @param beta the VRF output, 64 bytes
 * @param stake uPOKT, 0 to totalStake
 * @param totalStake uPOKT of all validators, above 0
 * @param expected how many are drawn on average, a whole number from 1 to MAX_EXPECTED_CANDIDATES
 * @throws CodedError SORTITION_INVALID
 */
export function candidateWeight(beta: Uint8Array, stake: bigint, totalStake: bigint, expected: number): number {
  const isExpected = Number.isInteger(expected) && expected >= 1 && expected <= MAX_EXPECTED_CANDIDATES;
  check(isExpected, `expected candidates must be a whole number from 1 to ${MAX_EXPECTED_CANDIDATES}`, { expected });
  checkOutput(beta);
  check(totalStake > 0n, 'the total stake must be above 0', { totalStake });
  check(stake >= 0n && stake <= totalStake, 'a stake must be from 0 to the total stake', { stake, totalStake });
  const [hits, of] = 2n * BigInt(expected) < totalStake ? [BigInt(expected), totalStake] : [1n, 2n];
  const misses = of - hits;
  const drawn = BigInt(`0x${toHex(beta)}`);
  let weight = 0n;
  let term = powerOfFraction(misses, of, stake);
  let reached = term;
  while (drawn >= reached) {
    term = (term * (stake - weight) * hits) / ((weight + 1n) * misses);
    // The tail of the distribution. Because of rounding, the sum never quite reaches 1.
    if (term === 0n) break;
    weight++;
    reached += term;
  }
  return Number(weight);
}

/**
 * The 32-byte value by which candidates are compared: the highest of one digest per drawn uPOKT. The best drawn uPOKT
 * in the network wins, so a validator leads in proportion to its stake, however that is split. The raw VRF output would
 * be biased: a small stake becomes a candidate only with a high output, so a validator with most of the stake would
 * lead less often than many small ones.
 * @param beta the VRF output, 64 bytes
 * @param weight the result of candidateWeight, above 0
 * @throws CodedError SORTITION_INVALID
 */
export function candidateValue(beta: Uint8Array, weight: number): Uint8Array {
  checkOutput(beta);
  const isWeight = Number.isInteger(weight) && weight >= 1 && weight <= MAX_WEIGHT;
  check(isWeight, `the weight of a candidate must be a whole number from 1 to ${MAX_WEIGHT}`, { weight });
  const message = new Uint8Array(VRF_OUTPUT_BYTES + 4);
  message.set(beta);
  const number = new DataView(message.buffer, VRF_OUTPUT_BYTES);
  let highest: Uint8Array = new Uint8Array(HASH_BYTES);
  for (let i = 0; i < weight; i++) {
    number.setUint32(0, i);
    const digest = sha256(message);
    if (compareBytes(digest, highest) > 0) highest = digest;
  }
  return highest;
}

/** The winner of two candidates: the higher value, or the lower address on a tie. */
export function betterCandidate<C extends Candidate>(a: C, b: C): C {
  const byValue = compareBytes(a.value, b.value);
  if (byValue !== 0) return byValue > 0 ? a : b;
  return compareBytes(a.address, b.address) <= 0 ? a : b;
}

/**
 * Selects the leader of a round without candidates, and also works as a standalone rule. Over any run of turns
 * (numbered height + round), each validator leads in proportion to its stake.
 *
 * A turn is a position on the ring of all stakes, ordered by address. Each turn advances by the golden section, the
 * step that spreads turns most evenly. Over N consecutive turns, each validator gets its share to within 3 + 3.6 ln N
 * (Kuipers and Niederreiter, Uniform Distribution of Sequences, chapter 2, theorem 3.4). In practice the error over
 * 100,000 turns is at most 5, where hashed positions would be off by a hundred. No validator with less than 38% of the
 * stake gets two turns in a row, so a dead leader is followed by a different one. The function is stateless.
 * @param entries with distinct addresses, in any order; an entry without stake never leads
 * @throws CodedError SORTITION_INVALID
 */
export function weightedRoundRobin<S extends StakedValidator>(entries: readonly S[], height: bigint, round: number): S {
  checkView(height, round);
  const ring = [...entries].sort((a, b) => compareBytes(a.address, b.address));
  for (const { stake } of ring) check(stake >= 0n, 'a stake must not be negative', { stake });
  const leader = ownerOfTurn(ring, ({ stake }) => stake, height + BigInt(round), GOLDEN_STEP);
  check(leader !== undefined, 'at least one validator must have a stake', { validators: ring.length });
  return leader as S;
}

/**
 * The entry on whose arc a turn falls, on a ring where each has an arc as long as its weight. Undefined if all weights
 * are 0.
 * @param step how far each turn advances, in 2^-64 of the ring
 */
export function ownerOfTurn<T>(
  ring: readonly T[],
  weightOf: (entry: T) => bigint,
  turn: bigint,
  step: bigint,
): T | undefined {
  const total = ring.reduce((sum, entry) => sum + weightOf(entry), 0n);
  const position = (BigInt.asUintN(Number(TURN_BITS), turn * step) * total) >> TURN_BITS;
  let end = 0n;
  return ring.find((entry) => {
    end += weightOf(entry);
    return position < end;
  });
}

/**
 * (numerator / denominator) ^ exponent in units of 2^-512, by squaring from the highest bit. No intermediate value is
 * below the result, so the result is too low by at most 2 * exponent units.
 */
function powerOfFraction(numerator: bigint, denominator: bigint, exponent: bigint): bigint {
  const bits = BigInt(8 * VRF_OUTPUT_BYTES);
  const base = (numerator << bits) / denominator;
  let power = 1n << bits;
  for (const bit of exponent.toString(2)) {
    power = (power * power) >> bits;
    if (bit === '1') power = (power * base) >> bits;
  }
  return power;
}

function checkOutput(beta: Uint8Array): void {
  check(beta.length === VRF_OUTPUT_BYTES, `a VRF output has ${VRF_OUTPUT_BYTES} bytes`, { bytes: beta.length });
}

function checkView(height: bigint, round: number): void {
  check(isUint64(height), 'a height must be from 0 to 2^64 - 1', { height });
  check(isUint32(round), 'a round must be a whole number from 0 to 2^32 - 1', { round });
}

function check(ok: boolean, rule: string, data: Record<string, unknown>): void {
  if (!ok) throw new CodedError('SORTITION_INVALID', rule, data);
}
