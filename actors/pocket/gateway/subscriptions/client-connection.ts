import { isUtf8 } from 'node:buffer';
import {
  formatRpcResponse,
  type ParsedRequest,
  type Reserve,
  type RpcBody,
  toRpcRequest,
} from '#actors/pocket/relay/wire/json-rpc.ts';
import { decodeText } from '#actors/pocket/relay/wire/json-text.ts';
import type { SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { type MemoryPool, Reservation } from '#runtime/io/http/memory-pool.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import type { Account } from '../accounts/account.ts';
import type { ClientHead } from '../core/client-request.ts';
import { isRead } from '../core/read-calls.ts';
import { checkResponse, isRpcResponse } from '../core/response-check.ts';
import { withOneCall } from '../core/rpc/rpc-exchange.ts';
import { gatewayError, MAY_BE_EXECUTED } from '../errors.ts';
import { reportError } from '../report-error.ts';
import { costOfCalls, costOfText, reserveUpTo } from '../request-cost.ts';
import type { SocketEnd, SocketMessage } from '../transport/types.ts';
import type { BackendDialer, PaidSocket } from './backend-dialer.ts';
import type { ClientSocket } from './client-socket.ts';
import { CLOSE, isRejection, toClientClose } from './core/close-code.ts';
import {
  classifyMessage,
  hasValidParams,
  isManagedCall,
  isPlainCall,
  MAX_CALL_LENGTH,
  type MessageKind,
} from './core/message-kind.ts';
import type { FeedRegistry } from './feed-registry.ts';
import type { SocketOptions } from './options.ts';
import { SubscriptionSet } from './subscription-set.ts';
import { Tunnel } from './tunnel.ts';

/** A client that is silent for this long may be waiting for the backend to send the first message. */
const SILENCE_MS = 1_000;
/** A message without room is still parsed up to this size, so that its client gets an error with its ids. */
const MAX_CROWDED_BYTES = 2 ** 16;
export const NO_ROOM = gatewayError('GATEWAY_FULL', 'The limit is gateway.max_buffered_bytes.');
const INVALID_PARAMS = {
  code: -32_602,
  message: `The params must be a list that begins with a string, in a call of at most ${MAX_CALL_LENGTH} characters.`,
};

export interface AcceptedClient {
  readonly head: ClientHead;
  readonly account: Account;
  readonly socket: ClientSocket;
  readonly dialer: BackendDialer;
  /** For the messages in progress of all clients. */
  readonly memory: MemoryPool;
  /** Aborts when the client has disconnected and its last messages are delivered, or when its key is revoked. */
  readonly signal: AbortSignal;
  /** If set, every message goes to this backend. */
  readonly backend: PaidSocket | undefined;
}

/** Serves the messages of one WebSocket client. */
export class ClientConnection {
  readonly socket: ClientSocket;
  readonly #options: SocketOptions;
  readonly #client: AcceptedClient;
  readonly #subscriptions: SubscriptionSet;
  #tunnel: Promise<Tunnel> | undefined;
  #isEthereum = false;
  #isClosing = false;
  /** When a client that has not sent anything yet gets a tunnel. */
  #silentUntilMs: number;
  /** Messages are admitted one at a time, which keeps them in order. */
  readonly #admissions = new SerialQueue();
  readonly #inProgress = new Map<ParsedRequest, Promise<void>>();

  constructor(options: SocketOptions, feeds: FeedRegistry, client: AcceptedClient) {
    this.#options = options;
    this.#client = client;
    this.socket = client.socket;
    this.#silentUntilMs = options.clock.monotonicMs() + SILENCE_MS;
    this.#subscriptions = new SubscriptionSet(options, feeds, client.dialer, {
      onEvent: (id, event) => this.#sendEvent(id, event),
      onLost: (error) => this.#closeIfAccountEnded() || this.#close(CLOSE.TRY_AGAIN_LATER, error),
    });
    if (client.backend !== undefined) this.#tunnel = Promise.resolve(this.#toTunnel(client.backend));
    client.signal.addEventListener('abort', () => this.#closeIfAccountEnded());
    client.signal.addEventListener('abort', () => this.#subscriptions.close());
    this.socket.onMessage((message) => this.#receive(message));
  }

  get subscriptionCount(): number {
    return this.#subscriptions.size;
  }

  /** Call this about once a second. */
  check(): void {
    if (this.#closeIfAccountEnded()) return;
    if (this.#options.ownUrls !== undefined) this.#closeWithheldTunnel();
    if (this.#options.clock.monotonicMs() < this.#silentUntilMs) return;
    this.#silentUntilMs = Number.POSITIVE_INFINITY;
    this.#openTunnel().catch(() => undefined);
  }

  /** Delivers what the client has sent before its close, and then the close. Never rejects. */
  async finish(close: SocketClose): Promise<void> {
    this.#silentUntilMs = Number.POSITIVE_INFINITY;
    await Promise.all([...this.#inProgress].map(([request, handled]) => this.#hasEffect(request) && handled));
    await this.#tunnel?.then((tunnel) => tunnel.forwardClose(close)).catch(() => undefined);
  }

  /** False for a message that matters only if the client gets its answer. */
  #hasEffect(request: ParsedRequest): boolean {
    const kind = this.#classify(request);
    const { reads } = this.#options.settings.service(this.#client.head.service);
    return kind === 'tunnel' || (kind === 'stateless' && !isRead(request, reads));
  }

  #classify({ rpc }: ParsedRequest): MessageKind {
    return this.#client.backend === undefined ? classifyMessage(rpc, this.#isEthereum) : 'tunnel';
  }

  async #receive(message: SocketMessage): Promise<void> {
    const { data } = message;
    const reservation = new Reservation(this.#client.memory);
    let request: ParsedRequest | undefined;
    try {
      reservation.reserve(data.length + costOfText(data));
      request = toRpcRequest(data, reservation.reserve);
      reservation.reserve(costOfCalls(request.rpc.calls));
      const handled = this.#handle(message, request, reservation.reserve);
      this.#inProgress.set(request, handled);
      await handled;
      this.#inProgress.delete(request);
    } catch (error) {
      this.#refuseCrowded(error, request ?? (data.length > MAX_CROWDED_BYTES ? undefined : toRpcRequest(data)));
    } finally {
      reservation.release();
    }
  }

  /** A client that cannot match an error to its message must learn in another way that it was dropped. */
  #refuseCrowded(error: unknown, request: ParsedRequest | undefined): void {
    if (request?.rpc.form === 'json-rpc') this.#reply(this.#errorText(error, request.rpc));
    else this.#close(CLOSE.TRY_AGAIN_LATER, NO_ROOM);
  }

  async #handle(message: SocketMessage, request: ParsedRequest, reserve: Reserve): Promise<void> {
    const { head, account } = this.#client;
    this.#silentUntilMs = Number.POSITIVE_INFINITY;
    let isInFlight = false;
    try {
      account.acquire('in_flight');
      isInFlight = true;
      await this.#admissions.run(() =>
        this.#options.admission.admit(account, head.service, { ...request, path: head.path }),
      );
      const kind = this.#classify(request);
      this.#options.metrics.socketMessages.inc({ kind });
      if (kind === 'tunnel') return await (await this.#openTunnel()).send(message, isPlainCall(request.rpc));
      this.#becomeEthereum();
      if (kind === 'managed') await this.#answerManaged(request, reserve);
      else this.#reply(await this.#relay(request, reserve));
    } catch (error) {
      // A client of another protocol cannot read a JSON-RPC error, and must learn that its message was dropped.
      if (request.rpc.form === 'json-rpc' || this.#isEthereum) this.#reply(this.#errorText(error, request.rpc));
      else if (!this.#closeIfAccountEnded()) this.#close(CLOSE.TRY_AGAIN_LATER, error);
    } finally {
      if (isInFlight) account.release('in_flight');
    }
  }

  /** An Ethereum client does not need the tunnel that its silence may have opened. */
  #becomeEthereum(): void {
    if (this.#isEthereum) return;
    this.#isEthereum = true;
    this.#tunnel?.then((tunnel) => tunnel.isUsed || tunnel.close()).catch(() => undefined);
  }

  /** Returns the text of the answer, which is empty for notifications. */
  async #relay(request: ParsedRequest, reserve: Reserve): Promise<string> {
    const { account, head, signal } = this.#client;
    const { application } = account.client;
    const { service, servicer } = head;
    const call = { account, application, service, request, signal, servicer, isClientsChoice: servicer !== undefined };
    const { response, stream } = await this.#options.handler.relay({
      ...call,
      reserve,
      clientId: head.clientId,
      preferred: this.#subscriptions.servicer,
    });
    stream?.destroy();
    if (request.rpc.calls.every(({ id }) => id === undefined)) return '';
    // A WebSocket has no statuses, so its client could not match a redirect or an error page to its call.
    const isRpc = response.status < 300 || isRpcResponse(response.body);
    if (isRpc && checkResponse(request.rpc, response).isAnswer && stream === undefined)
      return decodeText(response.body);
    throw gatewayError('GATEWAY_NO_ANSWER', `The backend responded with status ${response.status}. ${MAY_BE_EXECUTED}`);
  }

  async #answerManaged(request: ParsedRequest, reserve: Reserve): Promise<void> {
    const { calls, isBatch } = request.rpc;
    const reserveAnswer = reserveUpTo(this.#options.settings.config.max_answer_bytes, reserve);
    const { promise: announced, resolve: announce } = Promise.withResolvers<void>();
    const answers = calls.map((call) => this.#answerCall(withOneCall(request, call), announced, reserveAnswer));
    const texts = (await Promise.all(answers)).filter(Boolean);
    if (texts.length > 0) this.#reply(isBatch ? `[${texts.join(',')}]` : texts[0]!);
    announce();
  }

  async #answerCall(request: ParsedRequest, announced: Promise<void>, reserve: Reserve): Promise<string> {
    const call = request.rpc.calls[0]!;
    const { id, method, params } = call;
    try {
      if (!isManagedCall(call)) {
        const text = await this.#relay(request, reserve);
        if (isRead(request, this.#options.settings.service(this.#client.head.service).reads)) reserve(text.length);
        return text;
      }
      if (id === undefined) return '';
      if (!hasValidParams(call)) return formatRpcResponse(id, { error: INVALID_PARAMS });
      const answer =
        method === 'eth_subscribe'
          ? await this.#subscriptions.subscribe(call, announced)
          : { result: this.#subscriptions.unsubscribe((params as string[])[0]!) };
      return formatRpcResponse(id, answer);
    } catch (error) {
      return this.#errorText(error, request.rpc);
    }
  }

  #sendEvent(subscription: string, event: string): void {
    this.#options.metrics.subscriptionEvents.inc();
    this.#reply(
      `{"jsonrpc":"2.0","method":"eth_subscription","params":{"subscription":"${subscription}","result":${event}}}`,
    );
  }

  #openTunnel(): Promise<Tunnel> {
    if (this.#tunnel !== undefined) return this.#tunnel;
    this.#tunnel = this.#client.dialer.dial(async (backend) => this.#toTunnel(backend), { isTunnel: true });
    this.#tunnel.catch(() => {
      this.#tunnel = undefined;
    });
    return this.#tunnel;
  }

  /** A tunnel cannot move, and its messages are calls too. */
  #closeWithheldTunnel(): void {
    const isWithheld = ({ servicer }: Tunnel) => this.#options.ownUrls?.isWithheld(this.#client.head.service, servicer);
    this.#tunnel?.then((tunnel) => isWithheld(tunnel) && tunnel.close()).catch(() => undefined);
  }

  #toTunnel(backend: PaidSocket): Tunnel {
    const tunnel: Tunnel = new Tunnel(backend, {
      onMessage: ({ data, isBinary }, onWritten) => this.socket.send(data, isBinary || !isUtf8(data), onWritten),
      onEnd: (end) => this.#onTunnelEnd(tunnel, end),
    });
    return tunnel;
  }

  /** The client stays connected if it has lost nothing. Otherwise its later messages must not open another tunnel. */
  #onTunnelEnd(tunnel: Tunnel, end: SocketEnd): void {
    if (this.#closeIfAccountEnded()) return;
    const isLoss = this.#isEthereum ? !tunnel.isIdle : tunnel.isUsed || isRejection(end);
    if (isLoss || this.#client.backend !== undefined) {
      const { code, reason } = toClientClose(end);
      this.socket.close(code, reason);
    } else {
      this.#tunnel = undefined;
    }
  }

  #reply(text: string): void {
    if (text !== '') this.socket.send(text);
  }

  #errorText(error: unknown, rpc: RpcBody): string {
    return reportError(this.#options, 'WebSocket message', error, rpc).text;
  }

  /** Returns true if the key is revoked or its budget is spent. */
  #closeIfAccountEnded(): boolean {
    const { problem } = this.#client.account;
    if (problem !== undefined) this.#close(CLOSE.POLICY_VIOLATION, problem);
    return problem !== undefined;
  }

  #close(closeCode: number, error: unknown): void {
    const { signal, account } = this.#client;
    if (this.#isClosing || (signal.aborted && !account.isRevoked)) return;
    this.#isClosing = true;
    const { code, message } = toErrorRecord(error);
    this.#options.metrics.errors.inc({ code });
    this.socket.close(closeCode, `${code}: ${message}`);
  }
}
