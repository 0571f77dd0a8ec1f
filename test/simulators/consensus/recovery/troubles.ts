import { isLeader } from '#actors/pocket/consensus/core/state.ts';
import type { SimulatedNode } from '../node/node.ts';
import { MAX_TRANSFERS } from '../node/processor.ts';
import { checkRecovery } from './checks.ts';
import type { LifeWorld } from './life-world.ts';

/** The wait for gossip, a failed round and a good one. */
const DEAD_LEADER_MS = 6_000;
/** The slowest machine needs 100 s for a full block. */
const BACKLOG_MS = 1_200_000;

/** Passing troubles of honest nodes. Each starts under load, and has ended when it returns. */
export const TROUBLES: readonly ((world: LifeWorld) => void)[] = [
  overloadMachines,
  delayBlocks,
  slowFlushes,
  silenceNode,
  serveWrongBlocks,
  killIdleLeader,
];

function overloadMachines(world: LifeWorld) {
  const { nodes, costs, random } = world;
  const transferMs = costs.transferMs * random.pick([10, 50, 400]);
  for (const { processor } of random.sample(nodes, random.pick([1, 3, 5]))) processor!.costs = { ...costs, transferMs };
  world.advance(8);
  for (const { processor } of nodes) processor!.costs = costs;
  // Queued blocks keep their cost, so the trouble lasts until they are done.
  const { height } = world.checker;
  world.setLoad(false);
  world.run(BACKLOG_MS, () => nodes.every((node) => node.height >= height));
  world.setLoad(true);
}

/** Smaller blocks would be no quicker, so blocks must stay large, and the timeout must grow to fit them. */
export function delayBlocks(world: LifeWorld, blockMs = world.random.between(400, 2_000)) {
  const { nodes, costs } = world;
  // A validator that is still behind after an earlier trouble would fail its rounds for that reason.
  world.run(BACKLOG_MS, () => world.validators.every(({ height }) => height >= world.checker.height - 1));
  for (const { processor } of nodes) processor!.costs = { ...costs, blockMs };
  world.advance(16);
  const { transfers, failedRounds } = world.advance(8);
  checkRecovery(failedRounds === 0, `a fixed delay of ${blockMs} ms still fails ${failedRounds} rounds in 8 blocks`);
  checkRecovery(transfers >= MAX_TRANSFERS / 2, `a fixed delay of ${blockMs} ms shrinks blocks to ${transfers}`);
  for (const { processor } of nodes) processor!.costs = costs;
}

function slowFlushes(world: LifeWorld) {
  const { nodes, random } = world;
  for (const node of random.sample(nodes, random.pick([1, 3, 5]))) node.slownessMs = random.between(20, 1_500);
  world.advance(6);
  for (const node of nodes) node.slownessMs = 0;
}

function silenceNode(world: LifeWorld) {
  world.isolate(world.random.pick(world.nodes));
  world.advance(5);
  world.network.heal();
}

/** A node falls behind, and the first blocks that each peer serves are damaged. */
function serveWrongBlocks(world: LifeWorld) {
  silenceNode(world);
  for (const node of world.nodes) damageNextResponse(node);
  world.advance(3);
  for (const node of world.nodes) node.hooks = null;
}

function damageNextResponse(node: SimulatedNode) {
  node.hooks = {
    onSend: (outbound) => outbound,
    onReceive: () => undefined,
    onForward: (message) => message,
    claims: (height) => height,
    serves(blocks) {
      node.hooks = null;
      return blocks.map(({ block, commitQc }) => ({ block: block.slice(0, -1), commitQc }));
    },
  };
}

/** Transactions arrive early in an empty interval whose leader is down. */
function killIdleLeader(world: LifeWorld) {
  world.setLoad(false);
  world.advance(3);
  world.run(world.random.between(2_000, 10_000));
  const leader = world.validators.find(({ state }) => isLeader(state!));
  leader?.crash();
  world.setLoad(true);
  world.advance(1, DEAD_LEADER_MS);
  leader?.start();
  world.setLoad(true);
}
