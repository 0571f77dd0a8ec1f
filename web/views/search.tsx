import { listValidators, type StakedActor } from '../../actors/pocket/api/routes/actors.ts';
import { Title } from '../components/frame/title.tsx';
import { ValidatorTable } from '../components/holders/validators.tsx';
import { Empty, QueryResult } from '../components/results/query-result.tsx';
import { ChainText } from '../components/values.tsx';
import { api, useLoaded } from '../data/api.ts';
import type { Route } from '../data/route.ts';
import { formatCount, formatNumber } from '../text/format.ts';
import { isNameMatch } from '../text/names.ts';

const PER_PAGE = 1_000;
/** Ten times the largest validator set. */
const MAX_PAGES = 10;

/** All validators, in any status, whose name contains the parameter `name`. */
export function SearchResults({ params: { name = '' } }: Route) {
  const query = useLoaded(name, () => findValidators(name));
  return (
    <>
      <Title>Search</Title>
      <QueryResult query={query} what="search results">
        {({ matches, isComplete }) => (
          <section>
            {!isComplete && (
              <p class="notice">Only the first {formatNumber(MAX_PAGES * PER_PAGE)} validators were searched.</p>
            )}
            {matches.length === 0 ? (
              <Empty>
                No validator's name contains “<ChainText value={name} />
                ”. You can also enter a height (812), an address (Bech32, or 40 hex digits), a hash (64 hex digits) or a
                parameter name.
              </Empty>
            ) : (
              <>
                <p>
                  {formatCount(matches.length, 'validator')} with “<ChainText value={name} />” in the name. Anyone can
                  take any name, so compare the address.
                </p>
                <ValidatorTable validators={matches} />
              </>
            )}
          </section>
        )}
      </QueryResult>
    </>
  );
}

async function findValidators(term: string): Promise<{ matches: StakedActor[]; isComplete: boolean }> {
  const matches: StakedActor[] = [];
  for (let page = 1; page <= MAX_PAGES; page++) {
    const { validators, total_pages } = await api.call(listValidators, { page, per_page: PER_PAGE, sort: 'asc' });
    matches.push(...validators.filter(({ name = '' }) => isNameMatch(name, term)));
    if (page >= total_pages) return { matches, isComplete: true };
  }
  return { matches, isComplete: false };
}
