/**
 * What the library knows of a program's children, beyond their lifecycle. That is the supervisor's, which creates the
 * threads here, and reports each change through its hooks.
 */
import type { Listener } from '../actor/behaviour.ts';
import type { Load } from '../actor/serve-control.ts';
import { createLazyLog } from '../logging/lazy-log.ts';
import type { Protocol } from '../messaging/protocol.ts';
import type { ActorPhase, ChildSpec, GroupSpec, Intensity } from '../supervision/child-spec.ts';
import { mainProtocol } from '../supervision/main-protocol.ts';
import { InlineThread } from '../supervision/threads/inline-thread.ts';
import {
  type ActorThread,
  type ThreadOptions,
  type ThreadStart,
  workerThreads,
} from '../supervision/threads/thread.ts';
import { remove } from '../util/remove.ts';
import { SerialQueue } from '../util/serial-queue.ts';
import type { Callbacks } from './callbacks.ts';
import { invalidSpec } from './checks.ts';
import { specOf } from './child-spec.ts';
import { type ActorSetup, loadActor } from './load-actor.ts';
import { Router } from './pool/router.ts';
import {
  addDependency,
  addMember,
  MAX_VALUE_BYTES,
  type Member,
  type Registry,
  removeMember,
  requireSlots,
  usersOf,
} from './registry.ts';
import type { CheckedChild } from './schemas.ts';

/** A child, or an instance of a pool. */
export interface Entry {
  readonly name: string;
  readonly member: Member;
  readonly options: CheckedChild;
  /** Present for an instance. */
  readonly owner?: Entry;
  /** Present for a pool. */
  readonly router?: Router | undefined;
  /** The program's commands for it. */
  readonly commands: SerialQueue;
  /** The CPU time is that of its threads that have exited. A pool's totals include its former instances. */
  readonly totals: { cpuMs: number; restarts: number };
  /** As the supervisor last reported it. */
  phase: ActorPhase;
  /** Until it has exited. */
  thread?: ActorThread | undefined;
}

interface Parts {
  readonly intensity: Intensity;
  readonly callbacks: Callbacks;
  /** True if the threads do not keep the process alive. */
  readonly isBackground: boolean;
}

export class Children {
  readonly registry: Registry = [];
  /** What the main thread calls and listens to. The supervisor and the sender read these as they change. */
  readonly main = { uses: [] as Protocol[], listens: [] as Protocol[], on: {} as Record<string, Listener<Protocol>> };
  readonly policy: Pick<GroupSpec, 'intensity' | 'exceeded'>;
  readonly mainMember: Member;
  readonly #parts: Parts;
  /** By name, in the order of their addition. */
  readonly #entries = new Map<string, Entry>();

  constructor(parts: Parts) {
    this.#parts = parts;
    this.policy = { intensity: parts.intensity, exceeded: { action: 'escalate' } };
    const main = { protocol: mainProtocol, maxBytes: MAX_VALUE_BYTES, isPool: false, isAdded: false };
    this.mainMember = addMember(this.registry, main);
  }

  /** Without the instances of pools. */
  get all(): Entry[] {
    return this.withInstances.filter(({ owner }) => owner === undefined);
  }

