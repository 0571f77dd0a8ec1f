import type { StakedActor } from '#api/routes/actors.ts';

export interface RankedValidator extends StakedActor {
  /** Counts from 1. Null outside the validator set. */
  readonly rank: number | null;
  /** From 0 to 1. Null outside the validator set. */
  readonly powerShare: number | null;
  /** Whether it halts the chain by going offline, alone or as one of the fewest that do so together. */
  readonly canHalt: boolean;
  readonly canHaltAlone: boolean;
}

/** The self-stake and the delegations, also those that count only from the next epoch. */
export function stakeOf({ staked_amount, delegated_tokens = '0' }: StakedActor): bigint {
  return BigInt(staked_amount) + BigInt(delegated_tokens);
}

const powerOf = ({ voting_power = '0' }: StakedActor): bigint => BigInt(voting_power);

/** Sorts all validators by voting power, then by stake. A quorum is above two thirds, so exactly a third can halt. */
export function rankValidators(validators: readonly StakedActor[]): RankedValidator[] {
  const total = validators.reduce((sum, one) => sum + powerOf(one), 0n);
  let above = 0n;
  return validators
    .toSorted((a, b) => Number(powerOf(b) - powerOf(a) || stakeOf(b) - stakeOf(a)))
    .map((one, index) => {
      const canHaltAlone = total > 0n && 3n * powerOf(one) >= total;
      const canHalt = canHaltAlone || 3n * above < total;
      above += powerOf(one);
      if (powerOf(one) === 0n) return { ...one, rank: null, powerShare: null, canHalt, canHaltAlone };
      return { ...one, rank: index + 1, powerShare: Number(powerOf(one)) / Number(total), canHalt, canHaltAlone };
    });
}

/** Null if a row has no value in the column. */
export type SortValue = string | number | bigint | null;

/** Rows without a value come last in either direction, and equal ones keep their order. */
export function sortRows<Row>(rows: readonly Row[], read: (row: Row) => SortValue, isDescending: boolean): Row[] {
  const compare = (a: SortValue, b: SortValue): number => {
    if (a === null || b === null) return Number(a === null) - Number(b === null);
    const order =
      typeof a === 'string' || typeof b === 'string'
        ? String(a).localeCompare(String(b))
        : Number(a > b) - Number(a < b);
    return isDescending ? -order : order;
  };
  return rows
    .map((row) => ({ row, value: read(row) }))
    .sort((a, b) => compare(a.value, b.value))
    .map(({ row }) => row);
}
