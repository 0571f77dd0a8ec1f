import { getSupply } from '../../actors/pocket/api/routes/accounts.ts';
import type { StakedActor } from '../../actors/pocket/api/routes/actors.ts';
import { ACTOR_ROUTES, type ActorTypeName, actorsOn } from '../../actors/pocket/api/routes/actors.ts';
import { Pager } from '../components/pager.tsx';
import { Empty, QueryResult } from '../components/query-result.tsx';
import { StakingStatus } from '../components/staking-status.tsx';
import { Title } from '../components/title.tsx';
import { Address, Amount, ChainText } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';

const PER_PAGE = 50;

/** The lists of staked actors, by the ID in their route. */
const LISTS: Readonly<Record<string, readonly [type: ActorTypeName, title: string]>> = {
  validators: ['validator', 'Validators'],
  apps: ['application', 'Applications'],
  servicers: ['servicer', 'Servicers'],
  gateways: ['gateway', 'Gateways'],
  fishermen: ['fisherman', 'Fishermen'],
};

export function Staked({ id, page }: Route) {
  const list = Object.hasOwn(LISTS, id) ? id : 'validators';
  const [type, title] = LISTS[list]!;
  const query = useQuery(ACTOR_ROUTES[type].list, { page, per_page: PER_PAGE, sort: 'asc' }, refreshCount.value);
  return (
    <>
      <Title>{title}</Title>
      <QueryResult query={query} what={title.toLowerCase()}>
        {(found) => (
          <>
            <ActorTable actors={actorsOn(type, found)} />
            <Pager view="staked" id={list} page={page} pages={found.total_pages} />
          </>
        )}
      </QueryResult>
    </>
  );
}

function ActorTable({ actors }: { actors: readonly StakedActor[] }) {
  if (actors.length === 0) return <Empty>None are staked.</Empty>;
  return (
    <div class="scroll">
      <table class="cards">
        <thead>
          <tr>
            <th>Address</th>
            <th class="end">Stake</th>
            <th>Status</th>
            <th class="wide">Services</th>
            <th class="wide">Service URL</th>
          </tr>
        </thead>
        <tbody>
          {actors.map((actor) => (
            <tr key={actor.address}>
              <td>
                <Address value={actor.address} />
              </td>
              <td class="end">
                <Amount value={actor.staked_amount} />
              </td>
              <td>
                <StakingStatus actor={actor} />
              </td>
              <td class="wide">
                <ChainText value={actor.chains.join(', ')} />
              </td>
              <td class="wide written">
                <ChainText value={actor.service_url} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function Supply() {
  const query = useQuery(getSupply, {});
  return (
    <>
      <Title>Supply</Title>
      <QueryResult query={query} what="supply">
        {({ pools, accounts }) => {
          const lines = [{ address: '', name: 'All accounts', amount: accounts.amount }, ...pools];
          const total = lines.reduce((sum, { amount }) => sum + BigInt(amount), 0n);
          return (
            <>
              <p class="huge number">
                <Amount value={String(total)} />
              </p>
              <div class="scroll">
                <table class="cards">
                  <thead>
                    <tr>
                      <th>Holder</th>
                      <th class="end">Amount</th>
                      <th class="wide share">Share</th>
                    </tr>
                  </thead>
                  <tbody>
                    {lines.map(({ address, name, amount }) => {
                      const share = total === 0n ? 0 : Number((BigInt(amount) * 1_000n) / total) / 1_000;
                      return (
                        <tr key={address}>
                          <td>{name}</td>
                          <td class="end">
                            <Amount value={amount} />
                          </td>
                          <td class="wide share">
                            <meter min={0} max={1} value={share} aria-label={`Share of ${name}`} />
                          </td>
                        </tr>
                      );
                    })}
                  </tbody>
                </table>
              </div>
            </>
          );
        }}
      </QueryResult>
    </>
  );
}