  get withInstances(): Entry[] {
    return [...this.#entries.values()];
  }

  find(name: string): Entry | undefined {
    return this.#entries.get(name);
  }

  instancesOf(name: string): Entry[] {
    return this.withInstances.filter(({ owner }) => owner?.name === name);
  }

  /** Returns the group of the children that `supervise` starts. @throws ACTOR_SPEC_INVALID */
  declare(children: readonly CheckedChild[], on: Readonly<Record<string, object>>): GroupSpec {
    this.requireRoom(children.reduce((sum, { pool }) => sum + 1 + (pool?.size ?? 0), 0));
    const specs = children.map((child) => {
      const { name } = child.protocol;
      const absent = child.dependents.find((other) => !children.some(({ protocol }) => protocol.name === other));
      if (absent !== undefined) throw invalidSpec(`${absent} is a dependent of ${name}. Add it to the children.`);
      return this.#register(child, { name, isAdded: false }, Object.hasOwn(on, name) ? on[name] : undefined);
    });
    return { name: 'actors', children: specs, ...this.policy };
  }

  /** @param listener the main thread's handlers of its events @throws ACTOR_SPEC_INVALID */
  add(child: CheckedChild, name: string, listener: object | undefined): { spec: ChildSpec; commands: SerialQueue } {
    if (child.dependents.length > 0) throw invalidSpec(`${name} is added at run time, so it can have no dependents.`);
    this.requireRoom(1 + (child.pool?.size ?? 0));
    return { spec: this.#register(child, { name, isAdded: true }, listener), commands: this.find(name)!.commands };
  }

  /** @throws ACTOR_SPEC_INVALID if this many more children and instances would be too many */
  requireRoom(count: number): void {
    requireSlots(this.registry, count);
  }

  /** @throws ACTOR_SPEC_INVALID */
  requireRemovable({ name, member }: Entry): void {
    if (!member.isAdded)
      throw invalidSpec(`${name} was given to supervise(), so it cannot be removed. Stop it with stopActor().`);
    const users = usersOf(this.registry, member).map(({ protocol }) => protocol.name);
    if (users.length > 0) throw invalidSpec(`${name} is needed by ${users.join(', ')}. Remove that first.`);
  }

  /** Routers, and the actors that a program passes as objects, run on the calling thread. */
  createThread(given: ThreadStart, options: ThreadOptions): ActorThread {
    const setup = given.config as ActorSetup | null;
    const entry = this.find(given.name) ?? this.#addInstance(given.name, setup!.pool!);
    if (given.incarnation > 1) entry.totals.restarts++;
    const start = { ...given, config: setup && { ...setup, registry: this.registry } };
    const { router, options: child } = entry;
    const load: Load = async (own) =>
      router ? { default: router.createDefinition() } : loadActor(own, async () => ({ default: child.actor }));
    entry.thread =
      router || child.actor !== undefined
        ? new InlineThread(start, options, { load, createLog: createLazyLog, started: () => undefined })
        : workerThreads.create(start, options);
    if (this.#parts.isBackground) entry.thread.unref?.();
    return entry.thread;
  }

  /** Frees the name of a child or instance that the supervisor has removed. */
  forget(name: string): void {
    const member = this.find(name)?.member;
    if (member === undefined) return;
    this.#entries.delete(name);
    removeMember(this.registry, member);
    remove(this.main.uses, member.protocol);
    remove(this.main.listens, member.protocol);
    delete this.main.on[name];
  }

  #register(child: CheckedChild, { name, isAdded }: { name: string; isAdded: boolean }, listener?: object): ChildSpec {
    const { module, actor, pool, restart } = child;
    const { callbacks } = this.#parts;
    if ((module === undefined) === (actor === undefined))
      throw invalidSpec(`Give ${name} either a module or an actor.`);
    if (pool && restart !== 'permanent') throw invalidSpec(`${name} is a pool, so its \`restart\` must be permanent.`);
    const member = this.#addMember(child, name, { isPool: pool !== undefined, isAdded });
    const { protocol } = member;
    this.main.uses.push(protocol);
    if (listener !== undefined) {
      this.main.listens.push(protocol);
      Object.defineProperty(this.main.on, name, { value: callbacks.listener(protocol, listener), configurable: true });
      addDependency(this.mainMember, 'listens', member);
    }
    const router = pool && new Router(member, this.registry, child.owner);
    this.#entries.set(name, {
      name,
      member,
      options: child,
      router,
      commands: new SerialQueue(),
      totals: { cpuMs: 0, restarts: 0 },
      phase: 'down',
    });
    return specOf(child, name);
  }

  #addInstance(name: string, pool: string): Entry {
    const owner = this.find(pool)!;
    const member = this.#addMember(owner.options, name, { isPool: false, isAdded: true });
    return this.#entries.getOrInsert(name, {
      name,
      member,
      options: owner.options,
      owner,
      commands: owner.commands,
      totals: { cpuMs: 0, restarts: 0 },
      phase: 'starting',
    });
  }

  #addMember(child: CheckedChild, name: string, kind: Pick<Member, 'isPool' | 'isAdded'>): Member {
    const maxBytes = Math.min(MAX_VALUE_BYTES, child.maxExternalMb * 2 ** 20);
    const protocol = { ...child.protocol, name };
    return addMember(this.registry, { protocol, maxBytes, maxHeapBytes: child.maxHeapMb * 2 ** 20, ...kind });
  }
}
