/** Named counters that all threads of a process share. With them a test waits for a method, and a method for its test. */
import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads';

const KEY = 'spawn-rules-flags';
if (isMainThread) setEnvironmentData(KEY, new Int32Array(new SharedArrayBuffer(4_096)));
const cells = getEnvironmentData(KEY) as Int32Array;
let used = 0;

export const newFlag = () => ++used;
export const read = (flag: number) => Atomics.load(cells, flag);

export function raise(flag: number): void {
  Atomics.add(cells, flag, 1);
  Atomics.notify(cells, flag);
}

/** Keeps the thread from its event loop. */
export function block(flag: number, count = 1): void {
  for (let seen = read(flag); seen < count; seen = read(flag)) {
    if (Atomics.wait(cells, flag, seen, 120_000) === 'timed-out') throw new Error('the flag was never raised');
  }
}

export async function raised(flag: number, count = 1): Promise<void> {
  // `waitAsync` alone does not keep a process alive.
  using _ = setTimeout(() => undefined, 120_000);
  for (let seen = read(flag); seen < count; seen = read(flag)) await Atomics.waitAsync(cells, flag, seen).value;
}
