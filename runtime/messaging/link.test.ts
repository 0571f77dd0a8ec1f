import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../testing/virtual-clock.ts';
import { memoryChannels } from './channel.ts';
import { Link, type LinkEvents, WINDOW } from './link.ts';
import type { Lane } from './protocol.ts';
import { plainScheduler } from './scheduler.ts';
import { OP, type WireEnvelope } from './wire.ts';

const LANE: Lane = 'bulk';

/** Two ends of a link in one thread. `receive` handles the messages of the second. */
function pair(receive: (envelope: WireEnvelope, finished: () => void) => void) {
  const tasks: (() => void)[] = [];
  const schedule = (task: () => void) => tasks.push(task);
  const clock = new VirtualClock();
  const channels = memoryChannels(schedule);
  let dropped = 0;
  const end = (index: 0 | 1, events: Partial<LinkEvents>): Link =>
    new Link({
      peer: index === 0 ? 'b' : 'a',
      own: 1,
      theirs: 1,
      subscriptions: index === 0 ? [] : [1],
      channel: channels[index],
      clock,
      scheduler: plainScheduler(schedule),
      events: {
        receive: () => undefined,
        acknowledged: () => undefined,
        closed: () => undefined,
        dropped: () => {
          dropped++;
        },
        ...events,
      },
    });
  const a = end(0, {});
  const b: Link = end(1, {
    receive: (envelope) => receive(envelope, () => b.finished(LANE, envelope)),
  });
  const drain = () => {
    for (let task = tasks.shift(); task; task = tasks.shift()) task();
  };
  return { a, b, drain, dropped: () => dropped, clock };
}

const tell = (link: Link, bytes: number) => link.tell(OP.tell, 0, LANE, { text: '', data: new Uint8Array(bytes) }, '');

test('messages keep their fields when others are dropped or overtake them', () => {
  const received = new Map<string, unknown>();
  const { a, drain, dropped } = pair(({ trace, body }, finished) => {
    received.set(trace, body);
    if (trace.startsWith(LANE)) finished();
  });
  const sent = new Map<string, unknown>();
  for (const [lane, count] of [[LANE, 1_500] as const, ['high', 200] as const]) {
    for (let left = count; left > 0; left--) {
      const [trace, body] = [`${lane} ${left}`, { [`key ${left}`]: left }];
      if (a.tell(OP.tell, 0, lane, body, trace)) sent.set(trace, body);
    }
  }
  drain();
  assert.ok(dropped() > 0);
  assert.notDeepEqual([...received.keys()], [...sent.keys()]);
  assert.deepEqual(received, sent);
});

test('credit is returned in full even if the handler modifies the message', () => {
  let received = 0;
  const { a, drain, dropped } = pair(({ body }, finished) => {
    received++;
    (body as { data: Uint8Array | null }).data = null;
    finished();
  });
  const large = WINDOW[LANE].bytes / 4;
  for (let i = 0; i < 40; i++) {
    assert.equal(tell(a, large), true);
    drain();
  }
  assert.equal(received, 40);
  assert.equal(dropped(), 0);
});

test('the queue for a slow peer is bounded in bytes, not only in messages', () => {
  const { a, drain, dropped } = pair(() => undefined);
  drain();
  const large = WINDOW[LANE].bytes / 4;
  let kept = 0;
  while (tell(a, large)) kept++;
  assert.ok(kept * large <= 5 * WINDOW[LANE].bytes, `${kept} messages of ${large} bytes kept`);
  assert.equal(dropped(), 1);
  assert.equal(a.ready, false);
});

test('everything is delivered when both windows are full and neither end receives until it has finished sending', () => {
  const backlog: (() => void)[] = [];
  const { a, drain } = pair((_, finished) => backlog.push(finished));
  let accepted = 0;
  while (tell(a, 1_000)) accepted++;
  drain();
  let handled = 0;
  for (let next = backlog.shift(); next; next = backlog.shift()) {
    next();
    handled++;
    drain();
  }
  assert.equal(handled, accepted);
  assert.equal(a.ready, true);
});

test('a pending request fails when the link closes, and its timer is cleared', async () => {
  const { a, b, drain, clock } = pair(() => undefined);
  const pending = a.ask(OP.ask, 0, LANE, { text: '' }, { timeoutMs: 1_000, trace: '' });
  drain();
  b.close();
  drain();
  await assert.rejects(pending, { code: 'ACTOR_RESTARTED' });
  assert.equal(clock.next(), undefined);
});

test('an abandoned request does not fail when the link closes', async () => {
  const { a, clock } = pair(() => undefined);
  const pending = a.ask(OP.ask, 0, LANE, { text: '' }, { timeoutMs: 1_000, trace: '' });
  a.takeRequests();
  a.close();
  assert.equal(await Promise.race([pending, new Promise((resolve) => setImmediate(resolve, 'pending'))]), 'pending');
  assert.equal(clock.next(), undefined);
});

test('after the handshake, each end knows which of its events the other handles', () => {
  const { a, b, drain } = pair(() => undefined);
  assert.deepEqual([a.isSubscribed(0), a.isSubscribed(1)], [true, true]);
  drain();
  assert.deepEqual([a.isSubscribed(0), a.isSubscribed(1)], [false, true]);
  assert.equal(b.isSubscribed(1), false);
});
