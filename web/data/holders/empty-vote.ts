import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { listDelegations } from '#api/routes/holders/delegations.ts';
import { useQuery } from '../api.ts';
import { FIXED } from '../refresh.ts';
import { isBonded } from './positions.ts';

/** A delegator's vote that the ledger has accepted. */
export interface CastVote {
  readonly delegator: string;
  readonly height: number;
}

/**
 * Whether a vote had no tokens. Undefined until the node has answered, and false if it lacks that state.
 * @param vote null for any other transaction
 */
export function useIsEmptyVote(vote: CastVote | null): boolean | undefined {
  const { value, error } = useQuery(listDelegations, vote && { ...vote, per_page: MAX_PER_PAGE }, FIXED);
  if (vote === null || error !== undefined) return false;
  return value && !value.delegations.some(isBonded);
}
