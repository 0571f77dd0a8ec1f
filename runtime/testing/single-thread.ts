import { pino } from 'pino';
import type { ActorDefinition } from '../actor/actor.ts';
import { declaredPeers } from '../actor/control.ts';
import { ActorHost } from '../actor/host.ts';
import { createMeters } from '../actor/vitals/node-meters.ts';
import { CodedError } from '../errors.ts';
import { memoryChannels } from '../messaging/channel.ts';
import type { Protocol } from '../messaging/protocol.ts';
import { plainScheduler } from '../messaging/scheduler.ts';
import { seededRandom } from '../random.ts';
import { areLinked, type Party } from '../supervision/topology.ts';
import { VirtualClock } from './virtual-clock.ts';

/**
 * An actor to run, with its configuration. It is identified by its protocol's name, which must be unique in the host.
 */
export interface HostedActor {
  readonly definition: ActorDefinition<Protocol, never>;
  readonly config: unknown;
}

/** An actor that runs in this thread. */
interface Running extends Party {
  readonly incarnation: number;
  readonly host: ActorHost | undefined;
}

interface Member extends Running {
  readonly actor: HostedActor;
  incarnation: number;
  host: ActorHost | undefined;
}

/** Connects two actors of one thread. @param schedule decides when a frame arrives */
export function bindPair(a: Running, b: Running, schedule: (task: () => void) => void): Promise<void>[] {
  const channels = memoryChannels(schedule);
  const end = (own: Running, other: Running, index: 0 | 1): Promise<void> =>
    own.host!.bind({
      peer: other.name,
      incarnation: other.incarnation,
      channel: channels[index],
      listener: other.peers.listens.includes(own.name),
    });
  return [end(a, b, 0), end(b, a, 1)];
}

/**
 * Runs actors in this thread, in virtual time, over the same links and frames as between threads. A seed determines the
 * whole run: tasks run in the order in which they were scheduled, and no real clock or randomness is used. It is meant
 * for simulations and actor tests, and never restarts an actor automatically (see `restart`).
 */
export class SingleThreadHost {
  readonly clock: VirtualClock;
  readonly #members: readonly Member[];
  readonly #seed: bigint;
  readonly #tasks: (() => void)[] = [];
  #failure: unknown;

  constructor(actors: readonly HostedActor[], options: { seed: bigint; startMs?: number }) {
    this.clock = new VirtualClock(options.startMs ?? 0);
    this.#seed = options.seed;
    this.#members = actors.map((actor) => {
      const definition = actor.definition as unknown as ActorDefinition<Protocol, unknown>;
      const { name } = definition.protocol;
      return { name, peers: declaredPeers(definition), actor, incarnation: 0, host: undefined };
    });
  }

  /** Starts and connects all actors in order. */
  async start(): Promise<void> {
    await this.#bringUp(this.#members);
  }

  /** Advances virtual time by `durationMs`. @throws the error of an actor that failed */
  async advance(durationMs: number): Promise<void> {
    await this.clock.advance(durationMs, () => this.#drain());
    this.#rethrow();
  }

  /**
   * Kills an actor. Its peers see a crash: its links close and its queue is lost. Its `stop` still runs, so that none
   * of its timers survive.
   */
  async kill(name: string): Promise<void> {
    const member = this.#member(name);
    const { host } = member;
    member.host = undefined;
    await host?.stop();
    await this.#drain();
  }

  /** Starts the next incarnation of a killed actor. */
  async restart(name: string): Promise<void> {
    await this.#bringUp([this.#member(name)]);
  }

  async stop(): Promise<void> {
    for (const member of [...this.#members].reverse()) await this.kill(member.name);
  }

  #member(name: string): Member {
    const member = this.#members.find((one) => one.name === name);
    if (!member) throw new CodedError('ACTOR_UNKNOWN', `there is no actor ${name}`, { name });
    return member;
  }

  async #bringUp(members: readonly Member[]): Promise<void> {
    for (const member of members) {
      member.incarnation++;
      member.host = this.#host(member);
      await this.#settle(member.host.start());
    }
    await this.#settle(this.#connect(new Set(members)));
    for (const member of members) await this.#settle(member.host!.ready());
    await this.#drain();
    this.#rethrow();
  }

  #host(member: Member): ActorHost {
    const { definition, config } = member.actor;
    const position = BigInt(this.#members.indexOf(member));
    return new ActorHost(definition as unknown as ActorDefinition<Protocol, unknown>, {
      name: definition.protocol.name,
      incarnation: member.incarnation,
      config,
      clock: this.clock,
      random: seededRandom(this.#seed ^ (position << 32n) ^ BigInt(member.incarnation)),
      log: pino({ level: 'silent' }),
      scheduler: plainScheduler((task) => this.#tasks.push(task)),
      createMeters,
      fail: (error) => {
        this.#failure ??= error;
      },
    });
  }

  async #connect(fresh: ReadonlySet<Member>): Promise<void> {
    const up = this.#members.filter(({ host }) => host !== undefined);
    const bindings: Promise<void>[] = [];
    up.forEach((a, position) => {
      for (const b of up.slice(position + 1)) {
        if ((fresh.has(a) || fresh.has(b)) && areLinked(a, b)) {
          bindings.push(...bindPair(a, b, (task) => this.#tasks.push(task)));
        }
      }
    });
    await Promise.all(bindings);
  }

  /** Runs tasks, and virtual time where needed, until the promise settles. */
  async #settle<T>(promise: Promise<T>): Promise<T> {
    let pending = true;
    const watched = promise.finally(() => {
      pending = false;
    });
    watched.catch(() => undefined); // reported by the await below
    for (await this.#drain(); pending && !this.#failure; await this.#drain()) {
      if (!this.clock.step()) break;
    }
    this.#rethrow();
    return watched;
  }

  /** Runs all tasks that are ready at the current time. */
  async #drain(): Promise<void> {
    do {
      for (const task of this.#tasks.splice(0)) task();
      // A macrotask of the real loop lets every promise that is ready run its reactions.
      await new Promise((resolve) => setImmediate(resolve));
    } while (this.#tasks.length > 0);
  }

  #rethrow(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure) throw failure;
  }
}
