import { earliestTimeMs, estimateTimeMs, roundEstimate } from '#api/text/height-dates.ts';
import { blocks, health, nowMs } from '../data/live.ts';
import { useBlockIntervalMs } from '../data/pace.ts';
import { formatDay, formatDuration, formatMinute, formatNumber } from '../text/format.ts';

/** In these states, the node does not know how far away a height is. */
const BEHIND: readonly unknown[] = ['sync_mode', 'unsynced'];

interface Props {
  readonly height: number;
  /** `block_interval_ms`, to add the earliest time of a height that must not be missed. */
  readonly fastestMs?: number | undefined;
  /** Writes `about DATE (block 401)`, for a reader who asks when. */
  readonly isDateFirst?: boolean;
}

/** A height, with its estimated date while it is in the future. */
export function Deadline(props: Props) {
  const latest = blocks.value[0];
  const isAhead = latest !== undefined && props.height > latest.height && !BEHIND.includes(health.value?.sync_state);
  return isAhead ? <Estimate {...props} /> : formatHeight(props);
}

function formatHeight({ height, isDateFirst }: Props): string {
  return `${isDateFirst ? 'block\u00a0' : ''}${formatNumber(height)}`;
}

function Estimate(props: Props) {
  const { height, fastestMs, isDateFirst } = props;
  const intervalMs = useBlockIntervalMs();
  const latest = blocks.value[0];
  if (intervalMs === null || latest === undefined) return formatHeight(props);
  const pace = { height: latest.height, timeMs: latest.timestamp_ms, intervalMs };
  const atMs = estimateTimeMs(height, pace, nowMs.value);
  if (atMs === null) return formatHeight(props);
  const rounded = roundEstimate(atMs, nowMs.value);
  const firstMs = fastestMs === undefined ? null : earliestTimeMs(height, pace, fastestMs);
  const earliest = firstMs === null ? '' : `; at the earliest ${formatMinute(Math.min(firstMs, atMs))}`;
  const date = `about ${rounded.hasTime ? formatMinute(rounded.atMs) : formatDay(rounded.atMs)}${earliest}`;
  const title = `In ${formatDuration(atMs - nowMs.value)}, if blocks keep coming every ${formatDuration(intervalMs)}`;
  return (
    <>
      {!isDateFirst && formatHeight(props)}
      <span class="estimate" title={title}>
        {isDateFirst ? `${date} (${formatHeight(props)})` : ` (${date})`}
      </span>
    </>
  );
}
