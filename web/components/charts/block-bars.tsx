import type { BlockSummary } from '#api/routes/blocks.ts';
import { toHref } from '../../data/route.ts';
import { formatCount, formatNumber } from '../../text/format.ts';
import { Legend } from './legend.tsx';

/** Minimum bar height, so that empty blocks are visible. */
const MIN_HEIGHT = 0.04;

const LEGEND = [
  ['cell block', 'taller: more transactions'],
  ['cell block newest', 'latest'],
  ['cell block late', 'extra rounds'],
] as const;

/** Recent blocks as bars. The height shows the transaction count; blocks that needed extra rounds are marked. */
export function BlockBars({ blocks }: { blocks: readonly BlockSummary[] }) {
  const most = Math.max(1, ...blocks.map(({ transactions }) => transactions ?? 0));
  const total = blocks.reduce((sum, { transactions }) => sum + (transactions ?? 0), 0);
  return (
    <figure class="block-bars">
      {/* Keyboard users skip these sixty links. The same blocks are in a table under Blocks. */}
      <div aria-hidden="true">
        {blocks.map(({ height, transactions, round }, index) => {
          const share = Math.max(MIN_HEIGHT, Math.sqrt((transactions ?? 0) / most));
          const rounds = round > 0 ? `, committed in round ${round}` : '';
          return (
            <a
              key={height}
              tabIndex={-1}
              href={toHref('block', height)}
              title={`Block ${formatNumber(height)}: ${formatCount(transactions ?? 0, 'transaction')}${rounds}`}
            >
              <i
                class={`block ${index === 0 ? 'newest' : ''} ${round > 0 ? 'late' : ''}`}
                style={{ height: `${share * 100}%` }}
              />
            </a>
          );
        })}
      </div>
      <figcaption class="title">
        <Legend entries={LEGEND} />
        <p class="soft">
          {formatCount(total, 'transaction')} in the last {formatCount(blocks.length, 'block')}
        </p>
      </figcaption>
    </figure>
  );
}
