import { listRateLimits, type RateLimit } from '#api/routes/ibc.ts';
import { rateLimitKey } from '#chain/ibc/paths.ts';
import { forwardSource } from '../../data/lists/route-sources.ts';
import { isBlank, useList } from '../../data/lists/use-list.ts';
import { formatDuration } from '../../text/format.ts';
import { List } from '../results/list.tsx';
import { type Column, Table } from '../table.tsx';
import { Amount, ChainText, Hex } from '../values.tsx';

const keyOf = ({ channel_id, denom }: RateLimit): string => rateLimitKey(channel_id, denom);

const COLUMNS: readonly Column<RateLimit>[] = [
  { name: 'Channel', cell: ({ channel_id }) => <code>{channel_id}</code> },
  {
    name: 'Token',
    class: 'written',
    cell: ({ path, denom }) => (path === null ? <Hex value={denom} what="voucher name" /> : <ChainText value={path} />),
  },
  { name: 'Window', class: 'number', cell: ({ window_ms }) => formatDuration(window_ms) },
  { name: 'Can arrive now', class: 'end', cell: ({ inflow, denom }) => <Quota {...inflow} denom={denom} /> },
  { name: 'Can leave now', class: 'end', cell: ({ outflow, denom }) => <Quota {...outflow} denom={denom} /> },
];

function Quota({ max, available, denom }: RateLimit['inflow'] & { denom: string }) {
  if (max === null || available === null) return <span class="soft">no limit</span>;
  return (
    <span class="quota">
      {available === '0' ? <span class="tag down">nothing</span> : <Amount value={available} denom={denom} />}
      <small class="soft">
        of <Amount value={max} denom={denom} />
      </small>
    </span>
  );
}

/** The rate limits of the channels. It shows nothing if there are none. */
export function RateLimits() {
  const source = forwardSource(
    listRateLimits,
    ({ cursor, per_page }) => ({ cursor, limit: per_page }),
    ({ rate_limits }) => rate_limits,
    { cursorOf: keyOf },
  );
  const list = useList('limits', source);
  if (isBlank(list)) return null;
  return (
    <section aria-label="Rate limits">
      <h2>Rate limits</h2>
      <p class="soft">A larger transfer is refused as a whole. The other chain may have limits of its own.</p>
      <List list={list} what="rate limits">
        {(limits) => <Table rows={limits} columns={COLUMNS} keyOf={keyOf} />}
      </List>
    </section>
  );
}
