/** What goes into the supervisor's core, and what comes out. */
import type { CodedError } from '../../errors.ts';
import type { ActorPhase } from '../child-spec.ts';
import type { Death } from '../threads/thread.ts';
import type { Child, Command, Goal, State } from './state.ts';

/** What happened to one incarnation. `ranMs` is the time for which it was responsive. */
export type ThreadEvent =
  | { readonly type: 'loaded'; readonly uses: readonly string[] }
  | { readonly type: 'started' | 'connected' | 'ready' | 'drained' }
  /** After `failed`, the thread still has to be terminated. After `stuck`, it may yet exit. */
  | { readonly type: 'failed' | 'exited' | 'stuck'; readonly death: Death; readonly ranMs: number };

export type Event =
  | { readonly type: 'command'; readonly command: Command }
  | { readonly type: 'thread'; readonly child: Child; readonly incarnation: number; readonly event: ThreadEvent }
  | { readonly type: 'activate'; readonly child: Child; readonly isActive: boolean }
  | { readonly type: 'configure'; readonly child: Child; readonly config: unknown }
  /** The time of `nextWakeMs` has come. */
  | { readonly type: 'wake' }
  | { readonly type: 'fail'; readonly reason: CodedError };

/** Why a child has to finish its messages. */
export interface DrainCause {
  /** The actors that restart with it. None of them starts before it has stopped. */
  readonly restarting: readonly string[];
  /** True if the actor that it restarts with is already down, and waits for it. */
  readonly isUrgent: boolean;
  /** True if it was never told to become ready, and so handles no message. */
  readonly isUnready?: boolean;
}

export type Effect =
  /** Create its thread, and load its module. */
  | { readonly type: 'spawn'; readonly child: Child; readonly cause: string | null }
  | { readonly type: 'start' | 'ready' | 'stop' | 'terminate'; readonly child: Child }
  | { readonly type: 'connect'; readonly children: readonly Child[] }
  | ({ readonly type: 'drain'; readonly child: Child } & DrainCause)
  /** These instances get the pool's jobs from now on. */
  | { readonly type: 'serve'; readonly child: Child; readonly instances: readonly string[] }
  /** A null `decision` means that it was being stopped. */
  | {
      readonly type: 'died';
      readonly child: Child;
      readonly death: Death;
      readonly decision: string | null;
      readonly willRestart: boolean;
    }
  | {
      readonly type: 'changed';
      readonly child: Child;
      readonly from: ActorPhase;
      readonly to: ActorPhase;
      readonly goal: Goal;
      readonly incarnation: number;
    }
  | { readonly type: 'removed'; readonly child: Child }
  | { readonly type: 'reply'; readonly command: Command; readonly error: CodedError | null }
  | { readonly type: 'give-up'; readonly reason: CodedError };

/** One step in progress. */
export interface Step {
  readonly state: State;
  readonly nowMs: number;
  readonly effects: Effect[];
}
