import { type Header, hashOfHeader } from '#actors/byron/chain/block.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { ORIGIN } from '#actors/byron/storage/protocol.ts';
import { CodedError } from '#runtime/errors.ts';
import { toHex } from '#wasm/bytes.ts';
import { blockMessage, getBlocksMessage, getHeadersMessage, headersMessage, streamMessage } from '../core/messages.ts';
import type { Connection, Conversation } from './connection.ts';
import type { LegacyContext } from './context.ts';

/** cardano-sl's stream window. Half of it is granted again whenever half is used. */
const WINDOW = 2_048;
/** The most checkpoints that cardano-sl accepts in GetHeaders. */
const HEADER_CHECKPOINTS = 13;
/** Blocks are stored in batches of up to this size, because storage verifies signatures in bulk. */
const BATCH_BYTES = 2_000_000;
const PROGRESS_MS = 5_000;

/** Fetches an old node's chain when it is longer than the selected one. Storage validates every block. */
export class ChainFollower {
  /** The block number of the peer's tip when it was last requested. */
  peerNumber = -1n;
  readonly #connection: Connection;
  readonly #context: LegacyContext;
  #nextProgressMs = 0;
  #hasLackedFirstBlock = false;

  constructor(connection: Connection, context: LegacyContext) {
    this.#connection = connection;
    this.#context = context;
  }

  /** True if the chain up to this header is longer than the selected one. A boundary block has its parent's number. */
  async isAhead({ number, isBoundary, epoch }: Header): Promise<boolean> {
    const { tip } = await this.#context.storage.ask('tips', {});
    if (tip.point.hash.length === 0 || number > tip.blockNumber) return true;
    return isBoundary && number === tip.blockNumber && epoch > tip.point.slot / this.#context.epochSlots;
  }

  /** Requests the peer's tip and fetches what is missing. @throws PEER_CHAIN, PEER_PROTOCOL, PEER_TIMEOUT */
  async catchUp(): Promise<void> {
    // This conversation stays open throughout, because a peer closes the socket when none is.
    await this.#connection.converse('getHeaders', async (conversation) => {
      const [tip] = await requestHeaders(conversation, [], undefined);
      if (tip === undefined) return;
      this.peerNumber = tip.number;
      if (!(await this.isAhead(tip))) return;
      const first = (await this.#firstBlock()) ?? (await this.#fetchFirstBlock());
      if (first === undefined || !(await this.isAhead(tip))) return;
      const { points } = await this.#context.storage.ask('checkpoints', {});
      // The origin is not a checkpoint in this protocol.
      const checkpoints = points.map(({ hash }) => (hash.length === 0 ? first : hash));
      const to = hashOfHeader(tip);
      const count = (await this.#stream(checkpoints, to)) ?? (await this.#fetchRanges(checkpoints, to));
      if (count === 0 && (await this.isAhead(tip)))
        throw new CodedError(
          'PEER_CHAIN',
          'the peer reports a longer chain, but sent no block that continues this one',
        );
    });
  }

  /** The hash of the first stored block. */
  async #firstBlock(): Promise<Uint8Array | undefined> {
    return (await this.#context.storage.ask('headersAfter', { after: ORIGIN, limit: 1 })).headers[0]?.point.hash;
  }

  /** The connection stays open if the peer lacks the block, because the new network may still deliver it. */
  async #fetchFirstBlock(): Promise<Uint8Array | undefined> {
    const { firstBlock, log } = this.#context;
    await this.#fetchRange(firstBlock, firstBlock, 1);
    const first = await this.#firstBlock();
    if (first === undefined && !this.#hasLackedFirstBlock)
      log.warn(
        { code: 'LEGACY_FIRST_BLOCK', hash: toHex(firstBlock) },
        "the old node does not have the expected first block; pass the hash of the network's first boundary block with --legacy-first-block",
      );
    this.#hasLackedFirstBlock = first === undefined;
    return first;
  }

