import type { ChangeNotifier } from '#actors/byron/peering/change-notifier.ts';
import { chainError } from '#actors/byron/peering/peer-errors.ts';
import type { Point, Tip } from '#actors/byron/storage/protocol.ts';
import { type Clock, sleep } from '#runtime/clock.ts';
import type { Candidate } from '../../core/candidate.ts';
import { readOfferedHeader } from '../../core/header.ts';
import { type ChainSyncMessage, laterEraError } from '../../core/protocols/chain-sync.ts';
import { pointFields } from '../../core/protocols/point.ts';
import type { NetworkContext } from '../context.ts';
import type { Channel } from '../mux/channel.ts';

/** Pipelined requests while the peer is far ahead. Near its tip there is only one. */
const AHEAD = 200;
/** Slots that a peer's chain may stall. Randomized, so that not all peers are dropped at once. */
const SILENCE_SLOTS = { least: 135, more: 134 };
const NO_INTERSECTION_BACKOFF_MS = 120_000;
/** Time that a peer on a deep fork has to switch to this node's chain. */
export const STRAY_MS = 120_000;
const POLL_MS = 1_000;
/** Time without a stored block after which the last Byron blocks of a peer in a later era are given up. */
const LAST_BLOCKS_MS = 120_000;

/**
 * Finds the intersection with the peer's chain. A peer that was offline may be on a deep fork, so this waits while it
 * fetches this node's chain over the same connection.
 * @throws PEER_CHAIN if no intersection appears in time
 */
export async function findIntersection(
  channel: Channel<ChainSyncMessage>,
  { storage, clock }: NetworkContext,
): Promise<Point> {
  const find = async (points: Point[]): Promise<Extract<ChainSyncMessage, { tip: Tip }>> => {
    await channel.send({ type: 'find', points });
    return (await channel.receive()) as Extract<ChainSyncMessage, { tip: Tip }>;
  };
  for (const endMs = clock.monotonicMs() + STRAY_MS; clock.monotonicMs() < endMs; await sleep(clock, POLL_MS)) {
    const recent = await find((await storage.ask('checkpoints', {})).points);
    if (recent.type === 'found') return recent.point;
    // The peer may instead be far behind on the same chain.
    const { point } = await storage.ask('intersect', { points: [recent.tip.point] });
    const last = point && (await find([point]));
    if (last?.type === 'found') return last.point;
  }
  throw chainError("the peer's chain does not intersect this node's last k blocks", NO_INTERSECTION_BACKOFF_MS);
}

/** The state that chain-sync and block-fetch share for one hot peer. */
export interface ChainSyncState {
  readonly candidate: Candidate;
  /** Notified on new headers, stored blocks and shutdown. */
  readonly news: ChangeNotifier;
  isStopping: boolean;
}

/** Waits until the blocks of all received headers are stored, for as long as block-fetch makes progress. */
async function waitForBlocks(followed: ChainSyncState, clock: Clock): Promise<void> {
  const { candidate, news } = followed;
  while (candidate.headers.length > 0 && !followed.isStopping) {
    const { count } = news;
    await news.afterOrTimeout(count, clock, LAST_BLOCKS_MS);
    if (news.count === count) return;
  }
}

/** Runs chain-sync to keep the candidate up to date, until stopped. */
export async function followHeaders(
  channel: Channel<ChainSyncMessage>,
  followed: ChainSyncState,
  { calendar, clock, random, traces }: NetworkContext,
): Promise<void> {
  const { candidate, news } = followed;
  // A fork starts at most k blocks back, and is adopted once it is longer.
  const room = 2 * calendar.k + AHEAD;
  const slotMs = Math.max(1_000, calendar.slotMs);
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
    const silenceMs = (SILENCE_SLOTS.least + SILENCE_SLOTS.more * random.fraction()) * slotMs;
    const message = await channel.receive(silenceMs);
    if (message.type === 'forward') {
      const laterEra = laterEraError(message.content);
      if (laterEra !== undefined) {
        // The error closes the connection, which block-fetch still needs.
        await waitForBlocks(followed, clock);
        throw laterEra;
      }
      const header = readOfferedHeader(message.content, calendar.k);
      candidate.extend(header);
      traces['ChainSync.Client']?.info(
        { block: header.blockNumber, ...pointFields(header.point) },
        'received a header',
      );
      // A boundary block shares its predecessor's number. One extra request is harmless.
      distance = Math.max(1, Number(message.tip.blockNumber - header.blockNumber));
    } else if (message.type === 'backward') {
      candidate.rollBack(message.point);
      traces['ChainSync.Client']?.info(pointFields(message.point), 'received a rollback');
      // The next header will tell the distance to the tip.
      distance = 1;
    }
    news.notify();
  }
}
