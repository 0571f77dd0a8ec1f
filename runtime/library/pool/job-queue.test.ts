import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NO_KEY } from '../../messaging/wire.ts';
import { hashKey } from '../calls/options.ts';
import { claimTicket, createTicketMemory, Tickets } from '../calls/tickets.ts';
import { bucketOf, type Job, JobQueue, MAX_WAIT_MS, type Offer, PATIENCE_MS } from './job-queue.ts';

interface TestJob extends Job<TestJob> {}

/** A queue whose instances do only what the test tells them. */
function createQueue(size: number) {
  const cells = createTicketMemory();
  const queue = new JobQueue<TestJob>(new Tickets(cells));
  const inboxes = Array.from({ length: size }, (): { id: number; offer: Offer<TestJob> }[] => []);
  const instances = inboxes.map((inbox) => ({
    work: { load: 0 },
    capacity: () => 1,
    send: ({ id }: TestJob, offer: Offer<TestJob>) => inbox.push({ id, offer }) > 0,
  }));
  queue.setInstances(instances);
  let lastId = 0;
  const add = (count: number, key = NO_KEY): void => {
    const unlisted = { list: undefined, previous: undefined, next: undefined, offer: undefined };
    for (let left = count; left > 0; left--) queue.add({ id: ++lastId, key, mayGoAhead: true, moves: 0, ...unlisted });
  };
  const begin = (at: number): boolean => claimTicket(cells, inboxes[at]![0]!.offer.ticket);
  /** Lets an instance work until it gets nothing more. Returns the jobs that it ran. */
  const work = (at: number, nowMs: number): number[] => {
    const ran: number[] = [];
    for (queue.dispatch(nowMs); inboxes[at]!.length > 0; queue.dispatch(nowMs)) {
      if (begin(at)) ran.push(inboxes[at]![0]!.id);
      queue.answered(inboxes[at]!.shift()!.offer, nowMs);
    }
    return ran;
  };
  /** Makes every instance look quick, and numbers jobs from 1 again. */
  const warmUp = (): void => {
    for (let round = 0; round < 8; round++) {
      add(size);
      for (const at of inboxes.keys()) work(at, 0);
    }
    lastId = 0;
  };
  const offered = (): number[][] => inboxes.map((inbox) => inbox.map(({ id }) => id));
  return { queue, inboxes, add, begin, work, warmUp, offered };
}

test('an instance gets jobs ahead only once it has answered quickly', () => {
  const { queue, add, work, offered } = createQueue(2);
  add(4);
  queue.dispatch(0);
  assert.deepEqual(offered(), [[1], [2]]);
  assert.deepEqual(work(0, 0), [1, 3, 4]);
  add(4);
  queue.dispatch(0);
  assert.deepEqual(offered(), [[5, 6, 7, 8], [2]]);
});

test('jobs that wait behind a slow one move to another instance, and never begin at the first', () => {
  const { queue, add, begin, work, warmUp, offered, inboxes } = createQueue(2);
  warmUp();
  add(6);
  assert.equal(queue.dispatch(0), PATIENCE_MS);
  assert.deepEqual(offered()[0], [1, 3, 5]);
  assert.ok(begin(0));
  assert.deepEqual(work(1, 0), [2, 4, 6]);
  add(2);
  assert.deepEqual(work(1, PATIENCE_MS), [3, 5, 7, 8]);
  assert.equal(queue.dispatch(PATIENCE_MS), Infinity);
  assert.equal(queue.answered(inboxes[0]!.shift()!.offer, 100)?.id, 1);
  assert.deepEqual(work(0, 100), []);
});

test('jobs stay with an instance that keeps answering, but only for a limited time', () => {
  const { queue, add, begin, work, warmUp, inboxes } = createQueue(2);
  warmUp();
  add(16);
  assert.equal(work(1, 0).length, 8);
  for (let nowMs = 4; nowMs < MAX_WAIT_MS; nowMs += 4) {
    assert.ok(begin(0));
    queue.answered(inboxes[0]!.shift()!.offer, nowMs);
    assert.deepEqual(work(1, nowMs), []);
  }
  assert.deepEqual(work(1, MAX_WAIT_MS), [13, 15]);
});

test('an instance that ends loses only the job that it had begun, and its keys keep their order', () => {
  const { queue, add, begin, work, warmUp, inboxes } = createQueue(1);
  warmUp();
  add(20, 7);
  queue.dispatch(0);
  assert.ok(begin(0) && inboxes[0]!.length > 1);
  assert.deepEqual(
    inboxes[0]!.splice(0).flatMap(({ offer }) => queue.lost(offer)?.id ?? []),
    [1],
  );
  assert.deepEqual(
    work(0, 0),
    Array.from({ length: 19 }, (_, at) => at + 2),
  );
});

test('keys are spread evenly, and a further instance takes keys only for itself', () => {
  const keys = Array.from({ length: 5_000 }, (_, key) => hashKey(`user-${key}`));
  for (const key of keys) assert.ok([bucketOf(key, 4), 4].includes(bucketOf(key, 5)));
  for (let bucket = 0; bucket < 5; bucket++)
    assert.ok(Math.abs(keys.filter((key) => bucketOf(key, 5) === bucket).length - 1_000) < 100);
});
