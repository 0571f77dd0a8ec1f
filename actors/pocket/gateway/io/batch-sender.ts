import { STREAM_METHOD } from '#actors/pocket/relay/wire/frames.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { encodeHttpRequest, type HttpRequest } from '#chain/relays/relay.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { ByteBudget } from '#runtime/io/http/byte-budget.ts';
import type { AddressGuard } from '#runtime/io/http/connector.ts';
import type { Random } from '#runtime/random.ts';
import type { GatewayConfig } from '../config.ts';
import { readClientResponse } from '../core/client-response.ts';
import { priceWithin } from '../core/price-limit.ts';
import { parseServiceUrl } from '../core/service-url.ts';
import { INVALID_ANSWER } from '../transport/failures.ts';
import type { TransportOptions } from '../transport/options.ts';
import { PendingRelay, type ServedRelay } from '../transport/pending-relay.ts';
import { RelaySigner } from '../transport/relay-signer.ts';
import { RelayedSocket } from '../transport/relayed-socket.ts';
import { ServicerLink } from '../transport/servicer-link.ts';
import { toStreamedBody } from '../transport/streamed-body.ts';
import type {
  BackendSocket,
  RelayFailure,
  RelayOutcome,
  RelaySuccess,
  Route,
  Sender,
  SendOptions,
} from '../transport/types.ts';
import type { SessionCache } from './session-cache.ts';

/** The most service URLs with connections. Beyond that, those of the least recently used URL are closed. */
const MAX_LINKS = 2_000;
const UNREACHABLE: RelayFailure = { reason: 'HTTP_UNREACHABLE', mayBeDone: false };

export interface BatchSenderOptions {
  readonly config: Pick<GatewayConfig, 'batch_wait_ms' | 'max_answer_bytes' | 'max_buffered_bytes'>;
  /** The price limit for the relays of a service's streams and sockets. */
  readonly maxUnits: (service: string) => number;
  readonly random: Random;
  readonly guard: AddressGuard;
  /** Provides the sessions that pay for streams that outlive their own. */
  readonly sessions: Pick<SessionCache, 'current'>;
}

/** Sends signed relays to servicers, and returns their verified answers. */
export class BatchSender implements Sender {
  readonly #options: TransportOptions;
  readonly #sessions: BatchSenderOptions['sessions'];
  readonly #links = new Map<string, ServicerLink>();
  #isClosed = false;

  constructor({ config, random, guard, sessions, maxUnits }: BatchSenderOptions) {
    const budget = new ByteBudget(config.max_buffered_bytes);
    this.#options = {
      config,
      guard,
      budget,
      signer: new RelaySigner(random),
      renew: (route) => this.#renew(route),
      price: ({ service, session }, body) => priceWithin(maxUnits(service), body, session.prices),
    };
    this.#sessions = sessions;
  }

  get bufferedBytes(): number {
    return this.#options.budget.usedBytes;
  }

  async send(route: Route, request: HttpRequest, units: bigint, options: SendOptions): Promise<RelayOutcome> {
    const link = this.#linkTo(route);
    if (link === undefined) return UNREACHABLE;
    const relay = new PendingRelay(route, encodeHttpRequest(request), units, options);
    if (options.needsStream) link.submitToSocket(relay);
    else link.submit(relay);
    const outcome = await relay.outcome;
    if ('reason' in outcome) return outcome;
    const { record, stream } = outcome;
    const served = responseIn(outcome);
    if (served === null) return INVALID_ANSWER;
    return { ...served, ...(record && { record }), ...(stream && { stream: toStreamedBody(stream) }) };
  }

  async openSocket(
    route: Route,
    { path, headers }: Pick<HttpRequest, 'path' | 'headers'>,
    options: SendOptions,
  ): Promise<{ socket: BackendSocket } | RelayFailure> {
    const link = this.#linkTo(route);
    if (link === undefined) return UNREACHABLE;
    const body = new Uint8Array();
    let units: bigint;
    try {
      units = this.#options.price(route, body);
      options.payer?.requireUnits(units);
    } catch (error) {
      return { reason: toErrorRecord(error).code, mayBeDone: false };
    }
    const payload = encodeHttpRequest({ method: STREAM_METHOD.SOCKET, path, headers, body });
    const relay = new PendingRelay(route, payload, units, options);
    link.submitToSocket(relay);
    const outcome = await relay.outcome;
    if ('reason' in outcome) return outcome;
    const served = responseIn(outcome);
    if (served === null || outcome.stream === undefined) return INVALID_ANSWER;
    return { socket: new RelayedSocket(outcome.stream, served.response.headers, this.#options) };
  }

  /** Ends all relays, streams and sockets at once. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#links.values()].map((link) => link.close()));
  }

  /** Returns undefined if the staked URL is unusable. */
  #linkTo({ servicer: { service_url: serviceUrl } }: Route): ServicerLink | undefined {
    if (this.#isClosed) return undefined;
    const link = this.#links.get(serviceUrl) ?? this.#createLink(serviceUrl);
    this.#links.delete(serviceUrl);
    if (link !== undefined) this.#links.set(serviceUrl, link);
    return link;
  }

  #createLink(serviceUrl: string): ServicerLink | undefined {
    const url = parseServiceUrl(serviceUrl);
    if (url === null) return undefined;
    const [oldest] = this.#links;
    if (this.#links.size >= MAX_LINKS && oldest !== undefined) {
      this.#links.delete(oldest[0]);
      void oldest[1].close();
    }
    return new ServicerLink(url, this.#options);
  }

  async #renew(route: Route): Promise<Route> {
    const application = toHex(route.session.application.address);
    const session = await this.#sessions.current(application, route.service).catch(() => undefined);
    const servicer = session?.servicers.find(({ address }) => equalBytes(address, route.servicer.address));
    return session === undefined || servicer === undefined ? route : { ...route, session, servicer };
  }
}

/** Returns null, and closes the stream, if the response is invalid. That fails its own relay only. */
function responseIn({ payload, stream }: ServedRelay): RelaySuccess | null {
  const response = readClientResponse(payload);
  if (response === null) stream?.close();
  return response;
}
