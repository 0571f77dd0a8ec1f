/** What follows the death of an actor, or a failure of its start. */

import { CodedError } from '../../errors.ts';
import type { Death } from '../threads/thread.ts';
import type { Step } from './events.ts';
import { type Child, childrenOf, type Goal, haltOf, isStopped, isUp, type Phase, topChildrenOf } from './state.ts';
import { terminate } from './stops.ts';

interface Failure {
  readonly death: Death;
  readonly ranMs: number;
}

/** @param next `stopping` if its thread is still alive */
export function onFailure(s: Step, child: Child, failure: Failure, next: Phase): void {
  const { death } = failure;
  // A batch that is not connected yet starts again as a whole.
  const isInBatch = ({ phase }: Child): boolean =>
    phase.is === 'starting' && child.phase.is === 'starting' && phase.batch === child.phase.batch;
  const others = childrenOf(s.state).filter((one) => one !== child && isInBatch(one));
  for (const other of others) terminate(s, other);
  if (next.is === 'stopping') terminate(s, child);
  else child.phase = next;

  if (haltOf(s.state)) {
    if (death.selfInflicted) s.effects.push({ type: 'died', child, death, decision: null, willRestart: false });
  } else if (child.isOnTrial) {
    failTrial(s, child, failure);
  } else {
    const decision = decide(s, child, failure);
    s.effects.push({ type: 'died', child, death, decision, willRestart: !isStopped(child) });
    if (child.goal.is === 'wait') for (const other of others) if (other.goal.is === 'run') other.goal = child.goal;
  }
}

export function giveUp({ state, effects }: Step, reason: CodedError): void {
  if (!haltOf(state)) state.mode = { is: 'failed', reason };
  effects.push({ type: 'give-up', reason });
}

/** Undoes the command that started the child. */
function failTrial(s: Step, child: Child, failure: Failure): void {
  const { reason } = failure.death;
  const { owner } = child.group;
  if (owner === undefined && s.state.mode.is === 'starting') {
    s.state.mode = { is: 'failed', reason };
    for (const other of topChildrenOf(s.state).filter(isUp)) terminate(s, other);
    return;
  }
  child.goal = { is: 'remove', reason };
  const pool = owner?.pool;
  if (pool?.serving) Object.assign(pool, { size: pool.serving, failure: reason });
  else if (owner?.phase.is === 'readying')
    onFailure(s, owner, { ...failure, ranMs: 0 }, { is: 'stopping', isGraceful: false });
}

/** Applies the restart policy, and returns the decision as text. Only crashes count towards the restart intensity. */
function decide(s: Step, child: Child, { death, ranMs }: Failure): string {
  const { spec, goal, budget } = child;
  const cause = death.reason.code;
  if (isStopped(child) || goal.is === 'rest') return 'it was about to be stopped';
  const isRestarted = spec.restart === 'permanent' || (spec.restart === 'transient' && !death.orderly);
  if (!isRestarted && goal.is !== 'restart') {
    child.goal = { is: 'stop', reason: death.reason };
    return `not restarted (${spec.restart})`;
  }
  if (cause === 'INSTALLATION_CHANGED') {
    child.goal = { is: 'stop', reason: death.reason };
    giveUp(s, death.reason);
    return 'the node exits: its installation has changed';
  }
  const count = death.selfInflicted ? budget.count(child.ranMs + ranMs) : undefined;
  if (count?.exceeded) return exceed(s, child, count.deaths, death.reason);
  // A restart that was requested does not wait.
  const waitMs = goal.is === 'restart' ? 0 : (count?.waitMs ?? 0);
  child.goal = waitMs === 0 ? { is: 'restart', cause } : { is: 'wait', untilMs: s.nowMs + waitMs, cause };
  const when = waitMs === 0 ? 'immediately' : `after ${waitMs} ms`;
  return count ? `restarted ${when}: crash ${count.deaths} within the period` : `restarted ${when}`;
}

function exceed(s: Step, child: Child, deaths: number, last: CodedError): string {
  const { spec, group } = child;
  const { exceeded, intensity, name } = group.spec;
  if (exceeded.action === 'cool-down') {
    const goal: Goal = { is: 'rest', untilMs: s.nowMs + exceeded.cooldownMs, cause: last.code };
    for (const member of group.children.filter((one) => !isStopped(one))) {
      member.budget.reset();
      member.goal = goal;
    }
    return `group ${name} backs off for ${exceeded.cooldownMs} ms: ${deaths} crashes`;
  }
  const reason = new CodedError(
    'INTENSITY_EXCEEDED',
    `${spec.name} died ${deaths} times within ${intensity.periodMs} ms of run time, most recently with ${last.code}: ${last.message}`,
    { actor: spec.name, deaths, period_ms: intensity.periodMs },
  );
  child.goal = { is: 'stop', reason };
  if (!spec.failsAlone) {
    giveUp(s, reason);
    return `the node exits: ${deaths} crashes`;
  }
  child.budget.reset();
  if (group.owner && !isStopped(group.owner)) group.owner.goal = child.goal;
  return `not restarted: ${deaths} crashes`;
}
