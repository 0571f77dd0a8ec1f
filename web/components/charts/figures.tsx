import {
  ACTIVITY_MINUTES,
  type ActivityMinutes,
  type ActivityPeriod,
  getActivity,
} from '#api/routes/holders/explorer.ts';
import { useQuery } from '../../data/api.ts';
import { connection, freshness, hasDiagnostics, nowMs, samples } from '../../data/live.ts';
import { toHref } from '../../data/route.ts';
import { type Sample, SPAN_MS, toPoints } from '../../data/samples.ts';
import { formatDecimal, formatDuration, formatNumber, formatSpan, orUnknown } from '../../text/format.ts';
import { Loading, QueryResult } from '../results/query-result.tsx';
import { Chart, type ChartProps } from './chart.tsx';

const MINUTE_MS = 60_000;
const LIVE_MINUTES = SPAN_MS / MINUTE_MS;

interface Figure<Source> extends Pick<ChartProps, 'label' | 'text'> {
  readonly select: (source: Source) => number | null;
  /** It does not come from blocks, so it is also current during a halt. */
  readonly isOfNode?: true;
}

const formatRate = (value: number): string => formatDecimal(value, value < 100 ? 1 : 0);

const LIVE: readonly Figure<Sample>[] = [
  { label: 'Block interval (10 blocks)', select: (sample) => sample.block_interval_ms, text: formatDuration },
  { label: 'Transactions/s (10 blocks)', select: (sample) => sample.transactions_per_s, text: formatRate },
  { label: 'Time to commit', select: (sample) => sample.commit_ms, text: formatDuration },
  {
    label: 'Mempool transactions',
    select: (sample) => sample.mempool_transactions,
    text: formatNumber,
    isOfNode: true,
  },
  { label: 'Peers', select: (sample) => sample.peers, text: formatNumber, isOfNode: true },
];

type Counts = Pick<ActivityPeriod, 'blocks' | 'transactions' | 'duration_ms'>;

const STORED: readonly Figure<Counts>[] = [
  { label: 'Average block interval', select: (of) => of.duration_ms / of.blocks, text: formatDuration },
  { label: 'Average transactions/s', select: (of) => (1_000 * of.transactions) / of.duration_ms, text: formatRate },
  { label: 'Transactions', select: (of) => of.transactions, text: formatNumber },
];

/** The charts. The shortest span shows the node's diagnostics, and the others follow from its stored blocks. */
export function Figures({ minutes }: { minutes: number }) {
  if (hasDiagnostics.value === null) return <Loading what="charts" />;
  const spans = [...(hasDiagnostics.value ? [LIVE_MINUTES] : []), ...ACTIVITY_MINUTES];
  const shown = spans.includes(minutes) ? minutes : spans[0]!;
  return (
    <section class="charts" aria-label="Charts">
      <nav class="spans" aria-label="Time span">
        {spans.map((span) => (
          <a
            key={span}
            href={toHref('network', '', { minutes: String(span) })}
            aria-current={span === shown || undefined}
          >
            {formatSpan(span * MINUTE_MS)}
          </a>
        ))}
      </nav>
      {shown === LIVE_MINUTES ? <LiveFigures /> : <StoredFigures key={shown} minutes={shown as ActivityMinutes} />}
    </section>
  );
}

function LiveFigures() {
  return (
    <div class="figures">
      {LIVE.map(({ select, isOfNode, ...figure }) => {
        const points = toPoints(samples.value, select);
        const latest = points.at(-1);
        const isCurrent = isOfNode ? connection.value === 'open' : freshness.value.state === 'live';
        const value = isCurrent ? (latest?.value ?? null) : null;
        return (
          <Tile
            key={figure.label}
            {...figure}
            value={value}
            points={points}
            spanMs={SPAN_MS}
            nowMs={latest?.atMs ?? nowMs.value}
          />
        );
      })}
    </div>
  );
}

function StoredFigures({ minutes }: { minutes: ActivityMinutes }) {
  // It refreshes once for each of the 60 points.
  const query = useQuery(getActivity, { minutes }, Math.floor(nowMs.value / (minutes * 1_000)));
  return (
    <QueryResult query={query} what="charts">
      {({ periods }) => <Periods periods={periods} spanMs={minutes * MINUTE_MS} />}
    </QueryResult>
  );
}

function Periods({ periods, spanMs }: { periods: readonly ActivityPeriod[]; spanMs: number }) {
  const sum = (field: keyof Counts): number => periods.reduce((total, period) => total + period[field], 0);
  const whole = { blocks: sum('blocks'), transactions: sum('transactions'), duration_ms: sum('duration_ms') };
  return (
    <>
      <div class="figures">
        {STORED.map(({ select, ...figure }) => (
          <Tile
            key={figure.label}
            {...figure}
            value={periods.length === 0 ? null : select(whole)}
            points={periods.flatMap((period) =>
              [period.duration_ms - 1, 0].map((ageMs) => ({
                atMs: period.timestamp_ms - ageMs,
                value: select(period),
              })),
            )}
            spanMs={spanMs}
            nowMs={periods.at(-1)?.timestamp_ms ?? nowMs.value}
          />
        ))}
      </div>
      {periods.some(({ estimated }) => estimated) && (
        <p class="soft">Transactions are estimated from a sample of the blocks.</p>
      )}
    </>
  );
}

function Tile({ value, ...chart }: ChartProps & { value: number | null }) {
  return (
    <div class="tile">
      <h2>{chart.label}</h2>
      <p class="big number">{orUnknown(value, chart.text)}</p>
      <Chart {...chart} />
    </div>
  );
}
