import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { EventSource } from 'undici';
import { WebSocket } from 'ws';
import type { Tip } from '#actors/pocket/persistence/protocol.ts';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { type TestDatabases, testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import {
  address,
  advance,
  connect as connectSql,
  startActor,
  type TestActor,
  VALIDATOR,
} from '#actors/pocket/persistence/testing/harness.ts';
import { getNodeHistory } from '#api/routes/diagnostics.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { ActorStatus } from '#runtime/supervision/child-spec.ts';
import type { ActorEvent } from '#runtime/supervision/main-protocol.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import type { RpcConfig } from './config.ts';
import { type Answer, call, healthyPeers, nodesOfEachTest, refused, startNode, type TestNode } from './testing/node.ts';

// biome-ignore lint/suspicious/noExplicitAny: tests read events of any shape
type Event = any;

const startTestNode = nodesOfEachTest();
let databases: TestDatabases;
let persistence: TestActor;
let tip: Tip;

before(async () => {
  databases = await testDatabases();
  persistence = await startActor(databases.url);
  for (let height = 1; height <= 3; height++) await commit();
});
after(async () => {
  await persistence.stop();
  await databases.stop();
});

/** A block with payments to accounts 2 and 3, of which the second fails. */
async function commit(change: Parameters<typeof advance>[1] = {}): Promise<bigint> {
  const payments = [
    { to: address(2), balance: 5n, validUntil: 0n },
    { to: address(3), balance: 7n, validUntil: 0n, code: 41 },
  ];
  tip = await advance(persistence, { payments, ...change });
  return tip.height;
}

function start(config: Partial<RpcConfig> = {}, peers = healthyPeers(), crashes = ''): Promise<TestNode> {
  return startTestNode(peers, config, databases.url, crashes);
}

/** Delivers the events of other actors. */
function listenersOf(node: TestNode) {
  const on = node.behaviour.on as unknown as Record<string, Record<string, (body: object) => void>>;
  return {
    committed: (height: bigint) => on.persistence!.committed!({ ...persistence.lastEvent(), height }),
    step: (step: number) => on.consensus!.step!({ height: 9n, round: 0, step, leader: 'ab'.repeat(500) }),
    actor: (actorEvent: ActorEvent) => on.main!.actor!(actorEvent),
  };
}

/** A WebSocket client that records its events. */
class Client {
  readonly events: Event[] = [];
  readonly socket: WebSocket;
  readonly closed: Promise<{ code: number; reason: string }>;

  constructor(node: TestNode, query: string, headers: Record<string, string> = {}) {
    this.socket = new WebSocket(`${node.url.replace('http', 'ws')}/v1/subscribe?${query}`, { headers });
    this.socket.on('message', (data) => this.events.push(JSON.parse(String(data))));
    this.closed = once(this.socket, 'close').then(([code, reason]) => ({ code, reason: String(reason) }));
  }

  /** Resolves once it has this many events. */
  async has(count: number): Promise<Event[]> {
    while (this.events.length < count) await once(this.socket, 'message');
    return this.events;
  }

  async opened(): Promise<this> {
    await once(this.socket, 'open');
    return this;
  }

  /** The status with which it was refused. */
  async refusal(): Promise<number | undefined> {
    const [, response] = await once(this.socket, 'unexpected-response');
    response.resume();
    return response.statusCode;
  }
}

/** Reads server-sent events until it has this many lines of fields. */
async function stream(url: string, lines: number, headers: Record<string, string> = {}): Promise<string[]> {
  const response = await fetch(url, { headers });
  assert.equal(response.headers.get('content-type'), 'text/event-stream; charset=utf-8');
  let text = '';
  const found = (): string[] => text.split('\n').filter((line) => /^(id|event|data)/.test(line));
  for await (const chunk of response.body!) {
    text += Buffer.from(chunk).toString();
    if (found().length >= lines) break;
  }
  return found();
}

test('a client receives the events that it subscribed to for each committed block, in order', async () => {
  const node = await start();
  const blocks = await new Client(node, '').opened();
  const all = await new Client(node, 'events=transaction,block').opened();
  const failed = await new Client(node, `recipient=${toHex(address(3))}&type=MessageSend`).opened();
  const ofParties = await new Client(node, `address=${toHex(address(9))},${toHex(address(3))}`).opened();
  const height = await commit();
  listenersOf(node).committed(height);
  const [block] = await blocks.has(1);
  assert.deepEqual(
    [block.event, block.height, block.block_hash, block.transactions, block.signers],
    ['block', Number(height), toHex(tip.blockHash), 2, 1],
  );
  const events = await all.has(3);
  assert.deepEqual(
    events.map(({ event, index, code }) => [event, index, code]),
    [
      ['transaction', 0, 0],
      ['transaction', 1, 41],
      ['block', undefined, undefined],
    ],
  );
  assert.deepEqual((await failed.has(1))[0], events[1]);
  assert.deepEqual((await ofParties.has(1))[0], events[1]);
  assert.equal(events[1].timestamp_ms, events[2].timestamp_ms);
  assert.deepEqual([events[1].sender, events[1].amount], [toHex(address(1)), '7']);
  // A height that is announced twice, as after a failed round, is sent once.
  listenersOf(node).committed(height);
  listenersOf(node).committed(await commit());
  assert.equal((await blocks.has(2))[1].height, Number(height) + 1);
});

test('server-sent events carry the same data, and resume after the last event seen', async () => {
  const node = await start();
  const path = `${node.url}/v1/subscribe`;
  const first = await stream(`${path}?from=1`, 6);
  assert.deepEqual(first.slice(0, 2), ['id: 1', 'event: block']);
  const block = new Client(node, 'from=1');
  assert.equal(first[2], `data: ${JSON.stringify((await block.has(1))[0])}`);
  const next = await stream(`${path}?from=1`, 2, { 'last-event-id': '2' });
  assert.deepEqual(next.slice(0, 2), ['id: 3', 'event: block']);
  // An EventSource gets its position even without block events.
  const transactions = await stream(`${path}?from=2&events=transaction`, 5);
  assert.deepEqual([transactions[0], transactions[4]], ['event: transaction', 'id: 2']);
});

test('validator events describe what changed', async () => {
  const node = await start();
  const client = await new Client(node, 'events=validators,block').opened();
  const joining = {
    type: 4,
    address: address(5),
    publicKey: new Uint8Array(32).fill(5),
    chains: [],
    serviceUrl: 'five:1',
    stakedAmount: 77n,
    pausedHeight: -1n,
    unstakingHeight: -1n,
    output: address(5),
    missedBlocks: 0n,
    punishedHeight: 0n,
    gateways: [],
    terms: [],
  };
  const height = await commit({ actors: [joining] });
  listenersOf(node).committed(height);
  const [change, block] = await client.has(2);
  assert.deepEqual(change, {
    event: 'validators',
    height: Number(height),
    joined: [{ address: toHex(address(5)), staked_amount: '77' }],
    left: [],
    changed: [],
  });
  assert.equal(block.event, 'block');
  listenersOf(node).committed(await commit({ removedActors: [{ type: 4, address: address(5) }] }));
  assert.deepEqual((await client.has(4))[2].left, [toHex(address(5))]);
  assert.notEqual(toHex(address(5)), toHex(address(VALIDATOR)));
});

test('a block is read once for all subscribers, and not at all if there are none', async () => {
  const node = await start();
  const reads = async (): Promise<number> => {
    const { values } = await node.metrics.getSingleMetric('potoroo_rpc_query_duration_seconds')!.get();
    const counts = values.filter((one) => (one as { metricName?: string }).metricName?.endsWith('_count'));
    // The tip is also polled once a second.
    return counts.reduce((sum, { labels, value }) => sum + (labels.query === 'tip' ? 0 : value), 0);
  };
  listenersOf(node).committed(await commit());
  listenersOf(node).step(1);
  assert.equal(await reads(), 0);
  const clients = Array.from({ length: 30 }, () => new Client(node, 'events=block,transaction'));
  await Promise.all(clients.map((client) => client.opened()));
  const before = await reads();
  listenersOf(node).committed(await commit());
  for (const client of clients) await client.has(3);
  assert.equal((await reads()) - before, 2);
});

test('a client that does not read is disconnected with a code, and delays no other client', async () => {
  const node = await start({ max_subscriber_bytes: 128 * 1024 });
  const slow = await new Client(node, 'events=consensus').opened();
  const quick = await new Client(node, 'events=consensus').opened();
  await Promise.all([slow.has(1), quick.has(1)]);
  const { _socket: socket } = slow.socket as unknown as { _socket: Socket };
  socket.pause();
  const ended = node.metrics.getSingleMetric('potoroo_rpc_subscribers_ended_total')!;
  let announced = 1;
  // The kernel buffers a few megabytes at most for the slow client.
  while ((await ended.get()).values.length === 0 && announced < 50_000) {
    for (let times = 0; times < 100; times++, announced++) listenersOf(node).step(2);
    await quick.has(announced);
  }
  assert.equal((await ended.get()).values[0]?.labels.code, 'SUBSCRIBER_TOO_SLOW');
  socket.resume();
  assert.deepEqual(await slow.closed, { code: 4008, reason: 'SUBSCRIBER_TOO_SLOW' });
  assert.equal(slow.events.at(-1).code, 'SUBSCRIBER_TOO_SLOW');
  assert.ok(slow.events.length - 1 < announced, 'besides the reason, at least one event less than there were');
  listenersOf(node).step(3);
  await quick.has(announced + 1);
});

test('pages from untrusted origins cannot subscribe or see node internals', async () => {
  const node = await start({ cors_origins: ['https://explorer.example'] });
  const { host } = new URL(node.url);
  const statusOf = (query: string, headers: Record<string, string>) => new Client(node, query, headers).refusal();
  assert.equal(await statusOf('', { origin: 'https://evil.example' }), 403);
  assert.equal(await statusOf('', { origin: 'null' }), 403);
  // DNS rebinding: the page's own host name resolves to this machine.
  assert.equal(await statusOf('', { origin: 'http://evil.example', host: 'evil.example' }), 403);
  assert.equal(await statusOf('events=node', { host: 'evil.example' }), 403);
  await new Client(node, 'events=node', { origin: `http://${host}` }).opened();
  await new Client(node, '', { origin: 'https://explorer.example' }).opened();
  await new Client(node, '', { host: 'rpc.example' }).opened();
  const headers = { origin: 'https://evil.example' };
  refused(await call(`${node.url}/v1/node/actors`, { headers }), 403, 'ORIGIN_FORBIDDEN');
});

test('invalid subscriptions, excess clients and unavailable heights are rejected before streaming starts', async () => {
  const node = await start({ max_subscribers: 1, page: false });
  for (const query of ['events=block,lunch', 'events=block&type=MessageSend', 'events=node', 'from=-1'])
    refused(await node.get(`/v1/subscribe?${query}`), 400, 'INVALID_REQUEST');
  refused(await node.get('/v1/subscribe?events=block&sender=00'), 400, 'HEX_INVALID');
  assert.equal((await node.get('/v1/node/actors')).status, 404);
  assert.equal(await new Client(node, 'events=lunch').refusal(), 400);
  const first = await new Client(node, '').opened();
  assert.equal(await new Client(node, '').refusal(), 503);
  refused(await node.get('/v1/subscribe'), 503, 'RPC_BUSY');
  first.socket.close();
  await first.closed;
  await new Client(node, 'from=1000000').opened();
});

test('a request that offers an upgrade to another protocol is served normally', async () => {
  const node = await start();
  const h2c = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': 'AAMAAABk' };
  const offers = [h2c, { connection: 'Upgrade', upgrade: 'websocket' }];
  for (const headers of offers.flatMap((offer) => [{ ...offer, 'content-length': 12 }, offer])) {
    const post = request(`${node.url}/v1/query/block`, {
      method: 'POST',
      headers: { ...headers, 'content-type': 'application/json' },
    });
    post.write('{"hei');
    setImmediate(() => post.end('ght":1}'));
    const [response] = await once(post, 'response');
    const text = await readText(response);
    assert.equal(response.statusCode, 200, text);
    assert.equal(JSON.parse(text).block.block_header.height, 1);
  }
});

test('a WebSocket handshake pipelined behind another request closes only its connection', async () => {
  const node = await start();
  const socket = connect(Number(new URL(node.url).port), '127.0.0.1');
  const get = (path: string, headers = '') => `GET ${path} HTTP/1.1\r\nhost: localhost\r\n${headers}\r\n`;
  socket.write(get('/v1/query/height') + get('/v1/subscribe', 'connection: upgrade\r\nupgrade: websocket\r\n'));
  await once(socket.resume(), 'close');
  assert.equal((await node.get('/v1/query/height')).status, 200);
});

test('an EventSource that is refused for a transient reason reconnects and misses no block', async (t) => {
  const node = await start({ max_subscribers: 1 });
  const first = await new Client(node, '').opened();
  const source = new EventSource(`${node.url}/v1/subscribe?from=2`);
  t.after(() => source.close());
  const [end] = await once(source, 'end');
  assert.equal(JSON.parse(end.data).code, 'RPC_BUSY');
  first.socket.close();
  const [block] = await once(source, 'block');
  assert.equal(JSON.parse(block.data).height, 2);
});

test('without a database, an EventSource keeps its position and a known tip admits subscribers', async () => {
  const page = 'https://explorer.example';
  const node = await startTestNode(healthyPeers(), { cors_origins: [page] });
  const headers = { accept: 'text/event-stream', 'last-event-id': '7', origin: page };
  const deferred = await call(`${node.url}/v1/subscribe`, { headers });
  assert.deepEqual([deferred.status, deferred.headers.get('access-control-allow-origin')], [200, page]);
  assert.match(deferred.text, /^retry: 1000\nid: 7\nevent: end\ndata: .*"DATABASE_UNAVAILABLE".*"from":8}\n\n$/);
  assert.equal((await node.get('/v1/subscribe')).status, 503, 'other clients get the status');
  assert.equal((await call(`${node.url}/v1/subscribe?events=lunch`, { headers })).status, 400);
  listenersOf(node).committed(7n);
  assert.deepEqual(await stream(`${node.url}/v1/subscribe`, 1), ['id: 7'], 'its position before the first block');
  const [event] = await new Client(node, 'events=block,node').has(1);
  assert.match(event.health.reasons.join(), /DATABASE_UNAVAILABLE/);
});

