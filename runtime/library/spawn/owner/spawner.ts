/** Adds spawned modules to a supervisor, each as a pool. */
import { basename } from 'node:path';
import type { Supervisor } from '../../../supervision/supervisor.ts';
import { invalidSpec, strictObject } from '../../checks.ts';
import type { Children } from '../../children.ts';
import type { Coordinator } from '../../coordinator.ts';
import { removedStatusOf } from '../../monitoring/status.ts';
import { MAIN } from '../../registry.ts';
import { checkChild, checkConfig, checkModule, checkSize, SHUTDOWN_MS } from '../../schemas.ts';
import type { ChildStatus } from '../../system-types.ts';
import { throwUnwrapped } from '../../values/errors.ts';
import { describeArguments } from '../arguments.ts';
import { CONTROL } from '../control.ts';
import { createHandle } from '../handles.ts';
import { type ModuleSetup, ownerProtocol } from '../protocol.ts';
import { FileClaim } from '../store/object-file.ts';
import type { Control } from '../types.ts';
import { callees } from './forwarded-calls.ts';
import { type Kind, OPTIONS } from './options.ts';
import { SpawnedModule, type SupervisedPool } from './spawned-module.ts';

const IDLE_MS = 60_000;
/** The shortest stall that a watchdog can detect. */
const MIN_STALL_MS = 1_000;

/** The names in use on this thread. Logs and metrics must tell the modules of all supervisors apart. */
const names = new Set([MAIN]);
let lastId = 0;

interface Parts {
  readonly supervisor: Supervisor;
  readonly coordinator: Coordinator;
  readonly children: Children;
  status(): ChildStatus[];
}

export class ModuleSpawner {
  readonly #parts: Parts;
  /** How to stop each module that runs, in the order of their starts. */
  readonly #stops = new Set<() => Promise<void>>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** The error may still be wrapped. */
  async spawn(kind: Kind, location: unknown, given: unknown): Promise<object> {
    const url = checkModule(location, 'module');
    const keyed = kind === 'spawnKeyed' ? strictObject(OPTIONS.spawnKeyed)(given, 'options') : undefined;
    const plain = keyed ? undefined : strictObject(OPTIONS.spawn)(given, 'options');
    const { args, pool: size, timeoutMs, startTimeoutMs, maxHeapMb, maxExternalMb } = (keyed ?? plain)!;
    const [id, name] = [++lastId, this.#chooseName(url)];
    const limits = { startTimeoutMs, maxHeapMb, maxExternalMb, ...timeoutsOf(timeoutMs) };
    const child = checkChild(
      { protocol: ownerProtocol, module: url, pool: { size }, failsAlone: true, ...limits },
      'options',
    );
    const constructorArgs = checkArgs(args);
    const file = keyed?.file === undefined ? undefined : new FileClaim(keyed.file);
    const store = file && { path: file.path, owner: file.owner, flush: keyed!.flush, timeoutMs };
    const setup: ModuleSetup = {
      args: constructorArgs,
      concurrency: plain?.concurrency ?? 1,
      keyed: keyed && { idleMs: keyed.idleMs ?? (file && IDLE_MS), store },
    };
    const module = new SpawnedModule({ id, name, size, concurrency: plain?.concurrency, timeoutMs, file });
    names.add(name);
    try {
      const { supervisor, children } = this.#parts;
      const { spec } = children.add({ ...child, config: setup, owner: module }, name, undefined);
      await supervisor.add(spec, children.policy);
    } catch (error) {
      names.delete(name);
      module.close();
      throw error;
    }
    const declaration = await module.declaration.promise;
    setup.methods = declaration.methods;
    module.open(this.#poolOf(name), declaration);
    const address = { module: id, name, methods: declaration.methods, isKeyed: keyed !== undefined };
    const control = this.#controlOf(id, module);
    return Object.assign(createHandle(module, address), { [CONTROL]: control, [Symbol.asyncDispose]: control.stop });
  }

  /** A module is stopped before those whose handles it may have got at its start. */
  async stopAll(): Promise<void> {
    for (const stop of [...this.#stops].reverse()) await stop().catch(() => undefined);
  }

  #controlOf(id: number, module: SpawnedModule): Control {
    const { name } = module;
    const read = () => this.#parts.status().find((one) => one.name === name);
    const entry = this.#parts.children.find(name)!;
    let stopping: Promise<void> | undefined;
    const stop = (): Promise<void> => {
      stopping ??= module.stop().finally(() => {
        callees.delete(id);
        names.delete(name);
        this.#stops.delete(stop);
      });
      return stopping;
    };
    const status: Control['status'] = () => {
      const current = (callees.has(id) && read()) || removedStatusOf(entry);
      return { ...current, pool: { ...current.pool!, pending: module.pending } };
    };
    callees.set(id, module);
    this.#stops.add(stop);
    return { status, resize: async (size) => module.resize(checkSize(size, 'size')), stop };
  }

  #poolOf(name: string): SupervisedPool {
    const { supervisor, coordinator, children } = this.#parts;
    const entry = children.find(name)!;
    return {
      outbox: coordinator.endpoint.outboxTo(entry.member),
      resize(size) {
        children.requireRoom(size - children.instancesOf(name).length);
        return supervisor.resize(name, size).catch(throwUnwrapped);
      },
      shareAmong: (count) => entry.router!.pool?.shareAmong(count),
      failWaiting: () => entry.router!.pool?.failWaiting(),
      // A supervisor that has given up has stopped the pool already.
      remove: () => supervisor.remove(name).catch(() => undefined),
    };
  }

  #chooseName(url: string): string {
    const base =
      basename(new URL(url).pathname)
        .split('.')[0]!
        .replaceAll(/[^\w-]/g, '_')
        .slice(0, 48) || 'module';
    let name = base;
    for (let number = 2; names.has(name) || this.#parts.children.find(name); number++) name = `${base}-${number}`;
    return name;
  }
}

function timeoutsOf(timeoutMs: number): object {
  return {
    handlerTimeoutMs: timeoutMs,
    stallMs: Math.max(MIN_STALL_MS, timeoutMs),
    shutdownMs: Math.max(SHUTDOWN_MS, timeoutMs),
  };
}

/** They are copied now, like those of a call. @throws ACTOR_SPEC_INVALID */
function checkArgs(args: readonly unknown[]): ModuleSetup['args'] {
  const { values, places, signal } = describeArguments([...args]);
  if (signal !== undefined) throw invalidSpec('options.args: expected no AbortSignal, which only a call can have');
  return { values: structuredClone(checkConfig(values, 'options.args') as unknown[]), places };
}
