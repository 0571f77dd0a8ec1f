import { isRepair, listTreeBroadcasts, type TreeBroadcast, type TreeBroadcasts } from '#api/routes/diagnostics.ts';
import { CodedError, orNull } from '#runtime/errors.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { formatColumns } from '../../terminal/columns.ts';

const HEADER = [
  'TIME (UTC)',
  'HEIGHT',
  'ID',
  'AUTHOR',
  'BYTES',
  'PARENT',
  'FROM',
  'SOURCE',
  'MS',
  'IN',
  'OUT',
  'REQUESTS',
];

/** @throws NODE_ANSWER, and the node's errors */
export function fetchBroadcasts(url: string): Promise<TreeBroadcasts> {
  return withClient(url, async (client) => {
    const broadcasts = await orNull(client.call(listTreeBroadcasts, {}), 'ROUTE_NOT_FOUND');
    if (broadcasts !== null) return broadcasts;
    throw new CodedError(
      'NODE_ANSWER',
      `${client.url} does not list broadcasts. It needs rpc.page and rpc.diagnostics`,
    );
  });
}

/** Says why a node has no broadcasts to show. */
export function explainNone(mode: TreeBroadcasts['mode']): string {
  const reasons: Record<string, string> = {
    auto: 'Messages go directly, because the network or its blocks are too small to need the tree. To use it anyway, set p2p.tree to "always", or start `potoroo localnet --tree always`.',
    always: 'Only validators take part in the tree, and the list is cleared when p2p restarts.',
    off: 'This node sends its messages directly, because p2p.tree is "off".',
  };
  return reasons[mode] ?? `p2p.tree is "${mode}".`;
}

export function formatBroadcasts({ broadcasts, mode }: TreeBroadcasts): string[] {
  if (broadcasts.length === 0) return ['No tree broadcasts.', explainNone(mode)];
  return formatColumns([HEADER, ...broadcasts.map(toRow)], [0, 2, 3, 5, 6, 7]);
}

function toRow(broadcast: TreeBroadcast): string[] {
  const { height, id, author, size, parent, from, source, elapsed_ms, copies_received, copies_sent } = broadcast;
  const time = new Date(broadcast.announced_ms).toJSON()?.slice(11, 23);
  const how = isRepair(broadcast) ? `${source} (repair)` : (source ?? 'missing');
  const cells = [time, height, short(id), short(author), size, short(parent), short(from), how, elapsed_ms];
  return [...cells, copies_received, copies_sent, broadcast.requests].map((cell) => String(cell ?? '-'));
}

export function short(hex: string | null): string {
  return hex?.slice(0, 8) ?? '-';
}
