import { type Header, headerOf } from '#actors/byron/chain/block.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import type { Point, StoredBlock, StoredHeader } from '#actors/byron/storage/protocol.ts';
import { equalBytes } from '#wasm/bytes.ts';
import {
  blockMessage,
  getBlocksMessage,
  getHeadersMessage,
  type HeadersRequest,
  headersMessage,
  RANGE_MAX,
  streamMessage,
} from '../core/messages.ts';
import type { Connection, Conversation } from './connection.ts';
import type { LegacyContext } from './context.ts';

/** Blocks per request to storage. Other conversations take their turn between two pages. */
const PAGE_BLOCKS = 256;
/** Time for an old node to verify half a window of blocks. */
const WINDOW_UPDATE_MS = 120_000;

/** Answers an old node's requests for headers and blocks from the selected chain. */
export class ChainServer {
  readonly #connection: Connection;
  readonly #context: LegacyContext;
  readonly #storage: LegacyContext['storage'];

  constructor(connection: Connection, context: LegacyContext) {
    this.#connection = connection;
    this.#context = context;
    this.#storage = context.storage;
  }

  /** The tip as old nodes expect it: a boundary block only if there is nothing before it. */
  async tip(): Promise<Header | undefined> {
    const { tip } = await this.#storage.ask('tips', {});
    let header = await this.#headerAt(tip.point);
    while (header?.isBoundary && header.number > 0n) header = await this.#headerAt(await this.#locate(header.previous));
    return header;
  }

  /** Answers GetHeaders requests until the peer ends the conversation. */
  async serveHeaders(conversation: Conversation, timeoutMs?: number): Promise<void> {
    for (;;) {
      const request = await conversation.receive(getHeadersMessage, timeoutMs);
      if (request === undefined) return;
      await this.#connection.whenWritable(async () => conversation.send(headersMessage, await this.#headers(request)));
    }
  }

  /** Answers GetBlocks. Like cardano-sl, it sends nothing for an unknown range. */
  async serveBlocks(conversation: Conversation): Promise<void> {
    const request = await conversation.receive(getBlocksMessage);
    const from = request && (await this.#locate(request.from));
    const to = request && from && (await this.#locate(request.to));
    if (!from || !to) return;
    let after: Point | null = null;
    for (let left = RANGE_MAX; left > 0;) {
      const limit = Math.min(left, PAGE_BLOCKS);
      const sent: Point[] = await this.#sendPage(conversation, async () => {
        return (await this.#storage.ask('range', { from, to, after, limit })).blocks ?? [];
      });
      after = sent.at(-1) ?? null;
      if (after === null || equalBytes(after.hash, to.hash)) return;
      left -= sent.length;
    }
  }

  /** Streams the blocks after the newest known checkpoint, up to `to`, the tip or a switch to another fork. */
  async serveStream(conversation: Conversation): Promise<void> {
    const start = await conversation.receive(streamMessage);
    if (start === undefined) return;
    if (start.type !== 'start') throw protocolViolation('a window update before the start of a stream');
    const first = await this.#locate(...start.checkpoints);
    if (first === null) return conversation.send(blockMessage, { type: 'none' });
    let after = first;
    let credit = start.window;
    while (!equalBytes(after.hash, start.to)) {
      if (credit === 0 && equalBytes((await this.#storage.ask('tips', {})).tip.point.hash, after.hash)) break;
      while (credit === 0 || conversation.hasMessage) {
        const update = await conversation.receive(streamMessage, WINDOW_UPDATE_MS);
        if (update === undefined) return;
        if (update.type !== 'update') throw protocolViolation('a second start of a stream');
        credit += update.window;
      }
      const request = { after, limit: Math.min(credit, PAGE_BLOCKS) };
      const sent = await this.#sendPage(conversation, async () => {
        const { rollback, blocks } = await this.#storage.ask('blocksAfter', request);
        return rollback === null ? upTo(start.to, blocks) : [];
      });
      const last = sent.at(-1);
      if (last === undefined || conversation.isEnded) break;
      after = last;
      credit -= sent.length;
    }
    conversation.send(blockMessage, { type: 'end' });
  }

  /** Returns the points of the blocks that were sent. */
  #sendPage(conversation: Conversation, load: () => Promise<readonly StoredBlock[]>): Promise<Point[]> {
    return this.#connection.whenWritable(async () => {
      const blocks = await load();
      for (const { bytes } of blocks) conversation.send(blockMessage, { type: 'block', bytes });
      this.#context.metrics.blocks.inc({ direction: 'out' }, blocks.length);
      // The hash is copied, because a view would keep the whole page in memory.
      return blocks.map(({ point }) => ({ slot: point.slot, hash: Uint8Array.from(point.hash) }));
    });
  }

  /** Newest first. Of a longer range, the oldest `RANGE_MAX`. */
  async #headers({ checkpoints, to }: HeadersRequest): Promise<Pick<Header, 'isBoundary' | 'bytes'>[]> {
    if (checkpoints.length === 0) {
      const header = to === undefined ? await this.tip() : await this.#headerAt(await this.#locate(to));
      return header === undefined ? [] : [header];
    }
    const found: StoredHeader[] = [];
    let after = await this.#locate(...checkpoints);
    const end = to && (await this.#locate(to));
    if (after && end && end.slot < after.slot) return [];
    while (after !== null && found.length < RANGE_MAX && !(to && equalBytes(after.hash, to))) {
      const { rollback, headers } = await this.#storage.ask('headersAfter', { after, limit: RANGE_MAX - found.length });
      const page: StoredHeader[] = rollback === null ? upTo(to, headers) : [];
      found.push(...page);
      after = page.at(-1)?.point ?? null;
    }
    return found.reverse().map(({ kind, header }) => ({ isBoundary: kind === 0, bytes: header }));
  }

  /** The newest of these blocks on the selected chain. */
  async #locate(...hashes: Uint8Array[]): Promise<Point | null> {
    return (await this.#storage.ask('locate', { hashes })).point;
  }

  async #headerAt(point: Point | null): Promise<Header | undefined> {
    if (point === null || point.hash.length === 0) return undefined;
    const { blocks } = await this.#storage.ask('range', { from: point, to: point, after: null, limit: 1 });
    return blocks?.[0] && headerOf(blocks[0].bytes);
  }
}

/** Cuts a list after the entry with this hash, if it has one. */
function upTo<T extends { readonly point: Point }>(hash: Uint8Array | undefined, entries: T[]): T[] {
  const last = hash === undefined ? -1 : entries.findIndex(({ point }) => equalBytes(point.hash, hash));
  return last < 0 ? entries : entries.slice(0, last + 1);
}
