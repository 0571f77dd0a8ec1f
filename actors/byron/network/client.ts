import { connect } from 'node:net';
import { backoff_ms } from '../../../net/backoff.ts';
import { systemClock } from '../../../runtime/clock.ts';
import { CodedError, hasCode } from '../../../runtime/errors.ts';
import { systemRandom } from '../../../runtime/random.ts';
import { headerOf } from '../chain/block.ts';
import { Reader } from '../chain/reader.ts';
import type { Point } from '../storage/protocol.ts';
import { placeOf } from './core/header.ts';
import { type ChainSyncMessage, localChainSync, readBlock } from './core/protocols/chain-sync.ts';
import { isSamePoint } from './core/protocols/point.ts';
import { Trail } from './core/trail.ts';
import type { Channel } from './io/link/channel.ts';
import { Connection } from './io/link/connection.ts';
import { introduce } from './io/link/handshake.ts';
import { rest } from './io/wait.ts';

/** Requests on the way: the next blocks come while one is looked at. */
const AHEAD = 50;
const LONGEST_REST_ms = 5_000;

export type ChainEvent =
  /** The next block: a pair of its kind and itself, for `decodeBlock`. */
  | { readonly type: 'block'; readonly point: Point; readonly blockNumber: bigint; readonly bytes: Uint8Array }
  /** The blocks behind this point are no longer on the chain. */
  | { readonly type: 'rollback'; readonly point: Point }
  /** The node is gone. What comes once it is back continues what was before. */
  | { readonly type: 'lost'; readonly reason: string };

export interface FollowOptions {
  /** Path of the node's unix socket. */
  readonly socket: string;
  /** Both as in the genesis of the network. */
  readonly magic: number;
  readonly k: number;
  /** The last block that is known already; absent: the tip. */
  readonly from?: Point | undefined;
}

/**
 * Follows the chain of a node on this machine for as long as it is read. Each event continues the one before it, over
 * forks, and over stops of the node.
 * @throws PEER_REFUSED, and what hinders the first connection
 */
export async function* followChain({ socket, magic, k, from }: FollowOptions): AsyncGenerator<ChainEvent, never> {
  let trail = from && new Trail(from);
  let hasBegun = false;
  for (let failures = 0; ; failures++) {
    const connection = new Connection(connect(socket), systemClock, { moved: () => undefined });
    try {
      await introduce(connection, 'client', { magic, initiatorOnly: true, peerSharing: false, query: false });
      const channel = connection.open(localChainSync, 'client');
      trail ??= new Trail(await tipOf(channel));
      await channel.send({ type: 'find', points: trail.checkpoints() });
      await channel.receive();
      hasBegun = true;
      failures = 0;
      yield* follow(channel, trail, k);
    } catch (error) {
      if (!hasBegun || hasCode(error, 'PEER_REFUSED')) throw error;
      if (failures === 0) yield { type: 'lost', reason: (error as Error).message };
      await rest(systemClock, backoff_ms(failures, systemRandom.fraction(), LONGEST_REST_ms));
    } finally {
      connection.close(new CodedError('PEER_CLOSED', 'the client closed the connection'));
    }
  }
}

async function* follow(channel: Channel<ChainSyncMessage>, trail: Trail, k: number): AsyncGenerator<ChainEvent> {
  for (;;) {
    while (channel.unanswered < AHEAD) await channel.send({ type: 'next' });
    const message = await channel.receive();
    if (message.type === 'forward') {
      const bytes = readBlock(new Reader(message.content));
      const { point, blockNumber } = placeOf(headerOf(bytes), k);
      trail.add(point);
      yield { type: 'block', point, blockNumber, bytes };
    } else if (message.type === 'backward' && !isSamePoint(message.point, trail.last)) {
      trail.rollBack(message.point);
      yield { type: 'rollback', point: message.point };
    }
  }
}

/** No chain has none of no points, and says so with its tip. */
async function tipOf(channel: Channel<ChainSyncMessage>): Promise<Point> {
  await channel.send({ type: 'find', points: [] });
  const answer = await channel.receive();
  if (answer.type !== 'notFound')
    throw new CodedError('PEER_PROTOCOL', 'the node reported an intersection that was not requested');
  return answer.tip.point;
}
