import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { Agent } from 'node:http';
import { connect } from 'node:net';
import { after, beforeEach, test } from 'node:test';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { NETWORK } from '#actors/pocket/utility/testing/fixtures.ts';
import { ALICE, BOB, holderGenesis } from '#actors/pocket/utility/testing/holders.ts';
import { submitReply, submitted } from '#actors/pocket/utility/testing/submit.ts';
import { Connection } from '#api/client/connection.ts';
import { HEIGHT_HEADER } from '#api/routes/route.ts';
import { broadcastTxCommit } from '#api/routes/transactions/broadcast.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { RESULT_COMMITTED, RESULT_EXPIRED } from '#chain/transactions/submission-codes.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { CodedError } from '#runtime/errors.ts';
import { messages } from '#sdk/client.ts';
import { transportOf } from '#sdk/node/node-client.ts';
import { until } from '#test/support/command.ts';
import { checkAndRollBack, RealLedger } from '#test/support/real-ledger.ts';
import type { RpcConfig } from './config.ts';
import { OVERDUE_BLOCKS } from './core/submit/commit-watch.ts';
import { signedBy } from './testing/ledger-api.ts';
import { NO_NGINX, startNginx } from './testing/nginx.ts';
import { type Answer, announceCommit, call, healthyPeers, nodesOfEachTest, type TestNode } from './testing/node.ts';

/** No wait ends by its timeout, and no idle connection closes, unless a test says so. */
const PATIENT = { max_commit_wait_ms: 600_000, idle_timeout_ms: 600_000, keep_alive_timeout_ms: 600_000 };
const GENESIS = holderGenesis({}, { max_block_bytes: 2_000_000 });

const databases = await testDatabases();
const startTestNode = nodesOfEachTest();
const sharedTip = SharedTip.createMemory();
const peers = { ...healthyPeers(), sharedTip };
for (const name of ['balances', 'results'] as const)
  Object.assign(peers.persistence, { [name]: (body: never) => ledger.persistence.ask[name](body) });

let node: TestNode;
let losesEvents = false;
let admitted = 0;
let nonce = 0;
const onCommitted = (event: object) => void (losesEvents || announceCommit(node, event));
const startLedger = () => RealLedger.start(databases.url, { genesis: GENESIS, sharedTip, onCommitted });
let ledger = await startLedger();

const admit: typeof peers.utility.submit = async (body) => {
  const all = submitted(body);
  const results = await ledger.trySubmit(...all);
  admitted += all.length;
  return submitReply(results);
};

async function start(config: Partial<RpcConfig> = {}): Promise<void> {
  node = await startTestNode(peers, { ...PATIENT, drain_timeout_ms: 60_000, ...config }, databases.url, '', NETWORK);
}

beforeEach(() => {
  peers.utility.submit = admit;
});
after(async () => {
  await ledger.stop();
  await databases.stop();
});

function transfer(validBlocks = 20): { raw_hex_bytes: string } {
  const lastHeight = Number(new SharedTip(sharedTip).height) + validBlocks;
  const message = messages.send({ from: ALICE.hex, to: BOB.hex, amount: 1n });
  return { raw_hex_bytes: toHex(signedBy(ALICE, message, lastHeight, String(++nonce))) };
}

const post = (body: object) => node.post(broadcastTxCommit.path, body);

/** Runs `meanwhile` once `count` further transactions are admitted. */
async function during<T>(requests: Promise<T>, meanwhile: () => unknown, count = 1): Promise<T> {
  const wanted = admitted + count;
  return (await Promise.all([requests, until('the admission', () => admitted >= wanted).then(meanwhile)]))[0];
}

function assertOnlyAccepted({ status, body }: Answer): void {
  assert.deepEqual([status, body.code, body.committed], [200, 0, undefined]);
}

test('a commit is reported as the reads then show it, also when it is asked for again or has expired', async () => {
  await start();
  const [request, missed] = [transfer(2), transfer(2)];
  const { balance } = await node.query('balance', { address: BOB.hex });
  const { body, headers } = await during(post(request), () => ledger.advance());
  assert.deepEqual(body.committed, await node.query('tx', { hash: body.hash }));
  assert.deepEqual([body.code, Number(headers.get(HEIGHT_HEADER))], [0, body.committed.height]);
  assert.deepEqual(await node.query('balance', { address: BOB.hex }), { balance: String(BigInt(balance) + 1n) });
  for (let block = 0; block < 3; block++) {
    const again = (await post(request)).body;
    assert.deepEqual([again.code, again.committed], [RESULT_COMMITTED, body.committed]);
    await ledger.advance();
  }
  const expired = (await post(missed)).body;
  assert.deepEqual([expired.code, expired.searched.from, expired.committed], [RESULT_EXPIRED, 1, undefined]);
});

