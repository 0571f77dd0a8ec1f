import { equalBytes } from '#chain/encoding/hex.ts';
import type { SimulatedNode } from '../node/node.ts';
import type { Network } from './network.ts';

/** The frame of an announcement. */
const TIP_BYTES = 49;
/** The delay between nearby nodes. It is fixed, because a stream delivers in order. */
const NEARBY_MS = 15;

interface SyncEnvironment {
  readonly network: Network;
  readonly nodes: readonly SimulatedNode[];
  after(delayMs: number, run: () => void): void;
}

/** Announces a block to connected full nodes, and pushes it to those that chose this source. */
export function announceBlock(world: SyncEnvironment, server: SimulatedNode, height: bigint) {
  const { network } = world;
  const { address: from } = server.options;
  const { hash: blockHash, bytes, commitQc } = server.disk.committed[Number(height) - 1]!;
  for (const follower of world.nodes) {
    const { state } = follower;
    if (!server.up || !state || state.isValidator || follower === server) continue;
    if (!network.areConnected(server, follower) || !network.reaches(server, follower)) continue;
    const pushed =
      state.sync.source && equalBytes(state.sync.source.peer.address, from) ? [{ block: bytes, commitQc }] : [];
    const [block] = server.hooks && pushed.length > 0 ? server.hooks.serves(pushed, { height, count: 1 }) : pushed;
    const pushBytes = block ? block.block.length + block.commitQc.length : 0;
    const link = network.wideArea?.link(server.index, follower.index);
    for (const part of block ? [null, block] : [null]) {
      const announcement = { height, blockHash, pushBytes, block: part };
      world.after(link?.transmit(part ? pushBytes : TIP_BYTES) ?? NEARBY_MS, () =>
        follower.input({ kind: 'announcement', from, announcement }),
      );
    }
  }
}

/** A new subscription starts with the peer's tip. */
export function announceTip({ disk, options, height }: SimulatedNode, follower: SimulatedNode) {
  const announcement = { height: BigInt(height), blockHash: disk.tipHash, pushBytes: 0, block: null };
  if (height > 0 && follower.state?.isValidator === false)
    follower.input({ kind: 'announcement', from: options.address, announcement });
}
