import { getSupply } from '#api/routes/holders/accounts.ts';
import { useQuery } from '../../data/api.ts';
import { summaryCount } from '../../data/live.ts';
import { toHref } from '../../data/route.ts';
import { QueryResult } from '../results/query-result.tsx';
import { Amount } from '../values.tsx';

/** The ledger keeps a pool apart from the accounts, so the account at its address does not have its tokens. */
export function Pool({ address }: { address: string }) {
  const query = useQuery(getSupply, {}, summaryCount.value);
  return (
    <section aria-label="Pool">
      <h2>In this pool</h2>
      <QueryResult query={query} what="pool">
        {({ pools }) => (
          <p class="huge">
            <Amount value={pools.find((pool) => pool.address === address)?.amount ?? '0'} />
          </p>
        )}
      </QueryResult>
      <p class="soft">
        This is a pool of the ledger, which has no key. The lists below do not show its changes.{' '}
        <a href={toHref('supply')}>All pools</a>
      </p>
    </section>
  );
}
