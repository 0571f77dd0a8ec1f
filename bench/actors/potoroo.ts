import { type Echo, echo } from './workloads.ts';

const { defineActor, defineProtocol, request, supervise }: typeof import('#runtime/index.ts') = await import(
  process.env.ACTORS_BUNDLE ?? 'potoroo/actors'
);

const protocol = defineProtocol('echo', { ask: { echo: request<object, object>() } });

export default defineActor({ protocol, start: () => ({ ask: { echo } }) });

export async function start(): Promise<Echo> {
  const system = await supervise([{ protocol, module: import.meta.url }]);
  const peer = system.peer(protocol);
  return { call: (body) => peer.ask('echo', body), stop: () => system.stop() };
}
