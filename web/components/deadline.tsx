import { earliestTimeMs, estimateTimeMs, roundEstimate } from '../../actors/pocket/api/text/height-dates.ts';
import { blocks, health, nowMs } from '../data/live.ts';
import { useBlockIntervalMs } from '../data/pace.ts';
import { formatDay, formatDuration, formatMinute, formatNumber } from '../text/format.ts';

/** In these states, the node does not know how far away a height is. */
const BEHIND: readonly unknown[] = ['sync_mode', 'unsynced'];

interface Props {
  readonly height: number;
  /** `block_interval_ms`, to add the earliest time of a height that must not be missed. */
  readonly fastestMs?: number | undefined;
}

/** A height, with its estimated date while it is in the future. */
export function Deadline({ height, fastestMs }: Props) {
  const latest = blocks.value[0];
  const isAhead = latest !== undefined && height > latest.height && !BEHIND.includes(health.value?.sync_state);
  return (
    <>
      {formatNumber(height)}
      {isAhead && <Estimate height={height} fastestMs={fastestMs} />}
    </>
  );
}

function Estimate({ height, fastestMs }: Props) {
  const intervalMs = useBlockIntervalMs();
  const latest = blocks.value[0];
  if (intervalMs === null || latest === undefined) return null;
  const pace = { height: latest.height, timeMs: latest.timestamp_ms, intervalMs };
  const atMs = estimateTimeMs(height, pace, nowMs.value);
  if (atMs === null) return null;
  const rounded = roundEstimate(atMs, nowMs.value);
  const firstMs = fastestMs === undefined ? null : earliestTimeMs(height, pace, fastestMs);
  return (
    <span
      class="estimate"
      title={`In ${formatDuration(atMs - nowMs.value)}, if blocks keep coming every ${formatDuration(intervalMs)}`}
    >
      {' '}
      (about {rounded.hasTime ? formatMinute(rounded.atMs) : formatDay(rounded.atMs)}
      {firstMs !== null && `; at the earliest ${formatMinute(Math.min(firstMs, atMs))}`})
    </span>
  );
}
