/** Builds the result of `status()`, whose totals include the threads and instances that have ended. */
import { readThreadStats } from '../../actor/vitals/flight-recorder.ts';
import type { ActorStatus } from '../../supervision/child-spec.ts';
import type { Children, Entry } from '../children.ts';
import type { ChildStatus, InstanceStatus } from '../system-types.ts';
import { addTimings, readTimings } from './timings.ts';
import type { ActorMetrics } from './types.ts';

/** Call this before the entry forgets a thread that has exited. */
export function countExitedThread(entry: Entry): void {
  entry.totals.cpuMs = cpuMsOf(entry);
}

/** A pool keeps the totals of its former instances. Its router has no timings of its own. */
export function countRemovedInstance(instance: Entry, pool: Entry): void {
  pool.totals.cpuMs += cpuMsOf(instance);
  pool.totals.restarts += instance.totals.restarts;
  addTimings(pool.member.timings, instance.member.timings);
}

export function statusOf(children: Children, all: readonly ActorStatus[]): ChildStatus[] {
  const byName = new Map(all.map((status) => [status.name, status]));
  const describe = (entry: Entry, parts: readonly Entry[] = []): InstanceStatus[] => {
    const { name } = entry;
    const status = byName.get(name);
    if (status === undefined) return [];
    const { up, slow_handler: slow } = status;
    const slowHandler = slow && { slowHandler: { name: slow.name, waitedMs: slow.waited_ms } };
    return [{ name, up, ...totalOf([entry, ...parts]), ...slowHandler }];
  };
  return children.all.flatMap((entry) => {
    const { name, router } = entry;
    if (!router) return describe(entry);
    const parts = children.instancesOf(name);
    const instances = parts.flatMap((one) => describe(one));
    const pool = { pending: router.pool?.load.messages ?? 0, instances };
    return describe(entry, parts).map((own) => ({ ...own, up: own.up && instances.every(({ up }) => up), pool }));
  });
}

/** The last totals of a pool that its supervisor has removed. */
export function removedStatusOf(pool: Entry): ChildStatus {
  return { name: pool.name, up: false, ...totalOf([pool]), pool: { pending: 0, instances: [] } };
}

function totalOf(entries: readonly Entry[]): ActorMetrics & { restarts: number } {
  const total = { restarts: 0, cpuMs: 0, heapBytes: 0, externalBytes: 0 };
  for (const entry of entries) {
    const { totals, thread } = entry;
    total.restarts += totals.restarts;
    total.cpuMs += cpuMsOf(entry);
    if (thread === undefined || thread.isInline) continue;
    const { heapBytes, externalBytes } = readThreadStats(thread.box);
    total.heapBytes += heapBytes;
    total.externalBytes += externalBytes;
  }
  return { ...total, ...readTimings(entries.map(({ member }) => member.timings)) };
}

function cpuMsOf({ totals, thread }: Entry): number {
  return totals.cpuMs + (thread?.cpuMs?.() ?? 0);
}
