/** The actor that has a pool's name. It runs on the supervisor's thread, and passes other actors' calls to the pool. */
import type { ActorDefinition, Behaviour, Envelope } from '../../actor/actor.ts';
import { afterIo } from '../../clock.ts';
import { type CodedError, toErrorRecord } from '../../errors.ts';
import { numbered } from '../../messaging/numbering.ts';
import { LANES, type Lane, type Protocol } from '../../messaging/protocol.ts';
import { OP, type Op, type Routing } from '../../messaging/wire.ts';
import { type Body, Call } from '../calls/call.ts';
import { Claim } from '../calls/claim.ts';
import { Endpoint, type PeerListener } from '../calls/endpoint.ts';
import { findMember, type Member, type Registry } from '../registry.ts';
import { wrapError } from '../values/errors.ts';
import { Pool } from './pool.ts';

/** Takes the place of other actors as the user of a pool. The router then serves it, and takes no calls for the pool. */
export interface PoolOwner extends PeerListener {
  /** Returns the router's handlers, for the requests of the pool's instances. */
  serve(endpoint: Endpoint): Pick<Behaviour<Protocol>, 'ask' | 'stop'>;
}

/** Each sender has its own limit. */
const UNLIMITED = Object.fromEntries(LANES.map((lane) => [lane, Infinity]));

export class Router {
  /** That of its latest incarnation. */
  pool: Pool | undefined;
  readonly #member: Member;
  readonly #registry: Registry;
  readonly #owner: PoolOwner | undefined;

  constructor(member: Member, registry: Registry, owner: PoolOwner | undefined) {
    this.#owner = owner;
    this.#member = member;
    this.#registry = registry;
  }

  createDefinition(): ActorDefinition<Protocol, unknown> {
    let endpoint: Endpoint;
    return {
      protocol: this.#member.protocol,
      uses: [],
      listens: [],
      createLayer: (host) => (endpoint = new Endpoint(host, [...this.#registry])),
      start: () => {
        this.pool = new Pool(endpoint);
        endpoint.listener = this.#owner;
        return { tell: {}, parallel: UNLIMITED, ...(this.#owner?.serve(endpoint) ?? behaviourOf(this.pool, endpoint)) };
      },
    };
  }
}

function behaviourOf(pool: Pool, { own, host, registry }: Endpoint): Behaviour<Protocol> {
  const forward =
    (op: Op, type: number, lane: Lane) => (body: object, outer: Envelope, routing?: Routing, sentUs?: number) => {
      const { from, trace, deadlineMs } = outer;
      const ticket = routing?.ticket ?? 0;
      const claim = new Claim(host.clock);
      if (ticket !== 0 && !claim.begin(findMember(registry, from)?.tickets, ticket)) return [];
      const { promise, resolve } = Promise.withResolvers<unknown>();
      const reject = (error: CodedError): void => {
        if (op === OP.tell) host.reportLoss({ from, to: host.name, count: 1, code: error.code });
        resolve({ error: toErrorRecord(wrapError(error)) });
      };
      const call = new Call(op, type, lane, body as Body, { resolve, reject });
      const timeoutMs = Math.ceil(deadlineMs - host.clock.monotonicMs());
      const signal = ticket === 0 ? undefined : claim.signal;
      pool.submit(Object.assign(call, { trace, sentUs, routing, deadlineMs, timeoutMs, signal }), from);
      return promise.finally(() => claim.end()) as Promise<never>;
    };
  const handlers = (kind: 'tell' | 'ask') =>
    Object.fromEntries(
      numbered(own.protocol[kind]).list.map(({ key, lane }, type) => [key, forward(OP[kind], type, lane)]),
    );
  return {
    tell: handlers('tell'),
    ask: handlers('ask'),
    stop: () => {
      pool.failForwarded();
      // Their errors are sent once their promises have settled.
      return new Promise(afterIo);
    },
  };
}
