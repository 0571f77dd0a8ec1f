import { type Job, type JobPool, work } from './pool-workloads.ts';

const { defineActor, defineProtocol, request, supervise }: typeof import('#runtime/index.ts') = await import(
  process.env.ACTORS_BUNDLE ?? 'potoroo/actors'
);

const protocol = defineProtocol('worker', { ask: { work: request<Job, object>('normal', 600_000) } });

export default defineActor({ protocol, start: () => ({ ask: { work } }) });

export async function startPool(): Promise<JobPool> {
  const system = await supervise([{ protocol, module: import.meta.url, pool: {} }]);
  const peer = system.peer(protocol);
  return { call: (body) => peer.ask('work', body), stop: () => system.stop() };
}
