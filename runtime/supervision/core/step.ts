/** The supervisor as a pure step from a state and an event to effects, like the callbacks of OTP's `supervisor.erl`. */

import { advance } from './advance.ts';
import { answerCommands, beginCommand } from './commands.ts';
import type { Effect, Event, Step, ThreadEvent } from './events.ts';
import { giveUp, onFailure } from './failures.ts';
import { type Child, childrenOf, isStopped, isUp, type Phase, publicPhaseOf, type State } from './state.ts';

/** Changes the state in place. @param nowMs monotonic time */
export function step(state: State, event: Event, nowMs: number): Effect[] {
  const s: Step = { state, nowMs, effects: [] };
  apply(s, event);
  // A crash is reported as `down`, even if the restart begins in the same step.
  reportChanges(s);
  const before = s.effects.length;
  advance(s);
  const actions = s.effects.splice(before);
  // Whoever watches a child learns of its new goal before anything is done to it.
  reportChanges(s);
  s.effects.push(...actions);
  answerCommands(s);
  return s.effects;
}

/** When the next `wake` event is due. Infinity if nothing waits for a time. */
export function nextWakeMs(state: State): number {
  const waiting = [...childrenOf(state).map(({ goal }) => goal), ...state.commands];
  return waiting.reduce((first, one) => Math.min(first, ('untilMs' in one && one.untilMs) || Infinity), Infinity);
}

function apply(s: Step, event: Event): void {
  switch (event.type) {
    case 'command':
      beginCommand(s, event.command);
      return;
    case 'thread':
      if (event.incarnation === event.child.incarnation) onThreadEvent(s, event.child, event.event);
      return;
    case 'activate':
      if (event.child.isActive === event.isActive || event.child.goal.is === 'remove') return;
      event.child.isActive = event.isActive;
      event.child.goal = event.isActive ? { is: 'restart', cause: null } : { is: 'stop' };
      return;
    case 'configure':
      event.child.config = event.config;
      return;
    case 'wake':
      for (const child of childrenOf(s.state)) {
        const { goal } = child;
        if ('untilMs' in goal && goal.untilMs <= s.nowMs) child.goal = { is: 'restart', cause: goal.cause };
      }
      return;
    case 'fail':
      giveUp(s, event.reason);
  }
}

/** The step that waits for each answer of a thread, and the step that follows it. */
const ANSWERS = {
  loaded: ['loading', 'loaded'],
  started: ['starting', 'started'],
  connected: ['connecting', 'queued'],
  ready: ['calling', 'ready'],
  drained: ['draining', 'drained'],
} as const;

function onThreadEvent(s: Step, child: Child, event: ThreadEvent): void {
  if (!('death' in event)) {
    const [awaiting, next] = ANSWERS[event.type];
    if (event.type === 'loaded') child.uses = event.uses;
    // In any other step, the thread has been told to end meanwhile.
    if ('step' in child.phase && child.phase.step === awaiting)
      child.phase = { ...child.phase, step: next, ...(next === 'queued' && { is: 'readying' }) } as Phase;
  } else if (event.type === 'failed') {
    if (isUp(child)) onFailure(s, child, event, { is: 'stopping', isGraceful: false });
  } else if (event.type === 'exited') {
    const { death } = event;
    if (isUp(child)) onFailure(s, child, event, { is: 'down' });
    // A crash during a graceful stop changes no plan, but is still a crash.
    else if (child.phase.is === 'stopping' && child.phase.isGraceful && death.selfInflicted)
      s.effects.push({ type: 'died', child, death, decision: null, willRestart: !isStopped(child) });
    child.phase = { is: 'down' };
    child.ranMs += event.ranMs;
  } else if (child.phase.is !== 'down') {
    // No other actor relies on a guest. It counts as dead, and starts again once its thread has exited.
    if (child.spec.isGuest && isUp(child)) onFailure(s, child, event, { is: 'stuck' });
    child.phase = { is: 'stuck' };
    if (!child.spec.isGuest) giveUp(s, event.death.reason);
  }
}

function reportChanges({ state, effects }: Step): void {
  for (const child of childrenOf(state)) {
    const { reported, goal, incarnation } = child;
    const to = publicPhaseOf(child);
    if (to === reported.phase && isStopped(child) === reported.isStopped) continue;
    child.reported = { phase: to, isStopped: isStopped(child) };
    effects.push({ type: 'changed', child, from: reported.phase, to, goal, incarnation });
  }
}
