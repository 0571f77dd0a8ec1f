import type { StakedActor } from '#api/routes/actors.ts';
import { getParam, listParamChanges } from '#api/routes/governance/governance.ts';
import { listValidatorPerformance, PERFORMANCE_DAYS, type ValidatorPerformance } from '#api/routes/holders/explorer.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { useQuery } from '../../data/api.ts';
import { isEarning } from '../../data/holders/validators.ts';
import { isYieldRising } from '../../data/holders/yield.ts';
import { isSilent, summaryCount } from '../../data/live.ts';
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

export type PerformanceQuery = QueryState<Performance>;

interface FigureProps {
  readonly performance: PerformanceQuery;
  readonly address: string;
}

export function usePerformance(): PerformanceQuery {
  return useQuery(listValidatorPerformance, undefined, summaryCount.value);
}

export function findPerformance(performance: PerformanceQuery, address: string): ValidatorPerformance | undefined {
  return performance.value?.validators.find((one) => one.address === address);
}

/** Whether the treasury's rewards have begun or risen so recently that the yields do not show them fully. */
export function useIsYieldRising({ value }: PerformanceQuery): boolean {
  const rates = useQuery(listParamChanges, { param_name: 'treasury_reward_ppm' }).value?.changes ?? [];
  const session = useQuery(getParam, rates.length === 0 ? null : { param_name: 'blocks_per_session' }).value;
  if (value === undefined || session === undefined) return false;
  return isYieldRising(rates, Number(session.parameter_value), value.height);
}

export function Uptime({ performance, address }: FigureProps) {
  const { uptime = null, uptime_estimated, last_pause } = findPerformance(performance, address) ?? {};
  // Uptime counts blocks, so it does not fall while the chain waits for the validator.
  if (uptime === null || isSilent(address)) return UNKNOWN;
  return (
    <>
      {uptime_estimated ? formatEstimatedUptime(uptime) : formatUptime(uptime)}{' '}
      {last_pause?.end_height && <span class="tag">was paused</span>}
    </>
  );
}

/** What a validator has earned before a pause would pass for what a delegation earns now. */
export function Yield({ performance, validator }: { performance: PerformanceQuery; validator: StakedActor }) {
  if (!isEarning(validator)) return 'none now';
  const found = findPerformance(performance, validator.address);
  if (found === undefined) return UNKNOWN;
  const { annual_yield, yield_duration_ms, slashes } = found;
  const isPartial = annual_yield !== null && yield_duration_ms < performance.value!.duration_ms;
  return (
    <>
      {orUnknown(annual_yield, formatShare)}
      {isPartial && <small class="soft period"> from {formatDuration(yield_duration_ms)}</small>}{' '}
      {slashes > 0 && <span class="tag down">slashed</span>}
    </>
  );
}

export function PerformanceNote({ performance }: Pick<FigureProps, 'performance'>) {
  const isRising = useIsYieldRising(performance);
  return (
    <QueryResult query={performance} what="uptime and yield">
      {(found) => (
        <>
          {isRising && (
            <p class="soft">
              <span class="tag up">still rising</span> The treasury's rewards are paid out gradually, so the yield does
              not show them fully yet.
            </p>
          )}
          <Definitions {...found} />
        </>
      )}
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
