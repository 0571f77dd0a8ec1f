/** The children of a program's supervisor: those that `supervise` gets, those added later, and the instances of pools. */
import type { Listener } from '../actor/behaviour.ts';
import type { Load } from '../actor/serve-control.ts';
import { CodedError } from '../errors.ts';
import type { Protocol } from '../messaging/protocol.ts';
import { Tally } from '../messaging/tally.ts';
import type { ChildSpec, GroupSpec, Intensity } from '../supervision/child-spec.ts';
import type { Deliveries } from '../supervision/deliveries.ts';
import { mainProtocol } from '../supervision/main-protocol.ts';
import type { Supervisor } from '../supervision/supervisor.ts';
import { remove } from '../util/remove.ts';
import { SerialQueue } from '../util/serial-queue.ts';
import type { Callbacks } from './callbacks.ts';
import { invalidSpec } from './checks.ts';
import { actorSpec, frontSpec } from './child-spec.ts';
import { loadInline } from './inline-actors.ts';
import { Front } from './pool/front.ts';
import { instanceProtocol } from './pool/instance-protocol.ts';
import type { InstanceRef } from './pool/pool.ts';
import {
  addMember,
  isRemoved,
  MAX_VALUE_BYTES,
  type Member,
  type Roster,
  removeMember,
  setRemoved,
  setStopped,
  tie,
  usersOf,
} from './roster.ts';
import type { CheckedChild } from './schemas.ts';

/** A child or an instance. */
export interface Entry {
  readonly member: Member;
  readonly options: CheckedChild;
  readonly spec: ChildSpec;
  /** Present if it runs on the supervisor's thread. */
  readonly load: Load | undefined;
  /** Present for a pool. */
  readonly front: Front | undefined;
  /** The program's commands for it. */
  readonly commands: SerialQueue;
}

interface Parts {
  readonly intensity: Intensity;
  readonly deliveries: Deliveries;
  readonly callbacks: Callbacks;
  supervisor(): Supervisor;
  /** A full pool has room again. */
  onRoom(): void;
}

export class Children {
  readonly roster: Roster = [];
  /** What the main thread calls and listens to. The supervisor and the sender read these as they change. */
  readonly main = { uses: [] as Protocol[], listens: [] as Protocol[], on: {} as Record<string, Listener<Protocol>> };
  readonly #parts: Parts;
  readonly #mainMember: Member;
  /** By name, in the order of their addition. */
  readonly #entries = new Map<string, Entry>();

  constructor(parts: Parts) {
    this.#parts = parts;
    const main = { protocol: mainProtocol, maxBytes: MAX_VALUE_BYTES, isPool: false, isAdded: false };
    this.#mainMember = addMember(this.roster, main);
  }

