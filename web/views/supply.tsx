import { getCirculatingSupply, getSupply, getTotalSupply } from '#api/routes/holders/accounts.ts';
import { countSupply } from '#api/text/supply.ts';
import { Title } from '../components/frame/title.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { Table } from '../components/table.tsx';
import { Tile } from '../components/tile.tsx';
import { Amount } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { summaryCount } from '../data/live.ts';
import { formatDecimal } from '../text/format.ts';

const POOL_NAMES: Readonly<Record<string, string>> = {
  DAO: 'Treasury',
  ProposerReward: 'Rewards to be paid',
  FeeCollector: 'Fees to be paid out',
  ValidatorStakePool: 'Staked, delegated, unbonding, or deposited for referenda',
  AppStakePool: 'Staked by applications',
  ServicerStakePool: 'Staked by servicers',
  GatewayStakePool: 'Staked by gateways',
  FishermanStakePool: 'Staked by fishermen',
  IbcEscrow: 'Sent to other chains',
};

interface Part {
  readonly name: string;
  readonly amount: string;
}

export function Supply() {
  const query = useQuery(getSupply, {}, summaryCount.value);
  return (
    <>
      <Title>Supply</Title>
      <QueryResult query={query} what="supply">
        {({ pools, accounts }) => {
          const { total, circulating } = countSupply(BigInt(accounts.amount), pools);
          const parts = pools
            .filter(({ amount }) => amount !== '0')
            .map(({ name, amount }) => ({ name: POOL_NAMES[name] ?? name, amount }));
          return (
            <>
              <section class="figures overview" aria-label="Totals">
                <Tile name="Total supply" note="In all accounts and pools">
                  <Amount value={String(total)} />
                </Tile>
                <Tile name="Circulating supply" note="Without the treasury, and the rewards and fees to be paid">
                  <Amount value={String(circulating)} />
                </Tile>
              </section>
              <Parts parts={[{ name: 'In accounts', amount: accounts.amount }, ...parts]} total={total} />
              <p class="soft">
                For listing sites, the node has the <a href={`.${getTotalSupply.path}`}>total</a> and the{' '}
                <a href={`.${getCirculatingSupply.path}`}>circulating supply</a> as plain numbers.
              </p>
            </>
          );
        }}
      </QueryResult>
    </>
  );
}

function Parts({ parts, total }: { parts: readonly Part[]; total: bigint }) {
  const shareOf = ({ amount }: Part): number => (total === 0n ? 0 : Number(amount) / Number(total));
  return (
    <Table
      rows={parts.toSorted((a, b) => shareOf(b) - shareOf(a))}
      columns={[
        { name: 'Where', hasLabel: false, cell: ({ name }) => name },
        { name: 'Amount', class: 'end', hasLabel: false, cell: ({ amount }) => <Amount value={amount} /> },
        {
          name: 'Share',
          class: 'wide end share',
          cell: (part) => (
            <>
              {formatDecimal(100 * shareOf(part), 1)} %{' '}
              <meter min={0} max={1} value={shareOf(part)} aria-label={`Share: ${part.name}`} />
            </>
          ),
        },
      ]}
      keyOf={({ name }) => name}
    />
  );
}