test("behind the manual's nginx, a browser's requests share a connection and skip Fastify", {
  skip: NO_NGINX,
}, async (context) => {
  const origin = 'https://wallet.example';
  await start({ cors_origins: [origin] });
  const proxy = await startNginx(context, node.url);
  const [connections, handlers] = ['net.server.socket', 'tracing:fastify.request.handler:start'].map((channel) => {
    const listener = context.mock.fn();
    subscribe(channel, listener);
    context.after(() => unsubscribe(channel, listener));
    return listener.mock;
  });
  const send = async (path: string, request: object) => {
    const headers = { origin, 'content-type': 'application/json' };
    const answer = await call(proxy + path, { method: 'POST', headers, body: JSON.stringify(request) });
    assert.equal(answer.headers.get('access-control-allow-origin'), origin);
    return answer.body;
  };
  const { hash, committed } = await during(send(broadcastTxCommit.path, { ...transfer(), wait_ms: 300_000 }), () =>
    ledger.advance(),
  );
  assert.deepEqual(await send('/v1/query/tx', { hash }), committed);
  assert.ok((await send('/v1/query/balance', { address: BOB.hex })).balance > 0);
  assert.equal(handlers!.callCount(), 0);
  assert.deepEqual(await send('/v1/query/tx?general', { hash }), committed);
  assert.equal(handlers!.callCount(), 1);
  assert.ok(connections!.callCount() < 4);
});

test("the manual's nginx publishes no diagnostics, whatever rpc.cors_origins allows", {
  skip: NO_NGINX,
}, async (context) => {
  await start({ cors_origins: ['*'] });
  const proxy = await startNginx(context, node.url);
  const statusOf = async (url: string): Promise<number> => {
    const response = await fetch(url);
    await response.body?.cancel();
    return response.status;
  };
  const routes = ['crashes', '%63rashes', 'actors', 'history', 'relays', 'broadcasts'].map(
    (name) => `/v1/node/${name}`,
  );
  for (const path of [
    ...routes,
    '/v1/node/crashes/none',
    '/v1/subscribe?events=actor',
    '/v1/subscribe?events=block,node',
  ])
    assert.equal(await statusOf(proxy + path), 403, path);
  assert.equal(await statusOf(`${node.url}/v1/node/crashes`), 200);
  assert.equal(await statusOf(`${proxy}/v1/subscribe?events=block`), 200);
  const read = async (url: string) => [
    (await call(`${url}/v1/health`, {})).body.diagnostics,
    (await call(`${url}/v1/p2p/peers`, {})).body.peers.length,
  ];
  assert.deepEqual(
    [await read(node.url), await read(proxy)],
    [
      [undefined, 1],
      [false, 0],
    ],
  );
});

test('a commit is found if its event comes before the reply of the mempool, or is lost', async () => {
  await start();
  peers.utility.submit = (body) => admit(body).finally(() => ledger.advance());
  assert.ok((await post(transfer())).body.committed);
  peers.utility.submit = admit;
  // The mempool then knows the transaction only as expired.
  for (const reveal of [() => ledger.advance(), () => node.behaviour.rebound?.('persistence')]) {
    const { body } = await during(post(transfer(1)), async () => {
      losesEvents = true;
      await ledger.advance();
      losesEvents = false;
      await reveal();
    });
    assert.ok(body.committed);
  }
});

test('a transaction whose block was rolled back is awaited again', async () => {
  await start();
  const request = transfer();
  const { height } = (await during(post(request), () => ledger.advance())).body.committed;
  await ledger.stop();
  await checkAndRollBack(databases.url, 'potoroo', GENESIS, 1n);
  ledger = await startLedger();
  await node.behaviour.rebound?.('persistence');
  await ledger.advance();
  assert.equal((await during(post(request), () => ledger.advance())).body.committed.height, height + 1);
});

