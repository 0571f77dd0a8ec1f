import type { ComponentChildren } from 'preact';
import { getParam } from '#api/routes/governance/governance.ts';
import { listReferenda } from '#api/routes/governance/referenda.ts';
import { getSupply } from '#api/routes/holders/accounts.ts';
import { getValidatorStake } from '#api/routes/holders/explorer.ts';
import { listTxs } from '#api/routes/transactions/transactions.ts';
import { formatPeriod } from '#api/text/params.ts';
import { countSupply } from '#api/text/supply.ts';
import { BlockTable } from '../components/block-table.tsx';
import { LatestBlock } from '../components/charts/latest-block.tsx';
import { Title } from '../components/frame/title.tsx';
import { ReferendumTable } from '../components/governance/referendum-table.tsx';
import { useIsYieldRising, usePerformance } from '../components/holders/performance.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { Tile } from '../components/tile.tsx';
import { Transactions } from '../components/transactions.tsx';
import { Amount } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { medianOf } from '../data/holders/yield.ts';
import { powerShareOf, validatorCount } from '../data/labels.ts';
import { blocks, freshness, refreshCount, summaryCount } from '../data/live.ts';
import { formatAmount } from '../data/network-text.ts';
import { useBlockIntervalMs } from '../data/pace.ts';
import { toHref } from '../data/route.ts';
import { isUsed } from '../data/usage.ts';
import { formatCount, formatDuration, formatNumber, formatShare, orUnknown, UNKNOWN } from '../text/format.ts';

const PREVIEW_ROWS = 8;

/** The first view: the chain's tokens, open votes and recent activity. */
export function Overview() {
  const latest = useQuery(listTxs, { per_page: PREVIEW_ROWS, with_effects: true }, refreshCount.value);
  return (
    <>
      <Title isHidden>Overview</Title>
      <Totals />
      {isUsed('referenda') && <OpenReferenda />}
      <LatestBlock />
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
      {({ pools, accounts }) => {
        const { total } = countSupply(BigInt(accounts.amount), pools);
        const treasury = pools.find(({ name }) => name === 'DAO')?.amount ?? '0';
        const shareOf = (amount: string): string => formatShare(Number(amount) / Number(total || 1n));
        return (
          <section class="figures overview six" aria-label="Totals">
            <Tile name="Supply" href={toHref('supply')} note="In all accounts and pools">
              <Amount value={String(total)} />
            </Tile>
            <Tile name="Treasury" href={toHref('supply')} note={`${shareOf(treasury)} of the supply`}>
              <Amount value={treasury} />
            </Tile>
            <Tile name="Staked" href={toHref('staked', 'validators')} note={stake && formatAmount(stake)}>
              {stake === undefined ? UNKNOWN : shareOf(stake)}
            </Tile>
            <Tile name="Active validators" href={toHref('network')} note={describeSet()}>
              {orUnknown(validatorCount.value || null, formatNumber)}
            </Tile>
            <MedianYield />
            <UnbondingPeriod />
          </section>
        );
      }}
    </QueryResult>
  );
}

function MedianYield() {
  const performance = usePerformance();
  const isRising = useIsYieldRising(performance);
  const { validators = [], duration_ms = 0 } = performance.value ?? {};
  const active = validators.filter(({ address }) => powerShareOf(address) !== null);
  const median = medianOf(active.flatMap(({ annual_yield }) => annual_yield ?? []));
  const note = `Median after commission, over ${formatDuration(duration_ms)}`;
  return (
    <Tile
      name="Annual yield"
      href={toHref('staked', 'validators', { sort: 'yield' })}
      note={median === null ? performance.value && 'Not measured yet' : note}
    >
      {orUnknown(median, formatShare)} {isRising && median !== null && <span class="tag up">still rising</span>}
    </Tile>
  );
}

function UnbondingPeriod() {
  const name = 'validator_unstaking_blocks';
  const length = useQuery(getParam, { param_name: name }, summaryCount.value).value?.parameter_value;
  const intervalMs = useBlockIntervalMs();
  return (
    <Tile
      name="Unbonding period"
      href={toHref('parameters', name)}
      note={length && `${formatCount(Number(length), 'block')} at today's pace`}
    >
      {length === undefined || intervalMs === null ? UNKNOWN : formatPeriod(Number(length) * intervalMs)}
    </Tile>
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

function describeSet(): string {
  const { silent, unnamed } = freshness.value;
  return silent.length === 0
    ? 'In the set of the next block'
    : `${formatNumber(silent.length + unnamed)} of them silent`;
}