  /** The number of blocks received, or `undefined` if the peer cannot stream. @param checkpoints newest first */
  #stream(checkpoints: readonly Uint8Array[], to: Uint8Array): Promise<number | undefined> {
    return this.#connection.converse('stream', (conversation) => {
      conversation.send(streamMessage, { type: 'start', checkpoints: checkpoints.toReversed(), to, window: WINDOW });
      // cardano-sl ignores `to`, so the stream is read to its end.
      return this.#receiveBlocks(conversation, Number.POSITIVE_INFINITY, (count) => {
        if (count % (WINDOW / 2) === 0) conversation.send(streamMessage, { type: 'update', window: WINDOW / 2 });
      });
    });
  }

  /** Fetches headers and then their blocks, from a peer that cannot stream. Returns the number of blocks received. */
  async #fetchRanges(checkpoints: readonly Uint8Array[], to: Uint8Array): Promise<number> {
    let from = [...checkpoints.slice(0, -1).slice(0, HEADER_CHECKPOINTS - 1), ...checkpoints.slice(-1)];
    let total = 0;
    for (;;) {
      const headers = await this.#connection.converse('getHeaders', (one) => requestHeaders(one, from, to));
      const [newest, oldest] = [headers?.[0], headers?.at(-1)];
      if (!headers || !newest || !oldest) return total;
      const count = await this.#fetchRange(hashOfHeader(oldest), hashOfHeader(newest), headers.length);
      total += count;
      if (count < headers.length || newest.number >= this.peerNumber) return total;
      from = [hashOfHeader(newest)];
    }
  }

  async #fetchRange(from: Uint8Array, to: Uint8Array, count: number): Promise<number> {
    const received = await this.#connection.converse('getBlocks', (conversation) => {
      conversation.send(getBlocksMessage, { from, to });
      return this.#receiveBlocks(conversation, count);
    });
    return received ?? 0;
  }

  /** Stores blocks until `max` have arrived or the peer stops. Returns their number. */
  async #receiveBlocks(conversation: Conversation, max: number, onBlock?: (count: number) => void): Promise<number> {
    let batch: Uint8Array[] = [];
    let batchBytes = 0;
    let count = 0;
    while (count < max) {
      const message = await conversation.receive(blockMessage);
      if (message?.type !== 'block') break;
      batch.push(message.bytes);
      batchBytes += message.bytes.length;
      count++;
      onBlock?.(count);
      if (conversation.hasMessage && batchBytes < BATCH_BYTES && batch.length < WINDOW) continue;
      await this.#store(batch);
      batch = [];
      batchBytes = 0;
    }
    if (batch.length > 0) await this.#store(batch);
    return count;
  }

  async #store(blocks: Uint8Array[]): Promise<void> {
    const { storage, metrics, clock, log } = this.#context;
    const { tip, added, refused } = await storage.ask('add', { blocks });
    metrics.blocks.inc({ direction: 'in' }, added);
    if (refused?.code === 'BYRON_MALFORMED') throw protocolViolation(`a malformed block. ${refused.message}`);
    if (refused)
      throw new CodedError('PEER_CHAIN', `the peer sent an invalid block. ${refused.code}: ${refused.message}`);
    if (added === 0 || clock.monotonicMs() < this.#nextProgressMs) return;
    this.#nextProgressMs = clock.monotonicMs() + PROGRESS_MS;
    log.info({ block: tip.blockNumber, of: this.peerNumber }, 'fetched blocks from an old node');
  }
}

/** Newest first. Empty if the peer has none. */
async function requestHeaders(
  conversation: Conversation,
  checkpoints: readonly Uint8Array[],
  to: Uint8Array | undefined,
): Promise<Header[]> {
  conversation.send(getHeadersMessage, { checkpoints, to });
  return (await conversation.receive(headersMessage)) ?? [];
}
