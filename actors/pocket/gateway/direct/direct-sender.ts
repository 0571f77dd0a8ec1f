import { finished, type Readable } from 'node:stream';
import type { Backend, BackendOutcome } from '#actors/pocket/relay/backend/backend.ts';
import { DEFAULT_PRICES } from '#chain/pricing/price.ts';
import { ANSWER, encodeHttpResponse, type HttpRequest, type HttpResponse } from '#chain/relays/relay.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { BodyStream } from '#runtime/io/http/body-stream.ts';
import type { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import { findResourceLength, toClientResponse } from '../core/client-response.ts';
import { priceWithin } from '../core/price-limit.ts';
import type { CommonOptions, OwnUrlObserver } from '../options.ts';
import { failureOfCode, INVALID_ANSWER } from '../transport/failures.ts';
import type { BackendSocket, RelayFailure, RelayOutcome, Route, Sender, SendOptions } from '../transport/types.ts';
import { PLAIN_UNITS, StreamCharges } from './charges.ts';
import { DirectSocket } from './direct-socket.ts';

/** The URL was removed by a reload, or has not shown its chain since its connections broke. */
const WITHHELD: RelayFailure = { reason: 'RELAY_BACKEND_DOWN', mayBeDone: false };
const TOO_LARGE: RelayFailure = { reason: 'RELAY_ANSWER_TOO_LARGE', mayBeDone: true };
/** A timer can fire this much before its time, by the clock that measures a call. */
const TIMER_SLACK_MS = 2;

export interface DirectSenderOptions extends Pick<CommonOptions, 'settings'> {
  readonly ownUrls: OwnUrlObserver;
  readonly budget: ByteBudget;
  /** @param servicer 40 hex digits */
  backendOf(servicer: string): Backend | undefined;
}

/** Calls the operator's URLs. Its outcomes are those that a servicer in front of each would give. */
export class DirectSender implements Sender {
  readonly #options: DirectSenderOptions;
  readonly #sockets = new Set<DirectSocket>();

  constructor(options: DirectSenderOptions) {
    this.#options = options;
  }

  get bufferedBytes(): number {
    return this.#options.budget.usedBytes;
  }

  async send(route: Route, request: HttpRequest, units: bigint, options: SendOptions): Promise<RelayOutcome> {
    const { payer, signal, timeoutMs } = options;
    const untilMs = performance.now() + timeoutMs;
    payer?.reserve(units);
    const found = this.#findBackend(route, timeoutMs);
    const backend = found instanceof Promise ? await found : found;
    const limitMs = Math.max(1, Math.ceil(untilMs - performance.now()));
    const result = await backend?.call(request, { signal, canStream: true, limitMs });
    const outcome = result === undefined ? WITHHELD : this.#toOutcome(route, result, options, untilMs);
    // As with a servicer, a call that its backend fails is not counted, and one that the gateway gives up may be.
    const isAbandoned = 'reason' in outcome && outcome.mayBeDone && isAbandonment(outcome.reason);
    payer?.settle(route.service, units, 'response' in outcome ? 'paid' : isAbandoned ? 'unconfirmed' : 'unpaid');
    return outcome;
  }

  async openSocket(
    route: Route,
    head: Pick<HttpRequest, 'path' | 'headers'>,
    { payer, signal: cancellation, timeoutMs }: SendOptions,
  ): Promise<{ socket: BackendSocket } | RelayFailure> {
    const { budget, settings } = this.#options;
    const { service } = route;
    try {
      payer?.requireUnits(PLAIN_UNITS);
    } catch (error) {
      return { reason: toErrorRecord(error).code, mayBeDone: false };
    }
    payer?.reserve(PLAIN_UNITS);
    const timeout = AbortSignal.timeout(timeoutMs);
    const signal = cancellation === undefined ? timeout : AbortSignal.any([cancellation, timeout]);
    const backend = await this.#findBackend(route, timeoutMs);
    const {
      code,
      response,
      socket: webSocket,
    } = (await backend?.dial(head, { signal })) ?? { code: ANSWER.BACKEND_DOWN };
    payer?.settle(service, PLAIN_UNITS, webSocket === undefined ? 'unpaid' : 'paid');
    if (webSocket === undefined) {
      if (signal.aborted) return { reason: timeout.aborted ? 'HTTP_TIMEOUT' : 'RELAY_CANCELLED', mayBeDone: false };
      return { ...failureOfCode(code), ...(response && { refusal: encodeHttpResponse(response) }) };
    }
    const headers = toClientResponse(response!)?.headers;
    const socket = new DirectSocket(webSocket, headers ?? [], {
      backend: backend!,
      budget,
      charges: new StreamCharges(payer, service),
      price: (message) => priceWithin(settings.service(service).max_compute_units, message, DEFAULT_PRICES),
    });
    this.#sockets.add(socket);
    void socket.closed.then(() => this.#sockets.delete(socket));
    if (headers !== undefined) return { socket };
    socket.close();
    return INVALID_ANSWER;
  }

  closeSockets(): void {
    for (const socket of this.#sockets) socket.close();
  }

  /** A URL whose node may have restarted must first show its chain. */
  #findBackend(route: Route, timeoutMs: number): Backend | undefined | Promise<Backend | undefined> {
    const { ownUrls, backendOf } = this.#options;
    const {
      service,
      servicer: { service_url: servicer },
    } = route;
    const backend = backendOf(servicer);
    if (backend?.takeInterruption()) ownUrls.noteDisconnected(service, servicer);
    const identity = ownUrls.awaitIdentity(service, servicer);
    if (identity === undefined) return backend;
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(undefined), timeoutMs);
      void identity.then((isConfirmed) => {
        clearTimeout(timer);
        resolve(isConfirmed ? backendOf(servicer) : undefined);
      });
    });
  }

  #noteRetryAfter({ service, servicer }: Route, { headers }: HttpResponse): void {
    const header = headers.find(({ name }) => name === 'retry-after');
    if (header !== undefined) this.#options.ownUrls.noteRetryAfter(service, servicer.service_url, header.value);
  }

  #toOutcome(route: Route, result: BackendOutcome, { payer, signal }: SendOptions, untilMs: number): RelayOutcome {
    const { code, response: received, stream } = result;
    if (received === undefined) return toFailure(code, signal?.aborted === true, untilMs);
    if (received.status === 429 || received.status === 503) this.#noteRetryAfter(route, received);
    if (received.body.length > this.#options.settings.config.max_answer_bytes) return TOO_LARGE;
    const response = toClientResponse(received);
    if (response === null) {
      stream?.destroy();
      return INVALID_ANSWER;
    }
    if (stream !== undefined) return { response, stream: chargeBody(stream, new StreamCharges(payer, route.service)) };
    const resourceLength = findResourceLength(received);
    return resourceLength === undefined ? { response } : { response, resourceLength };
  }
}

