import { type Forwarder, selectForwarders } from '#actors/pocket/p2p/core/forwarders.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import type { SimulatedNode } from '../node/node.ts';
import type { Link } from './links.ts';
import type { Network } from './network.ts';

/** A node as its neighbours know it. */
interface Neighbour extends Forwarder {
  readonly node: SimulatedNode;
}

/** Models p2p in a sparse network: it reports connected peers and wanted authors, and picks forwarders. */
export class Mesh {
  readonly #network: Network;
  readonly #neighbours = new Map<SimulatedNode, readonly Neighbour[]>();

  constructor(network: Network) {
    this.#network = network;
  }

  /** From now on only these are connected. */
  connect(nodes: readonly SimulatedNode[], links: readonly Link<SimulatedNode>[]) {
    this.#network.connect(links);
    const known = nodes.map((node): Neighbour => {
      const missed = nodes.filter((other) => other !== node && !this.#network.areConnected(node, other));
      const reached = nodes.filter((other) => other !== node && this.#network.areConnected(node, other));
      const wants = new Set(missed.map(({ options }) => toHex(options.address)));
      for (const { options } of reached) wants.delete(toHex(options.address));
      // Half of the liars claim to be connected to every node.
      return { node, wants: node.options.liar && node.index % 2 === 0 ? new Set() : wants };
    });
    for (const node of nodes) {
      this.#neighbours.set(
        node,
        known.filter((one) => one.node !== node && this.#network.areConnected(node, one.node)),
      );
    }
    for (const node of nodes) this.introduce(node);
  }

  /** Tells a node its peers, and the authors that they want forwarded. */
  introduce(node: SimulatedNode) {
    const neighbours = this.#neighbours.get(node);
    if (!neighbours) return;
    const wanted = new Set(neighbours.flatMap(({ wants }) => [...wants]));
    wanted.delete(toHex(node.options.address));
    node.input({ kind: 'peers', addresses: neighbours.map((one) => one.node.options.address) });
    node.input({ kind: 'wanted', addresses: [...wanted].map((address) => Buffer.from(address, 'hex')) });
  }

  /** The peers through which a node sends to an address that it is not connected to. */
  forwardersTo(from: SimulatedNode, address: Uint8Array): SimulatedNode[] {
    return selectForwarders(this.#neighbours.get(from) ?? [], toHex(address), false).map(({ node }) => node);
  }

  /** The peers that want an author's messages from this node, except the one that delivered the message. */
  wanting(by: SimulatedNode, author: Uint8Array, from: Uint8Array): SimulatedNode[] {
    const name = toHex(author);
    return (this.#neighbours.get(by) ?? [])
      .filter(({ node, wants }) => wants.has(name) && !equalBytes(node.options.address, from))
      .map(({ node }) => node);
  }
}