test('recent statistics are recorded while there are no subscribers', async () => {
  const peers = healthyPeers();
  const sampled = new Promise<void>((resolve) => {
    peers.utility.load = async () => {
      setImmediate(resolve);
      return { transactions: 3, bytes: 700 };
    };
  });
  const node = await start({}, peers);
  listenersOf(node).committed(tip.height);
  listenersOf(node).committed(await commit());
  await sampled;
  const [sample] = getNodeHistory.response.parse((await node.get('/v1/node/history')).body).samples;
  assert.deepEqual([sample?.mempool_transactions, sample?.peers], [3, 1]);
  assert.ok(sample!.block_interval_ms! > 0 && sample!.commit_ms !== null, JSON.stringify(sample));
});

test('a stopping node closes client connections gracefully', async () => {
  const node = await startNode(healthyPeers(), {}, databases.url);
  const client = await new Client(node, '').opened();
  const height = tip.height;
  await node.behaviour.stop();
  assert.deepEqual(await client.closed, { code: 1001, reason: 'SERVER_STOPPING' });
  assert.equal(client.events[0].from, Number(height) + 1);
});

test('an operator sees the actors of the node and their crash reasons, but no secrets', async () => {
  const directory = temporaryDirectory();
  const secret = 'hunter2hunter2';
  const key = 'ab'.repeat(32);
  const status: ActorStatus = {
    name: 'p2p',
    group: 'chain',
    dependents: [],
    phase: 'running',
    up: true,
    incarnation: 2,
    restarts: 1,
    uptime_ms: 10_000,
    recovery_ms: 300.4,
    silent_ms: 1,
    cpu_s: 5,
    heap_bytes: 100,
    live_heap_bytes: 5,
    external_bytes: 20,
    delay_ms: 4.4,
    waiting: 3,
    lastDeath: {
      at_ms: 1_700_000_000_000,
      code: 'OOPS',
      selfInflicted: true,
      report: 'a.json',
      message: `cannot open postgresql://me:${secret}@db/x`,
    },
  };
  const report = {
    version: 1,
    time: '2026-01-01T00:00:00.000Z',
    software: 'x',
    actor: 'p2p',
    incarnation: 1,
    stack: key,
    reason: { code: 'OOPS', message: `password=${secret}`, data: { token: secret, url: `http://u:${secret}@h/` } },
    lived_ms: 1,
    silent_ms: 1,
    cpu_s: 1,
    blamed: null,
    messages: [],
    decision: 'it is started again',
    memory: { heap_bytes: 1, heap_limit_bytes: 1, external_bytes: 1, process_rss_bytes: 1 },
  };
  writeFileSync(join(directory, 'a.json'), JSON.stringify(report));
  const peers = healthyPeers();
  peers.main.actors = async () => ({ actors: [status] });
  const node = await start({}, peers, directory);
  const { body, text } = await node.get('/v1/node/actors');
  const { mailbox, delay_ms, cpu, memory_bytes, last_death } = body.actors[0];
  assert.deepEqual([mailbox, delay_ms, cpu, memory_bytes, last_death.report], [3, 4, 0.5, 120, 'a']);
  const list = await node.get('/v1/node/crashes');
  assert.deepEqual([list.body.crashes[0].name, list.body.crashes[0].code], ['a', 'OOPS']);
  const one = await node.get('/v1/node/crashes/a');
  assert.equal(one.body.reason.code, 'OOPS');
  for (const answer of [text, list.text, one.text]) {
    assert.ok(!answer.includes(secret) && !answer.includes(key), answer);
  }
  for (const name of ['b', '..%2Fa', '%00']) assert.equal((await node.get(`/v1/node/crashes/${name}`)).status, 404);
  const client = new Client(node, 'events=node,actor');
  const seen = await client.has(2);
  const event = seen.find(({ event }) => event === 'node');
  assert.deepEqual([event.mempool.transactions, event.health.height], [3, Number(tip.height)]);
  assert.deepEqual([event.actors[0].name, event.consensus.step], ['p2p', 2]);
  listenersOf(node).actor({ name: 'p2p', group: 'chain', phase: 'down', reason: 'OOPS', restarts: 2 });
  await client.has(3);
  assert.ok(client.events.some(({ event, phase }) => event === 'actor' && phase === 'down'));
});

