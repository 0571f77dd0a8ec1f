import type { TestContext } from 'node:test';
import type { RelayFailure, RelayOutcome } from '#actors/pocket/gateway/transport/types.ts';
import { parseRpcBody } from '#actors/pocket/relay/wire/json-rpc.ts';
import { decodeText } from '#actors/pocket/relay/wire/json-text.ts';
import type { HttpRequest } from '#chain/relays/relay.ts';
import { sleep } from '#runtime/clock.ts';
import { scenarioOf } from '../scenario.ts';
import type { Backend } from '../world/backend.ts';
import { API_KEYS, Gateway } from '../world/gateway.ts';
import { Transport } from '../world/transport.ts';
import { World } from '../world/world.ts';

export const BACKENDS = 6;

/** A call that has reached a backend. The method of a request without calls is its path. */
interface Arrival {
  readonly backend: number;
  readonly method: string;
  readonly params: readonly unknown[];
}

/** By default, the result is the backend's number, and it takes 10 ms. */
interface Step {
  readonly result?: unknown;
  readonly error?: unknown;
  readonly status?: number;
  readonly headers?: HttpRequest['headers'];
  readonly delayMs?: number;
  readonly failure?: RelayFailure;
}

/** The simulator's gateway and clock, with backends whose answers a test chooses. */
export class ScriptedWorld {
  readonly world = new World({
    ...scenarioOf(1, { profile: 'steady', blockMs: 12_000 }),
    backends: BACKENDS,
    gateways: 0,
  });
  readonly gateway: Gateway;
  arrivals: Arrival[] = [];
  script: (arrival: Arrival) => Step | false = () => false;

  /** Returns the body of a test. @param service the gateway's settings for the service */
  static run(service: object, steps: (scripted: ScriptedWorld) => Promise<void>): (t: TestContext) => Promise<void> {
    return async (t) => {
      const scripted = new ScriptedWorld(service);
      t.mock.method(
        Transport.prototype,
        'call',
        ({ index }: Backend, request: HttpRequest, { timeoutMs }: { timeoutMs: number }) =>
          scripted.#serve(index, request, timeoutMs),
      );
      let isDone = false;
      const outcome = steps(scripted).finally(() => {
        isDone = true;
      });
      await Promise.all([outcome, scripted.world.runUntil(() => isDone)]);
    };
  }

  private constructor(service: object) {
    this.gateway = new Gateway(this.world, 0, service);
  }

  get nowMs(): number {
    return this.world.clock.monotonicMs();
  }

  sleep(durationMs: number): Promise<void> {
    return sleep(this.world.clock, durationMs);
  }

  /** @param method a path is requested with GET */
  async send(client: string, method: string, params: unknown = [], headers = {}) {
    const [path, body] = method.startsWith('/') ? [method, ''] : ['', JSON.stringify({ id: 1, method, params })];
    const reply = (await this.gateway.request(API_KEYS[0], path, body, client, headers))!;
    const header = (name: string) => reply.headers.find((_, i) => reply.headers[i - 1] === name);
    return { ...JSON.parse(decodeText(reply.body)), status: reply.status, header };
  }

  /** Returns the result, which by default tells the backend. */
  async ask(client: string, method = 'getBalance', params: unknown = [], headers = {}): Promise<number> {
    return (await this.send(client, method, params, headers)).result;
  }

  async #serve(backend: number, { path, body }: HttpRequest, timeoutMs: number): Promise<RelayOutcome> {
    const { calls, isBatch } = parseRpcBody(body);
    const steps = (calls.length > 0 ? calls : [{ id: '-1', method: path, params: [] }]).map(
      ({ id, method, params }) => {
        const arrival = { backend, method: method!, params: params as unknown[] };
        this.arrivals.push(arrival);
        const step: Step = this.script(arrival) || {};
        return { ...step, id: Number(id) };
      },
    );
    const { status = 200, headers = [], delayMs = 10, failure } = steps.at(-1)!;
    await this.sleep(Math.min(delayMs, timeoutMs));
    if (delayMs > timeoutMs) return { reason: 'HTTP_TIMEOUT', mayBeDone: true };
    const json = steps.map(({ id, error, result = backend }) => (error === undefined ? { id, result } : { id, error }));
    return failure ?? { response: { status, headers, body: Buffer.from(JSON.stringify(isBatch ? json : json[0])) } };
  }
}
