import type { StakedActor } from '#api/routes/actors.ts';
import type { Delegation } from '#api/routes/holders/delegations.ts';
import { useLoaded } from '../../data/api.ts';
import { MAX_RANKED_DELEGATORS, readDelegators } from '../../data/holders/validators.ts';
import { listOf } from '../../data/lists/use-list.ts';
import { refreshCount } from '../../data/live.ts';
import { formatShare } from '../../text/format.ts';
import { List } from '../results/list.tsx';
import { QueryResult } from '../results/query-result.tsx';
import { type Column, Table } from '../table.tsx';
import { DELEGATOR_COLUMNS, Delegations } from './delegations.tsx';

/** A longer list is not read again with every block. */
const MAX_REFRESHED = 100;

/** A validator's delegators, largest first. The node lists them by address, so the page must read all to sort them. */
export function Delegators({ address, delegators = 0 }: StakedActor) {
  const isRanked = delegators <= MAX_RANKED_DELEGATORS;
  const load = isRanked ? () => readDelegators(address) : null;
  const query = useLoaded(`${address} ${isRanked}`, load, delegators <= MAX_REFRESHED && refreshCount.value);
  if (!isRanked || query.value === null)
    return (
      <section>
        <Delegations address={address} side="validator" />
        <p class="soft">
          This validator has had too many delegators to sort them by value. They are sorted by address.
        </p>
      </section>
    );
  if (delegators === 0) return null;
  return (
    <section aria-label="Delegators">
      <h2>Delegators</h2>
      <QueryResult query={query} what="delegators">
        {(all) => (
          <List list={listOf('delegators', all!, ({ delegator }) => delegator)} what="delegators">
            {(rows) => <Table rows={rows} columns={columnsOf(all!)} keyOf={({ delegator }) => delegator} />}
          </List>
        )}
      </QueryResult>
    </section>
  );
}

function columnsOf(all: readonly Delegation[]): Column<Delegation>[] {
  const total = all.reduce((sum, { value }) => sum + Number(value), 0);
  const share: Column<Delegation> = {
    name: 'Share',
    class: 'end',
    cell: ({ value }) => formatShare(Number(value) / (total || 1)),
  };
  return DELEGATOR_COLUMNS.toSpliced(1, 0, share);
}
