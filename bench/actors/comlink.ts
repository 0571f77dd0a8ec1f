import { parentPort, Worker } from 'node:worker_threads';
import { expose, wrap } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import { type Echo, echo } from './workloads.ts';

if (parentPort !== null) expose(echo, nodeEndpoint(parentPort));

export function start(): Echo {
  const worker = new Worker(new URL(import.meta.url));
  // A function, because each access to a method would create a proxy.
  const remote = wrap<typeof echo>(nodeEndpoint(worker));
  return { call: (body) => remote(body), stop: () => worker.terminate() };
}
