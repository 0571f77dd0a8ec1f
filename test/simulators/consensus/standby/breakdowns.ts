import type { Crash } from '../node/node.ts';
import type { SignerClient } from './signer-client.ts';
import type { StandbyWorld } from './standby-world.ts';

/** Breaks a node. @returns the repair */
type Breakdown = (world: StandbyWorld, client: SignerClient) => () => void;

/** The ways in which one node fails while its signer and the key's other node work. */
export const BREAKDOWNS = {
  actor: crash('actor'),
  process: crash('process'),
  power: crash('power'),
  freeze(_, { node }) {
    node.pause();
    return () => node.resume();
  },
  'cut from its signer'(_, client) {
    client.isCut = true;
    return () => {
      client.isCut = false;
    };
  },
  'cut from its peers': cut({ inbound: true, outbound: true }),
  'receives nothing': cut({ inbound: true, outbound: false }),
  'sends nothing': cut({ inbound: false, outbound: true }),
  'slow disk'(_, { node }) {
    node.slownessMs = 1_500;
    return () => {
      node.slownessMs = 0;
    };
  },
  'hung disk'(world, client) {
    client.node.slownessMs = 1e9;
    return () => {
      client.node.slownessMs = 0;
      crash('process')(world, client)();
    };
  },
} satisfies Record<string, Breakdown>;

export type BreakdownName = keyof typeof BREAKDOWNS;

/** @returns the repair */
export function breakDown(world: StandbyWorld, client: SignerClient, name: BreakdownName): () => void {
  world.trace.note(world.nowMs, client.node.name, `breaks down: ${name}`);
  const repair = BREAKDOWNS[name](world, client);
  return () => {
    world.trace.note(world.nowMs, client.node.name, `is repaired: ${name}`);
    repair();
  };
}

function crash(how: Crash): Breakdown {
  return (_, client) => {
    client.node.crash(how);
    // The connection belongs to another actor than consensus.
    if (how !== 'actor') client.signer.disconnect(client.node, how === 'process' && !client.isCut);
    return () => client.startNode();
  };
}

/** The repair heals the links of all nodes. */
function cut({ inbound, outbound }: { inbound: boolean; outbound: boolean }): Breakdown {
  return ({ network, nodes }, { node }) => {
    for (const other of nodes) {
      if (inbound) network.cut(other, node);
      if (outbound) network.cut(node, other);
    }
    return () => network.heal();
  };
}
