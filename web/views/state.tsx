import { ACTOR_ROUTES, type ActorTypeName, actorsOn, type StakedActor } from '#api/routes/actors.ts';
import { Title } from '../components/frame/title.tsx';
import { StakingStatus } from '../components/holders/staking-status.tsx';
import { PagedResult, Pager } from '../components/results/paged-result.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { type Column, Table } from '../components/table.tsx';
import { Address, Amount, ChainText, Height } from '../components/values.tsx';
import { useLoaded, useQuery } from '../data/api.ts';
import { readTopHolders } from '../data/holders/top-holders.ts';
import { refreshCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';
import { Validators } from './validators.tsx';

const PER_PAGE = 50;
const HOLDERS_PER_PAGE = 25;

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

function RelayActors({ id, page }: Route) {
  const [type, title] = LISTS[id]!;
  const query = useQuery(ACTOR_ROUTES[type].list, { page, per_page: PER_PAGE, sort: 'asc' }, refreshCount.value);
  return (
    <>
      <Title>{title}</Title>
      <PagedResult query={query} what={title.toLowerCase()} view="staked" id={id} page={page}>
        {(found) => (
          <Table rows={actorsOn(type, found)} columns={COLUMNS} keyOf={(row) => row.address} empty="None are staked." />
        )}
      </PagedResult>
    </>
  );
}

export function TopHolders({ view, page }: Route) {
  const query = useLoaded(view, readTopHolders);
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
            <Table
              rows={holders
                .map((account, index) => ({ ...account, rank: index + 1 }))
                .slice((page - 1) * HOLDERS_PER_PAGE, page * HOLDERS_PER_PAGE)}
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
            <Pager view={view} page={page} pages={Math.ceil(holders.length / HOLDERS_PER_PAGE)} />
          </section>
        )}
      </QueryResult>
    </>
  );
}
