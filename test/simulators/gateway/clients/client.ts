import { sleep } from '#runtime/clock.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { type ClientCall, describe, type Outcome, type Reply } from '../oracle/history.ts';
import type { Moment } from '../oracle/shown.ts';
import { API_KEYS, type Gateway } from '../world/gateway.ts';
import type { World } from '../world/world.ts';

/** About how often a client acts while faults last. */
const TURNS = 14;
/** Its turns after the recovery. */
const LAST_TURNS = 3;

export type RpcResponse = Outcome & { readonly id?: unknown };

/** A user of the gateways. The oracle sees every reply that it gets. */
export class Client {
  readonly world: World;
  readonly name: string;
  readonly random: RandomSource;
  readonly key: string;
  readonly #home: number;
  /** True behind a load balancer, which sends each request to any gateway. */
  readonly #roams: boolean;
  #lastId = 0;
  #lastTurns = 0;

  constructor(world: World, name: string) {
    this.world = world;
    this.name = name;
    this.random = world.random(`client ${name}`);
    this.key = this.random.pick(API_KEYS);
    this.#home = this.random.between(0, world.gateways.length);
    this.#roams = this.random.happens(0.5);
  }

  pickGateway(): Gateway {
    return this.#roams ? this.random.pick(this.world.gateways) : this.world.gateways[this.#home]!;
  }

  /** Waits for its next turn, and returns false if it has none. @param recoveryPauseMs between turns during recovery */
  async nextTurn(recoveryPauseMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    const { clock, faultsMs, facts, idleUntilMs } = this.world;
    const nowMs = clock.monotonicMs();
    if (nowMs >= facts.recoveredMs && ++this.#lastTurns >= LAST_TURNS) return false;
    const pauseMs = nowMs < faultsMs ? idleUntilMs - nowMs : Math.min(recoveryPauseMs, facts.recoveredMs - nowMs);
    await sleep(clock, Math.max(0, pauseMs) + this.random.between(1, (2 * faultsMs) / TURNS));
    return true;
  }

  /** Returns the result, or undefined after any failure. */
  async call<T>(call: ClientCall, gateway = this.pickGateway()): Promise<T | undefined> {
    return (await this.send([call], gateway))?.[0]?.result as T | undefined;
  }

  /** Sends one HTTP request. Returns undefined if the gateway has stopped. */
  async send(calls: readonly ClientCall[], gateway = this.pickGateway()): Promise<Reply['outcomes'] | undefined> {
    const requests = calls.map((call) => this.toRequest(call));
    const isBatch = calls.length > 1 || this.random.happens(0.05);
    const isGet = !isBatch && this.world.scenario.chain === 'cometbft' && this.random.happens(0.3);
    const began = gateway.shown.now();
    const reply = await (isGet
      ? gateway.request(this.key, `/${calls[0]!.method}?value=${calls[0]!.params[0]}`, '', this.name)
      : gateway.request(this.key, '', JSON.stringify(isBatch ? requests : requests[0]), this.name));
    if (reply === undefined) return undefined;
    const { status, headers, body } = reply;
    const text = Buffer.from(body).toString();
    const json: RpcResponse | RpcResponse[] = /^[[{]/.test(text)
      ? JSON.parse(text)
      : { id: null, error: { code: status, message: text } };
    const outcomes = requests.map(({ id }) => (isGet ? (json as Outcome) : findOutcome(json, id, isBatch)));
    const cache = headers.find((_, i) => headers[i - 1] === 'relay-cache');
    this.record(gateway, began, calls, { outcomes, status, cache });
    return outcomes;
  }

  toRequest({ method, params }: ClientCall) {
    const id = ++this.#lastId % 5 === 0 ? `id-${this.#lastId}` : this.#lastId;
    return { jsonrpc: '2.0', id, method, params };
  }

  record(gateway: Gateway, began: Moment, calls: readonly ClientCall[], reply: Reply): void {
    this.world.trace?.(
      `${this.name} > ${gateway.name} (sent ${began.atMs}) ${calls.map(describe).join(' ')} = ${reply.cache ?? ''} ${JSON.stringify(reply.outcomes)}`,
    );
    this.world.oracle.check(began, calls, reply);
  }
}

/** One error without an id may answer a whole request. */
function findOutcome(json: RpcResponse | RpcResponse[], id: unknown, isBatch: boolean): Outcome | undefined {
  if (!Array.isArray(json)) return (json.id === id && !isBatch) || (json.id === null && json.error) ? json : undefined;
  const found = json.filter((response) => response.id === id);
  return isBatch && found.length === 1 ? found[0] : undefined;
}
