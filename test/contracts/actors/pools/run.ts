/** The rules of delivery for a pool, while it crashes, restarts and changes its size. */
import * as fc from '#runtime/testing/fast-check.ts';
import { LONG_TIMEOUTS, listen, type Mode, QUIET, supervise } from '../library.ts';
import { eventually, forAll, same } from '../rules.ts';
import { STYLES } from '../styles.ts';
import clientActor, { client, sendJobs } from './client.ts';
import { Ledger } from './ledger.ts';
import { checkHistory, type History, type Story } from './model.ts';
import workerActor, { FAULTS, type Fault, type Job, MAX_EXTERNAL_MB, THREAD_FAULTS, worker } from './worker.ts';

type Step = { readonly waits: boolean } & (
  | { readonly from: Story['from']; readonly jobs: readonly Omit<Job, 'id'>[] }
  | { readonly size: number }
  | { readonly restarts: true }
);

/** `system.stop()` follows the last step at once. */
interface Schedule {
  readonly size: number;
  readonly parallel: number;
  readonly steps: readonly Step[];
  readonly stallMs?: number;
}

function schedules(mode: Mode): fc.Arbitrary<Schedule> {
  const faults = fc.constantFrom<Fault>(...FAULTS, ...(mode === 'one thread' ? [] : THREAD_FAULTS));
  const job = fc.record({
    via: fc.constantFrom('tell', 'ask', 'ask'),
    key: fc.option(fc.nat(4), { nil: undefined, freq: 2 }),
    style: fc.constantFrom(...STYLES),
    fault: fc.oneof({ weight: 60, arbitrary: fc.constant(null) }, { weight: 1, arbitrary: faults }),
    aborts: fc.constantFrom('never', 'never', 'never', 'never', 'at once', 'later'),
  });
  const [waits, size] = [fc.boolean(), fc.integer({ min: 1, max: 3 })];
  const jobs = fc.array(job, { minLength: 1, maxLength: 100, size: 'max' });
  const step = fc.oneof(
    { weight: 6, arbitrary: fc.record({ waits, from: fc.constantFrom('main', 'client'), jobs }) },
    { weight: 2, arbitrary: fc.record({ waits, size }) },
    { weight: 1, arbitrary: fc.record({ waits, restarts: fc.constant(true) }) },
  );
  return fc.noBias(fc.record({ size, parallel: fc.constantFrom(1, 4), steps: fc.array(step, { maxLength: 6 }) }));
}

async function run(mode: Mode, { size, parallel, steps, stallMs = LONG_TIMEOUTS.stallMs }: Schedule): Promise<History> {
  const ledger = Ledger.forJobs(steps.reduce((sum, step) => sum + ('jobs' in step ? step.jobs.length : 0), 0));
  const sourceOf = (actor: typeof workerActor | typeof clientActor, module: string) =>
    mode === 'one thread' ? { actor } : { module: import.meta.resolve(module) };
  const crashes: string[] = [];
  const losses: History['losses'][number][] = [];
  const events = new Map<number, number>();
  const limits = { ...LONG_TIMEOUTS, stallMs, maxExternalMb: MAX_EXTERNAL_MB };
  const config = { cells: ledger.cells, parallel };
  const system = await supervise(
    [
      { protocol: worker, ...sourceOf(workerActor, './worker.ts'), pool: { size }, config, ...limits },
      { protocol: client, ...sourceOf(clientActor, './client.ts'), ...LONG_TIMEOUTS },
    ],
    {
      ...QUIET,
      // Avoids the backoff after a second crash.
      restartPeriodMs: 1,
      on: listen(worker, { finished: ({ id }) => void events.set(id, (events.get(id) ?? 0) + 1) }),
      onCrash: ({ name }) => void crashes.push(name),
      onLoss: (loss) => void losses.push(loss),
    },
  );

  let count = 0;
  async function perform(step: Step): Promise<Omit<Story, 'events' | keyof ReturnType<Ledger['read']>>[]> {
    if (!('jobs' in step)) {
      const command = 'size' in step ? system.resize(worker, step.size) : system.restartActor(worker);
      await command.catch((error) => error.code === 'SUPERVISOR_STOPPED' || Promise.reject(error));
      return [];
    }
    const { from } = step;
    const jobs = step.jobs.map((job) => ({ ...job, id: count++ }));
    const outcomes = await (from === 'main'
      ? sendJobs(system.peer(worker), jobs, events)
      : system.peer(client).ask('send', jobs));
    return jobs.map((job, at) => ({ ...job, from, outcome: outcomes[at]! }));
  }

  const pending: ReturnType<typeof perform>[] = [];
  try {
    for (const [index, step] of steps.entries()) {
      pending.push(perform(step));
      if (step.waits) await eventually('Losses', `the end of step ${index}`, pending[index]!);
    }
  } finally {
    await eventually('Stops', 'the end of system.stop()', system.stop());
  }
  const sent = (await eventually('Losses', 'the end of every call', Promise.all(pending))).flat();
  const stories = sent.map((job) => ({ ...job, ...ledger.read(job.id), events: events.get(job.id) ?? 0 }));
  const [hasResized, hasRestarted] = [steps.some((step) => 'size' in step), steps.some((step) => 'restarts' in step)];
  return { stories, parallel, hasResized, hasRestarted, crashes, losses };
}

export function checkPools(mode: Mode, runs: number): Promise<void> {
  return forAll(schedules(mode), { runs, shrinks: false }, async (schedule) => checkHistory(await run(mode, schedule)));
}

/** Every kind of fault twice, among 10,000 requests to four threads. */
export async function checkPoolUnderFaults(): Promise<void> {
  const faults = ['throw', 'loop', 'leak', 'exit', 'uncaught'] as const;
  const jobs = Array.from({ length: 10_000 }, (_, id): Omit<Job, 'id'> => {
    const fault = id % 1_000 === 500 ? faults[Math.floor(id / 1_000) % faults.length]! : null;
    return { via: 'ask', key: id % 7 === 0 ? id % 50 : undefined, style: 'sync', fault, aborts: 'never' };
  });
  // Each batch has one fault.
  const steps = Array.from(
    { length: 10 },
    (_, at): Step => ({ from: 'main', jobs: jobs.slice(1_000 * at, 1_000 * (at + 1)), waits: true }),
  );
  const history = await run('real threads', { size: 4, parallel: 1, stallMs: 1_000, steps });
  checkHistory(history);
  const failed = history.stories.filter(({ outcome }) => outcome !== 'replied');
  same(
    'Losses',
    'the list of failed jobs',
    failed.map(({ id }) => id),
    [...jobs.keys()].filter((id) => jobs[id]!.fault !== null),
  );
}
