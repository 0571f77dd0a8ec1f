/** A command sets goals, and is answered by the first step after which its condition holds. */

import { CodedError } from '../../errors.ts';
import { restartSet } from './advance.ts';
import type { Step } from './events.ts';
import { hasSettled } from './pools.ts';
import {
  addGroup,
  type Child,
  type Command,
  childrenOf,
  haltOf,
  isGone,
  isStopped,
  isUp,
  publicPhaseOf,
} from './state.ts';

/** After it is connected, a requested restart may take this many start timeouts, in case the first attempt fails. */
const RESTART_STARTS = 2;

/** Null for success, and undefined while the command has to wait. */
type Answer = CodedError | null | undefined;

export function beginCommand({ state, effects }: Step, command: Command): void {
  if (haltOf(state) && command.type !== 'stop' && command.type !== 'settle') {
    effects.push({ type: 'reply', command, error: stopped() });
    return;
  }
  state.commands.push(command);
  switch (command.type) {
    case 'start':
      if (state.mode.is === 'new') state.mode = { is: 'starting' };
      return;
    case 'stop':
      state.mode = { is: 'stopping', reason: haltOf(state) ?? stopped() };
      return;
    case 'add':
      command.added = addGroup(state, command.group).children[0]!;
      return;
    case 'restart':
    case 'revive':
      command.affected = [command.child];
      if (command.type === 'revive' && !isStopped(command.child)) return;
      orderRestart(command.child);
      command.affected = restartSet(command.child);
      return;
    case 'retire':
      if (!isStopped(command.child)) command.child.goal = { is: 'stop' };
      return;
    case 'remove':
      command.child.goal = { is: 'remove' };
      return;
    case 'resize':
      command.pool.size = command.size;
      command.pool.failure = undefined;
      return;
    case 'settle':
  }
}

export function answerCommands(s: Step): void {
  s.state.commands = s.state.commands.filter((command) => {
    const error = answerTo(s, command);
    if (error !== undefined) s.effects.push({ type: 'reply', command, error });
    return error === undefined;
  });
}

/** It also ends the backoff of the child's group. */
function orderRestart(child: Child): void {
  for (const one of child.group.children)
    if (one.goal.is === 'rest' || (one === child && one.goal.is !== 'remove'))
      one.goal = { is: 'restart', cause: 'ORDERED' };
}

function answerTo(s: Step, command: Command): Answer {
  const { state } = s;
  const isHalted = haltOf(state) !== undefined;
  switch (command.type) {
    case 'start':
      return state.mode.is === 'running' ? null : haltOf(state);
    case 'stop':
      return once(childrenOf(state).every(isGone));
    case 'add': {
      const child = command.added!;
      if (!child.isOnTrial) return null;
      return isStopped(child) && isGone(child) ? ('reason' in child.goal && child.goal.reason) || stopped() : undefined;
    }
    case 'restart':
    case 'revive':
      return isHalted ? stopped() : answerToRestart(s, command);
    case 'retire':
      return once(isGone(command.child) || !isStopped(command.child));
    case 'remove':
      return once(isGone(command.child));
    case 'resize':
      if (hasSettled(command.pool)) return command.pool.failure ?? null;
      return isHalted ? stopped() : undefined;
    case 'settle':
      return once(isHalted || isSteady(command.child));
  }
}

function answerToRestart({ nowMs }: Step, command: Extract<Command, { type: 'restart' | 'revive' }>): Answer {
  const { child } = command;
  const affected = command.affected!;
  if (affected.every(({ phase, goal }) => phase.is === 'running' && goal.is === 'run')) return null;
  const lost = affected.find((one) => isStopped(one) || one.goal.is === 'rest');
  if (lost || nowMs >= (command.untilMs ?? Infinity)) return notBack(lost ?? child);
  if (command.type === 'restart' && child.goal.is !== 'restart' && child.phase.is !== 'starting')
    command.untilMs ??= nowMs + RESTART_STARTS * child.spec.startTimeoutMs;
  return undefined;
}

/** False while its present incarnation is about to change. */
function isSteady(child: Child): boolean {
  const { phase, goal } = child;
  if (isUp(child)) return goal.is === 'run' && (phase.is === 'readying' || phase.is === 'running');
  return goal.is !== 'run' && goal.is !== 'restart';
}

function once(isDone: boolean): Answer {
  return isDone ? null : undefined;
}

function notBack(child: Child): CodedError {
  const [{ name }, phase] = [child.spec, isStopped(child) ? 'ended' : publicPhaseOf(child)];
  return new CodedError('ACTOR_DOWN', `${name} did not come back (state: ${phase}). See its crash report.`, {
    name,
    phase,
  });
}

function stopped(): CodedError {
  return new CodedError('SUPERVISOR_STOPPED', 'the actors were stopped while they were starting');
}
