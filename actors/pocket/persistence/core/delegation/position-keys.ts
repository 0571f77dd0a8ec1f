import { equalBytes, toHex } from '../../../chain/encoding/hex.ts';
import type { Delegator } from '../../../chain/state/delegation/delegator.ts';

/** The hex addresses that identify a position. */
export interface PositionKey {
  readonly validator: string;
  readonly delegator: string;
}

/** The positions that a delegator did not have before. */
export function openedPositions({ address, positions }: Delegator, before?: Delegator): PositionKey[] {
  return positions
    .filter(({ validator }) => !before?.positions.some((held) => equalBytes(held.validator, validator)))
    .map(({ validator }) => ({ validator: toHex(validator), delegator: toHex(address) }));
}
