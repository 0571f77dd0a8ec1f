import assert from 'node:assert/strict';
import { decodeQc } from '#chain/consensus/consensus.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import type { Committed } from './node/disk.ts';
import type { SimulatedNode } from './node/node.ts';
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

/** Starts the nodes under load. @returns the chain of the first */
export function startUnderLoad(nodes: readonly SimulatedNode[]): Committed[] {
  for (const node of nodes) {
    node.start();
    node.setMempool(1);
  }
  return nodes[0]!.disk.committed;
}

/** Runs until this chain has this many blocks. */
export function extend(world: World, chain: readonly Committed[], height: number): void {
  assert.ok(
    world.run(600_000, () => chain.length >= height),
    `stopped at ${chain.length}`,
  );
}

export function missedBy({ options }: SimulatedNode, blocks: readonly Committed[]): number[] {
  return blocks.map(({ state }) => state.missed.get(toHex(options.address)) ?? 0);
}

export function turnsOf({ options }: SimulatedNode, blocks: readonly Committed[]): number {
  return blocks.filter(({ block }) => equalBytes(block.header.proposerAddress, options.address)).length;
}

export function failedRounds(blocks: readonly Committed[]): number {
  return blocks.reduce((sum, { commitQc }) => sum + decodeQc(commitQc).round, 0);
}
