import { join, uint } from '#actors/byron/chain/cbor-writer.ts';
import { MessageSplitter } from '#actors/byron/peering/message-splitter.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import { encodeFrame, FIRST_LIGHT_ID, type Frame, FrameDecoder } from './frames.ts';
import { decode } from './messages.ts';
import { CONVERSATIONS, type ConversationKind, decodePeerData, kindOfCode, PEER_DATA_BYTES } from './peer-data.ts';

/** Conversations that a peer may have open. An old node opens one for each transaction that it forwards. */
export const CONVERSATIONS_MAX = 64;
/** Includes those of conversations that this side has closed. They hold no data, and some peers never close them. */
const LIGHT_CONNECTIONS_MAX = 1_024;
/** Received messages that are not read yet: several stream windows. */
const QUEUED_MESSAGES_MAX = 8_192;
/** `S` opens a conversation and `A` acknowledges one. An 8-byte nonce follows. */
const SYN = 0x53;
const ACK = 0x41;
const GREETING_BYTES = 9;
/** A message code is a 16-bit number. */
const CODE_BYTES = 3;

/** The state of a conversation: two light connections, one in each direction. Only the multiplexer modifies it. */
export interface ConversationState {
  /** This side's light connection. */
  readonly id: number;
  readonly isInbound: boolean;
  /** Unknown until the opener's code has arrived. */
  kind: ConversationKind | undefined;
  /** The state of the peer's light connection. */
  remote: 'awaited' | 'open' | 'closed';
  readonly splitter: MessageSplitter;
  readonly messages: Uint8Array[];
}

/** A light connection of the peer. */
interface Incoming {
  /** `S` or `A` and the nonce, as far as they have arrived. */
  readonly greeting: number[];
  conversationId: number | undefined;
}

export interface MultiplexerOptions {
  readonly magic: number;
  /** From `encodePeerData`. */
  readonly peerData: Uint8Array;
  /** The nonce of the first light connection. The others count up from it. */
  readonly firstNonce: bigint;
}

/**
 * Runs the conversations of one socket, after the handshake. It takes received bytes and collects the bytes to send.
 * The peer data, the greeting, the code and each message are written as one frame each, because some peers depend on
 * that.
 */
export class Multiplexer {
  /** The conversations that the peer answers. Unknown until it has opened a light connection. */
  answered: ReadonlySet<ConversationKind> | undefined;
  /** Both sides have agreed to close the socket, or the peer has shut down. */
  isFinished = false;
  /** The size of the messages that are not read yet. */
  queuedBytes = 0;

  readonly #options: MultiplexerOptions;
  readonly #decoder = new FrameDecoder();
  readonly #conversations = new Map<number, ConversationState>();
  readonly #incoming = new Map<number, Incoming>();
  /** Present while the peer's data is due. It precedes all else whenever the peer had no light connection open. */
  #peerData: MessageSplitter | undefined;
  #lastCreated = 0;
  #lastReceived = 0;
  #inboundCount = 0;
  #queuedMessages = 0;
  #output: Uint8Array[] = [];

  constructor(options: MultiplexerOptions) {
    this.#options = options;
  }

  /** Takes received bytes. Returns the conversations that the peer has opened. @throws PEER_PROTOCOL, PEER_REFUSED */
  push(chunk: Uint8Array): ConversationState[] {
    const opened: ConversationState[] = [];
    for (const frame of this.#decoder.push(chunk)) {
      if (frame.type === 'data') this.#receive(frame.id, frame.bytes, opened);
      else if (frame.type === 'open') this.#remoteOpened(frame.id);
      else if (frame.type === 'close') this.#remoteClosed(frame.id);
      else if (frame.type === 'closeSocket') this.#closeSocket(frame.id);
      else if (frame.type === 'closeEndpoint') this.isFinished = true;
      else if (frame.type === 'probe') this.#write({ type: 'probeAck' });
      if (this.isFinished) break;
    }
    return opened;
  }

