import { blocks, nowMs } from '../../data/live.ts';
import { formatDuration, UNKNOWN } from '../../text/format.ts';
import { Height } from '../values.tsx';
import { BlockBars } from './block-bars.tsx';

/** The latest block, its age, and the blocks before it. */
export function LatestBlock() {
  const latest = blocks.value[0];
  const ageMs = latest === undefined ? null : Math.max(0, nowMs.value - latest.timestamp_ms);
  return (
    <section class="head" aria-label="Latest block">
      <div class="latest">
        <h2>Height</h2>
        <p class="huge number">{latest === undefined ? UNKNOWN : <Height value={latest.height} />}</p>
        <p class="soft">
          <span class="number">{ageMs === null ? UNKNOWN : formatDuration(Math.floor(ageMs / 500) * 500)}</span> since
          the last block
        </p>
      </div>
      <BlockBars blocks={blocks.value} />
    </section>
  );
}
