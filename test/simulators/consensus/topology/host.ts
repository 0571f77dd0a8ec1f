import type { Reachability } from '#actors/pocket/consensus/shell/reachability.ts';
import { findMissedValidators, findWantedAuthors } from '#actors/pocket/p2p/core/forwarders.ts';
import type { GossipRole } from '#actors/pocket/p2p/core/gossip/routes.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { SimulatedNode } from '../node/node.ts';
import { announceTip } from '../world/announcements.ts';

/** A simulated node with what its p2p actor knows: its role, and its running peers. */
export class Host {
  readonly node: SimulatedNode;
  readonly role: GossipRole;
  /** Hex. */
  readonly address: string;
  readonly reachability: Reachability;
  /** The other ends of its connections, running or not. */
  readonly links: Host[] = [];
  peers: readonly Host[] = [];
  /** Hex addresses of the running validators that it is or carries. */
  validators: readonly string[] = [];
  /** The peers that get its consensus messages: validators and their sentries. */
  members: readonly Host[] = [];
  /** The same, by the validators that they lead to. */
  readonly routes = new Map<string, Host[]>();
  /** The hidden validators that it carries. */
  clients: readonly Host[] = [];
  wants: ReadonlySet<string> = new Set();
  /** What its consensus actor was last told. */
  readonly #reported = new Map<string, string>();
  #subscribed = new Set<Host>();

  constructor(node: SimulatedNode, role: GossipRole, reachability: Reachability) {
    this.node = node;
    this.role = role;
    this.address = toHex(node.options.address);
    this.reachability = reachability;
  }

  /** The members of the mesh that send its consensus messages: its sentries, or itself. */
  get outlets(): readonly Host[] {
    return this.role === 'hidden' ? this.peers : [this];
  }

  /** Call these three in order, each on all hosts. */
  updatePeers() {
    this.peers = this.links.filter(({ node }) => node.up);
    this.clients = this.peers.filter(({ role }) => role === 'hidden');
    this.validators = (this.role === 'validator' || this.role === 'hidden' ? [this] : this.clients).map(
      ({ address }) => address,
    );
  }

  updateRoutes(current: readonly string[]) {
    this.routes.clear();
    for (const peer of this.peers) {
      for (const address of peer.validators) {
        if (!this.validators.includes(address)) this.routes.set(address, [...(this.routes.get(address) ?? []), peer]);
      }
    }
    this.members = [...new Set([...this.routes.values()].flat())];
    this.wants = new Set(findMissedValidators(current, this.validators, [...this.routes.keys()]));
  }

  updateConsensus(current: readonly string[], areDistant: (one: SimulatedNode, other: SimulatedNode) => boolean) {
    const { outlets } = this;
    const reached = current.filter((address) => outlets.some(({ routes }) => routes.has(address)));
    const isDistant = (address: string) =>
      outlets.every(({ node, routes }) => (routes.get(address) ?? []).every((peer) => areDistant(node, peer.node)));
    this.reachability.connected = this.peers.map(({ node }) => node.options.address);
    this.#report(
      'peers',
      this.peers.map(({ address }) => address),
      reached.join(),
    );
    this.#report(
      'wanted',
      findWantedAuthors(
        current,
        this.address,
        outlets.flatMap(({ members }) => members),
      ),
    );
    this.#report('distant', reached.filter(isDistant));
    for (const peer of this.peers) if (!this.#subscribed.has(peer)) announceTip(peer.node, this.node);
    this.#subscribed = new Set(this.peers);
  }

  /** Its consensus actor has restarted. */
  forgetReports() {
    this.#reported.clear();
    this.#subscribed.clear();
  }

  #report(kind: 'peers' | 'wanted' | 'distant', addresses: readonly string[], context = '') {
    const key = `${addresses} ${context}`;
    if (this.#reported.get(kind) !== key) this.node.input({ kind, addresses: addresses.map(fromHex) });
    this.#reported.set(kind, key);
  }
}
