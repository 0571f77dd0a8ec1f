import { type Body, encodeControl, type TreeControl } from '#actors/pocket/p2p/core/tree/frames.ts';
import type { TreeHost } from '#actors/pocket/p2p/core/tree/host.ts';
import { RainTree } from '#actors/pocket/p2p/core/tree/rain-tree.ts';
import { AUTHOR, type Outcome, type World } from './world.ts';

const addressOf = (node: number): string => node.toString(16).padStart(40, '0');
const nodeOf = (address: string): number => Number.parseInt(address, 16);

/**
 * One broadcast in which every honest node runs the product's `RainTree`. Frames are passed decoded, so bodies are not
 * fragmented or hashed again.
 * @param hasRepair false drops every request, which leaves the bare tree
 */
export function broadcastByTree(world: World, hasRepair = true): Outcome {
  const { nodes, sizeBytes } = world.conditions;
  const clock = { now: () => world.nowMs, monotonicMs: () => world.nowMs, after: world.after.bind(world) };
  const trees = Array.from({ length: nodes }, (_, node) => new RainTree(hostOf(node)));

  function hostOf(node: number): TreeHost {
    return {
      clock,
      random: world,
      send: (to, frame) => send(node, nodeOf(to), frame),
      sendBody(to, body, onProgress) {
        world.sendBody(node, nodeOf(to), () => receive(node, nodeOf(to), body), onProgress);
        return true;
      },
      deliver: () => world.reach(node, nodeOf(trees[node]!.records[0]!.from!)),
      arrived: () => undefined,
      count: () => undefined,
    };
  }

  function send(from: number, to: number, frame: TreeControl): void {
    if (frame.kind === 'want' && !hasRepair) return;
    world.sendFrame(from, to, encodeControl(frame).length, () => receive(from, to, frame));
  }

  function receive(from: number, to: number, frame: TreeControl | Body): void {
    if (world.behaviourOf(to) === 'honest') trees[to]!.receive(addressOf(from), frame);
    // A silent node lies to its neighbours at once, so that they ask it first. Its parent still wastes a copy on it.
    else if (frame.kind === 'announce') {
      for (const neighbour of frame.neighbours) send(to, nodeOf(neighbour), { kind: 'have', id: frame.id });
    }
  }

  const author = addressOf(AUTHOR);
  const members = Array.from({ length: nodes - 1 }, (_, index) => addressOf(index + 1));
  const message = new Uint8Array(sizeBytes);
  new DataView(message.buffer).setFloat64(0, world.fraction());
  for (const tree of trees) tree.onView(1n, 0, [author]);
  trees[AUTHOR]!.broadcast({ author, members, message, sendToOthers: () => undefined });
  return world.finish();
}
