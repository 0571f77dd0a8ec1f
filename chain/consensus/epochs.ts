import { compareBytes, toHex } from '../encoding/hex.ts';
import type { Epoch, Weight } from '../state/epoch.ts';
import type { Validator } from './validators.ts';

/**
 * How one epoch follows another. The order of events keeps the leaders fair: an epoch's weights are fixed a whole epoch
 * before its seed is drawn, so nobody can fit a stake to the seed.
 */

/** With shorter epochs, the choice among a few seeds at each epoch's end is worth over a percentage point of turns. */
export const SAFE_EPOCH_BLOCKS = 1_200;

/** Light clients fetch every change of the set, so delegations that move less than its stake divided by this wait. */
const SMALL_CHANGE_DIVISOR = 1_000n;

/**
 * Epoch 0, which is only the first block of protocol version 5.
 * @param validators the set of that block
 * @param delegated the delegated tokens in a genesis file, in any order
 */
export function firstEpoch(height: bigint, validators: readonly Validator[], delegated: readonly Weight[] = []): Epoch {
  const nextLeaders = powersOf(validators);
  return {
    number: 0n,
    lastHeight: height,
    seed: new Uint8Array(),
    leaders: [],
    nextLeaders,
    delegated: toList(delegated),
  };
}

interface EpochEnd {
  /** The `prev_beacon` of the epoch's last block. */
  readonly seed: Uint8Array;
  /** The set of the height after that block. */
  readonly validators: readonly Validator[];
  /** The length of the new epoch. */
  readonly blocks: bigint;
}

export function nextEpoch(epoch: Epoch, { seed, validators, blocks }: EpochEnd): Epoch {
  return {
    number: epoch.number + 1n,
    lastHeight: epoch.lastHeight + blocks,
    seed,
    leaders: epoch.nextLeaders,
    nextLeaders: powersOf(validators),
    delegated: epoch.delegated,
  };
}

/**
 * The delegated amounts that count in the next epoch.
 * @param tokens those in each staked validator's bond
 * @param setStake the stake of the set that the `current` amounts give
 */
export function nextDelegated(
  current: readonly Weight[],
  tokens: readonly Weight[],
  setStake: bigint,
): readonly Weight[] {
  const changes = new Map(tokens.map(({ address, weight }) => [toHex(address), weight]));
  for (const { address, weight } of current) changes.set(toHex(address), (changes.get(toHex(address)) ?? 0n) - weight);
  const moved = [...changes.values()].reduce((sum, change) => sum + (change < 0n ? -change : change), 0n);
  return moved * SMALL_CHANGE_DIVISOR < setStake ? current : toList(tokens);
}

function powersOf(validators: readonly Validator[]): Weight[] {
  return toList(validators.map(({ address, power }) => ({ address, weight: power })));
}

function toList(weights: readonly Weight[]): Weight[] {
  return weights.filter(({ weight }) => weight > 0n).sort((a, b) => compareBytes(a.address, b.address));
}
