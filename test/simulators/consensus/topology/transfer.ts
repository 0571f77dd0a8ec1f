import {
  type GossipPeer,
  isAdvertising,
  isFlooded,
  isForwardedTo,
  mayMissBatch,
  selectReceivers,
} from '#actors/pocket/p2p/core/gossip/routes.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { Timeline } from '../../kit/timeline.ts';
import { Violation } from '../invariants.ts';
import type { Host } from './host.ts';
import type { TopologyWorld } from './topology-world.ts';

/** Gossipsub's mesh degree, heartbeat, and the heartbeats and share of peers with which it advertises a message. */
const DEGREE = 6;
const HEARTBEAT_MS = 1_000;
const ADVERTISEMENTS = 3;
const ADVERTISED_SHARE = 0.25;
/** A node with fewer neighbours grafts more peers. */
const LOW_DEGREE = 4;
/** From the arrival of a full node's batch to the publication of what was admitted. */
const ADMISSION_MS = [5, 120] as const;
/** Enough for three layers of full nodes, and a repair by advertisement. */
const SPREAD_MS = 4_000;

/** The hosts that have seen one gossipsub message. */
type Batch = Set<Host>;

/** One transfer on its way through a model of gossipsub, on the product's routes. */
export class Transfer {
  readonly #world: TopologyWorld;
  readonly #random: RandomSource;
  /** Its own time, so that no blocks need to be simulated meanwhile. */
  readonly #timeline = new Timeline();
  readonly #entry: Host;
  /** A validator's batch is only queued, so it does not keep a host from admitting the transfer again. */
  readonly #admitted = new Set<Host>();
  /** Copies that each host was sent without asking, duplicates included. */
  readonly #copies = new Map<Host, number>();
  readonly #reached = new Set<Host>();
  readonly #neighbours = new Map<Host, readonly Host[]>();
  #sentByFullNodes = 0;

  constructor(world: TopologyWorld, random: RandomSource, entry: Host) {
    this.#world = world;
    this.#random = random;
    this.#entry = entry;
    this.#reached.add(entry);
    this.#admit(entry);
  }

  /** Spreads it. @throws Violation */
  check() {
    this.#timeline.run(SPREAD_MS);
    const entry = this.#entry;
    const fail = (what: string) =>
      new Violation('gossip', `a transfer sent to ${entry.role} ${entry.node.name} ${what}`);
    // Such copies would count against the rate limit of the full node's own transactions.
    if (entry.role !== 'full_node' && this.#sentByFullNodes > 0)
      throw fail(`is sent ${this.#sentByFullNodes} times by full nodes`);
    for (const host of this.#world.validators) {
      if (!this.#reached.has(host) && countBridges(this.#world, host) < 2)
        throw fail(`does not reach ${host.node.name}`);
      // A validator that lacks a connection gets a copy from each of its neighbours.
      if (host.role === 'validator' && host.wants.size > 0) continue;
      const copies = (this.#copies.get(host) ?? 0) / host.outlets.length;
      if (copies > Math.max(2, entry.outlets.length))
        throw fail(`crosses the link of ${host.node.name} ${copies} times`);
    }
  }

  #admit(host: Host) {
    if (this.#admitted.has(host)) return;
    this.#admitted.add(host);
    this.#timeline.after(this.#random.between(...ADMISSION_MS), () => {
      const peers = host.peers.map((peer) => describe(host, peer));
      const receivers = selectReceivers(host.role, peers, this.#random.between(0, 1_000) / 1_000);
      this.#spread(
        host,
        receivers.map(({ peer }) => peer),
        new Set([host]),
      );
    });
  }

  #spread(from: Host, receivers: readonly Host[], batch: Batch) {
    if (from.role === 'full_node') this.#sentByFullNodes += receivers.length;
    for (const to of receivers) {
      this.#copies.set(to, (this.#copies.get(to) ?? 0) + 1);
      this.#timeline.after(this.#delayMs(from, to), () => this.#receive(from, to, batch));
    }
    if (!isAdvertising(from.role)) return;
    const firstMs = this.#random.between(0, HEARTBEAT_MS);
    for (let beat = 0; beat < ADVERTISEMENTS; beat++)
      this.#timeline.after(firstMs + beat * HEARTBEAT_MS, () => this.#advertise(from, batch));
  }

  /** The advertisement, the request and the batch each cross the link. */
  #advertise(from: Host, batch: Batch) {
    const share = Math.max(ADVERTISED_SHARE, DEGREE / from.peers.length);
    for (const to of from.peers) {
      const isCertain = this.#neighboursOf(from).includes(to) && mayMissBatch(describe(from, to));
      if (!batch.has(to) && (isCertain || this.#random.happens(share)))
        this.#timeline.after(3 * this.#delayMs(from, to), () => this.#receive(from, to, batch));
    }
  }

  #receive(from: Host, at: Host, batch: Batch) {
    if (batch.has(at)) return;
    batch.add(at);
    this.#reached.add(at);
    const source = describe(at, from);
    if (!source.isValidator) return this.#admit(at);
    const receivers = isFlooded(source)
      ? at.peers
      : this.#neighboursOf(at).filter((peer) =>
          isForwardedTo(at.role, source, describe(at, peer), this.#world.validators.length),
        );
    this.#spread(
      at,
      receivers.filter((peer) => peer !== from),
      batch,
    );
  }

  /** A peer with few others to choose from is always among them. */
  #neighboursOf(host: Host): readonly Host[] {
    let neighbours = this.#neighbours.get(host);
    if (neighbours === undefined) {
      const grafted = host.peers.filter(({ peers }) => peers.length <= LOW_DEGREE);
      neighbours = [...new Set([...host.clients, ...this.#random.sample(host.peers, DEGREE), ...grafted])];
      this.#neighbours.set(host, neighbours);
    }
    return neighbours;
  }

  #delayMs(from: Host, to: Host): number {
    return this.#world.network.wideArea!.link(from.node.index, to.node.index).delayMs;
  }
}

/**
 * The hidden validators that link this validator's part of the mesh to other parts. None, unless the mesh is split. Of
 * several, each may leave a batch to the others: see docs/protocol/p2p.md#routes-of-transactions.
 */
function countBridges({ validators }: TopologyWorld, validator: Host): number {
  const part = new Set(validator.outlets);
  for (const { peers } of part) {
    for (const peer of peers) if (peer.role === 'validator' || peer.role === 'sentry') part.add(peer);
  }
  return validators.filter(({ outlets }) => new Set(outlets.map((one) => part.has(one))).size === 2).length;
}

function describe(host: Host, peer: Host): GossipPeer & { readonly peer: Host } {
  const isCarried = peer.role === 'hidden';
  const isBlockSource = host.node.state?.sync.source?.peer.hex === peer.address;
  const { validators, wants } = peer;
  return {
    peer,
    isValidator: validators.length > 0,
    isCarried,
    isBlockSource,
    keys: isCarried ? [] : validators,
    wants,
  };
}
