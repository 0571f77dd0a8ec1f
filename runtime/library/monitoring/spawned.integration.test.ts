import assert from 'node:assert/strict';
import { tracingChannel } from 'node:diagnostics_channel';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type CallEvent, control, type LogFields, spawn, spawnKeyed } from '../../index.ts';
import type * as Counting from './testing/counting.ts';
import type Observed from './testing/observed.ts';

const [OBSERVED, COUNTING] = [
  import.meta.resolve('./testing/observed.ts'),
  import.meta.resolve('./testing/counting.ts'),
];
const QUIET = { logLevel: 'silent' } as const;

/** Returns the calls that have ended so far. */
function followCalls(t: TestContext): CallEvent[] {
  const { asyncEnd } = tracingChannel('potoroo.actors.call');
  const ended: CallEvent[] = [];
  const record = (call: unknown): void => void ended.push(call as CallEvent);
  asyncEnd.subscribe(record);
  t.after(() => asyncEnd.unsubscribe(record));
  return ended;
}

test("a method is traced, and its error still has the caller's stack", async (t) => {
  await using objects = await spawnKeyed<Observed>(OBSERVED, QUIET);
  const ended = followCalls(t);
  async function theCaller(): Promise<void> {
    await objects.for('a').fail();
  }
  await objects.for('a').echo(7);
  const error = await theCaller().catch((error: Error) => error);
  assert.match(error!.stack!, /theCaller/);
  assert.deepEqual(ended, [
    { actor: 'observed', method: 'echo', isOneWay: false, result: 7 },
    { actor: 'observed', method: 'fail', isOneWay: false, error },
  ]);
});

test('a stream is one call, whether it ends, fails or is left', async (t) => {
  await using module = await spawn<typeof Counting>(COUNTING, QUIET);
  const ended = followCalls(t);
  assert.equal((await Array.fromAsync(module.count(500))).length, 500);
  await assert.rejects(Array.fromAsync(module.count(1, 'bad')), RangeError);
  for await (const item of module.count(Infinity)) if (item === 200) break;
  await nextTurn();
  assert.deepEqual(
    ended.map(({ method, result, error }) => [method, result ?? (error as Error | undefined)?.message]),
    [
      ['count', 'done'],
      ['count', 'bad'],
      ['count', undefined],
    ],
  );
  assert.equal(control(module).status().running.count, 3);
});

test("a module's totals count only its methods, and outlast resizes and its stop", async () => {
  await using objects = await spawnKeyed<Observed>(OBSERVED, { ...QUIET, pool: 2 });
  const { status, resize, stop } = control(objects);
  await objects.for('a').forward(objects.for('b'));
  await assert.rejects(objects.for('c').fail());
  await resize(1);
  const before = status();
  assert.partialDeepStrictEqual(before, { errors: 1, waiting: { count: 3 }, running: { count: 3 } });
  assert.ok(before.cpuMs > 0 && before.heapBytes > 0);
  await Promise.all([objects.for('a').echo(1), stop()]);
  assert.partialDeepStrictEqual(status(), { up: false, heapBytes: 0, errors: 1, running: { count: 4 } });
  assert.ok(status().cpuMs >= before.cpuMs);
});

test("a module's logger gets its crash", async () => {
  const lines: [string, LogFields][] = [];
  const record = (fields: LogFields, message: string): unknown => lines.push([message, fields]);
  const logger = { debug: record, info: record, warn: record, error: record };
  await using module = await spawn<Observed>(OBSERVED, { logger });
  await assert.rejects(module.crash(), { code: 'ACTOR_RESTARTED' });
  const [, fields] = lines.find(([message]) => message === 'actor died')!;
  assert.deepEqual([fields.actor, fields.err?.message], ['observed#1', 'told to']);
});
