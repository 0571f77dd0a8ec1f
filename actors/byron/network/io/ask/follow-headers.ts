import type { Point, Tip } from '../../../storage/protocol.ts';
import type { Candidate } from '../../core/candidate.ts';
import type { Changes } from '../../core/changes.ts';
import { chainFault } from '../../core/fault.ts';
import { readOffered } from '../../core/header.ts';
import type { ChainSyncMessage } from '../../core/protocols/chain-sync.ts';
import type { Channel } from '../link/channel.ts';
import type { Shared } from '../shared.ts';
import { rest } from '../wait.ts';

/** Requests on the way while the peer is far ahead; near its tip there is one. */
const AHEAD = 200;
/** How long a chain may stand still, in slots. Random, so that not all peers are given up at once. */
const SILENCE_SLOTS = { least: 135, more: 134 };
const NO_INTERSECTION_REST_ms = 120_000;
/** A peer that was away has so much time to go over to the chain of this node. */
export const STRAY_ms = 120_000;
const LOOK_ms = 1_000;

/**
 * The last block that the peer has in common with this node. One that was away may have gone on alone: it fetches the chain of this node
 * over the same connection, and is waited for.
 * @throws PEER_CHAIN if it does not come
 */
export async function findIntersection(channel: Channel<ChainSyncMessage>, { storage, clock }: Shared): Promise<Point> {
  const find = async (points: Point[]): Promise<Extract<ChainSyncMessage, { tip: Tip }>> => {
    await channel.send({ type: 'find', points });
    return (await channel.receive()) as Extract<ChainSyncMessage, { tip: Tip }>;
  };
  for (const end_ms = clock.monotonic_ms() + STRAY_ms; clock.monotonic_ms() < end_ms; await rest(clock, LOOK_ms)) {
    const recent = await find((await storage.ask('checkpoints', {})).points);
    if (recent.type === 'found') return recent.point;
    // Or it is far behind, on the same chain.
    const { point } = await storage.ask('intersect', { points: [recent.tip.point] });
    const last = point && (await find([point]));
    if (last?.type === 'found') return last.point;
  }
  throw chainFault("the peer's chain does not intersect this node's last k blocks", NO_INTERSECTION_REST_ms);
}

/** One peer that is followed, for the two who do it: one has its headers, the other fetches their blocks. */
export interface Followed {
  readonly candidate: Candidate;
  /** Rings when there are more headers, when blocks were stored, and when it is to end. */
  readonly news: Changes;
  isStopping: boolean;
}

/** Keeps the candidate at what the peer says of its chain, until it is told to stop. */
export async function followHeaders(
  channel: Channel<ChainSyncMessage>,
  followed: Followed,
  { calendar, random }: Shared,
): Promise<void> {
  const { candidate, news } = followed;
  // A fork is adopted once it is longer, from k blocks back at most.
  const room = 2 * calendar.k + AHEAD;
  const slot_ms = Math.max(1_000, calendar.slot_ms);
  let distance = 1;
  for (;;) {
    const { count } = news;
    const most = followed.isStopping ? 0 : Math.min(AHEAD, distance, room - candidate.headers.length);
    while (channel.unanswered < most) await channel.send({ type: 'next' });
    if (channel.unanswered === 0) {
      if (followed.isStopping) return channel.send({ type: 'done' });
      await news.after(count);
      continue;
    }
    const silence_ms = (SILENCE_SLOTS.least + SILENCE_SLOTS.more * random.fraction()) * slot_ms;
    const message = await channel.receive(silence_ms);
    if (message.type === 'forward') {
      const header = readOffered(message.content, calendar.k);
      candidate.extend(header);
      // A boundary block has the number of its predecessor: one request more than needed does no harm.
      distance = Math.max(1, Number(message.tip.blockNumber - header.blockNumber));
    } else if (message.type === 'backward') {
      candidate.rollBack(message.point);
      // How far that is from the tip, the next header tells.
      distance = 1;
    }
    news.ring();
  }
}
