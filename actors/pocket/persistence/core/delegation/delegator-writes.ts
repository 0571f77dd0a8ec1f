import type { Steps } from '../../../../../runtime/util/steps.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { stateValueJson } from '../../../chain/proofs/state-proof-json.ts';
import { DELEGATORS_PER_STEP, type Delegator, decodeDelegator } from '../../../chain/state/delegation/delegator.ts';
import { recordBytes } from '../../../chain/state/state-size.ts';
import type { ValueChange } from '../../protocol.ts';
import { openedPositions, type PositionKey } from './position-keys.ts';

/** All that staging and committing a block derive from the delegators that it writes. */
export interface DelegatorWrites {
  /** What they add to `state_bytes`. */
  readonly growth: number;
  readonly openedPositions: readonly PositionKey[];
  /** The JSON of each for SQL, by hex address. */
  readonly facts: ReadonlyMap<string, string>;
}

/**
 * Decodes each written delegator and its predecessor once. A block can have 10,000, with 112 entries each.
 * @param parent finds a delegator in the parent's state
 * @throws STATE_*, AMOUNT_INVALID
 */
export function* readDelegatorWrites(
  values: readonly ValueChange[],
  parent: (hexKey: string) => Delegator | undefined,
): Steps<DelegatorWrites> {
  const writes = { growth: 0, openedPositions: [] as PositionKey[], facts: new Map<string, string>() };
  let count = 0;
  for (const { tree, key, value } of values) {
    if (tree !== 'delegator') continue;
    if (++count % DELEGATORS_PER_STEP === 0) yield;
    const before = parent(toHex(key));
    const delegator = value && decodeDelegator(value);
    writes.growth += recordBytes(tree, delegator) - recordBytes(tree, before);
    if (delegator === null) continue;
    writes.openedPositions.push(...openedPositions(delegator, before));
    writes.facts.set(toHex(key), JSON.stringify(stateValueJson({ tree, delegator })));
  }
  return writes;
}
