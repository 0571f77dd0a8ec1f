import type { BlockSummary } from '#api/routes/blocks.ts';
import { formatBytes, formatNumber, orUnknown } from '../text/format.ts';
import { type Column, Table } from './table.tsx';
import { Address, Height, Hex, Time } from './values.tsx';

const COLUMNS: readonly Column<BlockSummary>[] = [
  { name: 'Block', class: 'end', cell: ({ height }) => <Height value={height} /> },
  { name: 'Age', cell: ({ timestamp_ms }) => <Time atMs={timestamp_ms} /> },
  { name: 'Transactions', class: 'end', cell: ({ transactions }) => orUnknown(transactions, formatNumber) },
  { name: 'Size', class: 'end wide', cell: ({ size_bytes }) => orUnknown(size_bytes, formatBytes) },
  {
    name: 'Signers',
    class: 'end wide',
    cell: ({ round, missed, signers }) => (
      <>
        {round > 0 && <span class="tag warn">round {round}</span>}{' '}
        {missed === null ? 'pending' : formatNumber(signers.length)}
      </>
    ),
  },
  { name: 'Proposer', class: 'wide', cell: ({ proposer }) => <Address value={proposer} /> },
  { name: 'Hash', class: 'wide', cell: ({ hash }) => <Hex value={hash} what="hash" /> },
];

export function BlockTable({ blocks }: { blocks: readonly BlockSummary[] }) {
  return <Table rows={blocks} columns={COLUMNS} keyOf={({ height }) => height} isPlain />;
}
