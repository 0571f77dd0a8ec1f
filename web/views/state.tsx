import { ACTOR_ROUTES, type ActorTypeName, actorsOn, type StakedActor } from '#api/routes/actors.ts';
import { Title } from '../components/frame/title.tsx';
import { StakingStatus } from '../components/holders/staking-status.tsx';
import { List } from '../components/results/list.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { type Column, Table } from '../components/table.tsx';
import { Address, Amount, ChainText, Height } from '../components/values.tsx';
import { useLoaded } from '../data/api.ts';
import { readTopHolders } from '../data/holders/top-holders.ts';
import { routeSource } from '../data/lists/route-sources.ts';
import { listOf, useList } from '../data/lists/use-list.ts';
import { summaryCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';
import { Validators } from './validators.tsx';

const PER_PAGE = 50;
/** The ranking takes up to 40 requests, so it is read once a minute. */
const SUMMARIES_PER_RANKING = 4;

/** The lists of relay roles, by the ID in their route. */
const LISTS: Readonly<Record<string, readonly [type: ActorTypeName, title: string]>> = {
  apps: ['application', 'Applications'],
  servicers: ['servicer', 'Servicers'],
  gateways: ['gateway', 'Gateways'],
  fishermen: ['fisherman', 'Fishermen'],
};

const STATUS: Column<StakedActor> = {
  name: 'Status',
  hasLabel: false,
  cell: (actor) => <StakingStatus actor={actor} />,
};
const SERVICE_URL: Column<StakedActor> = {
  name: 'Service URL',
  class: 'wide',
  cellClass: 'wide written',
  cell: ({ service_url }) => <ChainText value={service_url} />,
};

const COLUMNS: readonly Column<StakedActor>[] = [
  { name: 'Address', hasLabel: false, cell: ({ address }) => <Address value={address} /> },
  { name: 'Stake', class: 'end', hasLabel: false, cell: ({ staked_amount }) => <Amount value={staked_amount} /> },
  STATUS,
  { name: 'Services', class: 'wide', cell: ({ chains }) => <ChainText value={chains.join(', ')} /> },
  SERVICE_URL,
];

export function Staked(route: Route) {
  return Object.hasOwn(LISTS, route.id) ? <RelayActors {...route} /> : <Validators {...route} />;
}

function RelayActors({ id }: Route) {
  const [type, title] = LISTS[id]!;
  const source = routeSource(ACTOR_ROUTES[type].list, { sort: 'asc' }, (page) => actorsOn(type, page));
  const list = useList('actors', source, { perPage: PER_PAGE });
  return (
    <>
      <Title>{title}</Title>
      <List list={list} what={title.toLowerCase()}>
        {(rows) => <Table rows={rows} columns={COLUMNS} keyOf={(row) => row.address} empty="None are staked." />}
      </List>
    </>
  );
}

export function TopHolders({ view }: Route) {
  const query = useLoaded(view, readTopHolders, Math.floor(summaryCount.value / SUMMARIES_PER_RANKING));
  return (
    <>
      <Title>Top holders</Title>
      <QueryResult query={query} what="accounts">
        {({ height, holders, isComplete }) => (
          <section>
            <p class="soft">
              The largest holders at block <Height value={height} />. Staked is an account's delegations and the stakes
              of its validators. Unbonding tokens, relay stakes and pools do not count.
            </p>
            {!isComplete && (
              <p class="notice">
                This network has more delegations than the page reads. Those to smaller validators are left out.
              </p>
            )}
            <List
              list={listOf(
                'holders',
                holders.map((account, index) => ({ ...account, rank: index + 1 })),
                ({ address }) => address,
              )}
              what="holders"
            >
              {(rows) => (
                <Table
                  rows={rows}
                  columns={[
                    { name: 'Rank', cell: ({ rank }) => rank },
                    { name: 'Account', hasLabel: false, cell: ({ address }) => <Address value={address} /> },
                    { name: 'Balance', class: 'end', cell: ({ balance }) => <Amount value={String(balance)} /> },
                    { name: 'Staked', class: 'end', cell: ({ staked }) => <Amount value={String(staked)} /> },
                    { name: 'Total', class: 'end total', cell: ({ total }) => <Amount value={String(total)} /> },
                  ]}
                  keyOf={({ address }) => address}
                  empty="No accounts."
                />
              )}
            </List>
          </section>
        )}
      </QueryResult>
    </>
  );
}
