import { getIbcSummary, type IbcSummary } from '#api/routes/ibc.ts';
import { Title } from '../components/frame/title.tsx';
import { RateLimits } from '../components/ibc/rate-limits.tsx';
import { PacketLink } from '../components/ibc/transfer-state.tsx';
import { Transfers } from '../components/ibc/transfers.tsx';
import { SUPPLY_COLUMNS } from '../components/ibc/vouchers.tsx';
import { Empty, QueryResult } from '../components/results/query-result.tsx';
import { type Column, Table, type TableProps } from '../components/table.tsx';
import { Address, Amount, ChainText, Height } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import { formatDateTime, formatNsTime, formatNumber, UNKNOWN } from '../text/format.ts';

const PER_PAGE = 100;
const NS_PER_MS = 1_000_000n;

type List = 'channels' | 'clients' | 'packets' | 'escrows' | 'denoms';
type Columns<L extends List> = readonly Column<IbcSummary[L][number]>[];

const STATUS_TAGS: Readonly<Record<string, string>> = {
  active: 'tag up',
  expired: 'tag down',
  frozen: 'tag down',
  replaced: 'tag',
};

const CHANNEL = { name: 'Channel', cell: (row: { channel_id: string }) => <code>{row.channel_id}</code> };
const CLIENT = { name: 'Client', cell: (row: { client_id: string }) => <code>{row.client_id}</code> };
const CHAIN = {
  name: 'Chain',
  class: 'written',
  cell: (row: { chain_id: string }) => <ChainText value={row.chain_id} />,
};
const PATH = { name: 'Path', class: 'written', cell: (row: { path: string }) => <ChainText value={row.path} /> };
const AMOUNT = {
  name: 'Amount',
  class: 'end',
  cell: (row: { amount: string; denom: string }) => <Amount value={row.amount} denom={row.denom} />,
};

const CHANNELS: Columns<'channels'> = [
  CHANNEL,
  { name: 'State', cell: ({ state }) => <span class={state === 'OPEN' ? 'tag up' : 'tag warn'}>{state}</span> },
  CHAIN,
  {
    name: 'Other end',
    class: 'written',
    cell: (row) => <ChainText value={`${row.counterparty_port_id}/${row.counterparty_channel_id || UNKNOWN}`} />,
  },
  CLIENT,
  { name: 'Open packets', class: 'end number', cell: ({ open_packets }) => formatNumber(open_packets) },
];

const CLIENTS: Columns<'clients'> = [
  CLIENT,
  {
    name: 'Status',
    cell: ({ status, substitute }) => (
      <span class={STATUS_TAGS[status]}>{substitute === null ? status : `replaced by ${substitute}`}</span>
    ),
  },
  CHAIN,
  { name: 'Latest height', class: 'end number', cell: (row) => formatNumber(BigInt(row.latest_height)) },
  { name: 'Expires', class: 'end number', cell: ({ expires_at_ms }) => formatDateTime(expires_at_ms) },
];

/** @param timeMs of the latest block */
const packetColumns = (timeMs: number): Columns<'packets'> => [
  { name: 'Packet', cell: (row) => <PacketLink {...row} direction="out" /> },
  { name: 'Block', class: 'wide end', cell: ({ height }) => <Height value={height} /> },
  { name: 'From', cell: ({ sender }) => <Address value={sender} /> },
  { name: 'To', class: 'written', cell: ({ receiver }) => <ChainText value={receiver} /> },
  {
    name: 'Timeout',
    class: 'number',
    cell: ({ timeout_ns }) => (
      <>
        {formatNsTime(timeout_ns)}{' '}
        {BigInt(timeout_ns) <= BigInt(timeMs) * NS_PER_MS && <span class="tag warn">passed</span>}
      </>
    ),
  },
  AMOUNT,
];

const ESCROWS: Columns<'escrows'> = [CHANNEL, PATH, AMOUNT];

/** The links to other chains, and the tokens that are on their way or have crossed. */
export function Ibc() {
  const query = useQuery(getIbcSummary, { limit: PER_PAGE }, refreshCount.value);
  return (
    <>
      <Title>IBC</Title>
      <QueryResult query={query} what="IBC state">
        {(summary) =>
          summary.clients.length === 0 ? (
            <Empty>
              This network has no link to another chain. Create one with <code>potoroo ibc link</code>.
            </Empty>
          ) : (
            <Lists {...summary} />
          )
        }
      </QueryResult>
    </>
  );
}

function Lists({ time_ms, truncated, channels, clients, packets, escrows, denoms }: IbcSummary) {
  return (
    <>
      <p class="lead">
        Anyone can open a channel and give its chain any name, so identify a token by its path.
        {truncated && ` Apart from the transfers and rate limits, each list shows only its first ${PER_PAGE} items.`}
      </p>
      <Section title="Channels" rows={channels} columns={CHANNELS} keyOf={(row) => row.channel_id} />
      <RateLimits />
      <Section title="Clients" rows={clients} columns={CLIENTS} keyOf={(row) => row.client_id} />
      <Section
        title="Open packets"
        rows={packets}
        columns={packetColumns(time_ms)}
        keyOf={(row) => `${row.channel_id}/${row.sequence}`}
      />
      <Transfers />
      <Section title="Escrows" rows={escrows} columns={ESCROWS} keyOf={(row) => `${row.channel_id}/${row.denom}`} />
      <Section title="Vouchers" rows={denoms} columns={SUPPLY_COLUMNS} keyOf={(row) => row.denom} />
    </>
  );
}

function Section<Row>({ title, ...table }: { title: string } & TableProps<Row>) {
  return (
    <section>
      <h2>{title}</h2>
      <Table {...table} empty={`No ${title.toLowerCase()}.`} />
    </section>
  );
}
