import { useQuery } from '../data/api.ts';
import type { Block as BlockAnswer, BlockLine, Transaction } from '../data/api-types.ts';
import { blocks } from '../data/live.ts';
import { type Route, toHref } from '../data/route.ts';
import type { BlocksResponse } from '../parts/block-table.tsx';
import { Facts } from '../parts/facts.tsx';
import { Pager } from '../parts/pager.tsx';
import { QueryResult } from '../parts/query-result.tsx';
import { Title } from '../parts/title.tsx';
import { Transactions } from '../parts/transactions.tsx';
import { Address, ChainText, Hex, Time } from '../parts/values.tsx';
import { formatCount, formatNumber } from '../text/format.ts';

const LINES = 25;

/** A block by its height. */
export function Block({ id, page }: Route) {
  const asked = Number(id);
  const isFirst = asked === 0;
  // The API reads height 0 as the latest block. The first block, genesis unless the node started from a snapshot, is found by hash.
  const first = useQuery<BlocksResponse>('v1/query/blocks', { per_page: 1, sort: 'asc' });
  // Reloads until the next block, which makes the signers final, is committed.
  const progress = Math.min(blocks.value[0]?.height ?? 0, asked + 1);
  const hash = first.value?.blocks[0]?.hash;
  const isKnown = !isFirst || hash !== undefined;
  const answer = useQuery<BlockAnswer>(
    isKnown ? 'v1/query/block' : null,
    isFirst ? { hash } : { height: asked },
    Math.max(asked - 1, Math.min(progress, asked)),
  );
  const height = answer.value?.block.block_header.height ?? asked;
  const position = height - (first.value?.blocks[0]?.height ?? Number.POSITIVE_INFINITY) + 1;
  const listed = useQuery<BlocksResponse>(
    answer.value && position > 0 ? 'v1/query/blocks' : null,
    { page: position, per_page: 1, sort: 'asc' },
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
      <QueryResult answer={answer} what="block">
        {(block) => <BlockFacts block={block} line={listed.value?.blocks[0]} />}
      </QueryResult>
      {height > 0 && answer.value && <Contents height={height} page={page} />}
    </>
  );
}

function BlockFacts({ block: { block, commit_cert }, line }: { block: BlockAnswer; line: BlockLine | undefined }) {
  const header = block.block_header;
  return (
    <>
      <Facts
        facts={[
          ['Time', <Time key="time" atMs={Date.parse(header.timestamp)} isWhole />],
          ['Hash', <Hex key="hash" value={header.block_hash} what="hash" isWhole />],
          ['Proposer', <Address key="proposer" value={header.proposer_addr} isWhole />],
          ['Transactions', formatNumber(block.transactions.length)],
          ['Round', formatNumber(commit_cert?.round ?? 0)],
          ['Network', <ChainText key="network" value={header.network_id} />],
        ]}
      />
      {line && (
        <Validators
          summary={`${formatCount(line.signers.length, 'signer')}${line.missed === null ? ' so far' : ''}`}
          addresses={line.signers}
        />
      )}
      {line?.missed && line.missed.length > 0 && (
        <Validators summary={`Missed by ${formatCount(line.missed.length, 'validator')}`} addresses={line.missed} />
      )}
      <details>
        <summary>Header hashes</summary>
        <Facts
          facts={[
            ['Parent', <Hex key="parent" value={header.parent_hash} what="parent hash" isWhole />],
            ['State', <Hex key="state" value={header.state_hash} what="state hash" isWhole />],
            ['Previous state', <Hex key="before" value={header.prev_state_hash} what="previous state hash" isWhole />],
            ['Transactions', <Hex key="body" value={header.body_root} what="transaction root" isWhole />],
            ['Validators', <Hex key="set" value={header.val_set_hash} what="validator set hash" isWhole />],
            [
              'Next validators',
              <Hex key="next" value={header.next_val_set_hash} what="next validator set hash" isWhole />,
            ],
            ...(header.beacon
              ? [['Beacon', <Hex key="beacon" value={header.beacon} what="beacon" isWhole />] as const]
              : []),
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

interface BlockTxsAnswer {
  readonly transactions: readonly Transaction[];
  readonly total_pages: number;
}

function Contents({ height, page }: { height: number; page: number }) {
  const answer = useQuery<BlockTxsAnswer>('v1/query/block_txs', { height, page, per_page: LINES, sort: 'asc' });
  return (
    <section>
      <h2>Transactions</h2>
      <QueryResult answer={answer} what="transactions">
        {({ transactions, total_pages }) => (
          <>
            <Transactions transactions={transactions} hasHeights={false} />
            <Pager view="block" id={String(height)} page={page} pages={total_pages} />
          </>
        )}
      </QueryResult>
    </section>
  );
}
