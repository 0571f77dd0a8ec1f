import { connectionLimit, countMeshSlots } from '#actors/pocket/p2p/core/connection-limit.ts';
import type { GossipRole } from '#actors/pocket/p2p/core/gossip/routes.ts';
import { selectListings } from '#actors/pocket/p2p/core/handshake.ts';
import { MAX_PER_ADDRESS } from '#actors/pocket/p2p/core/peer-book.ts';
import { Violation } from '../invariants.ts';
import type { Link } from '../world/links.ts';
import { type Layout, validatorsAt } from './layout.ts';

/**
 * The connections of a layout: the configured ones, and those that discovery adds.
 * @throws Violation if the product's listings or limits leave out a connection that is possible and needed
 */
export function dial(layout: Layout): Link<number>[] {
  const { sites, stakes, blocked } = layout;
  const keys = sites.map((_, index) => validatorsAt(layout, index));
  const listings = keys.map((carried, index) => selectListings([...new Set([index, ...carried])]));
  const peers = sites.map(() => new Set<number>());
  const canDial = (from: number, to: number) =>
    sites[to]!.isListening && !blocked.some((pair) => pair.includes(from) && pair.includes(to));
  const connect = (from: number, targets: readonly number[]) => {
    for (const to of targets) {
      peers[from]!.add(to);
      peers[to]!.add(from);
    }
  };
  const findMissing = (index: number) => {
    const reached = new Set([index, ...peers[index]!].flatMap((one) => keys[one]!));
    return [...stakes.keys()].filter((validator) => !reached.has(validator));
  };
  for (const [from, site] of sites.entries())
    connect(
      from,
      site.peers.filter((to) => site.role === 'hidden' || canDial(from, to)),
    );
  const members = [...sites.keys()].filter((index) => ['validator', 'sentry'].includes(sites[index]!.role));
  for (const from of members) {
    const reachable = members.filter((to) => canDial(from, to));
    for (const validator of findMissing(from)) {
      connect(from, reachable.filter((to) => listings[to]!.includes(validator)).slice(0, MAX_PER_ADDRESS));
    }
  }
  for (const from of members) {
    const lost = findMissing(from).find((one) => members.some((to) => canDial(from, to) && keys[to]!.includes(one)));
    if (lost !== undefined) throw new Violation('connections', `site ${from} finds no sentry of validator ${lost}`);
    checkLimit(layout, from, [...peers[from]!], keys);
  }
  return peers.flatMap((own, from) => [...own].filter((to) => from < to).map((to) => [from, to] as const));
}

/** The smallest `max_connections` that has room for the validators and observers stands for the default in a large set. */
function checkLimit({ sites, stakes }: Layout, index: number, peers: readonly number[], keys: readonly number[][]) {
  const count = (role: GossipRole) => peers.filter((peer) => sites[peer]!.role === role).length;
  const observers = count('full_node');
  const config = { max_observers: observers, max_connections: Math.max(8, 2 * observers, stakes.length + observers) };
  const holders = (validator: string) => peers.filter((peer) => keys[peer]!.includes(Number(validator))).length;
  const limit = connectionLimit(config, countMeshSlots(Object.keys(stakes), holders) + count('hidden'));
  if (peers.length > limit)
    throw new Violation('connections', `site ${index} has ${peers.length} peers, and room for ${limit}`);
}
