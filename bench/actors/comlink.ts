import { parentPort, Worker, workerData } from 'node:worker_threads';
import { expose, transfer, wrap } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import { type Bytes, type Echo, echo } from './workloads.ts';

if (parentPort !== null) expose(workerData ? moved : echo, nodeEndpoint(parentPort));

function moved(body: Bytes): Bytes {
  return transfer(body, [body.bytes.buffer]);
}

export function start(): Echo {
  return startThread(false);
}

export function startTransfers(): Echo {
  const { call, stop } = startThread(true);
  return { call: (body: Bytes) => call(moved(body)), stop };
}

function startThread(isMoving: boolean): Echo {
  const worker = new Worker(new URL(import.meta.url), { workerData: isMoving });
  // A function, because each access to a method would create a proxy.
  const remote = wrap<typeof echo>(nodeEndpoint(worker));
  return { call: (body) => remote(body), stop: () => worker.terminate() };
}
