import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '#test/support/command.ts';
import { Connection } from './connection.ts';
import { subscribe } from './subscribe.ts';
import { atHeight, type Scripted, scriptedTransport } from './testing/scripted-transport.ts';

const [ALICE, BOB] = ['a1'.repeat(20), 'b0'.repeat(20)];
const TRANSACTIONS = ['transaction'] as const;

function transfer(height: number, index: number, recipient = ALICE): string {
  const fields = { event: 'transaction', hash: 'ef', type: 'T', sender: '', amount: '1', code: 0, error: '' };
  return `data: ${JSON.stringify({ ...fields, height, index, timestamp_ms: 0, recipient })}\n\n`;
}

/** A node at this height, and the queries of its subscriptions that are open. */
function nodeAt(tip: number, respond: (from: number, query: URLSearchParams) => Scripted) {
  const requests: { query: string; signal: AbortSignal; isOpen: boolean }[] = [];
  const inner = scriptedTransport(({ url }) =>
    url.pathname === '/v1/subscribe' ? respond(Number(url.searchParams.get('from')), url.searchParams) : atHeight(tip),
  );
  const node = new Connection('http://a.invalid', {
    retries: 0,
    async transport(request) {
      const response = await inner(request);
      const { pathname, search } = new URL(request.url);
      const isOpen = pathname === '/v1/subscribe' && response.status === 200;
      requests.push({ query: decodeURIComponent(search), signal: request.signal, isOpen });
      return response;
    },
  });
  return { node, open: () => requests.filter((one) => one.isOpen && !one.signal.aborted).map(({ query }) => query) };
}

/** Heights with one transfer to each of Alice and Bob. */
function heights(from: number, to: number): Scripted {
  const parts = ['retry: 1000\n\n'];
  for (let height = from; height <= to; height++)
    parts.push(`${transfer(height, 0)}${transfer(height, 1, BOB)}id: ${height}\n\n`);
  return { parts, hangs: true };
}

async function take(events: AsyncIterator<{ height: number; index: number }>, count: number): Promise<string[]> {
  const taken: string[] = [];
  while (taken.length < count) {
    const { value } = await events.next();
    taken.push(`${value.height}/${value.index}`);
  }
  return taken;
}

test('each event arrives once across a broken connection, and an unknown one is skipped', async () => {
  const connections: Record<number, Scripted> = {
    5: {
      parts: [
        transfer(5, 0),
        'id: 5\n\n: beat\n\ndata: {"event":"new"}\n\n',
        transfer(6, 0),
        transfer(6, 1).slice(0, 30),
      ],
    },
    6: { parts: [...`${transfer(6, 0)}${transfer(6, 1)}id: 6\n\n`] },
    7: { status: 410, json: { code: 'HEIGHT_PRUNED', message: '' } },
  };
  const events = subscribe(nodeAt(4, (from) => connections[from]).node, { events: TRANSACTIONS });
  assert.deepEqual(await take(events, 3), ['5/0', '6/0', '6/1']);
  await assert.rejects(events.next(), { code: 'HEIGHT_PRUNED' });
});

test('a subscription that begins during an outage waits for it, up to its limit, unless no URL has responded', async () => {
  const badGateway = { status: 502, parts: ['Bad Gateway'] };
  const first = (responses: Scripted[], maxOutageMs?: number) => {
    const node = new Connection('http://a.invalid', {
      retries: 0,
      transport: scriptedTransport(() => responses.shift()),
    });
    const events = subscribe(node, { events: TRANSACTIONS, maxOutageMs });
    return take(events, 1).finally(() => events.return());
  };
  const resumed = await Promise.all([
    first([badGateway, atHeight(4), heights(5, 5)]),
    first([atHeight(4), badGateway, heights(5, 5)]),
    first([atHeight(4), { parts: ['retry: 10'] }, heights(5, 5)]),
    assert.rejects(first([badGateway, badGateway], 1), { code: 'NODE_ANSWER' }),
    assert.rejects(first([atHeight(4)], 1), { code: 'NODE_UNREACHABLE' }),
    assert.rejects(first([undefined, atHeight(4), heights(5, 5)]), { code: 'NODE_UNREACHABLE' }),
  ]);
  assert.deepEqual(resumed.slice(0, 3), [['5/0'], ['5/0'], ['5/0']]);
});

