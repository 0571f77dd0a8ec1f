/**
 * A pool's front: the actor that has the pool's name. It runs on the supervisor's thread, takes the calls of other
 * actors, and starts and stops the instances. So a pool is started, stopped and depended on like any other child.
 */
import type { ActorDefinition, Behaviour, Context, Envelope } from '../../actor/actor.ts';
import { CodedError, toErrorRecord } from '../../errors.ts';
import { restarted } from '../../messaging/link.ts';
import { numbered } from '../../messaging/numbering.ts';
import { LANES, type Lane, type Protocol } from '../../messaging/protocol.ts';
import type { Tally } from '../../messaging/tally.ts';
import { SerialQueue } from '../../util/serial-queue.ts';
import { readHeader } from '../calls/header.ts';
import { RequestEnvelope } from '../calls/request-envelope.ts';
import { findMember, followRoster, isStopped, type Member, type Roster } from '../roster.ts';
import type { Packed } from '../values/values.ts';
import { type InstanceRef, Pool } from './pool.ts';

/** What a front needs of its supervisor. */
export interface FrontParts {
  readonly member: Member;
  readonly roster: Roster;
  readonly maxPending: number;
  startInstance(instance: InstanceRef): Promise<void>;
  stopInstance(name: string): Promise<unknown>;
  /** See `PoolOptions`. */
  openTally(incarnation: number): Tally;
  onLoss(from: string, code: string): void;
  onRoom(): void;
}

export class Front {
  readonly definition: ActorDefinition<Protocol, unknown>;
  readonly #parts: FrontParts;
  readonly #changes = new SerialQueue();
  #size: number;
  /** That of the running incarnation. */
  #pool: Pool | undefined;
  #isReady = false;
  /** Including those that start or stop. */
  #instances: InstanceRef[] = [];

  constructor(size: number, parts: FrontParts) {
    this.#parts = parts;
    this.#size = size;
    this.definition = { protocol: parts.member.protocol, uses: [], listens: [], start: (own) => this.#start(own) };
  }

  /** Undefined while the pool is stopped. */
  get pool(): Pool | undefined {
    return this.#pool;
  }

  get instanceNames(): string[] {
    return this.#instances.map(({ name }) => name);
  }

  /** A stopped pool gets the size at its next start. @throws the error of a new instance, and then keeps its size */
  resize(size: number): Promise<void> {
    return this.#changes.run(async () => {
      if (this.#isReady) await this.#fill(this.#pool!, size);
      this.#size = size;
    });
  }

  /** The jobs of a key go to a new instance only once all are ready. */
  async #fill(pool: Pool, size = this.#size): Promise<void> {
    const surplus = this.#instances.slice(size);
    const added = this.#createInstances(size);
    const instances = this.#instances.slice(0, size);
    try {
      await Promise.all(added.map((one) => this.#parts.startInstance(one)));
    } catch (error) {
      await this.#stopInstances(added);
      throw error;
    }
    pool.setInstances(instances);
    await this.#stopInstances(surplus);
  }

  /** It waits for a resize, so that the instances of two incarnations are never mixed. */
  #start(context: Context<Protocol, unknown>): Promise<Behaviour<Protocol>> {
    return this.#changes.run(() => this.#createBehaviour(context));
  }

  #createBehaviour({ clock, links, incarnation }: Context<Protocol, unknown>): Behaviour<Protocol> {
    const { member, maxPending, openTally, onLoss, onRoom } = this.#parts;
    const { name } = member.protocol;
    const roster = [...this.#parts.roster];
    const tally = openTally(incarnation);
    const pool = new Pool({ member, maxPending, clock, links: links!, tally, onLoss, onRoom });
    this.#pool = pool;
    followRoster(roster, links!);
    links!.onChange = () => pool.dispatchSoon();

    const forward = (type: number, lane: Lane) => (body: object, outer: Envelope) => {
      const header = readHeader(outer.trace);
      const { key, trace, ticket } = header;
      const envelope = new RequestEnvelope(outer.from, outer.deadlineMs, header, clock);
      if (ticket !== 0 && !RequestEnvelope.begin(envelope, findMember(roster, outer.from)?.tickets)) return [];
      const timeoutMs = Math.ceil(outer.deadlineMs - clock.monotonicMs());
      const signal = ticket === 0 ? undefined : envelope.signal;
      const call = { type, lane, body: body as Packed, key, trace, timeoutMs, signal };
      return new Promise<object>((resolve, reject) => pool.submit(call, { resolve, reject }, outer.from))
        .catch((error: unknown) => ({ error: toErrorRecord(error) }))
        .finally(() => RequestEnvelope.end(envelope));
    };
    const handlers = (kind: 'tell' | 'ask') =>
      Object.fromEntries(numbered(member.protocol[kind]).list.map(({ key, lane }, type) => [key, forward(type, lane)]));
    return {
      tell: handlers('tell'),
      ask: handlers('ask'),
      // The senders' windows are the limit.
      parallel: Object.fromEntries(LANES.map((lane) => [lane, Infinity])),
      ready: () => {
        this.#isReady = true;
        return this.#changes.run(() => (this.#pool === pool ? this.#fill(pool) : undefined));
      },
      stop: async () => {
        this.#pool = undefined;
        this.#isReady = false;
        pool.close(isStopped(member) ? stoppedPool(name) : restarted(name));
        const names = this.instanceNames;
        await this.#stopInstances(this.#instances);
        // A port closes only some time after its thread has ended.
        for (const instance of names) links!.get(instance)?.link.retire();
        // The errors of the last calls are sent once their promises have settled.
        await new Promise<void>((resolve) => clock.after(0, resolve));
        links!.flush();
      },
    };
  }

  /** Lists the instances that are missing for this size, and returns them. */
  #createInstances(size: number): InstanceRef[] {
    const { length } = this.#instances;
    const added = Array.from({ length: Math.max(0, size - length) }, (_, at) => ({
      name: `${this.#parts.member.protocol.name}#${length + at + 1}`,
      parallel: new Int32Array(new SharedArrayBuffer(4 * LANES.length)),
    }));
    this.#instances = [...this.#instances, ...added];
    return added;
  }

  async #stopInstances(instances: readonly InstanceRef[]): Promise<void> {
    await Promise.all(instances.map(({ name }) => this.#parts.stopInstance(name)));
    this.#instances = this.#instances.filter((one) => !instances.includes(one));
  }
}

function stoppedPool(peer: string): CodedError {
  return new CodedError('ACTOR_DOWN', `${peer} was stopped before it began this call.`, { peer });
}
