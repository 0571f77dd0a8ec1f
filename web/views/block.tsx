import { type BlockSummary, type Block as CommittedBlock, getBlock, listBlocks } from '#api/routes/blocks.ts';
import { listBlockTxs } from '#api/routes/transactions/transactions.ts';
import { Title } from '../components/frame/title.tsx';
import { Properties } from '../components/properties.tsx';
import { List } from '../components/results/list.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { Transactions } from '../components/transactions.tsx';
import { Address, ChainText, Hex, Time } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { routeSource } from '../data/lists/route-sources.ts';
import { useList } from '../data/lists/use-list.ts';
import { blocks } from '../data/live.ts';
import { FIXED } from '../data/refresh.ts';
import { type Route, toHref } from '../data/route.ts';
import { formatCount, formatNumber } from '../text/format.ts';

/** A block by its height. */
export function Block({ id }: Route) {
  const requested = Number(id);
  const isFirst = requested === 0;
  // The API takes no height 0, so the node's first block, usually genesis, is found by hash.
  const first = useQuery(listBlocks, { per_page: 1, sort: 'asc' });
  // Reloads until the next block, which makes the signers final, is committed.
  const progress = Math.min(blocks.value[0]?.height ?? 0, requested + 1);
  const hash = first.value?.blocks[0]?.hash;
  const query = useQuery(
    getBlock,
    isFirst ? (hash === undefined ? null : { hash }) : { height: requested },
    Math.max(requested - 1, Math.min(progress, requested)),
  );
  const height = query.value?.block.block_header.height ?? requested;
  const position = height - (first.value?.blocks[0]?.height ?? Number.POSITIVE_INFINITY) + 1;
  const listed = useQuery(
    listBlocks,
    query.value && position > 0 ? { page: position, per_page: 1, sort: 'asc' } : null,
    progress,
  );
  return (
    <>
      <header class="title">
        <Title>{Number.isNaN(height) ? 'Block' : `Block ${formatNumber(height)}`}</Title>
        <nav class="steps" aria-label="Adjacent blocks">
          {height > 0 && <a href={toHref('block', height - 1)}>Previous</a>}
          {height < (blocks.value[0]?.height ?? 0) && <a href={toHref('block', height + 1)}>Next</a>}
        </nav>
      </header>
      <QueryResult query={query} what="block">
        {(block) => <BlockProperties committed={block} summary={listed.value?.blocks[0]} />}
      </QueryResult>
      {height > 0 && query.value && <Contents height={height} />}
    </>
  );
}

function BlockProperties({ committed, summary }: { committed: CommittedBlock; summary: BlockSummary | undefined }) {
  const { block, commit_cert } = committed;
  const header = block.block_header;
  return (
    <>
      <Properties
        entries={[
          ['Time', <Time key="time" atMs={Date.parse(header.timestamp)} isWhole />],
          ['Hash', <Hex key="hash" value={header.block_hash} what="hash" isWhole />],
          ['Proposer', <Address key="proposer" value={header.proposer_addr} isWhole />],
          ['Transactions', formatNumber(block.transactions.length)],
          ['Round', formatNumber(commit_cert?.round ?? 0)],
          ['Network', <ChainText key="network" value={header.network_id} />],
        ]}
      />
      {summary && (
        <Validators
          summary={`${formatCount(summary.signers.length, 'signer')}${summary.missed === null ? ' so far' : ''}`}
          addresses={summary.signers}
        />
      )}
      {summary?.missed && summary.missed.length > 0 && (
        <Validators
          summary={`Missed by ${formatCount(summary.missed.length, 'validator')}`}
          addresses={summary.missed}
        />
      )}
      <details>
        <summary>Header hashes</summary>
        <Properties
          entries={[
            ['Parent', <Hex key="parent" value={header.parent_hash} what="parent hash" isWhole />],
            ['State', <Hex key="state" value={header.state_hash} what="state hash" isWhole />],
            ['Previous state', <Hex key="before" value={header.prev_state_hash} what="previous state hash" isWhole />],
            ['Transactions', <Hex key="body" value={header.body_root} what="transaction root" isWhole />],
            ['Validators', <Hex key="set" value={header.val_set_hash} what="validator set hash" isWhole />],
            [
              'Next validators',
              <Hex key="next" value={header.next_val_set_hash} what="next validator set hash" isWhole />,
            ],
            !!header.beacon && ['Beacon', <Hex key="beacon" value={header.beacon} what="beacon" isWhole />],
            ...Object.entries(header.state_tree_hashes).map(
              ([tree, root]) =>
                [`Trie ${tree}`, <Hex key={tree} value={root} what={`root of ${tree}`} isWhole />] as const,
            ),
          ]}
        />
      </details>
    </>
  );
}

function Validators({ summary, addresses }: { summary: string; addresses: readonly string[] }) {
  return (
    <details>
      <summary>{summary}</summary>
      <ul class="plain">
        {addresses.map((address) => (
          <li key={address}>
            <Address value={address} isWhole />
          </li>
        ))}
      </ul>
    </details>
  );
}

function Contents({ height }: { height: number }) {
  const source = routeSource(listBlockTxs, { height, sort: 'asc', with_effects: true }, (page) => page.transactions);
  const list = useList('txs', source, { refreshKey: FIXED });
  return (
    <section>
      <h2>Transactions</h2>
      <List list={list} what="transactions">
        {(transactions) => <Transactions transactions={transactions} hasHeights={false} />}
      </List>
    </section>
  );
}
