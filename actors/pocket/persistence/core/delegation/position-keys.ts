import { toHex } from '#chain/encoding/hex.ts';
import type { Delegator } from '#chain/state/delegation/delegator.ts';

/** The hex addresses that identify a position. */
export interface PositionKey {
  readonly validator: string;
  readonly delegator: string;
}

/** The positions of a delegator that enters the state whole. */
export function openedPositions({ address, positions }: Delegator): PositionKey[] {
  return positions.map(({ validator }) => ({ validator: toHex(validator), delegator: toHex(address) }));
}
