import type { PeerList, PeerStatus } from '#actors/pocket/p2p/core/peer-control.ts';
import { formatColumns, quoted } from '../../terminal/columns.ts';

const HEADER = ['PEER ID', 'ADDRESS', 'STATE', 'VERSION', 'QUEUE', 'SCORE', 'ORIGIN', 'MULTIADDR'];

/** Identifiers are never shortened, because they are the arguments of the other commands. */
export function formatPeerList({ self, peers, bans }: PeerList): string[] {
  const banRows = bans.map(({ peer, until, by }) => [peer, until, by]);
  const notes = peers.flatMap(toNotes);
  return [
    `this node: ${self.multiaddrs[0] ?? self.peer_id}`,
    '',
    ...(peers.length === 0
      ? ['No peers. Add one with `potoroo peer add HOST:PORT`.']
      : formatColumns([HEADER, ...peers.map(toRow)], [0, 1, 2, 3, 6, 7])),
    ...(notes.length === 0 ? [] : ['', ...notes]),
    ...(bans.length === 0 ? [] : ['', ...formatColumns([['BANNED', 'UNTIL', 'BY'], ...banRows])]),
  ];
}

function toNotes(peer: PeerStatus): string[] {
  return [
    ...(peer.other_network
      ? [`${peer.peer_id} is refused, because it is on another network: ${quoted(peer.other_network)}`]
      : []),
    ...(peer.private ? [`${peer.peer_id} is private`] : []),
    ...(peer.carries.length > 0 ? [`${peer.peer_id} is a sentry of ${peer.carries.join(', ')}`] : []),
  ];
}

function toRow({ peer_id, address, state, version, queue, score, origin, multiaddr }: PeerStatus): string[] {
  const endpoint = multiaddr.replace(/\/p2p\/[^/]*$/, '');
  return [peer_id, address, state, version, String(queue), String(score), origin, endpoint].map((cell) => cell || '-');
}
