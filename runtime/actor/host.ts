import type { Logger } from 'pino';
import { Registry } from 'prom-client';
import { afterAwake, type Clock } from '../clock.ts';
import { CodedError, isTrap, toErrorRecord } from '../errors.ts';
import type { Channel } from '../messaging/channel.ts';
import { Link } from '../messaging/link.ts';
import { Mailbox } from '../messaging/mailbox.ts';
import type { Lane, Protocol } from '../messaging/protocol.ts';
import { frameCodec, OBSERVE, OP, type Op, type WireEnvelope } from '../messaging/wire.ts';
import type { Random } from '../random.ts';
import type { SpanRecorder } from '../tracing/recorder.ts';
import type { Recorded, Tracer } from '../tracing/span.ts';
import type { ActorDefinition, Behaviour, Context, Envelope, Observation, Peer } from './actor.ts';
import type { Notice, Quarantined } from './control.ts';
import { fingerprint } from './fingerprint.ts';
import { type BoxedMessage, createRecorderMemory, FlightRecorder } from './flight-recorder.ts';
import { type HostMetrics, hostMetrics } from './host-metrics.ts';
import { Quarantine } from './quarantine.ts';

/** The environment of an actor host. It is the only difference between a worker thread and the single-thread host. */
export interface HostEnvironment {
  readonly name: string;
  readonly incarnation: number;
  readonly config: unknown;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Runs a task at the end of this event-loop turn. */
  schedule(task: () => void): void;
  /** Crashes the actor, because its state cannot safely continue. */
  fail(error: unknown): void;
  /** Present only for an actor on its own thread. */
  readonly thread?: ThreadTies;
  /** Present only if tracing is enabled. */
  readonly recorder?: SpanRecorder | undefined;
}

/** The connection of a thread to its supervisor, apart from the control calls. */
interface ThreadTies {
  /** Records every message that is handled. */
  readonly box: FlightRecorder;
  /** Requests to refuse. */
  readonly quarantine: readonly Quarantined[];
  notify(notice: Notice): void;
}

/** One end of a new connection. */
export interface Binding {
  readonly peer: string;
  /** The peer's incarnation. */
  readonly incarnation: number;
  readonly channel: Channel;
  /** Names of the actors whose protocols travel on this link: this one, the peer, or both. */
  readonly speaks: readonly string[];
  /** True if the peer listens to this actor's events. */
  readonly listener: boolean;
}

/** How long the other end of a new connection has to send its hello. A port posted to a dying thread never does. */
export const BIND_DEADLINE_MS = 5_000;

/** Time for a thread to report its metrics, ms; a scrape waits for the slowest. */
const OBSERVE_DEADLINE_MS = 1_000;

type Specs = Readonly<Record<string, { readonly lane: Lane }>>;

interface Numbered {
  readonly list: readonly { readonly key: string; readonly lane: Lane }[];
  readonly index: ReadonlyMap<string, number>;
}

const numberings = new WeakMap<Specs, Numbered>();

/** Numbers the messages of a protocol in declaration order, so that both ends agree. */
function numbered(specs: Specs): Numbered {
  let numbering = numberings.get(specs);
  if (!numbering) {
    const list = Object.entries(specs).map(([key, spec]) => ({ key, lane: spec.lane }));
    numbering = { list, index: new Map(list.map((spec, position) => [spec.key, position])) };
    numberings.set(specs, numbering);
  }
  return numbering;
}

type Handler = (body: object, envelope: Envelope) => unknown;

interface Route {
  /** The message name, for traces. */
  readonly name: string;
  readonly lane: Lane;
  readonly handler: Handler;
}

interface Arrival {
  readonly envelope: WireEnvelope;
  /** The window credit that the sender spent on it. */
  readonly weight: number;
}

/**
 * The fingerprint that identifies a message across incarnations. It is 0 for messages that must never be quarantined:
 * those without a body, which cannot be told apart, and the runtime's own metrics requests.
 */
function nameOf({ op, type, body }: WireEnvelope): number {
  if (op === OP.observe || Object.keys(body as object).length === 0) return 0;
  return fingerprint(op, type, body);
}

