import { estimateTimeMs } from '../../actors/pocket/api/text/height-dates.ts';
import { blocks, health, nowMs } from '../data/live.ts';
import { useBlockIntervalMs } from '../data/pace.ts';
import { formatDuration, formatMinute, formatNumber } from '../text/format.ts';

/** In these states, the node does not know how far away a height is. */
const BEHIND: readonly unknown[] = ['sync_mode', 'unsynced'];

/** A height, with its estimated date while it is in the future. */
export function Deadline({ height }: { height: number }) {
  const latest = blocks.value[0];
  const isAhead = latest !== undefined && height > latest.height && !BEHIND.includes(health.value?.sync_state);
  return (
    <>
      {formatNumber(height)}
      {isAhead && <Estimate height={height} />}
    </>
  );
}

function Estimate({ height }: { height: number }) {
  const intervalMs = useBlockIntervalMs();
  const latest = blocks.value[0];
  if (intervalMs === null || latest === undefined) return null;
  const atMs = estimateTimeMs(height, { height: latest.height, timeMs: latest.timestamp_ms, intervalMs }, nowMs.value);
  if (atMs === null) return null;
  return (
    <span
      class="estimate"
      title={`In ${formatDuration(atMs - nowMs.value)}, if blocks keep coming every ${formatDuration(intervalMs)}`}
    >
      {' '}
      (about {formatMinute(atMs)})
    </span>
  );
}
