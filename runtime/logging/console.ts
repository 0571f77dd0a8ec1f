/**
 * Node.js holds back a worker's output until its parent has acknowledged the previous write. The last lines of a thread
 * that blocks or is terminated are therefore lost. Here every write is posted at once, to a port that the supervisor's
 * thread also reads whenever it has received frames. So a line appears before whatever a later message causes.
 */

import {
  getEnvironmentData,
  MessageChannel,
  type MessagePort,
  parentPort,
  receiveMessageOnPort,
  setEnvironmentData,
} from 'node:worker_threads';
import { timers } from '../timers.ts';
import { isJournal, withPriority } from './journal.ts';

/** While more writes than this are in transit, further ones wait in the stream's own buffer. */
const MAX_IN_TRANSIT = 10_000;
const RETRY_MS = 10;

/** Counts the writes of all threads, which inherit it. It orders their writes, and shows whether there are new ones. */
const WRITES_KEY = 'potoroo:console-writes';
const WRITES = (getEnvironmentData(WRITES_KEY) as Int32Array | undefined) ?? new Int32Array(new SharedArrayBuffer(4));
setEnvironmentData(WRITES_KEY, WRITES);

/** The notice that a thread has written. Its first one only brings the port. */
export interface Output {
  readonly notice: 'output';
  readonly port?: MessagePort;
}

interface Write {
  readonly stream: 'stdout' | 'stderr';
  readonly bytes: Uint8Array;
  /** The writes of all threads before this one. The count wraps around. */
  readonly position: number;
  /** The thread's count of writes in transit, in shared memory. */
  readonly inTransit: Int32Array;
}

/** Sends the standard output and error of this worker thread to its supervisor. */
export function forwardConsole(): void {
  const { setTimeout } = timers;
  const { port1: sender, port2: port } = new MessageChannel();
  parentPort!.postMessage({ notice: 'output', port } satisfies Output, [port]);
  const inTransit = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const whenRoom = (done: () => void): void => {
    if (Atomics.load(inTransit, 0) < MAX_IN_TRANSIT) done();
    else setTimeout(() => whenRoom(done), RETRY_MS);
  };
  for (const stream of ['stdout', 'stderr'] as const) {
    process[stream]._writev = (chunks, done) => {
      const bytes = new Uint8Array(Buffer.concat(chunks.map(({ chunk, encoding }) => Buffer.from(chunk, encoding))));
      Atomics.add(inTransit, 0, 1);
      sender.postMessage({ stream, bytes, position: Atomics.load(WRITES, 0), inTransit } satisfies Write);
      Atomics.add(WRITES, 0, 1);
      parentPort!.postMessage({ notice: 'output' } satisfies Output);
      whenRoom(done);
    };
  }
}

/** The ports of the threads that this one supervises. */
const ports = new Set<MessagePort>();
let seenWrites: number | undefined;
/** Those that were made while the ports were read. An earlier one may have been missed, and a notice follows. */
let held: Write[] = [];

export function showOutput({ port }: Output): void {
  if (port !== undefined) {
    // Reading a port after its `close` event is a segmentation fault in Node.js 26.
    ports.add(port.once('close', () => ports.delete(port)));
    seenWrites = undefined;
  }
  showNewWrites();
}

/** Shows what the supervised threads have written so far. If that is nothing, it costs one atomic read at most. */
export function showNewWrites(): void {
  if (ports.size === 0 && held.length === 0) return;
  const count = Atomics.load(WRITES, 0);
  if (count === seenWrites) return;
  seenWrites = count;
  const writes = held;
  for (const port of ports) {
    for (let next = receiveMessageOnPort(port); next; next = receiveMessageOnPort(port)) writes.push(next.message);
  }
  const ageOf = ({ position }: Write): number => (count - position) | 0;
  held = writes.filter((write) => ageOf(write) <= 0);
  for (const write of writes.sort((a, b) => ageOf(b) - ageOf(a))) if (ageOf(write) > 0) show(write);
}

function show({ stream, bytes, inTransit }: Write): void {
  const level = stream === 'stderr' ? 'warn' : 'info';
  // A test runner that has replaced `write` takes only a Buffer for text.
  const buffer = Buffer.from(bytes.buffer);
  const output = isJournal(stream) ? withPriority(level, buffer.toString()) : buffer;
  process[stream].write(output, () => Atomics.sub(inTransit, 0, 1));
}
