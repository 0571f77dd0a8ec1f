import { listTransfers, type Transfer } from '#api/routes/ibc-transfers.ts';
import { formatPacketId } from '#api/text/transfers.ts';
import { useQuery } from '../../data/api.ts';
import { routeSource } from '../../data/lists/route-sources.ts';
import { isBlank, useList } from '../../data/lists/use-list.ts';
import { isUsed } from '../../data/usage.ts';
import { formatNumber, UNKNOWN } from '../../text/format.ts';
import { List } from '../results/list.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, Amount, ChainText, Time } from '../values.tsx';
import { Timeline } from './timeline.tsx';
import { PacketLink, TransferStates } from './transfer-state.tsx';

const COLUMNS: readonly Column<Transfer>[] = [
  {
    name: 'Packet',
    hasLabel: false,
    cell: (row) => (
      <>
        <PacketLink {...row} /> <span class="soft">{row.direction === 'in' ? 'incoming' : 'outgoing'}</span>
      </>
    ),
  },
  { name: 'State', hasLabel: false, cell: (row) => <TransferStates transfers={[row]} /> },
  { name: 'From', cell: (row) => <Party {...row} side="sender" /> },
  { name: 'To', cell: (row) => <Party {...row} side="receiver" /> },
  {
    name: 'Age',
    cell: ({ sent, settled }) => {
      const step = sent ?? settled;
      return step ? <Time atMs={step.timestamp_ms} /> : UNKNOWN;
    },
  },
  {
    name: 'Amount',
    class: 'end',
    cell: ({ tokens }) => (tokens ? <Amount value={tokens.amount} denom={tokens.denom} /> : UNKNOWN),
  },
];

function Party({ direction, tokens, side }: Transfer & { side: 'sender' | 'receiver' }) {
  const isHere = (direction === 'out') === (side === 'sender');
  if (isHere && tokens?.address) return <Address value={tokens.address} />;
  return (
    <span class="excerpt">
      <ChainText value={tokens?.[side] ?? UNKNOWN} />
    </span>
  );
}

function TransferTable({ transfers }: { transfers: readonly Transfer[] }) {
  return (
    <Table
      rows={transfers}
      columns={COLUMNS}
      keyOf={(row) => `${row.direction} ${formatPacketId(row)}`}
      empty="No transfers."
    />
  );
}

/** The IBC transfers of an account, if it has any, or those of all accounts. */
export function Transfers({ address }: { address?: string }) {
  return isUsed('ibc') ? <TransferList address={address} /> : null;
}

function TransferList({ address }: { address: string | undefined }) {
  const list = useList(
    'transfers',
    routeSource(listTransfers, { address }, ({ transfers }) => transfers),
  );
  const unrecordedBelow = useQuery(listTransfers, { address, per_page: 1 }).value?.unrecorded_below;
  if (address !== undefined && isBlank(list)) return null;
  return (
    <section aria-label="IBC transfers">
      <h2>IBC transfers</h2>
      <List list={list} what="transfers">
        {(transfers) => <TransferTable transfers={transfers} />}
      </List>
      {unrecordedBelow !== undefined && (
        <p class="soft">
          This list begins at block {formatNumber(unrecordedBelow)}, when the node was upgraded. For an earlier
          transfer, open its transaction, or search for its packet.
        </p>
      )}
    </section>
  );
}

/** What a transaction has sent or settled: the timeline of one transfer, or a relayer's table of several. */
export function TransactionTransfers({ transfers }: { transfers: readonly Transfer[] | undefined }) {
  if (transfers === undefined) return null;
  const only = transfers.length === 1 ? transfers[0] : undefined;
  return (
    <section aria-label="IBC transfers">
      <h2>
        {only ? (
          <>
            Packet <PacketLink {...only} />
          </>
        ) : (
          'IBC transfers'
        )}
      </h2>
      {only ? <Timeline transfer={only} /> : <TransferTable transfers={transfers} />}
    </section>
  );
}
