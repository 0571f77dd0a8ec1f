import type { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { digest, latin1 } from '#actors/byron/chain/hashes.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { equalBytes } from '#wasm/bytes.ts';
import { LruMap } from '#wasm/lru.ts';
import { decode, offerMessage, requestMessage } from '../core/messages.ts';
import { type Connection, type Conversation, ignoreTimeout } from './connection.ts';
import type { LegacyContext } from './context.ts';

/** The mempool kind of a transaction. Certificates, proposals and votes do not cross the proxy. */
const TRANSACTION = 0;
/** Mempool entries per request to storage. */
const PAGE_ENTRIES = 64;
/** Ids that the peer offered, which are not offered back to it. Forgetting one costs a declined offer. */
const OFFERED_KEPT = 1_024;

/** Exchanges transactions between the mempool and one old node. */
export class TransactionExchange {
  readonly #connection: Connection;
  readonly #context: LegacyContext;
  readonly #offeredByPeer = new LruMap<string, true>(OFFERED_KEPT);
  /** The last mempool entry that was offered, and the instance of storage that numbered it. */
  #cursor = { ticket: 0n, incarnations: 0 };

  constructor(connection: Connection, context: LegacyContext) {
    this.#connection = connection;
    this.#context = context;
  }

  /** Offers the mempool's new transactions. They go one at a time, because one may spend the outputs of another. */
  async offerPending(): Promise<void> {
    const { storage } = this.#context;
    for (;;) {
      if (this.#cursor.incarnations !== storage.incarnations)
        this.#cursor = { ticket: 0n, incarnations: storage.incarnations };
      const { entries } = await storage.ask('pendingAfter', { ticket: this.#cursor.ticket, limit: PAGE_ENTRIES });
      if (entries.length === 0) return;
      for (const { kind, id, ticket } of entries) {
        this.#cursor.ticket = ticket;
        if (kind !== TRANSACTION || this.#offeredByPeer.get(latin1(id))) continue;
        await this.#connection
          .converse('offerTransaction', (conversation) => this.#offer(conversation, id))
          .catch(ignoreTimeout);
      }
    }
  }

  /** Answers an offer, and submits the transaction unless the mempool has it. */
  async serveOffer(conversation: Conversation): Promise<void> {
    const { storage, metrics } = this.#context;
    const offer = await conversation.receive(offerMessage);
    if (offer === undefined) return;
    if (offer.type !== 'offer') throw protocolViolation('a transaction that was not requested');
    const { id } = offer;
    this.#offeredByPeer.set(latin1(id), true);
    const isWanted = (await this.#pending(id)) === undefined;
    conversation.send(requestMessage, { type: 'request', id: isWanted ? id : undefined });
    const data = isWanted ? await conversation.receive(offerMessage) : undefined;
    if (data === undefined) return;
    if (data.type !== 'transaction' || !equalBytes(decode({ name: 'transaction', read: readId }, data.bytes), id))
      throw protocolViolation('something other than the requested transaction');
    const { verdicts } = await storage.ask('submit', {
      items: [{ kind: TRANSACTION, bytes: data.bytes }],
      wait: false,
    });
    const isAccepted = verdicts[0]?.code === '';
    if (isAccepted) metrics.transactions.inc({ direction: 'in' });
    conversation.send(requestMessage, { type: 'result', id, isAccepted });
  }

  /** Answers requests for transactions by id. An unknown id gets no response. */
  async serveRequests(conversation: Conversation): Promise<void> {
    for (;;) {
      const request = await conversation.receive(requestMessage);
      if (request === undefined) return;
      const id = request.type === 'request' ? request.id : undefined;
      if (id !== undefined) await this.#connection.whenWritable(() => this.#send(conversation, id));
    }
  }

  async #offer(conversation: Conversation, id: Uint8Array): Promise<void> {
    conversation.send(offerMessage, { type: 'offer', id });
    const request = await conversation.receive(requestMessage);
    if (request?.type === 'result') throw protocolViolation('the result for a transaction that was not sent');
    if (request?.id === undefined) return;
    if (!equalBytes(request.id, id)) throw protocolViolation('a request for a transaction that was not offered');
    if (await this.#send(conversation, id)) await conversation.receive(requestMessage);
  }

  /** Returns false if the mempool does not have the transaction. */
  async #send(conversation: Conversation, id: Uint8Array): Promise<boolean> {
    const bytes = await this.#pending(id);
    if (bytes === undefined) return false;
    conversation.send(offerMessage, { type: 'transaction', bytes });
    this.#context.metrics.transactions.inc({ direction: 'out' });
    return true;
  }

  async #pending(id: Uint8Array): Promise<Uint8Array | undefined> {
    const [item] = (await this.#context.storage.ask('pendingItems', { ids: [id] })).items;
    return item?.kind === TRANSACTION ? item.bytes : undefined;
  }
}

/** The id of [transaction, witnesses]. */
function readId(reader: CborReader): Uint8Array {
  reader.record(2);
  const id = digest(reader.value());
  reader.skip();
  return id;
}
