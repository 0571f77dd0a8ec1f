import type { Announcement } from '#chain/sync/announcement.ts';
import type { SyncedBlock } from '#chain/sync/sync.ts';
import { systemClock } from '#runtime/clock.ts';
import { DelayedLink } from '#test/scenarios/node-turnover/link.ts';
import {
  addressOfValidator,
  GENESIS,
  stubPeer,
  type TestNode,
  type TestNodeOptions,
  testNode,
  testTip,
  until,
} from './network.ts';

/** The size of a commit QC of four validators. */
const QC_BYTES = 480;
/** Followers use keys from this index on, outside the validator set. */
const FIRST_FOLLOWER = 10;

/** The address of every `BlockServer`. */
export const SERVER = addressOfValidator(0);

/** A p2p host on a chain in memory. p2p does not decode blocks, so they are filler. */
export class BlockServer {
  node!: TestNode;
  /** The number of requests for blocks that reached the store. */
  reads = 0;
  readonly #sizes: number[] = [];

  static async start(options: TestNodeOptions = {}): Promise<BlockServer> {
    const server = new BlockServer();
    await server.listen(options);
    return server;
  }

  get height(): bigint {
    return BigInt(this.#sizes.length);
  }

  /** Starts a new host on the same chain. */
  async listen(options: TestNodeOptions): Promise<void> {
    const ask = async (type: string, body: { from: bigint; count: number }) => {
      if (type === 'snapshots') return { heights: [], earliest: 1n };
      if (type === 'tip') return testTip(GENESIS, this.height);
      this.reads++;
      const heights = Array.from({ length: body.count }, (_, index) => body.from + BigInt(index));
      return { blocks: heights.filter((height) => height <= this.height).map((height) => this.blockAt(height)) };
    };
    this.node = await testNode({ index: 0, discover: false, persistence: stubPeer(ask), ...options });
  }

  blockAt(height: bigint): SyncedBlock {
    const block = new Uint8Array(this.#sizes[Number(height) - 1]!).fill(Number(height));
    return { block, commitQc: new Uint8Array(QC_BYTES).fill(1) };
  }

  /** Commits a block of this size, and returns its height. */
  commit(bytes: number): bigint {
    this.#sizes.push(bytes);
    this.node.network.announce(this.height, new Uint8Array(32).fill(this.#sizes.length));
    return this.height;
  }
}

/** A p2p host of a full node that records what is announced to it. */
export class Follower {
  node!: TestNode;
  readonly announcements: Announcement[] = [];

  /** Resolves once the peer has accepted it. It is not subscribed yet. */
  static async connect(peer: string, index = 0, clock = systemClock): Promise<Follower> {
    const follower = new Follower();
    follower.node = await testNode({
      index: FIRST_FOLLOWER + index,
      discover: false,
      peers: [peer],
      clock,
      onAnnouncement: (_, announcement) => follower.announcements.push(announcement),
    });
    await until(() => follower.node.known().length === 1, 'the handshake');
    return follower;
  }

  /** The last height that was announced, or -1. */
  get height(): bigint {
    return this.announcements.at(-1)?.height ?? -1n;
  }

  /** Subscribes again, and resolves once the tip is announced. */
  async subscribe(to: 'tips' | 'blocks'): Promise<void> {
    this.node.network.followBlocks(false, null);
    this.announcements.length = 0;
    this.node.network.followBlocks(true, to === 'blocks' ? SERVER : null);
    await until(() => this.announcements.length > 0, 'the subscription');
  }

  pushedAt(height: bigint): SyncedBlock | undefined {
    return this.announcements.find((one) => one.height === height && one.block)?.block ?? undefined;
  }
}

export interface DistantFollowers {
  readonly server: BlockServer;
  readonly followers: readonly Follower[];
  stop(): Promise<void>;
}

/** A server and its followers, behind a link with this round trip. */
export async function startFollowers(count: number, rttMs: number, clock = systemClock): Promise<DistantFollowers> {
  const server = await BlockServer.start({ maxObservers: count, clock });
  const link = await DelayedLink.open(server.node.port, rttMs);
  const followers: Follower[] = [];
  // A host may have only so many handshakes pending.
  const batch = 16;
  while (followers.length < count) {
    const indexes = Array.from({ length: Math.min(batch, count - followers.length) }, (_, at) => followers.length + at);
    followers.push(...(await Promise.all(indexes.map((index) => Follower.connect(link.multiaddr, index, clock)))));
  }
  const stop = async (): Promise<void> => {
    await Promise.all([server, ...followers].map(({ node }) => node.stop()));
    link.close();
  };
  return { server, followers, stop };
}
