/** Turns a child that a program declares into what the supervisor runs. */
import { entryUrl } from '../built.ts';
import type { ChildSpec } from '../supervision/child-spec.ts';
import type { ActorSetup } from './load-actor.ts';
import { type CheckedChild, MAX_DURATION_MS } from './schemas.ts';

/** By default, a handler hangs once its own request has been overdue for this long. */
const OVERDUE_MS = 30_000;

const LIMIT_NAMES = { heap: 'maxHeapMb', external: 'maxExternalMb', stall: 'stallMs' };

/** Its configuration lacks the registry, which each thread gets as it is at that time. */
export function specOf(child: CheckedChild, name: string): ChildSpec {
  const { module, pool, restart, dependents, startTimeoutMs, shutdownMs, handlerTimeoutMs } = child;
  const { stallMs, maxHeapMb, maxExternalMb } = child;
  const config: Omit<ActorSetup, 'registry'> = {
    config: child.config,
    protocolName: child.protocol.name,
    pool: pool && name,
    isSpawned: child.owner !== undefined,
    handlerLimit: { limitMs: handlerTimeoutMs ?? OVERDUE_MS, from: handlerTimeoutMs ? 'start' : 'deadline' },
  };
  const spec: ChildSpec = {
    name,
    module: module ?? 'its actor',
    bundle: entryUrl('./actors-worker', import.meta.url).href,
    config,
    restart,
    dependents,
    drains: true,
    failsAlone: child.failsAlone,
    startTimeoutMs,
    shutdownMs,
    limits: { stallMs, maxHeapMb, maxExternalMb, names: LIMIT_NAMES },
  };
  if (pool === undefined) return spec;
  // A router waits only for its instances, which have their own time limits.
  const router = { ...spec, config: null, startTimeoutMs: MAX_DURATION_MS, shutdownMs: MAX_DURATION_MS };
  return { ...router, pool: { size: pool.size, instance: { ...spec, dependents: [] } } };
}
