import { listVoucherChanges, type VoucherEntry } from '#api/routes/ibc-transfers.ts';
import { routeSource } from '../../data/lists/route-sources.ts';
import { isBlank, useList } from '../../data/lists/use-list.ts';
import { isUsed } from '../../data/usage.ts';
import { Change, counterpartyOf, Reason } from '../changes/change-cells.tsx';
import { List } from '../results/list.tsx';
import { type Column, Table } from '../table.tsx';
import { ChainText, Height, Hex, Memo, Time } from '../values.tsx';
import { VoucherExport } from './voucher-export.tsx';

const COLUMNS: readonly Column<VoucherEntry>[] = [
  { name: 'Age', hasLabel: false, cell: ({ timestamp_ms }) => <Time atMs={timestamp_ms} /> },
  {
    name: 'Reason',
    class: 'written',
    hasLabel: false,
    cell: (row) => (
      <>
        <Reason {...row} />
        <Memo value={row.memo} />
      </>
    ),
  },
  { name: 'Counterparty', class: 'wide', cell: counterpartyOf },
  {
    name: 'Source',
    cell: ({ hash, height }) =>
      hash === null ? (
        <span>
          Block <Height value={height} />
        </span>
      ) : (
        <Hex value={hash} what="hash" view="transaction" />
      ),
  },
  { name: 'Token', class: 'written', cell: ({ path }) => <ChainText value={path} /> },
  { name: 'Change', class: 'end', cell: (row) => <Change {...row} /> },
];

/** Every change of an account's vouchers. It shows nothing if there are none. */
export function VoucherHistory({ address }: { address: string }) {
  return isUsed('ibc') ? <Changes address={address} /> : null;
}

function Changes({ address }: { address: string }) {
  const list = useList(
    'voucher_changes',
    routeSource(listVoucherChanges, { address }, ({ changes }) => changes),
  );
  if (isBlank(list)) return null;
  return (
    <section aria-label="Voucher history">
      <header class="title">
        <h2>Voucher history</h2>
        <VoucherExport address={address} />
      </header>
      <List list={list} what="voucher changes">
        {(changes) => (
          <>
            <Table rows={changes} columns={COLUMNS} keyOf={({ cursor }) => cursor} />
            {changes.some(({ reason }) => reason === 'unrecorded') && (
              <p class="soft">For the blocks before its upgrade, this node has only the net change of each block.</p>
            )}
          </>
        )}
      </List>
    </section>
  );
}
