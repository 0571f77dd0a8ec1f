/** What `spawn` and `spawnKeyed` take and return. These types are public, so they name no package. */
import type { AsyncDisposeKey, ChildOptions, ChildStatus, SuperviseOptions } from '../system-types.ts';

/** The URL or the absolute path of a module. */
export type ModuleLocation = NonNullable<ChildOptions['module']>;

/** A `Buffer` loses its methods on the way. `slice` names the type in a way that every version of TypeScript accepts. */
type Copied<V> = V extends Uint8Array ? ReturnType<Uint8Array['slice']> : V;

type Reply<R> = 0 extends 1 & R
  ? Promise<R>
  : [R] extends [never]
    ? Promise<never>
    : [R] extends [AsyncGenerator<infer Item, infer End> | Generator<infer Item, infer End>]
      ? AsyncGenerator<Copied<Item>, Copied<End>, void>
      : Promise<Copied<Awaited<R>>>;

type Method = (...args: never) => unknown;

/** The methods of an object, or the functions of a module, as a caller sees them. */
export type Remote<T> = {
  readonly [K in keyof T as K extends string ? (T[K] extends Method ? K : never) : never]: T[K] extends (
    ...args: infer A
  ) => infer R
    ? (...args: A) => Reply<R>
    : never;
};

/** The objects of `spawnKeyed`. */
export interface Keyed<T> {
  /** Returns the handle of one object. It sends nothing, so it need not be kept. */
  for(key: string | number | bigint): Remote<T>;
}

/** `await using` finishes the handle's accepted calls, and then ends its threads. */
type Owned = Record<AsyncDisposeKey, () => Promise<void>>;

export type Spawned<T> = Remote<T> & Owned;
export type SpawnedKeyed<T> = Keyed<T> & Owned;

/** The type of a module that is spawned without one. */
export type UnknownModule = Record<string, (...args: unknown[]) => unknown>;

/** docs/reference/spawn.md lists the defaults. */
interface ThreadOptions extends Pick<ChildOptions, 'startTimeoutMs' | 'maxHeapMb' | 'maxExternalMb'> {
  /** For the constructor, at each start. */
  readonly args?: readonly unknown[];
  /** The number of threads. */
  readonly pool?: number;
  /** A method that runs for longer restarts its thread. The wait for its turn does not count. */
  readonly timeoutMs?: number;
}

export interface ModuleOptions extends ThreadOptions {
  /** How many calls a thread runs at once. */
  readonly concurrency?: number;
}

export interface KeyedModuleOptions extends ThreadOptions {
  /** The SQLite file in which the objects' fields are saved. */
  readonly file?: string | { readonly href: string };
  /** If false, a power failure can lose the latest changes. A crash of the process cannot. */
  readonly flush?: boolean;
  /** An object without a call for this long is evicted from memory. */
  readonly idleMs?: number;
}

/** The modules of a system take these from `supervise` instead. */
type SupervisorOptions = Omit<SuperviseOptions, 'on' | 'onLoss'>;

export interface SpawnOptions extends ModuleOptions, SupervisorOptions {}
export interface SpawnKeyedOptions extends KeyedModuleOptions, SupervisorOptions {}

/** Starts modules under the supervisor of a system, which stops them with its other actors. */
export interface Spawner {
  spawn<T = UnknownModule>(module: ModuleLocation, options?: ModuleOptions): Promise<Spawned<T>>;
  spawnKeyed<T = UnknownModule>(module: ModuleLocation, options?: KeyedModuleOptions): Promise<SpawnedKeyed<T>>;
}

/** What can be done to a spawned module, besides calling it. */
export interface Control {
  /** `pool.pending` counts the calls that have been accepted and have not settled. */
  status(): Required<Pick<ChildStatus, 'pool'>> & ChildStatus;
  /** Changes the number of threads, and loses no call. @throws ACTOR_DOWN, or the error of a new thread */
  resize(size: number): Promise<void>;
  /** The same as disposing of the handle. */
  stop(): Promise<void>;
}
