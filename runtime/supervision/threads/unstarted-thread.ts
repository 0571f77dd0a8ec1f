import { createRecorderMemory } from '../../actor/vitals/flight-recorder.ts';
import { CodedError, toErrorRecord } from '../../errors.ts';
import { failureOf } from '../incarnation.ts';
import type { ActorThread } from './thread.ts';

/** Stands for a thread that could not be created, so that this is handled and reported like any crash of its actor. */
export function unstartedThread(actor: string, cause: unknown): ActorThread {
  const message =
    `no thread could be created for ${actor} (${toErrorRecord(cause).message}). ` +
    'Check the limit of tasks (TasksMax=, ulimit -u, the PID limit of a pod) and the free memory';
  const reason =
    cause instanceof CodedError && cause.code !== 'FAULT_INJECTED'
      ? cause
      : new CodedError('THREAD_UNAVAILABLE', message, { actor }, { cause });
  const refuse = (): Promise<never> => Promise.reject(reason);
  const nothing = async (): Promise<void> => undefined;
  return {
    died: Promise.resolve(failureOf(reason)),
    box: createRecorderMemory(),
    load: refuse,
    start: refuse,
    bind: refuse,
    ready: refuse,
    inject: refuse,
    renewLog: refuse,
    reconfigure: refuse,
    probe: nothing,
    stop: nothing,
    terminate: nothing,
  };
}
