import { toHex } from '#chain/encoding/hex.ts';
import { DELEGATORS_PER_STEP } from '#chain/state/delegation/delegator.ts';
import { validatorsOfDelegator } from '#chain/state/delegation/outline.ts';
import { encodedDelegatorBytes } from '#chain/state/state-size.ts';
import type { Steps } from '#runtime/util/steps.ts';
import type { ValueChange } from '../../protocol.ts';
import type { PositionKey } from './position-keys.ts';

/** What staging a block derives from the delegators that it writes. */
export interface DelegatorWrites {
  /** What they add to `state_bytes`. */
  readonly growth: number;
  readonly openedPositions: readonly PositionKey[];
}

/** Compares each written delegator with its predecessor. @param parent finds that in the parent's state */
export function* readDelegatorWrites(
  values: readonly ValueChange[],
  parent: (hexKey: string) => Uint8Array | undefined,
): Steps<DelegatorWrites> {
  const writes = { growth: 0, openedPositions: [] as PositionKey[] };
  let count = 0;
  for (const { tree, key, value } of values) {
    if (tree !== 'delegator') continue;
    if (++count % DELEGATORS_PER_STEP === 0) yield;
    const delegator = toHex(key);
    const before = parent(delegator);
    writes.growth += encodedDelegatorBytes(value) - encodedDelegatorBytes(before);
    const held = before ? validatorsOfDelegator(before) : [];
    const opened = value ? validatorsOfDelegator(value).filter((validator) => !held.includes(validator)) : [];
    for (const validator of opened) writes.openedPositions.push({ validator, delegator });
  }
  return writes;
}
