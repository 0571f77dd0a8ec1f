import type { Effects } from '#api/routes/transactions/effects.ts';
import { type Column, Table } from '../table.tsx';
import { Address } from '../values.tsx';
import { Change, counterpartyOf, Reason } from './change-cells.tsx';

type Row = NonNullable<Effects['balance_changes']>[number];

const COLUMNS: readonly Column<Row>[] = [
  { name: 'Account', cellClass: 'party', hasLabel: false, cell: ({ address }) => <Address value={address} /> },
  { name: 'Reason', cellClass: 'written reason', hasLabel: false, cell: (row) => <Reason {...row} /> },
  { name: 'Counterparty', class: 'wide', cell: counterpartyOf },
  { name: 'Change', class: 'end sum', hasLabel: false, cell: (row) => <Change {...row} /> },
];

/** The balance changes of one transaction. What it moved comes before what it cost. */
export function TransactionChanges({ changes }: { changes: readonly Row[] | undefined }) {
  return (
    <section class="changes" aria-label="Balance changes">
      <h2>Balance changes</h2>
      <Table
        rows={changes?.toSorted((a, b) => Number(a.reason === 'fee') - Number(b.reason === 'fee')) ?? []}
        columns={changes?.some(counterpartyOf) ? COLUMNS : COLUMNS.filter(({ cell }) => cell !== counterpartyOf)}
        keyOf={(_, index) => index}
        empty={changes ? 'No balance changed.' : 'This node has no record of them, because of the age of this block.'}
      />
    </section>
  );
}
