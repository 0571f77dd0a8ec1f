import { createHash } from 'node:crypto';
import type { Observation, StateFacts, Truth, ValidatorFacts, Weights } from './observation.ts';

/** Readers of observations. They repeat helpers of the product on purpose. */

export const VALIDATOR_TYPE = 4;

export function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}

export function addressOfKey(publicKey: Uint8Array): string {
  return createHash('sha256').update(publicKey).digest('hex').slice(0, 40);
}

export function sum(amounts: Iterable<bigint>): bigint {
  let total = 0n;
  for (const amount of amounts) total += amount;
  return total;
}

export function weightOf(weights: Weights, counts: (address: string) => boolean): bigint {
  let total = 0n;
  for (const [address, weight] of weights) if (counts(address)) total += weight;
  return total;
}

export function isSameWeights(a: Weights, b: Weights): boolean {
  return a.size === b.size && [...a].every(([address, weight]) => b.get(address) === weight);
}

export function param({ params }: StateFacts, name: string): bigint {
  return BigInt(params.get(name)!);
}

export function isActive({ isPaused, payoutHeight }: ValidatorFacts): boolean {
  return !isPaused && payoutHeight === null;
}

export function isHonestAndRunning({ hostile, dead }: Truth, address: string): boolean {
  return !hostile.has(address) && !dead.has(address);
}

export function isVersion5({ after }: Observation): boolean {
  return param(after, 'protocol_version') >= 5n;
}

/** The known faults of version 4 must not end a run that is there to test the upgrade. */
export function awaitsUpgrade({ height }: Observation, { upgradeHeight }: Truth): boolean {
  return upgradeHeight !== null && height < upgradeHeight;
}

export function powerOf({ params }: StateFacts, stake: bigint): bigint {
  return params.get('in_force.vote_weight') === 'stake' ? stake : 1n;
}
