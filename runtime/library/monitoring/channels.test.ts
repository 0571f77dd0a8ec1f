import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, tracingChannel, unsubscribe } from 'node:diagnostics_channel';
import { type TestContext, test } from 'node:test';
import {
  type CallEvent,
  type CrashEvent,
  defineActor,
  defineProtocol,
  message,
  request,
  supervise,
} from '../../index.ts';

const QUIET = { logLevel: 'silent' } as const;
const calls = tracingChannel<CallEvent>('potoroo.actors.call');
const protocol = defineProtocol('traced', {
  tell: { note: message(), crash: message() },
  ask: { echo: request(), fail: request() },
});
const fail = (): never => assert.fail('told to');
const actor = defineActor({
  protocol,
  start: () => ({ tell: { note: () => undefined, crash: fail }, ask: { echo: (body) => body, fail } }),
});

/** Returns the events so far, by the context of their call. */
function follow(t: TestContext): Map<CallEvent, string[]> {
  const seen = new Map<CallEvent, string[]>();
  const on = (name: string) => (call: CallEvent) => void seen.getOrInsert(call, []).push(name);
  const subscribers = {
    start: on('start'),
    end: on('end'),
    asyncStart: on('asyncStart'),
    asyncEnd: on('asyncEnd'),
    error: on('error'),
  };
  calls.subscribe(subscribers);
  t.after(() => calls.unsubscribe(subscribers));
  return seen;
}

test('calls are traced with their names and outcomes, also on a handle that is older than the subscriber', async (t) => {
  await using system = await supervise([{ protocol, actor, pool: { size: 2 } }], QUIET);
  const peer = system.peer(protocol);
  const seen = follow(t);
  assert.equal(peer.tell('note', {}), true);
  assert.deepEqual(await peer.ask('echo', { id: 7 }), { id: 7 });
  const error = await peer.ask('fail', {}).catch((error: unknown) => error);
  assert.deepEqual(
    [...seen].map(([call, events]) => [call, events.join(' ')]),
    [
      [{ actor: 'traced', method: 'note', isOneWay: true, result: true }, 'start end'],
      [{ actor: 'traced', method: 'echo', isOneWay: false, result: { id: 7 } }, 'start end asyncStart asyncEnd'],
      [{ actor: 'traced', method: 'fail', isOneWay: false, error }, 'start end error asyncStart asyncEnd'],
    ],
  );
});

test("a request's events have the caller's context, even if it is refused", async (t) => {
  const system = await supervise([{ protocol, actor }], QUIET);
  const storage = new AsyncLocalStorage<string>();
  const contexts: unknown[] = [];
  const record = (): void => void contexts.push(storage.getStore());
  for (const channel of [calls.start, calls.asyncEnd]) {
    channel.subscribe(record);
    t.after(() => channel.unsubscribe(record));
  }
  await storage.run('first', () => system.peer(protocol).ask('echo', {}));
  await system.stop();
  await assert.rejects(storage.run('second', () => system.peer(protocol).ask('echo', {})));
  assert.deepEqual(contexts, ['first', 'first', 'second', 'second']);
});

test('a crash is published', async (t) => {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  subscribe('potoroo.actors.crash', resolve);
  t.after(() => unsubscribe('potoroo.actors.crash', resolve));
  await using system = await supervise([{ protocol, actor }], QUIET);
  system.peer(protocol).tell('crash', {});
  const { name, error, willRestart } = (await promise) as CrashEvent;
  assert.deepEqual([name, error.message, willRestart], ['traced', 'told to', true]);
});