test('queries return the latest block in the database, even before consensus announces it', async () => {
  const node = await start();
  listenersOf(node).committed(tip.height);
  const height = Number(await commit());
  assert.equal((await node.get(`/v1/query/tx_hashes?from=${height}&to=${height}`)).body.length, 1);
  assert.equal((await node.get('/v1/query/height')).body.height, height);
});

test('polls are answered from memory exactly as SQL answers them, also while a block is being committed', async (t) => {
  const [node, plain] = [await start({}, { ...healthyPeers(), sharedTip: persistence.sharedTip }), await start()];
  const queries = async () =>
    (await node.metrics.metrics()).match(/query_duration_seconds_count\{query="(tip|tx_hashes)"/);
  const same = async (path: string): Promise<void> => {
    const [fast, slow] = [await node.get(path), await plain.get(path)];
    const parts = ({ status, headers, text }: Answer) => [
      status,
      [...headers].filter(([name]) => name !== 'date' && name !== 'potoroo-height'),
      text,
    ];
    assert.deepEqual(parts(fast), parts(slow), path);
  };
  const poll = (from: bigint, to = from + 199n): string => `/v1/query/tx_hashes?from=${from}&to=${to}`;
  const first = (await persistence.ask.tip({})).height + 1n;
  for (const change of [{}, { payments: [] }]) listenersOf(node).committed(await commit(change));
  const paths = [poll(first), poll(first, first), poll(first + 2n), `/v1/query/tx_hashes?to=${first}&from=${first}`];
  for (const path of [...paths, '/v1/query/height', poll(first, first + 200n), poll(first, 0n)]) await same(path);
  assert.equal(await queries(), null);
  await same(poll(first - 1n));

  const shared = new SharedTip(persistence.sharedTip);
  const sql = connectSql(databases.url, 'potoroo');
  t.after(() => sql.end());
  let committing: Promise<bigint> | undefined;
  await sql.begin(async (locking) => {
    await locking`lock table block in share mode`;
    committing = commit();
    await until('the commit to start', async () => shared.height === null);
    await same(poll(first + 2n));
    await same('/v1/query/height');
  });
  assert.equal(await committing, shared.height);
  // The event has not arrived yet.
  await same(poll(first + 2n));
});

test('a client that reconnects does not make the node load its block again', async () => {
  const node = await start();
  const metric = (name: string) => node.metrics.getSingleMetricAsString(`potoroo_rpc_${name}`);
  for (let connections = 0; connections < 2; connections++) {
    const client = new Client(node, `events=transaction&from=${connections === 0 ? await commit() : tip.height}`);
    await client.has(1);
    client.socket.close();
    await until('it has left', async () => / 0$/.test(await metric('subscribers')));
  }
  assert.match(await node.metrics.metrics(), /_count\{query="block_txs"\} 1$/m);
});
