import {
  listValidatorPerformance,
  PERFORMANCE_DAYS,
  type ValidatorPerformance,
} from '../../../actors/pocket/api/routes/holders/explorer.ts';
import type { ResponseOf } from '../../../actors/pocket/api/routes/route.ts';
import { useQuery } from '../../data/api.ts';
import { summaryCount } from '../../data/live.ts';
import type { QueryState } from '../../data/query.ts';
import {
  formatDuration,
  formatEstimatedUptime,
  formatNumber,
  formatShare,
  formatUptime,
  orUnknown,
  UNKNOWN,
} from '../../text/format.ts';
import { QueryResult } from '../results/query-result.tsx';

type Performance = ResponseOf<typeof listValidatorPerformance>;

interface FigureProps {
  readonly performance: QueryState<Performance>;
  readonly address: string;
}

export function usePerformance(): QueryState<Performance> {
  return useQuery(listValidatorPerformance, undefined, summaryCount.value);
}

function find({ performance, address }: FigureProps): ValidatorPerformance | undefined {
  return performance.value?.validators.find((one) => one.address === address);
}

export function Uptime(props: FigureProps) {
  const { uptime = null, uptime_estimated } = find(props) ?? {};
  if (uptime === null) return UNKNOWN;
  return uptime_estimated ? formatEstimatedUptime(uptime) : formatUptime(uptime);
}

export function Yield(props: FigureProps) {
  const found = find(props);
  if (found === undefined) return UNKNOWN;
  const { annual_yield, yield_duration_ms, slashes } = found;
  const isPartial = annual_yield !== null && yield_duration_ms < props.performance.value!.duration_ms;
  return (
    <>
      {orUnknown(annual_yield, formatShare)}
      {isPartial && <small class="soft"> from {formatDuration(yield_duration_ms)}</small>}{' '}
      {slashes > 0 && <span class="tag down">slashed</span>}
    </>
  );
}

export function PerformanceNote({ performance }: Pick<FigureProps, 'performance'>) {
  return (
    <QueryResult query={performance} what="uptime and yield">
      {(found) => <Definitions {...found} />}
    </QueryResult>
  );
}

function Definitions({ after_height, height, duration_ms }: Performance) {
  return (
    <details class="definitions">
      <summary>
        Uptime and yield cover {formatDuration(duration_ms)}, from block {formatNumber(after_height)} to{' '}
        {formatNumber(height)}
      </summary>
      <p>The period is the last {PERFORMANCE_DAYS} days, or as much of them as this node has.</p>
      <p>
        Uptime is the share of the blocks that a validator signed while it was staked, and since it last waited for a
        place in the set. A pause counts as downtime. With many missed blocks, it is estimated from a sample, and can be
        off by ten percentage points.
      </p>
      <p>
        Yield is how much a delegation grew after commission, scaled to a year without compounding. It leaves out the
        times of a slash, and those without delegations. If no time remains, it is what a small delegation would have
        earned from the validator's latest rewards, at today's commission. Rewards come from fees, relays and, on some
        networks, the treasury. They vary, and more stake shares them further, so the yield is no promise.
      </p>
    </details>
  );
}
