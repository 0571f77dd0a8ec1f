import { chainError, protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { sleep } from '#runtime/clock.ts';
import { hasCode } from '#runtime/errors.ts';
import { splitIntoRanges } from '../../core/fetch-ranges.ts';
import { hasHeader, type OfferedHeader } from '../../core/header.ts';
import { STALL_MS } from '../../core/in-flight-blocks.ts';
import type { BlockFetchMessage } from '../../core/protocols/block-fetch.ts';
import { pointFields } from '../../core/protocols/point.ts';
import type { NetworkContext } from '../context.ts';
import type { Channel } from '../mux/channel.ts';
import { type ChainSyncState, STRAY_MS } from './chain-sync.ts';

/** Headers per validation request to storage. */
const HEADERS_AT_ONCE = 1_000;
/** Pipelined ranges: the next one arrives while one is verified. */
const RANGES_AHEAD = 3;
/** A peer that lacks the block for a header it sent is about to announce a rollback. This is the wait for it. */
const SWITCH_MS = 10_000;
/** A peer that has sent an invalid block is not dialled for this long. */
const INVALID_BACKOFF_MS = 200_000;
const FORGOTTEN_BACKOFF_MS = 180_000;

/** Fetches and stores the missing blocks of a peer's chain until stopped. */
export async function fetchBlocks(
  channel: Channel<BlockFetchMessage>,
  followed: ChainSyncState,
  shared: NetworkContext,
): Promise<void> {
  const { claims, claimed, clock, traces } = shared;
  while (!followed.isStopping) {
    const { count } = followed.news;
    const claimedBefore = claimed.count;
    const missing = await findMissing(followed, shared);
    const run = claims.take(channel, missing, clock.monotonicMs());
    if (missing.length > 0)
      traces['BlockFetch.Decision']?.info({ missing: missing.length, assigned: run.length }, 'assigned missing blocks');
    if (run.length > 0) {
      const isThere = await fetchRun(channel, run, followed, shared).finally(() => {
        claims.release(channel);
        claimed.notify();
      });
      if (!isThere) await followed.news.afterOrTimeout(count, clock, SWITCH_MS);
    } else if (missing.length > 0) {
      await claimed.afterOrTimeout(claimedBefore, clock, STALL_MS);
    } else if (followed.candidate.headers.length === 0) {
      await followed.news.after(count);
    }
  }
  await channel.send({ type: 'done' });
}

/** Returns the first missing blocks of the candidate, and drops the stored headers before them. */
async function findMissing(followed: ChainSyncState, shared: NetworkContext): Promise<readonly OfferedHeader[]> {
  const { candidate } = followed;
  const { storage, clock } = shared;
  const headers = candidate.headers.slice(0, HEADERS_AT_ONCE);
  if (headers.length === 0) return headers;
  const offered = headers.map(({ kind, header }) => ({ kind, header }));
  const { wanted, earlyMs, refused } = await storage
    .ask('wanted', { after: candidate.after, headers: offered })
    .catch((error: Error) => {
      if (!hasCode(error, 'BYRON_POINT_UNKNOWN')) throw error;
      throw chainError("the peer's chain does not continue from a block that this node has", FORGOTTEN_BACKOFF_MS);
    });
  if (refused && refused.code !== 'BYRON_FORK_TOO_DEEP')
    throw chainError(`the peer sent an invalid header. ${refused.code}: ${refused.message}`, INVALID_BACKOFF_MS);
  const first = wanted.indexOf(true);
  const known = first < 0 ? wanted.length : first;
  markStored(followed, headers[known - 1]);
  if (refused) return dropStray(followed, shared);
  const missing = headers.slice(known);
  if (earlyMs <= 0) return missing;
  // The last header's slot has not started yet.
  if (missing.length > 1) return missing.slice(0, -1);
  await sleep(clock, earlyMs);
  return missing;
}

/** Drops the headers up to this one, which lets chain-sync continue. */
function markStored({ candidate, news }: ChainSyncState, header: OfferedHeader | undefined): void {
  if (header === undefined) return;
  candidate.stored(header);
  news.notify();
}

/** Waits for the peer to leave a chain that forks too deeply to be selected. */
async function dropStray(followed: ChainSyncState, { clock }: NetworkContext): Promise<readonly OfferedHeader[]> {
  const { candidate, news } = followed;
  const [stray] = candidate.headers;
  const endMs = clock.monotonicMs() + STRAY_MS;
  while (candidate.headers[0] === stray && !followed.isStopping) {
    const leftMs = endMs - clock.monotonicMs();
    if (leftMs <= 0) throw chainError("the peer's chain forks more than k blocks back", STRAY_MS);
    await news.afterOrTimeout(news.count, clock, leftMs);
  }
  return [];
}

/** Returns false if the peer no longer has all of the blocks, or if one must be fetched again with its successor. */
async function fetchRun(
  channel: Channel<BlockFetchMessage>,
  run: readonly OfferedHeader[],
  followed: ChainSyncState,
  shared: NetworkContext,
): Promise<boolean> {
  const ranges = splitIntoRanges(run, shared.calendar.k);
  let asked = 0;
  for (let answered = 0; answered < ranges.length; answered++) {
    for (; asked < Math.min(ranges.length, answered + RANGES_AHEAD); asked++) {
      const range = ranges[asked] as readonly OfferedHeader[];
      await channel.send({ type: 'range', from: first(range).point, to: last(range).point });
    }
    const range = ranges[answered] as readonly OfferedHeader[];
    const blocks = await receiveRange(channel, range, shared);
    const stored = blocks ? await store(blocks, shared) : 0;
    markStored(followed, range[stored - 1]);
    if (stored < range.length) {
      // Drain the responses to the requests that were already pipelined.
      for (answered++; answered < asked; answered++) await receiveRange(channel, ranges[answered] ?? [], shared);
      return false;
    }
    shared.traces['BlockFetch.Client']?.info({ blocks: stored, ...pointFields(last(range).point) }, 'fetched blocks');
  }
  return true;
}

async function receiveRange(
  channel: Channel<BlockFetchMessage>,
  range: readonly OfferedHeader[],
  { claims, clock }: NetworkContext,
): Promise<Uint8Array[] | undefined> {
  const begin = await channel.receive();
  if (begin.type === 'none') return undefined;
  const blocks: Uint8Array[] = [];
  for (;;) {
    const message = await channel.receive();
    if (message.type !== 'block') break;
    const header = range[blocks.length];
    if (!header || !hasHeader(message.bytes, header)) throw protocolViolation('a block that was not requested');
    blocks.push(message.bytes);
    claims.progressed(channel, clock.monotonicMs());
  }
  if (blocks.length < range.length)
    throw protocolViolation(`only ${blocks.length} of the ${range.length} requested blocks`);
  return blocks;
}

/** Returns the number of stored blocks. It stops at one that can be stored only together with its successor. */
async function store(blocks: Uint8Array[], { storage, metrics }: NetworkContext): Promise<number> {
  const { refused } = await storage.ask('add', { blocks });
  metrics.blocks.inc({ direction: 'in' }, refused?.index ?? blocks.length);
  if (refused === null) return blocks.length;
  if (refused.code === 'BYRON_UNCONFIRMED') return refused.index;
  throw chainError(`the peer sent an invalid block. ${refused.code}: ${refused.message}`, INVALID_BACKOFF_MS);
}

const first = (range: readonly OfferedHeader[]): OfferedHeader => range[0] as OfferedHeader;
const last = (range: readonly OfferedHeader[]): OfferedHeader => range.at(-1) as OfferedHeader;
