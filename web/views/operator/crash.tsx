import { getCrash } from '#api/routes/diagnostics.ts';
import type { CrashReport } from '#runtime/supervision/records/crash-report.ts';
import { Title } from '../../components/frame/title.tsx';
import { Properties } from '../../components/properties.tsx';
import { QueryResult } from '../../components/results/query-result.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Time } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { FIXED } from '../../data/refresh.ts';
import type { Route } from '../../data/route.ts';
import { formatBytes, formatDecimal, formatDuration, formatNumber, formatTime } from '../../text/format.ts';

const MESSAGE_COLUMNS: readonly Column<CrashReport['messages'][number]>[] = [
  { name: 'Time', cell: ({ at }) => formatTime(Date.parse(at)) },
  { name: 'From', cell: ({ from }) => from },
  { name: 'Message', cell: ({ message }) => <code>{message}</code> },
  { name: 'State', cell: ({ inHand }) => (inHand ? <span class="tag down">in progress</span> : 'done') },
];

/** A crash report: the cause, the stack trace and the actor's last messages. */
export function Crash({ id }: Route) {
  const query = useQuery(getCrash, { name: id }, FIXED);
  const { value: report } = query;
  return (
    <>
      <Title>{report ? `${report.actor} crashed: ${report.reason.code}` : 'Crash report'}</Title>
      <QueryResult query={query} what="crash report">
        {(report) => <Report report={report as unknown as CrashReport} />}
      </QueryResult>
    </>
  );
}

function Report({ report }: { report: CrashReport }) {
  const { reason, stack, memory, messages } = report;
  return (
    <>
      <p class="lead">{reason.message}</p>
      <Properties
        entries={[
          ['Time', <Time key="when" atMs={Date.parse(report.time)} isWhole />],
          ['Supervisor action', report.decision],
          ['Suspected message', report.blamed ?? 'none'],
          ['Incarnation', formatNumber(report.incarnation)],
          ['Uptime', formatDuration(report.lived_ms)],
          ['Event loop blocked for', formatDuration(report.silent_ms)],
          ['CPU time', `${formatDecimal(report.cpu_s, 1)} s`],
          ['Heap', `${formatBytes(memory.heap_bytes)} of ${formatBytes(memory.heap_limit_bytes)}`],
          ['External memory', formatBytes(memory.external_bytes)],
          ['Process memory', formatBytes(memory.process_rss_bytes)],
          ['Software', report.software],
        ]}
      />
      {stack !== '' && (
        <section>
          <h2>Stack trace</h2>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls has to be reached by keyboard */}
          <pre tabIndex={0}>{stack}</pre>
        </section>
      )}
      {messages.length > 0 && (
        <section>
          <h2>Last messages</h2>
          {/* A report never changes, so an index is a stable key. */}
          <Table rows={messages.toReversed()} columns={MESSAGE_COLUMNS} keyOf={(_, index) => index} isPlain />
        </section>
      )}
    </>
  );
}
