import { listBlocks } from '#api/routes/blocks.ts';
import { listTxs } from '#api/routes/transactions/transactions.ts';
import { BlockTable } from '../components/block-table.tsx';
import { Title } from '../components/frame/title.tsx';
import { PagedResult } from '../components/results/paged-result.tsx';
import { Transactions } from '../components/transactions.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import { type Route, toHref } from '../data/route.ts';

/** Rows per page. */
const PER_PAGE = 25;

export function Blocks({ page }: Route) {
  // New blocks appear only on the first page.
  const query = useQuery(listBlocks, { page, per_page: PER_PAGE }, page === 1 ? refreshCount.value : 0);
  return (
    <>
      <Title>Blocks</Title>
      <PagedResult query={query} what="blocks" view="blocks" page={page}>
        {(found) => <BlockTable blocks={found.blocks} />}
      </PagedResult>
    </>
  );
}

export function LatestTransactions({ page }: Route) {
  const query = useQuery(
    listTxs,
    { page, per_page: PER_PAGE, with_effects: true },
    page === 1 ? refreshCount.value : 0,
  );
  return (
    <>
      <header class="title">
        <Title>Transactions</Title>
        <a href={toHref('balances')}>Filter and export</a>
      </header>
      <PagedResult query={query} what="transactions" view="transactions" page={page}>
        {({ txs }) => <Transactions transactions={txs} />}
      </PagedResult>
    </>
  );
}
