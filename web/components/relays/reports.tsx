import { listReportCards, listReports, type ReportCard } from '#api/routes/relays/services.ts';
import type { ReportJson } from '#chain/state/record-json.ts';
import { routeSource } from '../../data/lists/route-sources.ts';
import { useList } from '../../data/lists/use-list.ts';
import { formatNumber, formatShare } from '../../text/format.ts';
import { List } from '../results/list.tsx';
import { type Column, Table } from '../table.tsx';
import { Address } from '../values.tsx';
import { SERVICE, SERVICER, SETTLEMENT } from './columns.tsx';

const MILLION = 1_000_000;

const CARD_COLUMNS: readonly Column<ReportCard>[] = [
  SERVICER,
  SERVICE,
  { name: 'Reports', class: 'wide end', cell: ({ reports }) => formatNumber(reports) },
  { name: 'Samples', class: 'wide end', cell: ({ samples }) => formatNumber(samples) },
  { name: 'Correct', class: 'end', cell: ({ score_ppm }) => formatShare(score_ppm / MILLION) },
  {
    name: 'Pay',
    class: 'end',
    cell: ({ pay_ppm }) => (
      <span class={pay_ppm === MILLION ? 'tag up' : 'tag down'}>{formatShare(pay_ppm / MILLION)}</span>
    ),
  },
];

/** The report cards of one servicer, or of all. */
export function ReportCards({ servicer }: { servicer?: string }) {
  const list = useList(
    'cards',
    routeSource(listReportCards, { servicer }, ({ report_cards }) => report_cards),
  );
  return (
    <List list={list} what="report cards">
      {(cards) => (
        <Table
          rows={cards}
          columns={CARD_COLUMNS}
          keyOf={(card) => `${card.servicer} ${card.service}`}
          empty="No report cards. A servicer without one is paid in full."
        />
      )}
    </List>
  );
}

const REPORT_COLUMNS: readonly Column<ReportJson>[] = [
  SERVICER,
  { name: 'Fisherman', class: 'wide', cell: ({ fisherman }) => <Address value={fisherman} /> },
  { ...SERVICE, class: 'wide' },
  { name: 'Correct', class: 'end', cell: (row) => `${formatNumber(row.correct)} of ${formatNumber(row.samples)}` },
  { name: 'Median latency', class: 'wide end', cell: ({ latency_p50_ms }) => `${formatNumber(latency_p50_ms)} ms` },
  SETTLEMENT,
];

/** The unsettled reports of one fisherman, or of all. */
export function OpenReports({ fisherman }: { fisherman?: string }) {
  const list = useList(
    'reports',
    routeSource(listReports, { fisherman }, ({ reports }) => reports),
  );
  return (
    <List list={list} what="reports">
      {(reports) => (
        <Table
          rows={reports}
          columns={REPORT_COLUMNS}
          keyOf={(one) => [one.fisherman, one.servicer, one.application, one.service, one.session_height].join(' ')}
          empty="No open reports. Fishermen report after each session that they sampled."
        />
      )}
    </List>
  );
}