  /** Without the instances of pools. */
  get all(): Entry[] {
    return [...this.#entries.values()].filter(({ spec, member }) => spec.parent === undefined && !isRemoved(member));
  }

  find(name: string): Entry | undefined {
    return this.#entries.get(name);
  }

  /** Returns the group of the children that `supervise` starts. @throws ACTOR_SPEC_INVALID */
  declare(children: readonly CheckedChild[], on: Readonly<Record<string, object>>): GroupSpec {
    const specs = children.map((child) => {
      const { name } = child.protocol;
      const absent = child.dependents.find((other) => !children.some(({ protocol }) => protocol.name === other));
      if (absent !== undefined) throw invalidSpec(`${absent} is a dependent of ${name}. Add it to the children.`);
      return this.#register(child, { name, isAdded: false }, Object.hasOwn(on, name) ? on[name] : undefined).spec;
    });
    return { name: 'actors', children: specs, intensity: this.#parts.intensity, exceeded: { action: 'escalate' } };
  }

  /** @param listener the main thread's handlers of its events @throws ACTOR_SPEC_INVALID, or the actor's wrapped error */
  async add(child: CheckedChild, name: string, listener: object | undefined): Promise<Entry> {
    if (child.dependents.length > 0) throw invalidSpec(`${name} is added at run time, so it can have no dependents.`);
    const entry = this.#register(child, { name, isAdded: true }, listener);
    await entry.commands.run(() => this.#start(entry));
    return entry;
  }

  /** @throws ACTOR_SPEC_INVALID */
  async remove(entry: Entry): Promise<void> {
    const { name } = entry.spec;
    if (!entry.member.isAdded)
      throw invalidSpec(`${name} was given to supervise(), so it cannot be removed. Stop it with stopActor().`);
    const users = usersOf(this.roster, entry.member).map(({ protocol }) => protocol.name);
    if (users.length > 0) throw invalidSpec(`${name} is needed by ${users.join(', ')}. Remove that first.`);
    await this.#stop(entry);
  }

  /** The supervisor will not restart this child or instance. */
  ended(name: string): void {
    const { member, spec } = this.#entries.get(name) ?? {};
    if (member === undefined || isRemoved(member)) return;
    setStopped(member, true);
    if (spec!.parent === undefined) return;
    // An instance is permanent, so the supervisor is stopping. No job may wait for its restart.
    const reason = new CodedError('SUPERVISOR_STOPPED', `${name} crashed, and the actors are stopping.`);
    this.#entries.get(spec!.parent)?.front?.pool?.close(reason);
  }

  #register(child: CheckedChild, { name, isAdded }: { name: string; isAdded: boolean }, listener?: object): Entry {
    const { module, actor, pool, restart } = child;
    if ((module === undefined) === (actor === undefined))
      throw invalidSpec(`Give ${name} either a module or an actor.`);
    if (pool && restart !== 'permanent') throw invalidSpec(`${name} is a pool, so its \`restart\` must be permanent.`);
    const protocol = { ...child.protocol, name };
    const member = addMember(this.roster, { protocol, ...capacityOf(child), isPool: pool !== undefined, isAdded });
    this.main.uses.push(protocol);
    if (listener !== undefined) {
      this.main.listens.push(protocol);
      Object.defineProperty(this.main.on, name, {
        value: this.#parts.callbacks.listener(protocol, listener),
        configurable: true,
      });
      tie(this.#mainMember, 'listens', member);
    }
    if (pool === undefined) return this.#enter(child, member, actorSpec(child, member, { roster: this.roster }));
    return this.#enter(child, member, frontSpec(child, member), this.#createFront(child, member, pool));
  }

  #enter(options: CheckedChild, member: Member, spec: ChildSpec, front?: Front): Entry {
    const inline = options.actor === undefined ? undefined : loadInline(options.actor);
    const load = front ? async () => ({ default: front.definition }) : inline;
    const entry = { member, options, spec, load, front, commands: new SerialQueue() };
    this.#entries.set(spec.name, entry);
    return entry;
  }

  #createFront(child: CheckedChild, member: Member, { size, maxPending }: NonNullable<CheckedChild['pool']>): Front {
    const { deliveries, callbacks, onRoom } = this.#parts;
    const { name } = member.protocol;
    const main = { name: mainProtocol.name, incarnation: 1 };
    const startInstance = async ({ name: own, parallel }: InstanceRef): Promise<void> => {
      const protocol = instanceProtocol(member.protocol, own);
      const instance = addMember(this.roster, { protocol, ...capacityOf(child), isPool: false, isAdded: true });
      const spec = actorSpec(child, instance, { roster: this.roster, pool: { name, parallel } });
      await this.#start(this.#enter(child, instance, spec));
    };
    return new Front(size, {
      member,
      roster: this.roster,
      maxPending,
      startInstance,
      stopInstance: async (own) => this.#entries.has(own) && this.#stop(this.#entries.get(own)!),
      openTally: (incarnation) => new Tally(deliveries.open(main, { name, incarnation })[0].sent),
      onLoss: (from, code) => callbacks.lost({ from, to: name, count: 1, code }),
      onRoom,
    });
  }

  async #start(entry: Entry): Promise<void> {
    const { intensity, supervisor } = this.#parts;
    try {
      await supervisor().add(entry.spec, { intensity, exceeded: { action: 'escalate' } });
    } catch (error) {
      this.#forget(entry);
      throw error;
    }
  }

  async #stop(entry: Entry): Promise<void> {
    setRemoved(entry.member);
    await this.#parts.supervisor().remove(entry.spec.name);
    this.#forget(entry);
  }

  #forget(entry: Entry): void {
    const { member, spec } = entry;
    if (this.#entries.get(spec.name) !== entry) return;
    this.#entries.delete(spec.name);
    removeMember(this.roster, member);
    remove(this.main.uses, member.protocol);
    remove(this.main.listens, member.protocol);
    delete this.main.on[spec.name];
  }
}

function capacityOf({ maxHeapMb, maxExternalMb }: CheckedChild): Pick<Member, 'maxBytes' | 'maxHeapBytes'> {
  return { maxBytes: Math.min(MAX_VALUE_BYTES, maxExternalMb * 2 ** 20), maxHeapBytes: maxHeapMb * 2 ** 20 };
}
