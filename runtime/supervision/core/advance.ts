/** Moves every child towards its goal, as far as the others allow. It runs after each event. */

import { remove } from '../../util/remove.ts';
import type { Step } from './events.ts';
import { advancePool } from './pools.ts';
import { advanceBatches, spawn } from './starts.ts';
import { type Child, childrenOf, haltOf, isGone, isStopped, isUp, type State, topChildrenOf } from './state.ts';
import { stopInReverse, terminate } from './stops.ts';

/** Each pass may allow the next. An effect may also allow an earlier one, so they repeat until none follows. */
export function advance(s: Step): void {
  const { state, effects } = s;
  if (state.mode.is === 'new') return;
  for (let before = -1; before < effects.length;) {
    before = effects.length;
    if (haltOf(state)) advanceHalt(s);
    for (const members of restartScopes(state)) advanceBatches(s, members);
    if (state.mode.is === 'starting' && topChildrenOf(state).every((one) => !one.isOnTrial || isStopped(one)))
      state.mode = { is: 'running' };
    for (const { pool } of topChildrenOf(state)) if (pool) advancePool(s, pool);
    for (const members of restartScopes(state)) advanceScope(s, members);
    for (const child of childrenOf(state)) advanceRemoval(s, child);
  }
}

/**
 * The actors to restart together, in start order: this one, and all its dependents that are meant to run. Actors that
 * they call and that are in backoff are included, because they could not become ready without them.
 */
export function restartSet(child: Child): Child[] {
  const members = child.group.owner ? [child] : child.group.children;
  const set = new Set([child]);
  for (const { spec, uses } of set) {
    for (const other of members) {
      const isDependent = spec.dependents.includes(other.spec.name) && !isStopped(other) && other.goal.is !== 'rest';
      if (isDependent || (other.goal.is === 'wait' && uses.includes(other.spec.name))) set.add(other);
    }
  }
  return members.filter((one) => set.has(one));
}

/** The children that take turns: a group, or one instance of a pool. The first start orders all groups as one. */
function restartScopes(state: State): Child[][] {
  const instances = state.groups.flatMap(({ owner, children }) => (owner ? children.map((one) => [one]) : []));
  if (state.mode.is === 'starting') return [topChildrenOf(state), ...instances];
  return [...state.groups.flatMap(({ owner, children }) => (owner ? [] : [children])), ...instances];
}

/**
 * A scope starts one batch at a time. A restarted batch no longer holds it up once it is connected, because an actor
 * whose `ready` waits for a dead peer must not block the restart of that peer. Nor does an actor that is draining.
 */
function advanceScope(s: Step, members: readonly Child[]): void {
  if (members.some(({ phase, isOnTrial }) => phase.is === 'starting' || (isOnTrial && phase.is === 'readying'))) return;
  stopInReverse(s, members.filter(mustLeave));
  if (haltOf(s.state)) return;

  const [due, blocked] = [new Set<Child>(), new Set<Child>()];
  const sets = members.filter(isDue).map((root) => ({ root, set: restartSet(root), isUrgent: !isUp(root) }));
  // A set contains those of its members, so the largest decides the order in which they stop.
  sets.sort((a, b) => b.set.length - a.set.length || Number(b.isUrgent) - Number(a.isUrgent));
  for (const { root, set, isUrgent } of sets) {
    if (blocked.has(root)) continue;
    // A drain closes the whole set to others, so all of it must restart even if its root no longer does.
    for (const one of set) if (one.spec.drains && one.goal.is === 'run') one.goal = { is: 'restart', cause: null };
    stopInReverse(s, set, { restarting: set.map(({ spec }) => spec.name), isUrgent });
    // Invariant: two incarnations of an actor never run at once.
    const isClear = set.every((one) => isGone(one) && one.phase.is !== 'stuck');
    for (const one of set) (isClear ? due : blocked).add(one);
  }
  const batch = members.filter((one) => due.has(one) && !blocked.has(one));
  // It may need what restarts with the one that is stopping. But one that drains may be waiting for the batch.
  const mustWait = members.some(({ phase, spec }) => phase.is === 'stopping' && !spec.drains);
  if (batch.length > 0 && !mustWait) spawn(s, batch);
}

function mustLeave(child: Child): boolean {
  return isStopped(child) || child.goal.is === 'rest';
}

/** A child that should run and does not has been stopped as a dependent, or has never started. */
function isDue(child: Child): boolean {
  const { goal, phase } = child;
  return goal.is === 'restart' || (goal.is === 'run' && (phase.is === 'draining' || !isUp(child)));
}

/** Starts are abandoned. A stop then takes the guests first, and the others in reverse order. */
function advanceHalt(s: Step): void {
  for (const child of childrenOf(s.state)) {
    if (isUp(child) && (child.isOnTrial || child.phase.is === 'starting')) terminate(s, child);
    if ((!isUp(child) || child.phase.is === 'draining') && !isStopped(child)) child.goal = { is: 'stop' };
  }
  if (s.state.mode.is !== 'stopping') return;
  const children = topChildrenOf(s.state);
  const guests = children.filter((one) => one.spec.isGuest && !isGone(one));
  const last = children.findLast((one) => isUp(one) || (one.phase.is === 'stopping' && one.phase.isGraceful));
  for (const child of guests.length > 0 || last === undefined ? guests : [last])
    if (!isStopped(child)) child.goal = { is: 'stop' };
}

/** A start is not awaited, because it may never end. */
function advanceRemoval(s: Step, child: Child): void {
  if (child.goal.is !== 'remove') return;
  if (isUp(child) && (child.isOnTrial || child.phase.is === 'starting')) terminate(s, child);
  if (!isGone(child)) return;
  const { group, pool } = child;
  remove(group.children, child);
  if (pool) remove(s.state.groups, pool);
  if (!group.owner && group.children.length === 0) remove(s.state.groups, group);
  s.effects.push({ type: 'removed', child });
}
