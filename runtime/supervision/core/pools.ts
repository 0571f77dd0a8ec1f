/** A pool's instances start just before its owner becomes ready, and stop once the owner has drained. */
import type { Step } from './events.ts';
import { addChild, type Child, haltOf, type PoolGroup } from './state.ts';

export function advancePool({ state, effects }: Step, pool: PoolGroup): void {
  const { owner, children } = pool;
  const size = needsInstances(owner) ? pool.size : 0;
  for (const surplus of children.slice(size)) surplus.goal = { is: 'remove' };
  const kept = children.filter(({ goal }) => goal.is !== 'remove');
  // An instance's name is free only once it has been removed.
  if (kept.length === children.length && owner.phase.is !== 'draining' && !haltOf(state)) {
    while (children.length < size)
      addChild(state, pool, { ...owner.spec.pool!.instance, name: `${owner.spec.name}#${children.length + 1}` });
  }
  // The jobs of a key move only once all new instances are ready.
  if (kept.length === pool.serving || kept.some(({ isOnTrial }) => isOnTrial)) return;
  pool.serving = kept.length;
  effects.push({ type: 'serve', child: owner, instances: kept.map(({ spec }) => spec.name) });
}

/** True if it has exactly the instances that it should have. */
export function hasSettled({ owner, children, size, serving }: PoolGroup): boolean {
  return children.length === serving && (serving === size || !needsInstances(owner));
}

function needsInstances({ phase }: Child): boolean {
  if (phase.is === 'readying') return phase.step !== 'queued';
  return phase.is === 'running' || (phase.is === 'draining' && phase.step === 'draining');
}
