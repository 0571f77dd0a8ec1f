import { connect } from 'node:net';
import { headerOf } from '#actors/byron/chain/block.ts';
import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import type { Point } from '#actors/byron/storage/protocol.ts';
import { sleep, systemClock } from '#runtime/clock.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { withShortSocketPath } from '#runtime/io/files/socket-directory.ts';
import { systemRandom } from '#runtime/random.ts';
import { backoffMs } from '#runtime/util/backoff.ts';
import { positionOf } from './core/header.ts';
import { type ChainSyncMessage, localChainSync, readBlock } from './core/protocols/chain-sync.ts';
import { isSamePoint } from './core/protocols/point.ts';
import { RecentPoints } from './core/recent-points.ts';
import type { Channel } from './io/mux/channel.ts';
import { Connection } from './io/mux/connection.ts';
import { initiateHandshake } from './io/mux/handshake.ts';

/** Pipelined requests, so that the next blocks arrive while one is processed. */
const AHEAD = 50;
const MAX_BACKOFF_MS = 5_000;

export type ChainEvent =
  /** The next block, as [kind, block] for `decodeBlock`. */
  | { readonly type: 'block'; readonly point: Point; readonly blockNumber: bigint; readonly bytes: Uint8Array }
  /** The blocks after this point were rolled back. */
  | { readonly type: 'rollback'; readonly point: Point }
  /** The connection was lost. The stream continues once the node is back. */
  | { readonly type: 'lost'; readonly reason: string };

export interface FollowOptions {
  /** Path of the node's unix socket. */
  readonly socket: string;
  /** `magic` and `k` are those of the genesis file. */
  readonly magic: number;
  readonly k: number;
  /** The last known block. The default is the tip. */
  readonly from?: Point | undefined;
}

/**
 * Follows a local node's chain for as long as it is iterated. Each event continues from the previous one, across forks
 * and node restarts.
 * @throws PEER_REFUSED, BYRON_MALFORMED, or the error of the first connection attempt
 */
export async function* followChain({ socket, magic, k, from }: FollowOptions): AsyncGenerator<ChainEvent, never> {
  let trail = from && new RecentPoints(from);
  let hasBegun = false;
  for (let failures = 0; ; failures++) {
    const connection = new Connection(withShortSocketPath(socket, connect), systemClock, { moved: () => undefined });
    try {
      await initiateHandshake(connection, 'client', { magic, initiatorOnly: true, peerSharing: false, query: false });
      const channel = connection.open(localChainSync, 'client');
      trail ??= new RecentPoints(await tipOf(channel));
      await channel.send({ type: 'find', points: trail.checkpoints() });
      await channel.receive();
      hasBegun = true;
      failures = 0;
      yield* follow(channel, trail, k);
    } catch (error) {
      // A block that cannot be decoded, such as one of a later era, would be sent again after reconnecting.
      if (!hasBegun || hasCode(error, 'PEER_REFUSED') || hasCode(error, 'BYRON_MALFORMED')) throw error;
      if (failures === 0) yield { type: 'lost', reason: (error as Error).message };
      await sleep(systemClock, backoffMs(failures, systemRandom.fraction(), MAX_BACKOFF_MS));
    } finally {
      connection.close(new CodedError('PEER_CLOSED', 'the client closed the connection'));
    }
  }
}

async function* follow(channel: Channel<ChainSyncMessage>, trail: RecentPoints, k: number): AsyncGenerator<ChainEvent> {
  for (;;) {
    while (channel.unanswered < AHEAD) await channel.send({ type: 'next' });
    const message = await channel.receive();
    if (message.type === 'forward') {
      const bytes = readBlock(new CborReader(message.content));
      const { point, blockNumber } = positionOf(headerOf(bytes), k);
      trail.add(point);
      yield { type: 'block', point, blockNumber, bytes };
    } else if (message.type === 'backward' && !isSamePoint(message.point, trail.last)) {
      trail.rollBack(message.point);
      yield { type: 'rollback', point: message.point };
    }
  }
}

/** An intersection request without points always fails, and the response carries the tip. */
async function tipOf(channel: Channel<ChainSyncMessage>): Promise<Point> {
  await channel.send({ type: 'find', points: [] });
  const answer = await channel.receive();
  if (answer.type !== 'notFound')
    throw new CodedError('PEER_PROTOCOL', 'the node reported an intersection that was not requested');
  return answer.tip.point;
}
