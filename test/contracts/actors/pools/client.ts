/** An actor that sends jobs to the pool, as the main thread does. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ActorHandle, defineActor, defineProtocol, request, TIMEOUT_MS } from '../library.ts';
import { outcomeOf } from '../rules.ts';
import { type Job, worker } from './worker.ts';

/** Sends all jobs in this turn. Resolves with `accepted`, `refused`, `replied` or an error code for each. */
export function sendJobs(pool: ActorHandle<typeof worker>, jobs: readonly Job[]): Promise<string[]> {
  const send = async (job: Job): Promise<string> => {
    const { key, via, aborts } = job;
    if (via === 'tell') return pool.tell('run', job, { key }) ? 'accepted' : 'refused';
    const controller = aborts === 'never' ? undefined : new AbortController();
    const reply = pool.ask('run', job, { key, signal: controller?.signal });
    if (aborts === 'at once') controller!.abort();
    if (aborts === 'later') void nextTurn().then(() => controller!.abort());
    return (await reply).id === job.id ? 'replied' : 'a wrong reply';
  };
  return Promise.all(jobs.map((job) => outcomeOf(() => send(job))));
}

export const client = defineProtocol('client', { ask: { send: request<Job[], string[]>('normal', TIMEOUT_MS) } });

export default defineActor({
  protocol: client,
  uses: [worker],
  start: ({ peer }) => ({ ask: { send: (jobs) => sendJobs(peer(worker), jobs) }, parallel: { normal: 8 } }),
});
