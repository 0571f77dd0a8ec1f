/** An actor that sends jobs to the pool, as the main thread does. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ActorHandle, defineActor, defineProtocol, listen, request, TIMEOUT_MS } from '../library.ts';
import { outcomeOf } from '../rules.ts';
import { type Job, worker } from './worker.ts';

/** Sends all jobs in this turn. Resolves with `accepted`, `replied` or an error code for each. */
export function sendJobs(
  pool: ActorHandle<typeof worker>,
  jobs: readonly Job[],
  events: ReadonlyMap<number, number>,
): Promise<string[]> {
  const send = async (job: Job): Promise<string> => {
    const { key, via, aborts } = job;
    if (via === 'tell') return pool.tell('run', job, { key }) ? 'accepted' : 'refused';
    const controller = aborts === 'never' ? undefined : new AbortController();
    const reply = pool.ask('run', job, { key, signal: controller?.signal });
    if (aborts === 'at once') controller!.abort();
    if (aborts === 'later') void nextTurn().then(() => controller!.abort());
    if ((await reply).id !== job.id) return 'a wrong reply';
    return events.has(job.id) ? 'replied' : 'replied too early';
  };
  return Promise.all(jobs.map((job) => outcomeOf(() => send(job))));
}

export const client = defineProtocol('client', { ask: { send: request<Job[], string[]>('normal', TIMEOUT_MS) } });

export default defineActor({
  protocol: client,
  uses: [worker],
  listens: [worker],
  start({ peer }) {
    const events = new Map<number, number>();
    return {
      ask: { send: (jobs) => sendJobs(peer(worker), jobs, events) },
      on: listen(worker, { finished: ({ id }) => void events.set(id, 1) }),
      parallel: { normal: 8 },
    };
  },
});
