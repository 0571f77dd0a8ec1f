/** The entry point of `IndexThread`. Any error ends the thread. */
import { parentPort, workerData } from 'node:worker_threads';
import { pino } from 'pino';
import { requireSameBuild } from '#runtime/build-identity.ts';
import { systemClock as clock } from '#runtime/clock.ts';
import { IndexPageBuilder } from '../../core/history/index-pages.ts';
import { Database } from '../database.ts';
import type { Runner } from '../sql/statement.ts';
import { type IndexTask, runIndexTask } from './tasks.ts';

requireSameBuild(import.meta.url);

/** One for each of the indexer's jobs, and the writer, which is never opened. */
const CONNECTIONS = 3;

const log = pino({ level: 'silent' }, { write: () => undefined });
const database = new Database({ ...workerData, poolSize: CONNECTIONS, clock, log, onRetry: () => undefined });
const run: Runner = (work) => database.run(clock.monotonicMs(), work);
const [sorting, merging] = [new IndexPageBuilder(), new IndexPageBuilder()];

parentPort!.on('message', async (task: IndexTask) => {
  const result = await runIndexTask(run, task, task.kind === 'sort' ? sorting : merging);
  parentPort!.postMessage({ kind: task.kind, result });
});
