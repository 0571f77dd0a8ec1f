/** Slow jobs, which the hang detector must keep. Each begins in `start`, or returns what a handler calls to begin it. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { connectTo, type Surroundings, spawnChild } from './holdings.ts';

/** @param isReleased becomes true when the test lets the job end */
type Job = (isReleased: () => boolean, surroundings: Surroundings) => Promise<() => Promise<unknown>>;

const POLL_MS = 100;

async function poll(isReleased: () => boolean): Promise<void> {
  while (!isReleased()) await sleep(POLL_MS);
}

/** Its timer does not keep the thread busy, so that only the job's own resource does. */
function whenReleased(isReleased: () => boolean, task: () => unknown): void {
  const timer = setInterval(() => isReleased() && [clearInterval(timer), task()], POLL_MS).unref();
}

export const JOBS: Readonly<Record<string, Job>> = {
  'a timer of its own': async (isReleased) => () => poll(isReleased),
  async 'work that the actor began earlier'(isReleased) {
    const work = poll(isReleased);
    return () => work;
  },
  async 'a query on an earlier connection'(isReleased, { databaseUrl }) {
    const sql = connectTo(databaseUrl);
    await sql`select 1`;
    return () => {
      const query = sql`select pg_sleep(600)`.execute();
      whenReleased(isReleased, () => query.cancel());
      return query.catch(() => undefined);
    };
  },
  'a child process': async (isReleased) => () => {
    const child = spawnChild();
    whenReleased(isReleased, () => child.stdin.end());
    return once(child, 'exit');
  },
  'a worker thread': async (isReleased) => () => {
    const worker = new Worker('setInterval(() => {}, 1e6)', { eval: true });
    whenReleased(isReleased, () => worker.terminate());
    return once(worker, 'exit');
  },
};
