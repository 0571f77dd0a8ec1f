import { connect, createServer, type Socket } from 'node:net';
import { type Header, headerOf } from '#actors/byron/chain/block.ts';
import { type ForgedBlock, MAGIC } from '#actors/byron/chain/testing/fixtures.ts';
import { systemClock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { equalBytes } from '#wasm/bytes.ts';
import {
  blockMessage,
  getBlocksMessage,
  getHeadersMessage,
  headersMessage,
  offerMessage,
  requestMessage,
  streamMessage,
  subscribeMessage,
} from '../core/messages.ts';
import { type ConversationKind, encodePeerData } from '../core/peer-data.ts';
import { Connection, type Conversation } from '../io/connection.ts';

export interface OldNodeOptions {
  readonly magic?: number;
  /** The conversations that it lists in its peer data. The default is all. */
  readonly answered?: readonly ConversationKind[];
  /** The most headers in one response. */
  readonly headersMax?: number;
  /** A stream stays open and silent after this many blocks. */
  readonly stallsAfter?: number;
}

/** An old node on 127.0.0.1 that serves any list of blocks, valid or not, and records what it receives. */
export class OldNode {
  chain: readonly ForgedBlock[];
  readonly connections: Connection[] = [];
  readonly announced: Header[] = [];
  readonly transactions: Uint8Array[] = [];
  readonly #options: OldNodeOptions;
  readonly #server = createServer((socket) => this.#attach(socket, false, () => undefined));

  constructor(chain: readonly ForgedBlock[] = [], options: OldNodeOptions = {}) {
    this.chain = chain;
    this.#options = options;
  }

  /** Returns the port. */
  listen(): Promise<number> {
    return listenOnFreePort(this.#server);
  }

  dial(port: number): Promise<Connection> {
    return new Promise((resolve, reject) => {
      const connection: Connection = this.#attach(connect(port, '127.0.0.1'), true, () => resolve(connection));
      void connection.closed.then(reject);
    });
  }

  disconnect(): void {
    for (const connection of this.connections) connection.close(new CodedError('PEER_CLOSED', 'the test closed it'));
  }

  stop(): void {
    this.#server.close();
    this.disconnect();
  }

  #attach(socket: Socket, isOutbound: boolean, onEstablished: () => void): Connection {
    const { magic = MAGIC, answered } = this.#options;
    const connection = new Connection(socket, {
      magic,
      peerData: encodePeerData(magic, answered),
      firstNonce: 1n,
      isOutbound,
      clock: systemClock,
      idleMs: 600_000,
      onEstablished,
      onBytes: () => undefined,
      onConversation: (conversation, kind) => {
        this.#answer(conversation, kind).then(conversation.close, (error) => connection.close(error));
      },
    });
    this.connections.push(connection);
    return connection;
  }

  async #answer(conversation: Conversation, kind: ConversationKind): Promise<void> {
    if (kind === 'getHeaders') await this.#serveHeaders(conversation);
    if (kind === 'getBlocks') await this.#serveBlocks(conversation);
    if (kind === 'stream') await this.#serveStream(conversation);
    if (kind === 'announce') this.announced.push(...((await conversation.receive(headersMessage)) ?? []));
    if (kind === 'offerTransaction') await this.#takeTransaction(conversation);
    if (kind === 'subscribe') while (await conversation.receive(subscribeMessage));
  }

  async #serveHeaders(conversation: Conversation): Promise<void> {
    for (;;) {
      const request = await conversation.receive(getHeadersMessage);
      if (request === undefined) return;
      const { checkpoints } = request;
      const blocks = checkpoints.length === 0 ? this.chain.slice(-1) : this.#after(checkpoints);
      const headers = blocks.slice(0, this.#options.headersMax).map(({ bytes }) => headerOf(bytes));
      conversation.send(headersMessage, headers.reverse());
    }
  }

  async #serveBlocks(conversation: Conversation): Promise<void> {
    const request = await conversation.receive(getBlocksMessage);
    if (request === undefined || this.#indexOf(request.from) < 0) return;
    for (const { bytes } of this.chain.slice(this.#indexOf(request.from), this.#indexOf(request.to) + 1))
      conversation.send(blockMessage, { type: 'block', bytes });
  }

  /** Like cardano-sl, it stops at the first unknown checkpoint and ignores `to`. */
  async #serveStream(conversation: Conversation): Promise<void> {
    const start = await conversation.receive(streamMessage);
    if (start?.type !== 'start') return;
    const unknown = start.checkpoints.findIndex((hash) => this.#indexOf(hash) < 0);
    if (unknown === 0) return conversation.send(blockMessage, { type: 'none' });
    let credit = start.window;
    let sent = 0;
    for (const { bytes } of this.#after(start.checkpoints.slice(0, unknown < 0 ? undefined : unknown).slice(-1))) {
      if (sent++ === this.#options.stallsAfter) while (await conversation.receive(streamMessage));
      if (credit === 0) credit = (await conversation.receive(streamMessage))?.window ?? 0;
      if (credit-- === 0) return;
      conversation.send(blockMessage, { type: 'block', bytes });
    }
    conversation.send(blockMessage, { type: 'end' });
  }

  async #takeTransaction(conversation: Conversation): Promise<void> {
    const offer = await conversation.receive(offerMessage);
    if (offer?.type !== 'offer') return;
    conversation.send(requestMessage, { type: 'request', id: offer.id });
    const data = await conversation.receive(offerMessage);
    if (data?.type === 'transaction') this.transactions.push(data.bytes);
    conversation.send(requestMessage, { type: 'result', id: offer.id, isAccepted: true });
  }

  #after(checkpoints: readonly Uint8Array[]): readonly ForgedBlock[] {
    const newest = Math.max(...checkpoints.map((hash) => this.#indexOf(hash)));
    return newest < 0 ? [] : this.chain.slice(newest + 1);
  }

  #indexOf(hash: Uint8Array): number {
    return this.chain.findIndex((block) => equalBytes(block.hash, hash));
  }
}

/** Subscribes until the connection closes. */
export function subscribe(connection: Connection): void {
  const subscription = connection.converse('subscribe', (conversation) => {
    conversation.send(subscribeMessage, 'subscribe');
    return connection.closed;
  });
  subscription.catch(() => undefined);
}

/** Offers a transaction. @param bytes with its witnesses */
export function offerTransaction(connection: Connection, id: Uint8Array, bytes: Uint8Array) {
  return connection.converse('offerTransaction', async (conversation) => {
    conversation.send(offerMessage, { type: 'offer', id });
    const request = await conversation.receive(requestMessage);
    if (request?.id === undefined) return 'declined';
    conversation.send(offerMessage, { type: 'transaction', bytes });
    const result = await conversation.receive(requestMessage);
    return result?.type === 'result' && result.isAccepted ? 'accepted' : 'rejected';
  });
}
