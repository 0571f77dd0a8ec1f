import type { ComponentChildren } from 'preact';
import { listReferenda } from '../../actors/pocket/api/routes/governance/referenda.ts';
import { getSupply } from '../../actors/pocket/api/routes/holders/accounts.ts';
import { getValidatorStake } from '../../actors/pocket/api/routes/holders/explorer.ts';
import { listTxs } from '../../actors/pocket/api/routes/transactions/transactions.ts';
import { BlockTable } from '../components/block-table.tsx';
import { LatestBlock } from '../components/charts/latest-block.tsx';
import { Title } from '../components/frame/title.tsx';
import { ReferendumTable } from '../components/governance/referendum-table.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { Tile } from '../components/tile.tsx';
import { Transactions } from '../components/transactions.tsx';
import { Amount, formatAmount } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { validatorCount } from '../data/labels.ts';
import { blocks, refreshCount, summaryCount } from '../data/live.ts';
import { toHref } from '../data/route.ts';
import { isUsed } from '../data/usage.ts';
import { formatNumber, formatShare, orUnknown, UNKNOWN } from '../text/format.ts';

const PREVIEW_ROWS = 8;

/** The first view: the chain's tokens, open votes and recent activity. */
export function Overview() {
  const latest = useQuery(listTxs, { per_page: PREVIEW_ROWS, with_effects: true }, refreshCount.value);
  return (
    <>
      <Title isHidden>Explore</Title>
      <LatestBlock />
      <Totals />
      {isUsed('referenda') && <OpenReferenda />}
      <Preview title="Latest transactions" view="transactions">
        <QueryResult query={latest} what="transactions">
          {({ txs }) => <Transactions transactions={txs} />}
        </QueryResult>
      </Preview>
      <Preview title="Latest blocks" view="blocks">
        <BlockTable blocks={blocks.value.slice(0, PREVIEW_ROWS)} />
      </Preview>
    </>
  );
}

function Totals() {
  const query = useQuery(getSupply, {}, summaryCount.value);
  const stake = useQuery(getValidatorStake, undefined, summaryCount.value).value?.total;
  return (
    <QueryResult query={query} what="supply">
      {({ total: pools, accounts }) => {
        const supply = BigInt(pools.amount) + BigInt(accounts.amount);
        return (
          <section class="figures overview" aria-label="Totals">
            <Tile name="Supply" href={toHref('supply')} note="In all accounts and pools">
              <Amount value={String(supply)} />
            </Tile>
            <Tile
              name="Staked"
              href={toHref('staked', 'validators')}
              note={stake && `${formatAmount(stake)} of validators and delegators`}
            >
              {stake === undefined || supply === 0n ? UNKNOWN : formatShare(Number(stake) / Number(supply))}
            </Tile>
            <Tile name="Active validators" href={toHref('network')} note="They sign the next block">
              {orUnknown(validatorCount.value || null, formatNumber)}
            </Tile>
          </section>
        );
      }}
    </QueryResult>
  );
}

/** At most 16 are open, so one page has all. */
function OpenReferenda() {
  const referenda = useQuery(listReferenda, { status: 'open' }, summaryCount.value).value?.referenda ?? [];
  if (referenda.length === 0) return null;
  return (
    <Preview title="Open referenda" view="referenda">
      <ReferendumTable referenda={referenda} />
    </Preview>
  );
}

function Preview({ title, view, children }: { title: string; view: string; children: ComponentChildren }) {
  return (
    <section aria-label={title}>
      <header class="title">
        <h2>{title}</h2>
        <a href={toHref(view)}>All {view}</a>
      </header>
      {children}
    </section>
  );
}
