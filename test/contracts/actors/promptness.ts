/** The rule Promptness. Each sender blocks its thread until the other has its messages, so none can wait for its turn to end. */
import {
  type ActorContext,
  defineActor,
  defineProtocol,
  LONG_TIMEOUTS,
  listen,
  message,
  QUIET,
  request,
  supervise,
  TIMEOUT_MS,
} from './library.ts';
import { holds } from './rules.ts';

/** More than a sender may have outstanding before it should wait for room. */
const COUNT = 300;
const CELL = { events: 0, calls: 1, replies: 2 };

const worker = defineProtocol('worker', {
  tell: { count: message() },
  ask: { count: request('normal', TIMEOUT_MS), block: request<object, boolean>('normal', TIMEOUT_MS) },
  emit: { progress: message() },
});

function add(cells: Int32Array, cell: number): object {
  Atomics.add(cells, cell, 1);
  Atomics.notify(cells, cell);
  return {};
}

function blockUntil(cells: Int32Array, cell: number, count: number): boolean {
  for (let seen = Atomics.load(cells, cell); seen < count; seen = Atomics.load(cells, cell))
    if (Atomics.wait(cells, cell, seen, TIMEOUT_MS / 4) === 'timed-out') return false;
  return true;
}

export default defineActor({
  protocol: worker,
  start({ config: cells, emit }: ActorContext<typeof worker, Int32Array>) {
    const count = () => add(cells, CELL.calls);
    const block = (): boolean => {
      for (let sent = 0; sent < COUNT; sent++) emit('progress', {});
      return blockUntil(cells, CELL.events, COUNT) && blockUntil(cells, CELL.replies, 1);
    };
    return { tell: { count }, ask: { count, block } };
  },
});

export async function checkPromptness(pool?: { size: number }): Promise<void> {
  const cells = new Int32Array(new SharedArrayBuffer(12));
  const child = { protocol: worker, module: import.meta.url, config: cells, ...(pool && { pool }), ...LONG_TIMEOUTS };
  const on = listen(worker, { progress: () => add(cells, CELL.events) });
  await using system = await supervise([child], { ...QUIET, on });
  const peer = system.peer(worker);
  const replies = [peer.ask('count', {}).then(() => add(cells, CELL.replies))];
  holds('Promptness', blockUntil(cells, CELL.calls, 1), 'a request waited for the end of its task');
  // A pool gives an instance only the jobs that it can begin soon.
  const more = pool ? 0 : COUNT;
  for (let sent = 0; sent < more; sent++) peer.tell('count', {});
  holds('Promptness', blockUntil(cells, CELL.calls, 1 + more), 'a message waited for the end of its task');
  const [hasArrived] = await Promise.all([peer.ask('block', {}), ...replies]);
  holds('Promptness', hasArrived, 'an event or a reply waited for the end of a handler');
}
