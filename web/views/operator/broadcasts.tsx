import { isRepair, listTreeBroadcasts, type TreeBroadcast, type TreeBroadcasts } from '#api/routes/diagnostics.ts';
import { BroadcastTree } from '../../components/charts/broadcast-tree.tsx';
import { Legend } from '../../components/charts/legend.tsx';
import { Title } from '../../components/frame/title.tsx';
import { Properties } from '../../components/properties.tsx';
import { Empty, QueryResult } from '../../components/results/query-result.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Address, Height, Time } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { refreshCount } from '../../data/live.ts';
import { type Route, toHref } from '../../data/route.ts';
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatNumber,
  orUnknown,
  shortenHex,
  UNKNOWN,
} from '../../text/format.ts';

/** How large consensus messages reached this node. Without an id, the view follows the latest one. */
export function Broadcasts({ id }: Route) {
  const query = useQuery(listTreeBroadcasts, { id: id || undefined }, refreshCount.value);
  return (
    <>
      <section>
        <Title>Broadcasts</Title>
        <p class="soft lead">
          In a large network the leader sends a block to a few validators, which forward it down a tree. A validator
          that does not get it in time repairs the gap by asking a neighbour or the leader.
        </p>
      </section>
      <QueryResult query={query} what="broadcasts">
        {(value) =>
          value.broadcasts.length === 0 ? (
            <Direct mode={value.mode} />
          ) : (
            <>
              <Chosen {...value} isLatest={id === ''} />
              <Recent broadcasts={value.broadcasts} chosen={value.tree?.id} />
            </>
          )
        }
      </QueryResult>
    </>
  );
}

function Direct({ mode }: Pick<TreeBroadcasts, 'mode'>) {
  if (mode === 'always') {
    return <Empty>No tree broadcast has reached this node since p2p started. Only validators take part.</Empty>;
  }
  return (
    <div class="notice" role="status">
      <strong>Messages go directly from the leader to this node.</strong>
      <p>
        {mode === 'off'
          ? 'The tree is turned off for the messages that this node sends, and no other leader has used it.'
          : 'That is as fast as the tree until there are 10 validators and the copies of one message add up to 3 MB.'}{' '}
        To see the tree anyway, set <code>p2p.tree</code> to <code>always</code> on the validators, or run{' '}
        <code>potoroo localnet --tree always</code>. Only validators take part.
      </p>
    </div>
  );
}

function Chosen({ address, broadcasts, tree, isLatest }: TreeBroadcasts & { isLatest: boolean }) {
  const broadcast = broadcasts.findLast(({ id }) => id === tree?.id);
  const latest = <a href={toHref('broadcasts')}>Follow the latest</a>;
  if (tree === null || broadcast === undefined) return <Empty>This message is no longer listed. {latest}.</Empty>;
  const { height, author, size, from, elapsed_ms, copies_received, copies_sent } = broadcast;
  return (
    <section>
      <header class="title">
        <h2>{isLatest ? 'Latest broadcast' : `Message ${shortenHex(broadcast.id)}`}</h2>
        {isLatest ? <a href={toHref('broadcasts', broadcast.id)}>Pin this one</a> : latest}
      </header>
      <div class="broadcast">
        <div>
          <BroadcastTree tree={tree} broadcast={broadcast} self={address} isRepaired={isRepair(broadcast)} />
          <Legend entries={LEGEND} />
        </div>
        <div>
          <Properties
            entries={[
              ['Height', <Height value={height} />],
              ['Author', <Address value={author} />],
              ['Size', formatBytes(size)],
              ['Delivery', <Delivery {...broadcast} />],
              ['Received from', from === null ? UNKNOWN : <Address value={from} />],
              ['Received after', orUnknown(elapsed_ms, formatDuration)],
              ['Copies', `${formatNumber(copies_received)} received, ${formatNumber(copies_sent)} sent`],
            ]}
          />
          <p class="soft">
            {tree.complete
              ? `The plan has ${formatCount(tree.nodes.length, 'validator')}.`
              : "Only this node's branch is shown, because the author was connected to other validators than this node is now."}{' '}
            A node knows only its own repairs. <code>potoroo debug broadcast</code> shows all of a local network.
          </p>
        </div>
      </div>
    </section>
  );
}

const LEGEND = [
  ['key author', 'author'],
  ['key own', 'this node'],
  ['key planned', 'planned'],
  ['key delivered', 'delivered'],
  ['key failed', 'late or lost'],
  ['key repair', 'repair'],
] as const;

function Delivery(broadcast: TreeBroadcast) {
  if (isRepair(broadcast)) return <span class="tag warn">repair by {broadcast.source}</span>;
  if (broadcast.source === null) return <span class="tag down">not received</span>;
  return <>{broadcast.source === 'self' ? 'sent by this node' : 'from the parent'}</>;
}

function Recent({ broadcasts, chosen }: { broadcasts: readonly TreeBroadcast[]; chosen: string | undefined }) {
  const columns: Column<TreeBroadcast>[] = [
    {
      name: 'Message',
      cell: ({ id }) => (
        <a href={toHref('broadcasts', id)} aria-current={id === chosen || undefined}>
          <code>{id.slice(0, 8)}</code>
        </a>
      ),
    },
    { name: 'Height', class: 'end', cell: ({ height }) => <Height value={height} /> },
    { name: 'Age', class: 'wide', cell: ({ announced_ms }) => <Time atMs={announced_ms} /> },
    { name: 'Author', class: 'wide', cell: ({ author }) => <Address value={author} /> },
    { name: 'Size', class: 'wide end', cell: ({ size }) => formatBytes(size) },
    { name: 'Delivery', cell: (row) => <Delivery {...row} /> },
    { name: 'After', class: 'wide end', cell: ({ elapsed_ms }) => orUnknown(elapsed_ms, formatDuration) },
    { name: 'Copies in / out', class: 'wide end', cell: (row) => `${row.copies_received} / ${row.copies_sent}` },
  ];
  return (
    <section>
      <header class="title">
        <h2>Last {formatCount(broadcasts.length, 'broadcast')}</h2>
        <p class="soft">{formatCount(broadcasts.filter(isRepair).length, 'repair')}</p>
      </header>
      <Table rows={broadcasts.toReversed()} columns={columns} keyOf={({ author, id }) => `${author} ${id}`} isPlain />
    </section>
  );
}
