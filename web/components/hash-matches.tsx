import { useEffect } from 'preact/hooks';
import type { RequestOf } from '#api/routes/route.ts';
import { MAX_MATCHES, type Matches, search } from '#api/routes/search.ts';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import { toHref } from '../data/route.ts';
import { formatNumber } from '../text/format.ts';
import { SUPPLY_COLUMNS } from './ibc/vouchers.tsx';
import { Empty, QueryResult } from './results/query-result.tsx';
import { type Column, Table } from './table.tsx';
import { Height, Hex } from './values.tsx';

type Found = Matches['blocks'][number];

const columnsOf = (view: string): readonly Column<Found>[] => [
  { name: 'Hash', cell: ({ hash }) => <Hex value={hash} what="hash" view={view} isWhole /> },
  { name: 'Block', class: 'end', cell: ({ height }) => <Height value={height} /> },
];

/** What has a hash like this. A single transaction or block is opened at once. */
export function HashMatches({ request }: { request: RequestOf<typeof search> }) {
  const query = useQuery(search, request, refreshCount.value);
  const target = query.value && onlyTarget(query.value);
  useEffect(() => {
    if (target !== undefined) location.replace(target);
  }, [target]);
  return (
    <QueryResult query={query} what="search results">
      {({ transactions, blocks, vouchers, truncated, pruned_below }) => (
        <>
          {transactions.length + blocks.length + vouchers.length === 0 && (
            <Empty>No transaction, block or voucher matches. To search for a name, put it in quotes.</Empty>
          )}
          {truncated && <p class="notice">Only {MAX_MATCHES} matches are shown. Enter more of the hash.</p>}
          <Section title="Transactions" rows={transactions} columns={columnsOf('transaction')} />
          <Section title="Blocks" rows={blocks} columns={columnsOf('find')} />
          <Section title="IBC vouchers" rows={vouchers} columns={SUPPLY_COLUMNS} />
          {pruned_below !== undefined && (
            <p class="soft">This node does not have the blocks before {formatNumber(pruned_below)}.</p>
          )}
        </>
      )}
    </QueryResult>
  );
}

function Section<Row>({ title, ...table }: { title: string; rows: readonly Row[]; columns: readonly Column<Row>[] }) {
  if (table.rows.length === 0) return null;
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <Table {...table} keyOf={(_, index) => index} />
    </section>
  );
}

function onlyTarget({ transactions, blocks, vouchers }: Matches): string | undefined {
  const targets = [
    ...transactions.map(({ hash }) => toHref('transaction', hash)),
    ...blocks.map(({ height }) => toHref('block', height)),
  ];
  return targets.length === 1 && vouchers.length === 0 ? targets[0] : undefined;
}
