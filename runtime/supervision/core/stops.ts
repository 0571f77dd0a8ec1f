import type { DrainCause, Step } from './events.ts';
import { type Child, isUp } from './state.ts';

const FINAL: DrainCause = { restarting: [], isUrgent: false };

/** Takes the next step of a graceful stop of these children. Each has ended before the one before it begins. */
export function stopInReverse({ effects }: Step, children: readonly Child[], cause = FINAL): void {
  const child = children.findLast((one) => isUp(one) || (one.phase.is === 'stopping' && one.phase.isGraceful));
  if (child === undefined) return;
  const { phase, spec, pool } = child;
  if (phase.is === 'stopping' || (phase.is === 'draining' && (phase.step === 'draining' || pool?.children.length)))
    return;
  if (phase.is !== 'draining' && spec.drains) {
    child.phase = { is: 'draining', wasRunning: phase.is === 'running', step: 'draining' };
    const isUnready = phase.is === 'readying' && (phase.step === 'queued' || phase.step === 'filling');
    effects.push({ type: 'drain', child, ...cause, isUnready });
  } else {
    child.phase = { is: 'stopping', isGraceful: true };
    effects.push({ type: 'stop', child });
  }
}

export function terminate({ effects }: Step, child: Child): void {
  child.phase = { is: 'stopping', isGraceful: false };
  effects.push({ type: 'terminate', child });
}
