/** The rules of streams in docs/reference/spawn.md. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { control, errorOf, spawnJobs, times } from './library.ts';
import { newFlag, raise, raised, read } from './modules/flags.ts';

test('items leave while their generator computes, and arrive before its error or crash', async () => {
  await using jobs = await spawnJobs();
  const flag = newFlag();
  for await (const _ of jobs.inStep(flag)) raise(flag);
  assert.equal(read(flag), 3);
  const endings = {
    throw: { name: 'RangeError' },
    exit: { code: 'ACTOR_RESTARTED' },
    function: { code: 'VALUE_UNSUPPORTED' },
  };
  for (const [how, expected] of Object.entries(endings)) {
    const items: unknown[] = [];
    await assert.rejects(async function awaitingReader() {
      for await (const item of jobs.failing(how as 'throw')) items.push(item);
    }, expected);
    assert.deepEqual(items, [1, 2]);
  }
  assert.deepEqual(await jobs.count(0, 0, 0).next(), { done: true, value: 'end' });
});

test('a generator is at most 64 items or 2 MiB ahead, and other calls run while it waits', async () => {
  await using jobs = await spawnJobs();
  const [produced, chunks] = [newFlag(), newFlag()];
  let received = 0;
  for await (const item of jobs.count(200, produced, 0)) {
    assert.equal(item, received++);
    await jobs.echo();
    assert.ok(read(produced) <= received + 64);
  }
  assert.equal(received, 200);
  await using large = jobs.chunks(1 << 19, chunks);
  await large.next();
  for (let round = 0; round < 10; round++) await jobs.echo();
  assert.ok(read(chunks) <= 5);
});

test('`break` and a signal stop a generator, and run its `finally`, also through a handle', async () => {
  await using jobs = await spawnJobs();
  await using reader = await spawnJobs();
  const [closed, begun, controller] = [newFlag(), newFlag(), new AbortController()];
  for await (const item of jobs.count(Infinity, 0, closed)) if (item === 100) break;
  await raised(closed);
  assert.deepEqual(await reader.takeFrom(jobs, 3, closed), [0, 1, 2]);
  await raised(closed, 2);
  const reading = errorOf(Array.fromAsync(jobs.spinAfterOne(begun, closed, controller.signal)));
  await raised(begun);
  controller.abort('enough');
  assert.deepEqual([(await reading).code, (await reading).cause], ['ABORT_ERR', 'enough']);
  await raised(closed, 3);
  await assert.rejects(jobs.spinAfterOne(0, 0, controller.signal).next(), { code: 'ABORT_ERR' });
});

test('a stream stays on one thread, and a resize lets it finish there', async () => {
  await using jobs = await spawnJobs({ pool: 2 });
  const [begun, releases] = [newFlag(), [newFlag(), newFlag()]];
  const streams = [jobs.threads(1_000), jobs.threads(1_000)];
  const firsts = [];
  // Each stream begins while the other thread is busy.
  const held = [jobs.hold(begun, releases[0]!)];
  await raised(begun);
  firsts.push((await streams[0]!.next()).value);
  held.push(jobs.hold(begun, releases[1]!));
  await raised(begun, 2);
  raise(releases[0]!);
  firsts.push((await streams[1]!.next()).value);
  raise(releases[1]!);
  assert.deepEqual(firsts, (await Promise.all(held)).reverse());
  const [, ...items] = await Promise.all([control(jobs).resize(1), ...streams.map((one) => Array.fromAsync(one))]);
  assert.deepEqual(
    items,
    firsts.map((id) => Array(999).fill(id)),
  );
  assert.equal(new Set(await times(10, () => jobs.thread())).size, 1);
});

test('a crash ends a stream whose reader is slow, and a stop closes one that is abandoned', async () => {
  const jobs = await spawnJobs();
  const closed = newFlag();
  const [crashed, abandoned] = [jobs.count(Infinity, 0, 0), jobs.count(Infinity, 0, closed)];
  await crashed.next();
  await errorOf(jobs.exit());
  assert.equal((await errorOf(Array.fromAsync(crashed))).cause.code, 'ACTOR_EXITED');
  await abandoned.next();
  await control(jobs).stop();
  assert.equal(read(closed), 1);
  await assert.rejects(Array.fromAsync(abandoned), { code: 'ACTOR_DOWN' });
});