test('a transaction that the mempool has lost is admitted again, and never reported as refused', async () => {
  await start();
  const lose = (validBlocks: number, later: typeof admit): Promise<Answer> => {
    peers.utility.submit = async (body) => {
      peers.utility.submit = later;
      admitted++;
      return submitReply([{ code: 0, hash: toHex(transactionHash(submitted(body)[0]!)), message: '' }]);
    };
    return during(post(transfer(validBlocks)), async () => {
      for (let block = 0; block < OVERDUE_BLOCKS; block++) await ledger.advance();
    });
  };
  assertOnlyAccepted(await lose(1, admit));
  assertOnlyAccepted(await lose(20, () => Promise.reject(new CodedError('ACTOR_RESTARTED', 'restarted'))));
  assert.ok((await during(lose(20, admit), () => ledger.advance(), 2)).body.committed);
});

test('a limit or a shutdown ends the wait, and the response says that the transaction is accepted', async () => {
  for (const config of [{ max_commit_wait_ms: 10 }, { max_commit_waiters: 0 }]) {
    await start(config);
    assertOnlyAccepted(await post({ ...transfer(), wait_ms: 600_000 }));
  }
  await start();
  assertOnlyAccepted(await post({ ...transfer(), wait_ms: 1 }));
  assertOnlyAccepted(await during(post(transfer()), () => node.behaviour.stop()));
});

test('waiting wallets leave the other limits alone, and free their places when they hang up', async (context) => {
  const wallets = 300;
  await start({ max_connections: 4, max_concurrent_requests: 1, max_commit_waiters: wallets });
  const agent = new Agent({ keepAlive: true, maxFreeSockets: wallets });
  context.after(() => agent.destroy());
  const client = new Connection(node.url, { retries: 0, timeoutMs: 600_000, transport: transportOf(() => agent) });
  const sendAll = () => Array.from({ length: wallets }, () => client.call(broadcastTxCommit, transfer()));
  await during(Promise.allSettled(sendAll()), () => agent.destroy(), wallets);
  await until('the ends', async () => (await node.metrics.metrics()).includes(`{outcome="ended"} ${wallets}`));
  const meanwhile = async (): Promise<void> => {
    assert.ok((await node.query('balance', { address: BOB.hex })).balance > 0);
    const last = await post(transfer());
    assertOnlyAccepted(last);
    // A slow machine makes small blocks.
    while ((await node.query('tx', { hash: last.body.hash })).code) await ledger.advance();
  };
  const results = await during(Promise.all(sendAll()), meanwhile, wallets);
  assert.ok(results.every(({ hash, committed }) => committed?.tx.hash === hash));
  assert.equal((await node.get('/v1/version')).status, 200);
});

const inFlight = (count: number) =>
  until(`${count} requests`, async () => (await node.metrics.metrics()).includes(`requests_in_work ${count}\n`));

test('requests that are pipelined behind a wait free their places when the client hangs up', async () => {
  await start({ max_concurrent_requests: 20 });
  const body = JSON.stringify(transfer());
  const socket = connect(Number(new URL(node.url).port), '127.0.0.1');
  const headers = `host: node\r\ncontent-type: application/json\r\ncontent-length: ${body.length}`;
  socket.write(`POST ${broadcastTxCommit.path} HTTP/1.1\r\n${headers}\r\n\r\n${body}`);
  for (const query of ['', '?general'])
    socket.write(`GET /v1/version${query} HTTP/1.1\r\nhost: node\r\n\r\n`.repeat(10));
  await inFlight(21);
  socket.destroy();
  await inFlight(0);
  assert.equal((await node.get('/v1/version')).status, 200);
});

test('submissions to a slow mempool leave room for reads', async () => {
  await start({ max_concurrent_requests: 16, max_concurrent_submits: 14 });
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  peers.utility.submit = (body) => released.then(() => admit(body));
  const submit = () => node.post('/v1/client/broadcast_tx_sync', transfer());
  const held = Array.from({ length: 14 }, submit);
  await inFlight(14);
  assert.match((await submit()).body.message, /share of rpc.max_concurrent_requests/);
  assert.equal((await node.get('/v1/version')).status, 200);
  release();
  for (const answer of await Promise.all(held)) assertOnlyAccepted(answer);
});
