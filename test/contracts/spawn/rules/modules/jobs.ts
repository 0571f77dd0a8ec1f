import { threadId } from 'node:worker_threads';
import type { Keyed, Remote } from '#runtime/index.ts';
import type Account from './account.ts';
import type Counter from './counter.ts';
import { block, raise, raised } from './flags.ts';

export const echo = (value?: unknown) => value;
export const list = (...values: unknown[]) => values;
export const length = (bytes: Uint8Array) => bytes.length;
export const parse = (text: string) => JSON.parse(text);
export const thread = () => threadId;
export const mark = raise;
export const hang = () => new Promise(() => undefined);
export const returnGenerator = () => count(1, 0, 0);

export async function hold(begun: number, release: number) {
  raise(begun);
  await raised(release);
  return threadId;
}

export function loop() {
  for (;;);
}

export function spin(begun: number, given: AbortSignal | { signal: AbortSignal }) {
  const signal = 'signal' in given ? given.signal : given;
  raise(begun);
  while (!signal.aborted);
}

export const addTo = (counter: Remote<Counter>, by: number) => counter.add(by);
export const depositTo = (accounts: Keyed<Account>, key: string) => accounts.for(key).deposit(1);
export const withdrawFrom = (account: Remote<Account>) => account.withdraw(1_000);
export const callThread = (jobs: { thread(): Promise<number> }) => jobs.thread();
export const spinThrough = (jobs: Remote<{ spin: typeof spin }>, begun: number, signal: AbortSignal) =>
  jobs.spin(begun, signal);

export async function takeFrom(jobs: Remote<{ count: typeof count }>, wanted: number, closed: number) {
  const items = [];
  for await (const item of jobs.count(Infinity, 0, closed)) if (items.push(item) === wanted) break;
  return items;
}

export function* count(end: number, produced: number, closed: number) {
  try {
    for (let item = 0; item < end; item++) {
      raise(produced);
      yield item;
    }
    return 'end';
  } finally {
    raise(closed);
  }
}

/** It computes the next item only once its reader has the last. */
export function* inStep(read: number) {
  for (let item = 1; item <= 3; item++) {
    yield item;
    block(read, item);
  }
}

export async function* failing(how: 'throw' | 'exit' | 'function') {
  yield* [1, 2];
  if (how === 'exit') process.exit(1);
  if (how === 'function') yield echo;
  throw new RangeError('no third');
}

export async function* threads(items: number) {
  for (let left = items; left > 0; left--) yield threadId;
}

export function* spinAfterOne(begun: number, closed: number, signal: AbortSignal) {
  try {
    yield 1;
    spin(begun, signal);
  } finally {
    raise(closed);
  }
}

export function* chunks(size: number, produced: number) {
  for (;;) {
    raise(produced);
    yield new Uint8Array(size);
  }
}

export function exit() {
  process.exit(1);
}
