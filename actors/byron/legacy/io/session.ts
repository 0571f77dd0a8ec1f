import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { equalBytes } from '#wasm/bytes.ts';
import { headersMessage, subscribeMessage } from '../core/messages.ts';
import type { ConversationKind } from '../core/peer-data.ts';
import { type Connection, type Conversation, ignoreTimeout } from './connection.ts';
import type { LegacyContext } from './context.ts';
import { ChainFollower } from './follow-chain.ts';
import { ChainServer } from './serve-chain.ts';
import { TransactionExchange } from './transactions.ts';

/**
 * The least time between two announcements, so that a syncing proxy does not announce every batch. The wait follows an
 * announcement, because with short slots a tip is never stable for this long.
 */
const ANNOUNCE_INTERVAL_MS = 1_000;
/** The wait for a GetHeaders request after an announcement, if the peer does not end the conversation. */
const ANNOUNCE_LINGER_MS = 2_000;

/** Decides what to do on one established connection. An error in any of its tasks closes only that connection. */
export class Session {
  /** True once the peer's chain was compared or fetched without an error. */
  hasCaughtUp = false;
  readonly #connection: Connection;
  readonly #context: LegacyContext;
  readonly #server: ChainServer;
  readonly #follower: ChainFollower;
  readonly #transactions: TransactionExchange;
  /** While positive, the peer gets announcements and transactions. Being a configured peer counts as one. */
  #subscriptions = 0;
  /** The header that was announced last. */
  #announced: Uint8Array = new Uint8Array();

  readonly #catchUp = this.#coalesce(async () => {
    await this.#follower.catchUp();
    this.hasCaughtUp = true;
  });
  readonly #announce = this.#coalesce(() => this.#announceTip().catch(ignoreTimeout));
  readonly #offer = this.#coalesce(() => this.#transactions.offerPending());

  constructor(connection: Connection, context: LegacyContext) {
    this.#connection = connection;
    this.#context = context;
    this.#server = new ChainServer(connection, context);
    this.#follower = new ChainFollower(connection, context);
    this.#transactions = new TransactionExchange(connection, context);
  }

  /** Subscribes to a configured peer, follows its chain, and sends it this node's tip and transactions. */
  follow(): void {
    this.#spawn(this.#poll());
    this.#spawn(this.#connection.converse('subscribe', (conversation) => this.#subscribe(conversation)));
    this.#addSubscription();
  }

  chainChanged(): void {
    if (this.#subscriptions > 0) this.#announce();
  }

  mempoolGrew(): void {
    if (this.#subscriptions > 0) this.#offer();
  }

  /** Answers a conversation that the peer opened. */
  serve(conversation: Conversation, kind: ConversationKind): void {
    const served = this.#handle(conversation, kind).catch(ignoreTimeout);
    this.#spawn(served.finally(() => conversation.close()));
  }

  #handle(conversation: Conversation, kind: ConversationKind): Promise<void> {
    switch (kind) {
      case 'getHeaders':
        return this.#server.serveHeaders(conversation);
      case 'getBlocks':
        return this.#server.serveBlocks(conversation);
      case 'stream':
        return this.#server.serveStream(conversation);
      case 'announce':
        return this.#serveAnnouncement(conversation);
      case 'subscribe':
      case 'subscribeWithoutKeepAlive':
        return this.#serveSubscription(conversation);
      case 'offerTransaction':
        return this.#transactions.serveOffer(conversation);
      case 'requestTransaction':
        return this.#transactions.serveRequests(conversation);
    }
  }

  /** Not every peer announces its blocks, so its tip is requested once per slot. */
  async #poll(): Promise<never> {
    for (;;) {
      this.#catchUp();
      await this.#connection.sleep(this.#context.slotMs);
    }
  }

  async #subscribe(conversation: Conversation): Promise<void> {
    conversation.send(subscribeMessage, 'subscribe');
    for (;;) {
      await this.#connection.sleep(this.#context.slotMs);
      if (conversation.isEnded) return;
      conversation.send(subscribeMessage, 'keepAlive');
    }
  }

  async #serveSubscription(conversation: Conversation): Promise<void> {
    if ((await conversation.receive(subscribeMessage)) === undefined) return;
    const { subscriptions } = this.#context.metrics;
    subscriptions.inc();
    this.#addSubscription();
    try {
      // The connection's idle limit ends a subscription whose keep-alives stop.
      while ((await conversation.receive(subscribeMessage, Number.POSITIVE_INFINITY)) !== undefined);
    } finally {
      subscriptions.dec();
      this.#subscriptions--;
    }
  }

  #addSubscription(): void {
    this.#subscriptions++;
    this.#announce();
    this.#offer();
  }

  async #serveAnnouncement(conversation: Conversation): Promise<void> {
    const [header, second] = (await conversation.receive(headersMessage)) ?? [];
    if (header === undefined) return;
    if (second !== undefined) throw protocolViolation('an announcement with more than one header');
    this.#context.metrics.announcements.inc({ direction: 'in' });
    if (await this.#follower.isAhead(header)) this.#catchUp();
  }

  /** Old nodes compute boundary blocks themselves and reject the announcement of one. */
  async #announceTip(): Promise<void> {
    const tip = await this.#server.tip();
    if (tip === undefined || tip.isBoundary || tip.number <= this.#follower.peerNumber) return;
    if (equalBytes(tip.bytes, this.#announced)) return;
    this.#announced = Uint8Array.from(tip.bytes);
    await this.#connection.converse('announce', (conversation) => {
      conversation.send(headersMessage, [tip]);
      this.#context.metrics.announcements.inc({ direction: 'out' });
      return this.#server.serveHeaders(conversation, ANNOUNCE_LINGER_MS);
    });
    await this.#connection.sleep(ANNOUNCE_INTERVAL_MS);
  }

  /** Returns a function that starts a task. Calls made while it runs cause one more run. */
  #coalesce(task: () => Promise<void>): () => void {
    let isRunning = false;
    let isDue = false;
    const run = async (): Promise<void> => {
      isRunning = true;
      while (isDue) {
        isDue = false;
        await task();
      }
      isRunning = false;
    };
    return () => {
      isDue = true;
      if (!isRunning) this.#spawn(run());
    };
  }

  #spawn(task: Promise<unknown>): void {
    task.catch((error: Error) => this.#connection.close(error));
  }
}
