import type { Loss } from '../actor/layer.ts';
import type { ActorPhase } from './child-spec.ts';
import type { DrainCause } from './core/events.ts';
import type { Goal } from './core/state.ts';
import type { Death } from './threads/thread.ts';

/** One incarnation of an actor, or the main thread. */
export interface End {
  readonly name: string;
  readonly incarnation: number;
}

/** For an owner that keeps state of its own about the actors. A hook must not throw. */
export interface SupervisorHooks {
  /** Returns what each end of a new connection gets as `Binding.attachment`. */
  attach(a: End, b: End): [unknown, unknown];
  /** Resolves when an actor may be told to stop. See `ChildSpec.drains`. The main thread drains last. */
  drain(end: End, cause: DrainCause): Promise<void>;
  /** An actor's phase has changed, or whether it is meant to run. */
  changed(name: string, phase: ActorPhase, goal: Goal): void;
  /** A pool's jobs go to these instances from now on. */
  serve(name: string, instances: readonly string[]): void;
  /** A thread has exited, for whatever reason. `death` is null for the main thread. */
  exited(end: End, death: Death | null): void;
  removed(name: string): void;
  lost(loss: Loss): void;
}
