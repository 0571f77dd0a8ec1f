import type { RandomSource } from '../../kit/random-source.ts';

/** Two nodes that are connected. */
export type Link<N> = readonly [N, N];

/**
 * A random topology. The core nodes form a connected graph, and every other node links to one of them. Nodes that can
 * only dial have no links to each other, except those that the graph needs.
 */
export function drawLinks<N>(random: RandomSource, core: readonly N[], others: readonly N[]): Link<N>[] {
  const links: Link<N>[] = [];
  const joined = random.sample(core, core.length);
  joined.forEach((node, at) => {
    if (at > 0) links.push([node, joined[random.between(0, at)]!]);
  });
  for (const node of others) links.push([node, random.pick(core)]);
  const all = [...core, ...others];
  const hidden = new Set(random.sample(all, random.between(0, all.length)));
  const density = random.pick([0, 0.1, 0.3, 0.7]);
  all.forEach((one, at) => {
    for (const other of all.slice(at + 1)) {
      const isPossible = !hidden.has(one) || !hidden.has(other);
      if (random.happens(density) && isPossible) links.push([one, other]);
    }
  });
  return links;
}
