import { toHex } from '#chain/encoding/hex.ts';
import { RandomSource } from '../../kit/random-source.ts';
import type { LedView } from '../invariants.ts';
import { modelKeys } from '../node/keys.ts';
import { MemoryJournal } from '../node/memory-journal.ts';
import type { SimulatedNode, SyncExchange } from '../node/node.ts';
import { announceTip } from '../world/announcements.ts';
import { drawStakes } from '../world/stakes.ts';
import { exchangeSync } from '../world/sync-exchange.ts';
import { World } from '../world/world.ts';
import { SharedSigner } from './shared-signer.ts';
import { SignerClient } from './signer-client.ts';

/** How often p2p looks for changes of its links and of its peers' roles. */
const LINKS_MS = 100;

/** A key's signer, and its two nodes. */
export interface SharedKey {
  readonly address: Uint8Array;
  readonly signer: SharedSigner;
  readonly clients: readonly SignerClient[];
}

/** A full mesh in which each key has two nodes and one remote signer. */
export class StandbyWorld extends World {
  readonly shared: SharedKey[] = [];
  /** By the index of the node. */
  readonly clients: SignerClient[] = [];
  /** False if the signers serve every node, so that their records alone guard the keys. */
  hasLeases = true;
  override twinLoss = 0;
  override intercept: World['intercept'] = (node, effect) => {
    if (effect.kind !== 'ask' || effect.ask.kind !== 'sign') return true;
    this.clients[node.index]!.sign(effect.id, effect.ask.request);
    return false;
  };
  /** The peers that each node was last told of. */
  readonly #peers = new Map<SimulatedNode, string>();

  addSharedKeys(random: RandomSource): this {
    for (const { address } of this.keys.validators.list) {
      const signer = new SharedSigner(this, this.hasLeases ? 2 : 1);
      const clients = [new MemoryJournal(), new MemoryJournal()].map((journal) => {
        const node = this.add({ address, ...(random.happens(0.5) && { journal: () => journal }) });
        return new SignerClient(this, node, signer, random.pick([1, 1, 5, 20]));
      });
      this.clients.push(...clients);
      this.shared.push({ address, signer, clients });
    }
    return this;
  }

  override start(): this {
    for (const { signer } of this.shared) signer.start();
    for (const client of this.clients) client.startNode();
    this.#updatePeers();
    return this;
  }

  override started(node: SimulatedNode) {
    super.started(node);
    this.#peers.delete(node);
  }

  override entered(node: SimulatedNode, view: LedView) {
    super.entered(node, view);
    this.clients[node.index]!.observe();
  }

  /** As in p2p, a request goes to a standby only if no active node of the key is connected. */
  override fetch(from: SimulatedNode, exchange: SyncExchange) {
    const linked = this.nodesOf(exchange.request.from).filter((node) => this.#areLinked(from, node));
    exchangeSync(this, from, linked.find(({ state }) => !state!.isStandby) ?? linked[0], exchange);
  }

  /** Neither end notices that a link delivers in one direction only, or that the other end is frozen. */
  #areLinked(one: SimulatedNode, other: SimulatedNode): boolean {
    return one !== other && other.up && (this.network.reaches(one, other) || this.network.reaches(other, one));
  }

  /** As in p2p, a link to a standby is not a link to its validator. */
  #updatePeers() {
    for (const node of this.nodes) {
      if (!node.up || node.isPaused) continue;
      const peers = this.nodes.filter((other) => this.#areLinked(node, other) && !other.state!.isStandby);
      const known = `${node.state!.isStandby} ${peers.map(({ index }) => index)}`;
      if (known === this.#peers.get(node)) continue;
      this.#peers.set(node, known);
      const addresses = new Map(peers.map(({ options }) => [toHex(options.address), options.address]));
      node.input({ kind: 'peers', addresses: [...addresses.values()] });
      for (const peer of peers) if (this.network.reaches(peer, node) && !peer.isPaused) announceTip(peer, node);
    }
    this.after(LINKS_MS, () => this.#updatePeers());
  }
}

/** Creates honest validators with the product's timeouts. @param version the latest protocol version to draw */
export function createStandbyWorld(seed: number, version: number): StandbyWorld {
  const random = RandomSource.of(seed, 'standby world');
  const stakes = random.happens(0.5) ? [1n, 1n, 1n, 1n] : drawStakes(random, random.between(1, 6));
  const world = new StandbyWorld(
    modelKeys(stakes.length, { powerOf: (index) => stakes[index]! }),
    seed,
    {
      blockIntervalMs: random.pick([200, 1_000, 1_000, 2_000, 2_000]),
      emptyBlockIntervalMs: random.pick([2_000, 600_000]),
      election: random.happens(0.25) ? 'sortition' : 'round_robin',
    },
    { version: random.happens(0.2) ? random.between(1, version + 1) : version },
  );
  // Only on such links does a frozen peer not respond to sync requests.
  world.network.spread(seed, {
    rttMs: random.pick([
      [2, 20],
      [2, 20],
      [20, 200],
    ] as const),
    kbitPerSecond: null,
  });
  world.hasLeases = random.happens(0.9);
  return world.addSharedKeys(random);
}
