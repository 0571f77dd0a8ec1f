/**
 * The supervisor's state. Each child has a phase, which is what its thread is doing, and a goal, which is what should
 * become of it. An event changes one of them, and advance.ts then moves each phase towards its goal.
 */
import { type CodedError, invariant } from '../../errors.ts';
import type { Random } from '../../random.ts';
import type { ActorPhase, ChildSpec, GroupSpec } from '../child-spec.ts';
import { RestartBudget } from './restart-budget.ts';

/** In the order of a life. Children that start together share a `batch`. */
export type Phase =
  | { readonly is: 'down' }
  | {
      readonly is: 'starting';
      readonly batch: number;
      step: 'loading' | 'loaded' | 'starting' | 'started' | 'connecting';
    }
  /** It is connected. Only a pool is `filling`, and only a child on trial stays `ready` while it waits for its batch. */
  | { readonly is: 'readying'; readonly batch: number; step: 'queued' | 'filling' | 'calling' | 'ready' }
  | { readonly is: 'running' }
  /** It finishes its messages. A pool that is `drained` waits for its instances to stop. */
  | { readonly is: 'draining'; readonly wasRunning: boolean; step: 'draining' | 'drained' }
  | { readonly is: 'stopping'; readonly isGraceful: boolean }
  /** Its thread could not be terminated, and may still resume. */
  | { readonly is: 'stuck' };

/** `cause` is the error code that a restart is counted under. */
export type Goal =
  | { readonly is: 'run' }
  | { readonly is: 'restart'; readonly cause: string | null }
  /** A restart after its own backoff, or after that of its group. */
  | { readonly is: 'wait' | 'rest'; readonly untilMs: number; readonly cause: string }
  | { readonly is: 'stop' | 'remove'; readonly reason?: CodedError };

/** One actor, across all its incarnations. */
export interface Child {
  readonly spec: ChildSpec;
  readonly group: Group;
  /** The group of its instances, if it is a pool. */
  pool: PoolGroup | undefined;
  readonly budget: RestartBudget;
  phase: Phase;
  goal: Goal;
  incarnation: number;
  /** The configuration of its next incarnation. */
  config: unknown;
  /** The actors that it calls, once it has been loaded. */
  uses: readonly string[];
  /** True during its first start. A failure then fails the command that started it, and is not retried. */
  isOnTrial: boolean;
  /** False for an on-demand actor that is not needed. */
  isActive: boolean;
  /** The time for which earlier incarnations were alive and responsive. */
  ranMs: number;
  /** What the last `changed` effect said. */
  reported: { readonly phase: ActorPhase; readonly isStopped: boolean };
}

/** Its children start in order, and stop in reverse. Groups do not wait for each other. */
export interface Group {
  readonly spec: GroupSpec;
  readonly children: Child[];
  readonly owner?: Child;
}

/** A group that grows and shrinks. Its children are the instances of its owner, and each restarts alone. */
export interface PoolGroup extends Group {
  readonly owner: Child;
  size: number;
  /** How many of the instances get jobs. */
  serving: number;
  /** Why it could not grow. */
  failure: CodedError | undefined;
}

/** A request that gets one `reply`. commands.ts says when, and keeps its progress in the optional fields. */
export type Command =
  | { readonly type: 'start' | 'stop' }
  | { readonly type: 'add'; readonly group: GroupSpec; added?: Child }
  /** `revive` restarts only a child that is stopped. */
  | { readonly type: 'restart' | 'revive'; readonly child: Child; affected?: Child[]; untilMs?: number }
  /** `settle` only waits for the end of a start or restart. */
  | { readonly type: 'retire' | 'remove' | 'settle'; readonly child: Child }
  | { readonly type: 'resize'; readonly pool: PoolGroup; readonly size: number };

export interface State {
  /** Once it has `failed`, nothing starts any more. Whatever runs goes on until the mode is `stopping`. */
  mode:
    | { readonly is: 'new' | 'starting' | 'running' }
    | { readonly is: 'failed' | 'stopping'; readonly reason: CodedError };
  /** In start order. */
  readonly groups: Group[];
  /** Those that have not been answered. */
  commands: Command[];
  batches: number;
  readonly random: Random;
}

export function createState(groups: readonly GroupSpec[], random: Random): State {
  const state: State = { mode: { is: 'new' }, groups: [], commands: [], batches: 0, random };
  for (const spec of groups) addGroup(state, spec);
  return state;
}

export function addGroup(state: State, spec: GroupSpec): Group {
  const isMember = (name: string): boolean => spec.children.some((child) => child.name === name);
  const dependents = spec.children.flatMap((child) => child.dependents);
  invariant(dependents.every(isMember), `the dependents of group ${spec.name} are its members`);
  const group: Group = { spec, children: [] };
  state.groups.push(group);
  for (const child of spec.children) addChild(state, group, child);
  return group;
}

export function addChild(state: State, group: Group, spec: ChildSpec): void {
  const isActive = !spec.isOnDemand;
  const child: Child = {
    spec,
    group,
    pool: undefined,
    budget: new RestartBudget(group.spec.intensity, state.random),
    phase: { is: 'down' },
    goal: { is: isActive ? 'run' : 'stop' },
    incarnation: 0,
    config: spec.config,
    uses: [],
    isOnTrial: isActive,
    isActive,
    ranMs: 0,
    reported: { phase: isActive ? 'down' : 'ended', isStopped: !isActive },
  };
  group.children.push(child);
  if (spec.pool === undefined) return;
  child.pool = { spec: group.spec, children: [], owner: child, size: spec.pool.size, serving: 0, failure: undefined };
  state.groups.push(child.pool);
}

export function childrenOf({ groups }: State): Child[] {
  return groups.flatMap(({ children }) => children);
}

/** Without the instances of pools. */
export function topChildrenOf({ groups }: State): Child[] {
  return groups.flatMap(({ children, owner }) => (owner ? [] : children));
}

/** True from the creation of its thread until that is told to end, or dies. */
export function isUp({ phase }: Child): boolean {
  return phase.is !== 'down' && phase.is !== 'stopping' && phase.is !== 'stuck';
}

/** True if there is no thread of it left to wait for. */
export function isGone({ phase, pool }: Child): boolean {
  return (phase.is === 'down' || phase.is === 'stuck') && !pool?.children.length;
}

/** True if it will not start again unless it is asked to. */
export function isStopped({ goal }: Child): boolean {
  return goal.is === 'stop' || goal.is === 'remove';
}

/** The reason why the supervisor starts no more actors, if it does not. */
export function haltOf({ mode }: State): CodedError | undefined {
  return 'reason' in mode ? mode.reason : undefined;
}

/** The phase that operators see. */
export function publicPhaseOf(child: Child): ActorPhase {
  const { phase, goal, isOnTrial } = child;
  if (phase.is === 'draining') return phase.wasRunning ? 'running' : 'readying';
  if (phase.is === 'readying') return isOnTrial ? 'starting' : 'readying';
  if (phase.is === 'starting' || phase.is === 'running') return phase.is;
  if (goal.is === 'wait') return 'waiting';
  if (phase.is === 'stopping') return 'down';
  // Its restart waits only for the old thread.
  if (phase.is === 'stuck' && goal.is === 'restart') return 'starting';
  if (goal.is === 'rest') return 'resting';
  return isStopped(child) ? 'ended' : 'down';
}
