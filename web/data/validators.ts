import { listValidators, type StakedActor } from '../../actors/pocket/api/routes/actors.ts';
import { MAX_PER_PAGE } from '../../actors/pocket/api/routes/fields.ts';
import { api, useLoaded } from './api.ts';
import type { QueryState } from './query.ts';

/** Ten times the largest validator set. */
const MAX_PAGES = 10;

/** The validators of any status. */
export async function readValidators(height = 0): Promise<{ validators: StakedActor[]; isComplete: boolean }> {
  const validators: StakedActor[] = [];
  for (let page = 1; page <= MAX_PAGES; page++) {
    const found = await api.call(listValidators, { height, page, per_page: MAX_PER_PAGE, sort: 'asc' });
    validators.push(...found.validators);
    if (page >= found.total_pages) return { validators, isComplete: true };
  }
  return { validators, isComplete: false };
}

export function useValidators(): QueryState<readonly StakedActor[]> {
  const { value, error } = useLoaded('validators', readValidators);
  return { value: value?.validators, error };
}

export function acceptsDelegations({ commission, unstaking_height, slashed_until }: StakedActor): boolean {
  return commission !== undefined && unstaking_height < 0 && slashed_until === undefined;
}