  /** Asks the peer for a conversation. Call `begin` once it has acknowledged. */
  open(kind: ConversationKind): ConversationState {
    const conversation = this.#create(kind);
    const nonce = new Uint8Array(8);
    new DataView(nonce.buffer).setBigUint64(0, this.#options.firstNonce + BigInt(conversation.id - FIRST_LIGHT_ID));
    this.send(conversation, join(Uint8Array.of(SYN), nonce));
    return conversation;
  }

  begin(conversation: ConversationState, kind: ConversationKind): void {
    this.send(conversation, uint(CONVERSATIONS[kind].code));
  }

  send({ id }: ConversationState, bytes: Uint8Array): void {
    if (this.#conversations.has(id)) this.#write({ type: 'data', id, bytes });
  }

  /** Takes the next received message, if there is one. */
  next({ messages }: ConversationState): Uint8Array | undefined {
    const message = messages.shift();
    if (message === undefined) return undefined;
    this.#queuedMessages--;
    this.queuedBytes -= message.length;
    return message;
  }

  /** Ends a conversation. Whatever the peer still sends in it is discarded. */
  close(conversation: ConversationState): void {
    if (!this.#conversations.delete(conversation.id)) return;
    if (conversation.isInbound) this.#inboundCount--;
    while (conversation.messages.length > 0) this.next(conversation);
    this.#write({ type: 'close', id: conversation.id });
  }

  /** Takes the bytes to send. */
  takeOutput(): Uint8Array {
    const output = Buffer.concat(this.#output);
    this.#output = [];
    return output;
  }

  #write(frame: Frame): void {
    this.#output.push(encodeFrame(frame));
  }

  /** @param kind `undefined` if the peer is the opener */
  #create(kind: ConversationKind | undefined): ConversationState {
    const id = Math.max(FIRST_LIGHT_ID, this.#lastCreated + 1);
    this.#lastCreated = id;
    this.#write({ type: 'open', id });
    if (this.#conversations.size === 0) this.#write({ type: 'data', id, bytes: this.#options.peerData });
    const isInbound = kind === undefined;
    const remote = isInbound ? 'open' : 'awaited';
    const conversation: ConversationState = {
      id,
      isInbound,
      kind,
      remote,
      splitter: new MessageSplitter(),
      messages: [],
    };
    this.#conversations.set(id, conversation);
    return conversation;
  }

  #remoteOpened(id: number): void {
    if (id < FIRST_LIGHT_ID || this.#incoming.has(id))
      throw protocolViolation(`the light connection number ${id}, which is reserved or in use`);
    if (this.#incoming.size === LIGHT_CONNECTIONS_MAX)
      throw protocolViolation(`more than ${LIGHT_CONNECTIONS_MAX} light connections`);
    if (this.#incoming.size === 0) this.#peerData = new MessageSplitter();
    this.#incoming.set(id, { greeting: [], conversationId: undefined });
    this.#lastReceived = id;
  }

  #remoteClosed(id: number): void {
    const conversation = this.#conversationOf(this.#incomingOf(id));
    this.#incoming.delete(id);
    if (conversation === undefined) return;
    if (conversation.splitter.waitingBytes > 0) throw protocolViolation('a truncated message');
    conversation.remote = 'closed';
    if (conversation.kind === undefined) this.close(conversation);
  }

  /** The peer withdraws this request when it sees a light connection that was created after `lastSeen`. */
  #closeSocket(lastSeen: number): void {
    if (this.#conversations.size > 0 || lastSeen !== this.#lastCreated) return;
    this.#write({ type: 'closeSocket', id: this.#lastReceived });
    this.isFinished = true;
  }

  #receive(id: number, bytes: Uint8Array, opened: ConversationState[]): void {
    const incoming = this.#incomingOf(id);
    let at = 0;
    // Byte by byte, because the greeting that follows is not CBOR.
    while (this.#peerData !== undefined && at < bytes.length) {
      this.#peerData.push(bytes.subarray(at, ++at));
      const whole = this.#peerData.next(PEER_DATA_BYTES);
      if (whole === undefined) continue;
      this.answered = decodePeerData(whole, this.#options.magic);
      this.#peerData = undefined;
    }
    while (incoming.greeting.length < GREETING_BYTES && at < bytes.length)
      if (incoming.greeting.push(bytes[at++] as number) === GREETING_BYTES)
        incoming.conversationId = this.#greet(Uint8Array.from(incoming.greeting));
    const conversation = this.#conversationOf(incoming);
    if (conversation === undefined) return;
    conversation.splitter.push(bytes.subarray(at));
    if (conversation.kind === undefined && this.#readCode(conversation)) opened.push(conversation);
    if (conversation.kind !== undefined) this.#queueMessages(conversation, conversation.kind);
  }

  /** Returns the id of the conversation that the greeting opens or acknowledges. */
  #greet(greeting: Uint8Array): number | undefined {
    if (greeting[0] === ACK) {
      const offset = BigInt.asUintN(64, new DataView(greeting.buffer).getBigUint64(1) - this.#options.firstNonce);
      const conversation = this.#conversations.get(FIRST_LIGHT_ID + Number(offset));
      // This side may have given up waiting.
      if (conversation?.remote !== 'awaited') return undefined;
      conversation.remote = 'open';
      return conversation.id;
    }
    if (greeting[0] !== SYN) throw protocolViolation('a light connection that starts with neither S nor A');
    if (++this.#inboundCount > CONVERSATIONS_MAX)
      throw protocolViolation(`more than ${CONVERSATIONS_MAX} concurrent conversations`);
    const conversation = this.#create(undefined);
    this.send(conversation, join(Uint8Array.of(ACK), greeting.subarray(1)));
    return conversation.id;
  }

  /** True if the code has arrived and is supported. Like cardano-sl, this ends only the conversation if it is not. */
  #readCode(conversation: ConversationState): boolean {
    const bytes = conversation.splitter.next(CODE_BYTES);
    if (bytes === undefined) return false;
    conversation.kind = kindOfCode(decode({ name: 'code', read: (reader) => reader.small() }, bytes));
    if (conversation.kind === undefined) this.close(conversation);
    return conversation.kind !== undefined;
  }

  #queueMessages({ isInbound, splitter, messages }: ConversationState, kind: ConversationKind): void {
    const maxBytes = isInbound ? CONVERSATIONS[kind].sendBytes : CONVERSATIONS[kind].replyBytes;
    for (let message = splitter.next(maxBytes); message !== undefined; message = splitter.next(maxBytes)) {
      if (++this.#queuedMessages > QUEUED_MESSAGES_MAX)
        throw protocolViolation(`more than ${QUEUED_MESSAGES_MAX} messages without waiting for a response`);
      this.queuedBytes += message.length;
      messages.push(message);
    }
  }

  #incomingOf(id: number): Incoming {
    const incoming = this.#incoming.get(id);
    if (incoming === undefined) throw protocolViolation(`a frame for light connection ${id}, which is not open`);
    return incoming;
  }

  #conversationOf({ conversationId }: Incoming): ConversationState | undefined {
    return conversationId === undefined ? undefined : this.#conversations.get(conversationId);
  }
}
