/** What `supervise` takes and returns. These types are public, so they name no package. */
import type { Listener } from '../actor/behaviour.ts';
import type { Protocol } from '../messaging/protocol.ts';
import type { RestartPolicy } from '../supervision/child-spec.ts';
import type { CpuProfile } from '../supervision/threads/cpu-profile.ts';
import type { ActorHandle } from './define-actor.ts';
import type { ActorMetrics, CrashEvent, Logger } from './monitoring/types.ts';

/** One actor to run. docs/reference/actors.md lists the defaults. */
export interface ChildOptions<P extends Protocol = Protocol> {
  readonly protocol: P;
  /** The URL or absolute path of the module whose default export is the actor. */
  readonly module?: string | { readonly href: string };
  /** For tests, in place of `module`: the actor itself, which then runs on the calling thread. */
  readonly actor?: { readonly protocol: Protocol; start(context: never): unknown };
  /** Copied to the actor at each start. */
  readonly config?: unknown;
  /** Runs several instances behind one handle. The other options then apply to each instance. */
  readonly pool?: {
    /** Defaults to one instance for each core. */
    readonly size?: number;
    /** The most calls that wait or run at once. */
    readonly maxPending?: number;
  };
  readonly restart?: RestartPolicy;
  /** If it crashes too often, it stays down and the other actors go on. By default, the supervisor then gives up. */
  readonly failsAlone?: boolean;
  /** The names of the actors that restart with this one. */
  readonly dependents?: readonly string[];
  readonly startTimeoutMs?: number;
  /** How long a stop waits for the next message to finish, and then for `stop()`. */
  readonly shutdownMs?: number;
  /** The longest time for which its event loop may be blocked. */
  readonly stallMs?: number;
  /** The longest time for which a handler may wait. */
  readonly handlerTimeoutMs?: number;
  readonly maxHeapMb?: number;
  /** The limit of its buffers and WebAssembly memory. */
  readonly maxExternalMb?: number;
}

export interface SuperviseOptions {
  /** The supervisor gives up when an actor crashes more often than this within `restartPeriodMs`. */
  readonly maxRestarts?: number;
  readonly restartPeriodMs?: number;
  readonly logLevel?: 'debug' | 'info' | 'warn' | 'error' | 'silent';
  /** Receives the lines of `logLevel` and above, in place of standard error. */
  readonly logger?: Logger;
  /** Handlers of the actors' events on this thread. Create them with `listen`. */
  readonly on?: Readonly<Record<string, Listener<Protocol>>>;
  onCrash?(crash: CrashEvent): unknown;
  /** Called for accepted one-way messages and events whose handlers will never finish. `code` is the reason. */
  onLoss?(loss: { from: string; to: string; count: number; code: string }): unknown;
}

/** `slowHandler` is one that has outlasted its limit, and is kept because it may be a slow job. */
export interface InstanceStatus extends ActorMetrics {
  name: string;
  up: boolean;
  restarts: number;
  slowHandler?: { name: string; waitedMs: number };
}

/** A pool is `up` while all its instances are, and its figures include those of all its present and former instances. */
export interface ChildStatus extends InstanceStatus {
  /** `pending` counts the calls that wait or run. */
  pool?: { pending: number; instances: InstanceStatus[] };
}

/** Running actors. */
export interface ActorSystem {
  /** Returns the handle of an actor, which stays valid across restarts. @throws ACTOR_UNKNOWN */
  peer<P extends Protocol>(protocol: P): ActorHandle<P>;
  /** In start order. */
  status(): ChildStatus[];
  /**
   * Starts another child, and resolves with its handle when it is ready. With `name`, one protocol can serve many children.
   * `on` handles its events on this thread.
   * @throws ACTOR_SPEC_INVALID, SUPERVISOR_STOPPED, or the actor's error
   */
  addActor<P extends Protocol>(
    child: ChildOptions<P>,
    options?: { readonly name?: string; readonly on?: SuperviseOptions['on'] },
  ): Promise<ActorHandle<P>>;
  /** Gracefully stops a child that was added, and forgets it. @throws ACTOR_SPEC_INVALID, or as `stopActor` */
  removeActor(actor: Protocol | string): Promise<void>;
  /** Starts or gracefully stops instances of a pool. @throws as `removeActor`, or the error of a new instance */
  resize(actor: Protocol | string, size: number): Promise<void>;
  /** Restarts an actor and its dependents gracefully. @throws ACTOR_UNKNOWN, ACTOR_DOWN, SUPERVISOR_STOPPED */
  restartActor(actor: Protocol | string): Promise<void>;
  /** Stops one actor gracefully. @throws ACTOR_UNKNOWN, SUPERVISOR_STOPPED, MESSAGES_ABANDONED */
  stopActor(actor: Protocol | string): Promise<void>;
  /** Like `restartActor`, but only for an actor that was stopped or has ended. */
  startActor(actor: Protocol | string): Promise<void>;
  /** Samples an actor's thread, even a busy one. Save the result as JSON. @throws ACTOR_UNKNOWN, ACTOR_DOWN, PROFILE_FAILED */
  profile(actor: Protocol | string, durationMs: number): Promise<CpuProfile>;
  /** Lets the actors finish their messages, and stops them in reverse order. @throws MESSAGES_ABANDONED */
  stop(): Promise<void>;
  /** Rejects if the supervisor gives up, once it has stopped all actors. Left unhandled, that ends the process. */
  readonly failed: Promise<never>;
}

/** `Symbol.asyncDispose`, looked up by name so that the types compile with a `lib` that lacks it. */
export type AsyncDisposeKey = SymbolConstructor extends { readonly asyncDispose: infer Key extends symbol }
  ? Key
  : never;
