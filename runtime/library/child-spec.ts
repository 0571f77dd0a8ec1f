/** Turns a child that a program declares into what the supervisor runs. */
import type { ChildSpec } from '../supervision/child-spec.ts';
import type { ActorSetup } from './load-actor.ts';
import type { Member } from './roster.ts';
import { type CheckedChild, MAX_DURATION_MS } from './schemas.ts';

/** By default, a handler hangs once its own request has been overdue for this long. */
const OVERDUE_MS = 30_000;

const LIMIT_NAMES = { heap: 'maxHeapMb', external: 'maxExternalMb', stall: 'stallMs' };

/** For a child, or for one instance of a pool. */
export function actorSpec(child: CheckedChild, member: Member, setup: Pick<ActorSetup, 'roster' | 'pool'>): ChildSpec {
  const { module, restart, dependents, startTimeoutMs, shutdownMs, handlerTimeoutMs } = child;
  const { stallMs, maxHeapMb, maxExternalMb } = child;
  const config: ActorSetup = {
    ...setup,
    config: child.config,
    protocolName: child.protocol.name,
    handlerLimit: { limitMs: handlerTimeoutMs ?? OVERDUE_MS, from: handlerTimeoutMs ? 'start' : 'deadline' },
    shutdownMs,
  };
  return {
    name: member.protocol.name,
    module: module ?? 'its actor',
    bundle: new URL('./actors-worker.js', import.meta.url).href,
    config,
    restart,
    ...(setup.pool ? { parent: setup.pool.name, dependents: [] } : { dependents }),
    card: member.isAdded ? member : undefined,
    startTimeoutMs,
    shutdownMs,
    limits: { stallMs, maxHeapMb, maxExternalMb, names: LIMIT_NAMES },
  };
}

/** A front waits only for its instances, which have their own time limits. */
export function frontSpec(child: CheckedChild, member: Member): ChildSpec {
  const spec = actorSpec(child, member, { roster: [] });
  return { ...spec, config: null, startTimeoutMs: MAX_DURATION_MS, shutdownMs: MAX_DURATION_MS };
}
