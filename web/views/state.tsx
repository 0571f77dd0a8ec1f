import { Pager } from '../components/pager.tsx';
import { Empty, QueryResult } from '../components/query-result.tsx';
import { StakingStatus } from '../components/staking-status.tsx';
import { Title } from '../components/title.tsx';
import { Address, Amount, ChainText } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import type { Actor } from '../data/api-types.ts';
import { refreshCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';

const PER_PAGE = 50;

/** Lists of staked actors, by route name. */
const KINDS: Readonly<Record<string, string>> = {
  validators: 'Validators',
  apps: 'Applications',
  servicers: 'Servicers',
  gateways: 'Gateways',
  fishermen: 'Fishermen',
};

type ActorsAnswer = Readonly<Record<string, readonly Actor[] | number>> & { readonly total_pages: number };

export function Staked({ id, page }: Route) {
  const kind = Object.hasOwn(KINDS, id) ? id : 'validators';
  const query = useQuery<ActorsAnswer>(
    `v1/query/${kind}`,
    { page, per_page: PER_PAGE, sort: 'asc' },
    refreshCount.value,
  );
  return (
    <>
      <Title>{KINDS[kind]!}</Title>
      <QueryResult query={query} what={kind}>
        {(found) => (
          <>
            <ActorTable actors={found[kind] as readonly Actor[]} />
            <Pager view="staked" id={kind} page={page} pages={found.total_pages} />
          </>
        )}
      </QueryResult>
    </>
  );
}

function ActorTable({ actors }: { actors: readonly Actor[] }) {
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

interface SupplyAnswer {
  readonly pools: readonly { readonly address: string; readonly name: string; readonly amount: string }[];
  readonly accounts: { readonly amount: string };
}

export function Supply() {
  const query = useQuery<SupplyAnswer>('v1/query/supply', {});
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
