import { sha256 } from '#wasm/hash/hash.ts';
import { uint64At } from '../encoding/bigint.ts';
import { sharedBytes } from '../encoding/shared-bytes.ts';
import { claimedBytes } from '../state/relays/claim.ts';
import type { RelayRules } from './relay-rules.ts';

type Claimed = Parameters<typeof claimedBytes>[0];

const MILLION = 1_000_000n;

/** The random value for a claim. @param proofSeed the hash of the block before the proof window */
export function computeDraw(claim: Claimed, proofSeed: Uint8Array): Uint8Array {
  return drawOf(claimedBytes(claim), proofSeed);
}

/** The random value for the submitted fields of a claim or a report. */
export function drawOf(submitted: Uint8Array, proofSeed: Uint8Array): Uint8Array {
  const bytes = sharedBytes(64);
  bytes.set(proofSeed);
  bytes.set(sha256(submitted), 32);
  return sha256(bytes);
}

/** True if the claim needs a proof. Large claims always do, and others are selected at random. */
export function needsProof(
  amount: bigint,
  draw: Uint8Array,
  { proofThreshold, proofProbabilityPpm }: Pick<RelayRules, 'proofThreshold' | 'proofProbabilityPpm'>,
): boolean {
  if (amount >= proofThreshold) return true;
  const drawn = uint64At(draw, 0);
  return drawn < (proofProbabilityPpm << 64n) / MILLION;
}

/** The compute unit whose relay must be proved. The chance of selecting a relay is proportional to its units. */
export function drawnPosition(draw: Uint8Array, units: bigint): bigint {
  return ((uint64At(draw, 16) << 64n) | uint64At(draw, 24)) % units;
}
