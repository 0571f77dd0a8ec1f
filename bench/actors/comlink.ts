import { parentPort, Worker } from 'node:worker_threads';
import { expose, wrap } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import type { Echo } from './workloads.ts';

if (parentPort !== null) expose((body: object) => body, nodeEndpoint(parentPort));

export function start(): Echo {
  const worker = new Worker(new URL(import.meta.url));
  // A function, because each access to a method would create a proxy.
  const echo = wrap<(body: object) => object>(nodeEndpoint(worker));
  return { call: (body) => echo(body), stop: () => worker.terminate() };
}
