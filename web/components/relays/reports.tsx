import type { ReportCard } from '../../../actors/pocket/api/routes/services.ts';
import { listReportCards, listReports } from '../../../actors/pocket/api/routes/services.ts';
import type { ReportJson } from '../../../actors/pocket/chain/state/record-json.ts';
import { useQuery } from '../../data/api.ts';
import { refreshCount } from '../../data/live.ts';
import { formatNumber, formatShare } from '../../text/format.ts';
import { Pager } from '../pager.tsx';
import { Empty, QueryResult } from '../query-result.tsx';
import { Address, ChainText } from '../values.tsx';

const PER_PAGE = 25;
const MILLION = 1_000_000;

/** The report cards of one servicer, or of all. Without `page`, only the first page is shown. */
export function ReportCards({ servicer, page }: { servicer?: string; page?: number }) {
  const query = useQuery(listReportCards, { servicer, page, per_page: PER_PAGE }, refreshCount.value);
  return (
    <QueryResult query={query} what="report cards">
      {({ report_cards, total_pages }) => (
        <>
          <CardTable cards={report_cards} />
          {page !== undefined && <Pager view="reports" page={page} pages={total_pages} />}
        </>
      )}
    </QueryResult>
  );
}

function CardTable({ cards }: { cards: readonly ReportCard[] }) {
  if (cards.length === 0) return <Empty>No report cards. A servicer without one is paid in full.</Empty>;
  return (
    <div class="scroll">
      <table class="cards">
        <thead>
          <tr>
            <th>Servicer</th>
            <th>Service</th>
            <th class="wide end">Reports</th>
            <th class="wide end">Samples</th>
            <th class="end">Correct</th>
            <th class="end">Pay</th>
          </tr>
        </thead>
        <tbody>
          {cards.map(({ servicer, service, reports, samples, score_ppm, pay_ppm }) => (
            <tr key={`${servicer} ${service}`}>
              <td>
                <Address value={servicer} />
              </td>
              <td data-label="Service">
                <ChainText value={service} />
              </td>
              <td class="wide end number">{formatNumber(reports)}</td>
              <td class="wide end number">{formatNumber(samples)}</td>
              <td class="end number" data-label="Correct">
                {formatShare(score_ppm / MILLION)}
              </td>
              <td class="end" data-label="Pay">
                <span class={pay_ppm === MILLION ? 'tag up' : 'tag down'}>{formatShare(pay_ppm / MILLION)}</span>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** The first of the unsettled reports of one fisherman, or of all. */
export function OpenReports({ fisherman }: { fisherman?: string }) {
  const query = useQuery(listReports, { fisherman, per_page: PER_PAGE }, refreshCount.value);
  return (
    <QueryResult query={query} what="reports">
      {({ reports }) => <ReportTable reports={reports} />}
    </QueryResult>
  );
}

function ReportTable({ reports }: { reports: readonly ReportJson[] }) {
  if (reports.length === 0)
    return <Empty>No open reports. Fishermen report after each session that they sampled.</Empty>;
  return (
    <div class="scroll">
      <table class="cards">
        <thead>
          <tr>
            <th>Servicer</th>
            <th class="wide">Fisherman</th>
            <th class="wide">Service</th>
            <th class="end">Correct</th>
            <th class="wide end">Median latency</th>
            <th class="end">Settles at block</th>
          </tr>
        </thead>
        <tbody>
          {reports.map((one) => (
            <tr key={[one.fisherman, one.servicer, one.application, one.service, one.session_height].join(' ')}>
              <td>
                <Address value={one.servicer} />
              </td>
              <td class="wide">
                <Address value={one.fisherman} />
              </td>
              <td class="wide">
                <ChainText value={one.service} />
              </td>
              <td class="end number" data-label="Correct">
                {formatNumber(one.correct)} of {formatNumber(one.samples)}
              </td>
              <td class="wide end number">{formatNumber(one.latency_p50_ms)} ms</td>
              <td class="end number" data-label="Settles at block">
                {one.proved && <span class="tag up">proved</span>} {formatNumber(one.settle_height)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
