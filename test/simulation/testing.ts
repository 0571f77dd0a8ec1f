import assert from 'node:assert/strict';
import type { World } from './world/world.ts';

/** Runs until these nodes have committed this many blocks. */
export function reach(world: World, height: number, withinMs = 60_000, nodes = world.nodes): void {
  const isReached = world.run(withinMs, () => nodes.every((node) => node.height >= height));
  assert.ok(isReached, `stuck at ${nodes.map((node) => `${node.height}/${node.state?.view.round}`).join(' ')}`);
}

/** Runs until these nodes are this many blocks beyond the one that is furthest ahead now. */
export function advance(world: World, blocks: number, withinMs = 60_000, nodes = world.nodes): void {
  reach(world, Math.max(...nodes.map(({ height }) => height)) + blocks, withinMs, nodes);
}
