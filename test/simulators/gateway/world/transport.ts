import type {
  BackendSocket,
  Payer,
  RelayFailure,
  RelayOutcome,
  Route,
  SendOptions,
} from '#actors/pocket/gateway/transport/types.ts';
import { decodeText } from '#actors/pocket/relay/wire/json-text.ts';
import type { HttpRequest } from '#chain/relays/relay.ts';
import { type Clock, sleep } from '#runtime/clock.ts';
import type { Outcome } from '../oracle/history.ts';
import type { Backend, RpcRequest } from './backend.ts';
import type { Environment } from './environment.ts';
import { ModelSocket } from './socket.ts';

const DOWN: RelayFailure = { reason: 'RELAY_BACKEND_DOWN', mayBeDone: false };
const CANCELLED: RelayFailure = { reason: 'RELAY_CANCELLED', mayBeDone: true };
const NO_BATCHES = { jsonrpc: '2.0', id: null, error: { code: -32_600, message: 'batch requests are not supported' } };
/** The most time between two calls of an unordered batch. A block can arrive in it. */
const MAX_CALL_MS = 30;
const GET_ID = -1;
const PROXYD_OUT_OF_RANGE = -32_019;

export interface Network extends Environment {
  readonly servicers: readonly Backend[];
  readonly fallback: Backend;
}

type Body = RpcRequest | RpcRequest[];

/** Stands in for one gateway's `BatchSender`, and for the servicers, which pass requests on unchanged. */
export class Transport {
  readonly #world: Network;
  readonly #clock: Clock;
  readonly #name: string;
  readonly #ownAccount: Payer;

  /** @param clock the gateway's, which stops with it */
  constructor(world: Network, clock: Clock, name: string, ownAccount: Payer) {
    this.#ownAccount = ownAccount;
    this.#world = world;
    this.#clock = clock;
    this.#name = name;
  }

  send(route: Route, request: HttpRequest, _units: bigint, options: SendOptions): Promise<RelayOutcome> {
    return this.call(this.#backendOf(route), request, options, route);
  }

  /** @param route undefined for the fallback URL */
  call(
    backend: Backend,
    request: HttpRequest,
    { timeoutMs, signal, payer }: SendOptions,
    route?: Route,
  ): Promise<RelayOutcome> {
    if (signal?.aborted) return Promise.resolve({ ...CANCELLED, mayBeDone: false });
    const world = this.#world;
    const body = parseBody(request);
    const sentMs = world.clock.monotonicMs();
    return new Promise((resolve) => {
      let isSettled = false;
      const settle = (outcome: RelayOutcome): void => {
        if (isSettled) return;
        isSettled = true;
        cancelTimer();
        signal?.removeEventListener('abort', abort);
        world.trace?.(
          `  ${this.#name} > b${backend.index} (sent ${sentMs}) ${JSON.stringify(body)} = ${textOf(outcome)}`,
        );
        if ('response' in outcome && outcome.response.status === 200) world.markReported([body].flat());
        resolve(outcome);
      };
      const abort = (): void => settle(CANCELLED);
      const cancelTimer = this.#clock.after(timeoutMs, () => settle({ reason: 'HTTP_TIMEOUT', mayBeDone: true }));
      signal?.addEventListener('abort', abort);
      void this.#serve(backend, body, route, payer).then((outcome) => {
        if (outcome !== undefined) this.#clock.after(backend.drawDelayMs(), () => settle(outcome));
      });
    });
  }

  async openSocket(route: Route): Promise<{ socket: BackendSocket } | RelayFailure> {
    const backend = this.#backendOf(route);
    if (backend.has('post-only')) return { reason: 'RELAY_STREAMS_UNSUPPORTED', mayBeDone: false };
    await sleep(this.#clock, 2 * backend.drawDelayMs());
    const refusal = this.#findRefusal(backend, route);
    if (refusal !== undefined) return refusal;
    const socket: Pick<BackendSocket, keyof BackendSocket> = new ModelSocket(
      this.#world,
      this.#clock,
      this.#name,
      backend,
    );
    return { socket: socket as BackendSocket };
  }

  #backendOf({ servicer }: Route): Backend {
    return this.#world.servicers[servicer.address[0]!]!;
  }

  #findRefusal(backend: Backend, route: Route | undefined): RelayFailure | undefined {
    if (backend.has('down') || backend.has('outage')) return DOWN;
    const isOver = route !== undefined && route.session !== this.#world.sessions.cached();
    return isOver ? { reason: 'RELAY_SESSION_OVER', mayBeDone: false } : undefined;
  }

  /** A request runs even if the gateway has stopped waiting. Returns undefined if the response is lost. */
  async #serve(
    backend: Backend,
    body: Body,
    route: Route | undefined,
    payer: Payer | undefined,
  ): Promise<RelayOutcome | undefined> {
    const { clock, records } = this.#world;
    await sleep(clock, backend.drawDelayMs());
    const refusal = this.#findRefusal(backend, route);
    if (refusal !== undefined) return refusal;
    const { index, random } = backend;
    const isBatch = Array.isArray(body);
    if (route) records.paidCalls.set(index, (records.paidCalls.get(index) ?? 0) + (isBatch ? body.length : 1));
    if (payer === this.#ownAccount && !isBatch && body.method === 'eth_blockNumber') records.sharedProbes++;
    const answer = isBatch ? await this.#runBatch(backend, body) : backend.run(body, backend.drawNode());
    if (!backend.has('lost') || random.happens(0.5))
      return respond(statusOf(answer), 'application/json', JSON.stringify(answer));
    const errorPage = respond(502, 'text/html', '<h1>Bad Gateway</h1>');
    return random.pick([undefined, errorPage, { reason: 'RELAY_BACKEND_TIMEOUT', mayBeDone: true }]);
  }

  async #runBatch(backend: Backend, calls: readonly RpcRequest[]): Promise<object> {
    if (backend.has('no-batches')) return NO_BATCHES;
    const node = backend.drawNode();
    if (!backend.has('unordered')) return calls.map((call) => backend.run(call, node));
    const responses: object[] = [];
    for (const call of backend.random.sample(calls, calls.length)) {
      responses.push(backend.run(call, node));
      await sleep(this.#world.clock, backend.random.between(0, MAX_CALL_MS));
    }
    return responses;
  }
}

/** CometBFT also takes a call as `GET /method?name=value`. */
function parseBody({ method, path, body }: HttpRequest): Body {
  if (method === 'POST') return JSON.parse(decodeText(body));
  const [name, , value] = path.slice(1).split(/[?=]/);
  return { id: GET_ID, method: name!, params: [value] };
}

/** CometBFT's GET routes and proxyd give some errors an HTTP status. */
function statusOf({ id, error }: Outcome & { readonly id?: unknown }): number {
  if (error?.code === PROXYD_OUT_OF_RANGE) return 400;
  return error !== undefined && id === GET_ID ? 500 : 200;
}

function respond(status: number, type: string, text: string): RelayOutcome {
  return { response: { status, headers: [{ name: 'content-type', value: type }], body: Buffer.from(text) } };
}

function textOf(outcome: RelayOutcome): string {
  return 'reason' in outcome ? outcome.reason : decodeText(outcome.response.body);
}
