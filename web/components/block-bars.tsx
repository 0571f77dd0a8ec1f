import type { BlockSummary } from '../data/api-types.ts';
import { toHref } from '../data/route.ts';
import { formatCount, formatNumber } from '../text/format.ts';

/** Minimum bar height, so that empty blocks are visible. */
const MIN_HEIGHT = 0.04;

/** Recent blocks as bars. The height shows the transaction count; blocks that needed extra rounds are marked. */
export function BlockBars({ blocks }: { blocks: readonly BlockSummary[] }) {
  const most = Math.max(1, ...blocks.map(({ transactions }) => transactions ?? 0));
  const total = blocks.reduce((sum, { transactions }) => sum + (transactions ?? 0), 0);
  return (
    <figure class="block-bars">
      {/* The same blocks are in a table under Explore: who goes by keyboard need not pass sixty links here. */}
      <div aria-hidden="true">
        {blocks.map(({ height, transactions, round }) => {
          const share = Math.max(MIN_HEIGHT, Math.sqrt((transactions ?? 0) / most));
          const lost = round > 0 ? `, committed in round ${round}` : '';
          return (
            <a
              key={height}
              tabIndex={-1}
              href={toHref('block', height)}
              class={round > 0 ? 'late' : undefined}
              title={`Block ${formatNumber(height)}: ${formatCount(transactions ?? 0, 'transaction')}${lost}`}
            >
              <i style={{ height: `${share * 100}%` }} />
            </a>
          );
        })}
      </div>
      <figcaption class="soft">
        {formatCount(total, 'transaction')} in the last {formatCount(blocks.length, 'block')}
      </figcaption>
    </figure>
  );
}