function isAbandonment(reason: string): boolean {
  return reason === 'RELAY_CANCELLED' || reason === 'HTTP_TIMEOUT';
}

function toFailure(code: number, isCancelled: boolean, untilMs: number): RelayFailure {
  const failure = failureOfCode(code);
  if (isCancelled) return { ...failure, reason: 'RELAY_CANCELLED' };
  if (code === ANSWER.NO_ROOM) return { ...failure, reason: 'GATEWAY_FULL' };
  const isLate = code === ANSWER.BACKEND_TIMEOUT && performance.now() + TIMER_SLACK_MS >= untilMs;
  return isLate ? { ...failure, reason: 'HTTP_TIMEOUT' } : failure;
}

/** Ends the body with the last interval that its account can pay. Destroying the result destroys the source. */
function chargeBody(source: Readable, charges: StreamCharges): Readable {
  const body = new BodyStream(source);
  const end = (reason: string): void => body.breakOff(new CodedError(reason, `The stream ended early: ${reason}.`));
  const stopWatching = finished(source, (error) => (error ? end('RELAY_BACKEND_BROKEN') : body.push(null)));
  source.on('data', (chunk: Buffer) => {
    if (charges.receive(chunk.length, performance.now())) {
      if (!body.push(chunk)) source.pause();
      return;
    }
    stopWatching();
    source.destroy();
    end('RELAY_STREAM_UNPAID');
  });
  return body;
}