/** Runs one actor: its links, its mailbox and its lifecycle. */
export class ActorHost {
  readonly #definition: ActorDefinition<Protocol, unknown>;
  readonly #environment: HostEnvironment;
  readonly #registry = new Registry();
  readonly #mailbox: Mailbox;
  readonly #metrics: HostMetrics;
  readonly #links = new Map<string, { link: Link; incarnation: number; listener: boolean }>();
  readonly #protocols: ReadonlyMap<string, Protocol>;
  readonly #box: FlightRecorder;
  readonly #quarantine: Quarantine;
  #behaviour: Behaviour<Protocol> | undefined;
  #isReady = false;
  /** Peers that restarted while the actor was becoming ready. It is notified afterwards. */
  #reboundEarly: Set<string> | undefined;

  constructor(definition: ActorDefinition<Protocol, unknown>, environment: HostEnvironment) {
    this.#definition = definition;
    this.#environment = environment;
    this.#mailbox = new Mailbox((task) => environment.schedule(task));
    this.#metrics = hostMetrics(this.#registry, (lane) => this.#mailbox.depth(lane));
    const known = [definition.protocol, ...definition.uses, ...definition.listens];
    this.#protocols = new Map(known.map((protocol) => [protocol.name, protocol]));
    // Record messages even if nobody reads them, to keep a single code path.
    this.#box = environment.thread?.box ?? new FlightRecorder(createRecorderMemory(), []);
    this.#quarantine = new Quarantine(environment.thread?.quarantine ?? [], (notice) =>
      environment.thread?.notify(notice),
    );
  }

  get registry(): Registry {
    return this.#registry;
  }

  /** The number of messages in the mailbox. */
  get waiting(): number {
    return this.#mailbox.size;
  }

  /** Builds the actor; messages wait until `ready`. */
  async start(): Promise<void> {
    this.#behaviour = await this.#definition.start(this.#context());
  }

  /** Connects one peer, closing any previous link to it. Resolves when its current incarnation has responded. */
  bind(binding: Binding): Promise<void> {
    this.#links.get(binding.peer)?.link.close();
    return new Promise((resolve, reject) => {
      const { clock } = this.#environment;
      const cancel = afterAwake(clock, BIND_DEADLINE_MS, () =>
        reject(
          new CodedError('BIND_TIMEOUT', `${binding.peer} did not answer a new connection`, { peer: binding.peer }),
        ),
      );
      const link = this.#link(binding, () => {
        cancel();
        resolve();
        if (this.#isReady) this.#behaviour?.rebound?.(binding.peer);
        else this.#reboundEarly?.add(binding.peer);
      });
      this.#links.set(binding.peer, { link, incarnation: binding.incarnation, listener: binding.listener });
    });
  }

  /** Lets the actor talk to its peers and opens its mailbox. */
  async ready(): Promise<void> {
    const rebound = new Set<string>();
    this.#reboundEarly = rebound;
    await this.#behaviour?.ready?.();
    this.#isReady = true;
    this.#mailbox.open(this.#behaviour?.parallel ?? {});
    for (const peer of rebound) this.#behaviour?.rebound?.(peer);
  }

  /** Stops the actor; afterwards nothing is delivered. */
  async stop(): Promise<void> {
    this.#mailbox.close();
    await this.#behaviour?.stop();
    for (const { link } of this.#links.values()) link.close();
  }

  #link(binding: Binding, acknowledged: () => void): Link {
    const { incarnation, clock, schedule } = this.#environment;
    const protocols = binding.speaks.flatMap((spoken) => this.#protocols.get(spoken) ?? []);
    const link: Link = new Link({
      peer: binding.peer,
      own: incarnation,
      theirs: binding.incarnation,
      hears: this.#heardOf(binding.peer),
      channel: binding.channel,
      codec: frameCodec(protocols),
      clock,
      schedule: (task) => schedule(task),
      events: {
        receive: (envelope, weight) => this.#receive(binding.peer, link, { envelope, weight }),
        acknowledged,
        closed: (byUs) => this.#closed(binding, link, byUs),
        dropped: (lane, reason) => this.#metrics.dropped(lane, reason),
      },
    });
    return link;
  }

  /** The numbers of the peer's events that this actor handles. */
  #heardOf(peer: string): number[] {
    const handlers = this.#behaviour?.on?.[peer] ?? {};
    const { list } = numbered(this.#protocols.get(peer)?.emit ?? {});
    return list.flatMap(({ key }, number) => (key in handlers ? [number] : []));
  }

  /** If the other side closed the port, the peer died or the connection broke. The supervisor can tell which. */
  #closed({ peer, incarnation }: Binding, link: Link, byUs: boolean): void {
    const { log, name, thread } = this.#environment;
    log.debug({ peer, actor: name, byUs }, 'link closed');
    if (!byUs && this.#links.get(peer)?.link === link) thread?.notify({ notice: 'portClosed', peer, incarnation });
  }

  #context(): Context<Protocol, unknown> {
    const { name, incarnation, config, clock, random, log } = this.#environment;
    const events = numbered(this.#definition.protocol.emit);
    return {
      name,
      incarnation,
      config,
      clock,
      random,
      log,
      metrics: this.#registry,
      peer: (protocol) => this.#peer(protocol),
      emit: (type, body, trace = '') => {
        const index = events.index.get(type)!;
        for (const { link, listener } of this.#links.values()) {
          if (listener && link.hears(index)) link.tell(OP.event, index, events.list[index]!.lane, body, trace);
        }
      },
      observe: () => this.#observe(),
      tracer: this.#tracer(),
      fail: (error) => this.#environment.fail(error),
    };
  }

  #peer<Q extends Protocol>(protocol: Q): Peer<Q> {
    const tells = numbered(protocol.tell);
    const asks = numbered(protocol.ask);
    const link = (): Link | undefined => this.#links.get(protocol.name)?.link;
    const dropped = (lane: Lane): false => {
      this.#metrics.dropped(lane, 'peer_down');
      return false;
    };
    return {
      tell(type, body, trace = '') {
        const index = tells.index.get(type)!;
        const { lane } = tells.list[index]!;
        return link()?.tell(OP.tell, index, lane, body, trace) ?? dropped(lane);
      },
      ask(type, body, options) {
        const index = asks.index.get(type)!;
        const { lane } = asks.list[index]!;
        const timeoutMs = options?.timeoutMs ?? protocol.ask[type]!.timeoutMs;
        const target = link();
        const answer = target
          ? target.ask(OP.ask, index, lane, body, { timeoutMs, trace: options?.trace ?? '' })
          : Promise.reject(
              new CodedError('ACTOR_RESTARTED', `${protocol.name} is down. Retry shortly.`, { peer: protocol.name }),
            );
        return answer as Promise<never>;
      },
      get ready() {
        return link()?.ready ?? false;
      },
    };
  }

  async #observe(): Promise<Observation[]> {
    const { name, incarnation } = this.#environment;
    const own = { actor: name, incarnation, metrics: await this.#registry.getMetricsAsJSON() };
    const answers = await this.#askAll<Pick<Observation, 'metrics'>>(OBSERVE.metrics);
    return [own, ...answers.map(({ actor, incarnation, reply }) => ({ actor, incarnation, metrics: reply.metrics }))];
  }

  /** Requests metrics or spans from every other thread. Threads that are down or late are omitted. */
  async #askAll<T>(type: number): Promise<{ actor: string; incarnation: number; reply: T }[]> {
    const options = { timeoutMs: OBSERVE_DEADLINE_MS, trace: '' };
    const asked = [...this.#links].map(([actor, { link, incarnation }]) =>
      link.ask(OP.observe, type, 'control', {}, options).then(
        (reply) => [{ actor, incarnation, reply: reply as T }],
        () => [],
      ),
    );
    return (await Promise.all(asked)).flat();
  }

  #tracer(): Tracer | undefined {
    const { recorder } = this.#environment;
    return (
      recorder && {
        note: (work) => recorder.note(work),
        collect: async () => {
          const answers = await this.#askAll<Recorded>(OBSERVE.spans);
          const all = [recorder.take(), ...answers.map(({ reply }) => reply)];
          return {
            spans: all.flatMap(({ spans }) => spans),
            dropped: all.reduce((sum, { dropped }) => sum + dropped, 0),
          };
        },
      }
    );
  }

  #receive(from: string, link: Link, arrival: Arrival): void {
    const { op, type } = arrival.envelope;
    const route = op === OP.observe ? this.#observeRoute(type) : this.#route(from, op, type);
    if (!route) {
      this.#environment.fail(
        new CodedError('MESSAGE_UNKNOWN', `${from} sent a message that is not declared`, { op, type }),
      );
      return;
    }
    this.#mailbox.put({ lane: route.lane, run: () => this.#handle(from, link, arrival, route) });
  }

  #observeRoute(type: number): Route {
    const { recorder } = this.#environment;
    const spans = () => recorder?.take() ?? { spans: [], dropped: 0 };
    const metrics = async () => ({ metrics: await this.#registry.getMetricsAsJSON() });
    return { name: 'observe', lane: 'control', handler: type === OBSERVE.spans ? spans : metrics };
  }

  #route(from: string, op: Op, type: number): Route | undefined {
    const behaviour = this.#behaviour;
    if (!behaviour) return undefined;
    if (op === OP.event) {
      const spec = numbered(this.#protocols.get(from)?.emit ?? {}).list[type];
      const handler = spec && (behaviour.on?.[from] as Record<string, Handler> | undefined)?.[spec.key];
      return spec && { name: spec.key, lane: spec.lane, handler: handler ?? (() => undefined) };
    }
    const { protocol } = this.#definition;
    const spec = numbered(op === OP.ask ? protocol.ask : protocol.tell).list[type];
    const handlers = (op === OP.ask ? behaviour.ask : behaviour.tell) as Record<string, Handler>;
    return spec && { name: spec.key, lane: spec.lane, handler: handlers[spec.key]! };
  }

  #handle(from: string, link: Link, { envelope: wire, weight }: Arrival, route: Route): Promise<void> | undefined {
    const { clock } = this.#environment;
    const nowMs = clock.monotonicMs();
    if (wire.deadlineMs > 0 && nowMs > wire.deadlineMs) {
      this.#metrics.dropped(route.lane, 'asker_gave_up');
      link.finished(route.lane, weight);
      return undefined;
    }
    const boxed = { from, op: wire.op, type: wire.type, fingerprint: nameOf(wire) };
    const refusal = this.#quarantine.refusal(boxed, wire.body, nowMs);
    if (refusal) {
      this.#metrics.dropped(route.lane, 'dead_letter');
      link.finished(route.lane, weight);
      if (wire.id !== 0) link.refuse(wire.id, toErrorRecord(refusal), wire.trace);
      return undefined;
    }
    const nowUs = Number(clock.monotonicNs() / 1000n);
    this.#metrics.hop(from, Math.max(0, nowUs - wire.sentUs) / 1e6);
    this.#metrics.handled(route.lane);
    return this.#run(link, { envelope: wire, weight }, route, boxed);
  }

  #run(link: Link, { envelope: wire, weight }: Arrival, route: Route, boxed: BoxedMessage): Promise<void> | undefined {
    const { clock, fail, recorder } = this.#environment;
    const entry = this.#box.begin(boxed, clock.now());
    const span = recorder?.begin(wire.trace, route.name, wire.sentUs);
    const answer = (reply: unknown): void => {
      this.#box.ends(entry);
      span?.end('');
      link.finished(route.lane, weight);
      if (wire.id !== 0) link.reply(wire.id, (reply ?? {}) as object, wire.trace);
    };
    const refuse = (error: unknown): void => {
      const ends = wire.id === 0 || isTrap(error);
      if (ends) this.#box.blame(entry);
      this.#box.ends(entry);
      span?.end(toErrorRecord(error).code);
      link.finished(route.lane, weight);
      if (wire.id !== 0) link.refuse(wire.id, toErrorRecord(error), wire.trace);
      if (ends) fail(error);
    };
    try {
      const envelope = {
        from: boxed.from,
        trace: span?.context ?? wire.trace,
        deadlineMs: wire.deadlineMs === 0 ? Infinity : wire.deadlineMs,
      };
      const result = route.handler(wire.body as object, envelope);
      if (result instanceof Promise) {
        this.#box.waits(entry);
        return result.then(answer, refuse);
      }
      answer(result);
    } catch (error) {
      refuse(error);
    }
    return undefined;
  }
}
