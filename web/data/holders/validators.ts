import { listValidators, type StakedActor } from '#api/routes/actors.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { type Delegation, listDelegations } from '#api/routes/holders/delegations.ts';
import { api, useLoaded } from '../api.ts';
import type { QueryState } from '../query.ts';
import { withoutWithdrawable } from './positions.ts';
import { type RankedValidator, rankValidators, sortRows } from './ranking.ts';

/** Ten times the largest validator set. */
const MAX_PAGES = 10;

const MAX_DELEGATOR_PAGES = 5;
export const MAX_RANKED_DELEGATORS = MAX_DELEGATOR_PAGES * MAX_PER_PAGE;

/** The validators of any status, by rank. */
export async function readValidators(height?: number): Promise<{ validators: RankedValidator[]; isComplete: boolean }> {
  const validators: StakedActor[] = [];
  for (let page = 1; page <= MAX_PAGES; page++) {
    const found = await api.call(listValidators, { height, page, per_page: MAX_PER_PAGE, sort: 'asc' });
    validators.push(...found.validators);
    if (page >= found.total_pages) return { validators: rankValidators(validators), isComplete: true };
  }
  return { validators: rankValidators(validators), isComplete: false };
}

export function useValidators(): QueryState<readonly RankedValidator[]> {
  const { value, error } = useLoaded('validators', readValidators);
  return { value: value?.validators, error };
}

/** All delegations to a validator at one height, largest first. Null if they take more pages than a visit may read. */
export async function readDelegators(validator: string): Promise<Delegation[] | null> {
  const all: Delegation[] = [];
  let position = {};
  for (let page = 1; page <= MAX_DELEGATOR_PAGES; page++) {
    const found = await api.call(listDelegations, { validator, per_page: MAX_PER_PAGE, ...position });
    all.push(...found.delegations.map((one) => withoutWithdrawable(one, found.height)));
    if (found.next_cursor === undefined) return sortRows(all, ({ value }) => BigInt(value), true);
    position = { height: found.height, cursor: found.next_cursor };
  }
  return null;
}

export function acceptsDelegations({ commission, unstaking_height, slashed_until }: StakedActor): boolean {
  return commission !== undefined && unstaking_height < 0 && slashed_until === undefined;
}

/** False while it is paused, unstaking, or too small for a full set. */
export function isEarning({ voting_power }: StakedActor): boolean {
  return voting_power !== '0';
}
