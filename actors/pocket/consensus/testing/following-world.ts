import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import type { SyncedBlock } from '#chain/sync/sync.ts';
import { Chain, commitQcOf, member } from './chain.ts';
import { SyncWorld } from './sync-world.ts';

/** How a peer announces. Whatever it does here, it responds honestly to requests. */
export type Announcing =
  | 'honest'
  /** Announces nothing. */
  | 'silent'
  /** Announces, but never pushes. */
  | 'withholds'
  /** Announces that a full block follows, and never sends it. */
  | 'trickles'
  /** Pushes blocks with invalid certificates. */
  | 'forges'
  /** Announces the next block before it exists. */
  | 'guesses';

export interface AnnouncingPeer {
  readonly address: Uint8Array;
  announcing: Announcing;
  /** The time from a block's commit until this peer's announcement arrives. */
  delayMs: number;
}

const BLOCK_INTERVAL_MS = 500;
const RTT_MS = 300;

/** A node at the tip of a growing chain, whose peers are 300 ms away and announce blocks as p2p does. */
export class FollowingWorld {
  readonly chain: Chain;
  readonly peers: readonly AnnouncingPeer[];
  readonly world: SyncWorld;
  /** Blocks that were pushed to the node. */
  pushes = 0;

  /** @param delaysMs one for each peer */
  constructor(delaysMs: readonly number[], { chain = new Chain(10), self = member(99).address } = {}) {
    this.chain = chain;
    this.peers = delaysMs.map((delayMs, index) => ({
      address: member(41 + index).address,
      announcing: 'honest',
      delayMs,
    }));
    const peers = this.peers.map(({ address }) => ({ address, behaviour: 'honest' as const }));
    this.world = new SyncWorld({ chain, self, peers, from: chain.height, link: { rttMs: RTT_MS, megabits: 100 } });
  }

  /** The index of the node's source, or -1. */
  get source(): number {
    return this.peers.findIndex(({ address }) => toHex(address) === this.world.state.sync.source?.peer.hex);
  }

  /** Commits blocks at a steady pace. Returns for each the time until the node had committed it too. */
  grow(blocks: number): number[] {
    const { world, chain } = this;
    const first = chain.height + 1n;
    const startMs = world.nowMs;
    const lagsMs: number[] = [];
    for (let block = 0; block < blocks; block++) world.after(block * BLOCK_INTERVAL_MS, () => this.#commit());
    while (lagsMs.length < blocks && world.run(60_000, () => world.height >= first + BigInt(lagsMs.length))) {
      lagsMs.push(world.nowMs - startMs - lagsMs.length * BLOCK_INTERVAL_MS);
    }
    if (lagsMs.length < blocks) throw new Error(`the node stays at ${world.height} of ${chain.height}`);
    world.run(Math.max(0, startMs + blocks * BLOCK_INTERVAL_MS - world.nowMs));
    return lagsMs;
  }

  #commit() {
    this.chain.grow();
    const { height } = this.chain;
    for (const peer of this.peers) this.world.after(peer.delayMs, () => this.#announce(peer, height));
  }

  #announce({ address: from, announcing }: AnnouncingPeer, height: bigint) {
    const { world } = this;
    if (announcing === 'silent' || world.state.isValidator) return;
    const { bytes, hash, commitQc, voters } = this.chain.at(height)!;
    const { source } = world.state.sync;
    const isPushed = source !== null && equalBytes(source.peer.address, from) && announcing !== 'withholds';
    const pushBytes = announcing === 'trickles' ? 4_000_000 : bytes.length;
    const tip = { height: announcing === 'guesses' ? height + 1n : height, blockHash: hash };
    const send = (block: SyncedBlock | null) =>
      world.input({ kind: 'announcement', from, announcement: { ...tip, pushBytes: isPushed ? pushBytes : 0, block } });
    send(null);
    if (!isPushed || announcing === 'trickles') return;
    this.pushes++;
    send({ block: bytes, commitQc: announcing === 'forges' ? commitQcOf(voters, height, hash, true) : commitQc });
  }
}