test('subscriptions with different filters and heights share one connection, which the last one closes', async () => {
  const { node, open } = nodeAt(9, (from) => heights(from, 9));
  const controller = new AbortController();
  const alice = subscribe(node, { events: TRANSACTIONS, recipient: ALICE, from: 8, signal: controller.signal });
  assert.deepEqual(await take(alice, 1), ['8/0']);
  const bob = subscribe(node, { events: TRANSACTIONS, recipient: BOB, from: 7 });
  assert.deepEqual([await take(bob, 3), await take(alice, 1)], [['7/1', '8/1', '9/1'], ['9/0']]);
  assert.deepEqual(open(), [`?events=transaction&from=7&address=${ALICE},${BOB}`]);
  await bob.return();
  const next = alice.next();
  controller.abort();
  await assert.rejects(next, { code: 'ABORTED' });
  assert.deepEqual(open(), []);
});

test('a subscription that the node refuses does not end the others', async () => {
  const { node } = nodeAt(9, (from, query) => {
    if (query.get('events')!.includes('node')) return { status: 403, json: { code: 'ORIGIN_FORBIDDEN', message: '' } };
    return from < 5 ? { status: 410, json: { code: 'HEIGHT_PRUNED', message: '' } } : heights(from, 9);
  });
  const good = subscribe(node, { events: TRANSACTIONS, from: 9 });
  const [taken] = await Promise.all([
    take(good, 2),
    assert.rejects(subscribe(node, { events: TRANSACTIONS, from: 1 }).next(), { code: 'HEIGHT_PRUNED' }),
    assert.rejects(subscribe(node, { events: TRANSACTIONS, type: '!' }).next(), { code: 'INVALID_REQUEST' }),
    assert.rejects(subscribe(node, { events: ['node'] }).next(), { code: 'ORIGIN_FORBIDDEN' }),
  ]);
  assert.deepEqual(taken, ['9/0', '9/1']);
  await good.return();
});

test('a reader that is far behind or slow has a limited queue, delays no other, and misses nothing', async () => {
  const tip = 5_200;
  const { node, open } = nodeAt(tip, (from) => heights(from, tip + 1));
  const [slow, live] = [subscribe(node, { events: TRANSACTIONS, from: 1 }), subscribe(node, { events: TRANSACTIONS })];
  assert.deepEqual(await Promise.all([take(slow, 1), take(live, 2)]), [['1/0'], ['5201/0', '5201/1']]);
  await until('the slow reader leaves its connection', () => open().length === 1);
  const expected = Array.from({ length: 2 * (tip + 1) }, (_, index) => `${1 + (index >> 1)}/${index % 2}`);
  assert.deepEqual(await take(slow, expected.length - 1), expected.slice(1));
  assert.equal(open().length, 1);
  await Promise.all([slow.return(), live.return()]);
});

test('a node that sends heartbeats but no block is left for another', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const responses = [heights(10, 10), heights(11, 11)];
  const events = subscribe(nodeAt(9, () => responses.shift()).node, { events: TRANSACTIONS, recipient: BOB });
  assert.deepEqual(await take(events, 1), ['10/1']);
  await new Promise(setImmediate);
  t.mock.timers.tick(15_000);
  assert.deepEqual(await take(events, 1), ['11/1']);
  await events.return();
});

test('a node that is slow to load a block gets more time with each connection', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const connectedAt: number[] = [];
  let seconds = 0;
  const { node } = nodeAt(9, () => heights(10, connectedAt.push(seconds) === 3 ? 10 : 9));
  const events = subscribe(node, { events: TRANSACTIONS, recipient: BOB });
  const first = take(events, 1);
  for (await new Promise(setImmediate); connectedAt.length < 4; await new Promise(setImmediate)) {
    seconds += 5;
    t.mock.timers.tick(5_000);
  }
  assert.deepEqual([await first, connectedAt], [['10/1'], [0, 15, 45, 60]]);
  await events.return();
});
