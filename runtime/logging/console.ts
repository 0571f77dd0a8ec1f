/**
 * Node.js holds back a worker's output until its parent has acknowledged the previous write. The last lines of a thread
 * that blocks or is terminated are therefore lost. Here every write is posted at once.
 */

import { parentPort } from 'node:worker_threads';
import { isJournal, withPriority } from './journal.ts';

/** While more writes than this are in transit, further ones wait in the stream's own buffer. */
const MAX_IN_TRANSIT = 10_000;
const RETRY_MS = 10;

/** The notice of one write. */
export interface Output {
  readonly notice: 'output';
  readonly stream: 'stdout' | 'stderr';
  readonly bytes: Uint8Array;
  /** The thread's count of writes in transit, in shared memory. */
  readonly inTransit: Int32Array;
}

/** Sends the standard output and error of this worker thread to its supervisor. */
export function forwardConsole(): void {
  const inTransit = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const whenRoom = (done: () => void): void => {
    if (Atomics.load(inTransit, 0) < MAX_IN_TRANSIT) done();
    else setTimeout(whenRoom, RETRY_MS, done);
  };
  for (const stream of ['stdout', 'stderr'] as const) {
    process[stream]._writev = (chunks, done) => {
      const bytes = new Uint8Array(Buffer.concat(chunks.map(({ chunk, encoding }) => Buffer.from(chunk, encoding))));
      Atomics.add(inTransit, 0, 1);
      parentPort!.postMessage({ notice: 'output', stream, bytes, inTransit } satisfies Output);
      whenRoom(done);
    };
  }
}

export function showOutput({ stream, bytes, inTransit }: Output): void {
  const level = stream === 'stderr' ? 'warn' : 'info';
  const output = isJournal(stream) ? withPriority(level, Buffer.from(bytes).toString()) : bytes;
  process[stream].write(output, () => Atomics.sub(inTransit, 0, 1));
}
