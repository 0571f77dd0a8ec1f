/** The declarative description of a supervision tree: a node's actors and their restart policies. */

/** When an actor is restarted: `permanent` always, `transient` unless it exited with code 0, `temporary` never. */
export type RestartPolicy = 'permanent' | 'transient' | 'temporary';

/** The restart intensity: an actor may crash at most `restarts` times within this much run time. */
export interface Intensity {
  readonly restarts: number;
  readonly periodMs: number;
}

/** A thread that exceeds one of these limits is restarted. */
export interface ThreadLimits {
  /** The V8 heap after a garbage collection, in MB. */
  readonly maxHeapMb: number;
  /** The V8 young generation, in MB. Raise it for an actor with thousands of operations in flight. */
  readonly youngHeapMb?: number | undefined;
  /** ArrayBuffers and WebAssembly memory, in MB. V8's heap limit does not count them. */
  readonly maxExternalMb: number;
  /** The longest time for which the event loop may be blocked. */
  readonly stallMs: number;
  /** Defaults to a node's keys. */
  readonly names?: LimitNames;
}

/** The settings that a message tells the user to change. */
export type LimitNames = Readonly<Record<'heap' | 'external' | 'stall', string>>;

/** One actor of a node. */
export interface ChildSpec {
  /** The name of the actor's protocol. */
  readonly name: string;
  /** URL of the module whose default export is the actor's definition. */
  readonly module: string;
  /** The URL of a bundle of the module and its dependencies. It starts twice as fast as importing the module. */
  readonly bundle?: string;
  readonly config: unknown;
  readonly restart: RestartPolicy;
  /** If true, it has no thread and is not listed until `Supervisor.setActive` starts it. */
  readonly isOnDemand?: boolean;
  /**
   * True for someone else's code, on which no other actor relies. Its limits apply during `ready` too, and it stops
   * first. If its thread cannot be terminated, it stays down until the thread ends, and the others go on.
   */
  readonly isGuest?: boolean;
  /**
   * Makes it the owner of a pool, whose instances are named `name#1` and so on. It is connected to each, and whoever
   * listens to it gets their events.
   */
  readonly pool?: { readonly size: number; readonly instance: Omit<ChildSpec, 'name'> };
  /** True if `SupervisorHooks.drain` runs before a graceful stop. A node's actors recover from their journals instead. */
  readonly drains?: boolean;
  /** True if it only stays down, with its pool, where its group would escalate. */
  readonly failsAlone?: boolean;
  /** Actors of the same group that hold state derived from this one, and restart with it. */
  readonly dependents: readonly string[];
  /** The timeout of `start`, and separately of `ready`. */
  readonly startTimeoutMs: number;
  /** The timeout of a graceful stop. After it, the thread is terminated. */
  readonly shutdownMs: number;
  readonly limits: ThreadLimits;
}

/**
 * A nested supervisor. It restarts its actors without waiting for any other group. When one of its actors crashes too often, `escalate` stops the whole node, and `cool-down` stops
 * only this group and starts it again after `cooldownMs`.
 */
export interface GroupSpec {
  readonly name: string;
  /** In start order; they are stopped in reverse. */
  readonly children: readonly ChildSpec[];
  readonly intensity: Intensity;
  readonly exceeded: { readonly action: 'escalate' } | { readonly action: 'cool-down'; readonly cooldownMs: number };
}

/**
 * The faults that operators can inject to test a node. `terminate` ends the thread from outside. `memory` leaks buffers,
 * and `heap` objects. `start` is a crash after which the first new thread cannot be created.
 */
export const FAULTS = ['terminate', 'throw', 'reject', 'loop', 'memory', 'heap', 'exit', 'start'] as const;
export type Fault = (typeof FAULTS)[number];

/** `waiting`: in its own backoff. `resting`: its group is in backoff. `ended`: it will not be restarted. */
export type ActorPhase = 'starting' | 'readying' | 'running' | 'waiting' | 'resting' | 'down' | 'ended';

/** The last death of an actor. */
export interface LastDeath {
  readonly at_ms: number;
  readonly code: string;
  readonly message: string;
  /** False for a requested termination, which does not count towards the restart intensity. */
  readonly selfInflicted: boolean;
  /** The file name of its crash report. Null for a requested termination. */
  readonly report: string | null;
}

/** A time in which an actor was down. It begins with a death, and includes further ones before the actor runs again. */
export interface ActorOutage {
  readonly at_ms: number;
  readonly code: string;
  /** Null until the actor runs again. */
  readonly recovery_ms: number | null;
}

/** The state of one actor, for operators. Statistics are those of the current incarnation, or null if it is down. */
export interface ActorStatus {
  readonly name: string;
  readonly group: string;
  readonly dependents: readonly string[];
  readonly phase: ActorPhase;
  readonly up: boolean;
  readonly incarnation: number;
  /** The number of restarts so far. */
  readonly restarts: number;
  readonly uptime_ms: number | null;
  /** The time from the last death until it was running again. */
  readonly recovery_ms: number | null;
  readonly lastDeath: LastDeath | null;
  /** The latest ones, oldest first. Absent before the first. */
  readonly outages?: readonly ActorOutage[];
  /** The time since the last heartbeat. */
  readonly silent_ms: number | null;
  readonly cpu_s: number | null;
  readonly heap_bytes: number | null;
  /** The heap after its last full garbage collection. Null before the first. */
  readonly live_heap_bytes: number | null;
  readonly external_bytes: number | null;
  /** The longest event loop delay in the last few seconds. */
  readonly delay_ms: number | null;
  /** The number of messages in its mailbox. */
  readonly waiting: number | null;
  /** A handler that has outlasted its limit, and is kept because it may be a slow job. */
  readonly slow_handler?: { readonly name: string; readonly waited_ms: number } | undefined;
}
