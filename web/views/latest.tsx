import { listBlocks } from '#api/routes/blocks.ts';
import { listTxs } from '#api/routes/transactions/transactions.ts';
import { BlockTable } from '../components/block-table.tsx';
import { Title } from '../components/frame/title.tsx';
import { List } from '../components/results/list.tsx';
import { Transactions } from '../components/transactions.tsx';
import { routeSource } from '../data/lists/route-sources.ts';
import { useList } from '../data/lists/use-list.ts';
import { toHref } from '../data/route.ts';

export function Blocks() {
  const list = useList(
    'blocks',
    routeSource(listBlocks, {}, ({ blocks }) => blocks),
  );
  return (
    <>
      <Title>Blocks</Title>
      <List list={list} what="blocks">
        {(blocks) => <BlockTable blocks={blocks} />}
      </List>
    </>
  );
}

export function LatestTransactions() {
  const list = useList(
    'txs',
    routeSource(listTxs, { with_effects: true }, ({ txs }) => txs),
  );
  return (
    <>
      <header class="title">
        <Title>Transactions</Title>
        <a href={toHref('balances')}>Filter and export</a>
      </header>
      <List list={list} what="transactions">
        {(txs) => <Transactions transactions={txs} />}
      </List>
    </>
  );
}
