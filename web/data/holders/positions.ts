import type { Delegation } from '#api/routes/holders/delegations.ts';

/** False if it only has unbonding tokens, or if its validator has been paid out. */
export function isBonded({ shares, validator_status }: Delegation): boolean {
  return shares !== '0' && validator_status !== 'retired';
}

/**
 * The position without the tokens that `withdrawable` counts, so that each amount has one label.
 * @param height of the state that it was read from
 */
export function withoutWithdrawable(position: Delegation, height: number): Delegation {
  if (position.validator_status === 'retired') return { ...position, value: '0', entries: [] };
  return { ...position, entries: position.entries.filter(({ release_height }) => release_height > height) };
}

/** Why a position earns nothing. Undefined if its validator is neither paused nor leaving. */
export function inactiveStatusOf({ validator_status }: Delegation): string | undefined {
  return validator_status === 'active' ? undefined : validator_status;
}
