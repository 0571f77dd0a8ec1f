/** The actor of a pool. It notes each job in the ledger, and has the faults that its jobs name. */
import { type ActorContext, defineActor, defineProtocol, message, request, TIMEOUT_MS } from '../library.ts';
import { inStyle, type Style } from '../styles.ts';
import { Ledger } from './ledger.ts';

export const FAULTS = ['throw', 'fail'] as const;
export const THREAD_FAULTS = ['exit', 'uncaught'] as const;
/** A loop and a leak take seconds to find, so arbitrary schedules have neither. */
export type Fault = (typeof FAULTS | typeof THREAD_FAULTS)[number] | 'loop' | 'leak';

export const MAX_EXTERNAL_MB = 32;

export interface Job {
  readonly id: number;
  readonly via: 'tell' | 'ask';
  readonly key: number | undefined;
  readonly style: Style;
  readonly fault: Fault | null;
  readonly aborts: 'never' | 'at once' | 'later';
}

export const worker = defineProtocol('worker', {
  tell: { run: message<Job>() },
  ask: { run: request<Job, { id: number }>('normal', TIMEOUT_MS) },
  emit: { finished: message<{ id: number }>() },
});

const leaked: Uint8Array[] = [];

export default defineActor({
  protocol: worker,
  start({ name, config, emit, fail }: ActorContext<typeof worker, { cells: Int32Array; parallel: number }>) {
    const ledger = new Ledger(config.cells);
    const [instance, life] = [Number(name.split('#')[1]), ledger.tick()];
    let running = 0;
    /** It finishes nothing after a fault, so the ledger is exact whenever its thread ends. */
    let hasFailed = false;

    function crash({ id, via, fault }: Job): void {
      hasFailed = true;
      ledger.add(id, { faults: 1 });
      // An ordinary error would fail only the request.
      if (fault === 'throw') throw via === 'ask' ? new WebAssembly.RuntimeError(fault) : new Error(fault);
      if (fault === 'fail') fail(new Error(fault));
      if (fault === 'exit') process.exit(1);
      if (fault === 'uncaught') void Promise.reject(new Error(fault));
      if (fault === 'leak') leaked.push(new Uint8Array((2 * MAX_EXTERNAL_MB) << 20).fill(1));
      while (fault === 'loop');
    }

    function run(job: Job): Promise<never> {
      ledger.add(job.id, { starts: 1, order: ledger.tick(), instance, life, running: ++running });
      return inStyle(job.style, () => {
        if (job.fault !== null && !hasFailed) crash(job);
        if (hasFailed) return new Promise(() => {});
        running--;
        ledger.add(job.id, { finishes: 1 });
        emit('finished', { id: job.id });
        return { id: job.id };
      }) as Promise<never>;
    }

    return { tell: { run }, ask: { run }, parallel: { normal: config.parallel } };
  },
});
