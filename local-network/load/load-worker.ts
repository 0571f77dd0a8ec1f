import { parentPort, workerData } from 'node:worker_threads';
import { requireSameBuild } from '#runtime/build-identity.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { LoadDriver, type LoadOptions } from './driver.ts';
import type { LoadCommand, LoadEvent } from './load.ts';

requireSameBuild(import.meta.url);

/** The load thread. Signing would otherwise delay the live table and the control socket. */
const PROGRESS_MS = 500;

const port = parentPort!;
const driver = new LoadDriver(workerData as LoadOptions);
const post = (notice: LoadEvent): void => port.postMessage(notice);

port.on('message', (command: LoadCommand) => {
  if (command === 'halt') driver.halt();
  else {
    clearInterval(timer);
    driver.close();
    post({ kind: 'result', figures: driver.figures(), accepted: driver.acceptedHashes() });
    port.close();
  }
});
const timer = setInterval(() => post({ kind: 'progress', figures: driver.figures() }), PROGRESS_MS);
driver.start().then(
  () => post({ kind: 'progress', figures: driver.figures() }),
  (error: unknown) => post({ kind: 'failed', error: toErrorRecord(error) }),
);
