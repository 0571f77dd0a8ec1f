import { type Bytes, type Echo, echo } from './workloads.ts';

type Current = typeof import('#runtime/index.ts');
/** The release that `--beside` names may have no `transfer`. */
type Actors = Omit<Current, 'transfer'> & Partial<Pick<Current, 'transfer'>>;

const { defineActor, defineProtocol, request, supervise, transfer }: Actors = await import(
  process.env.ACTORS_BUNDLE ?? 'potoroo/actors'
);

const protocol = defineProtocol('echo', { ask: { echo: request<object, object>(), move: request<Bytes, Bytes>() } });

export default defineActor({ protocol, start: () => ({ ask: { echo, move: moved } }) });

function moved({ bytes }: Bytes): Bytes {
  return { bytes: transfer!(bytes) };
}

export function start(): Promise<Echo> {
  return startActor(false);
}

export function startTransfers(): Promise<Echo> | undefined {
  return transfer && startActor(true);
}

async function startActor(isMoving: boolean): Promise<Echo> {
  const system = await supervise([{ protocol, module: import.meta.url }]);
  const peer = system.peer(protocol);
  const call: Echo['call'] = isMoving
    ? (body) => peer.ask('move', moved(body as Bytes))
    : (body) => peer.ask('echo', body);
  return { call, stop: () => system.stop() };
}
