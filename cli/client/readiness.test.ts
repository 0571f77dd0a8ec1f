import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { healthyPeers, startNode } from '../../actors/pocket/rpc/testing/node.ts';
import { CodedError } from '../../runtime/errors.ts';
import { awaitCommit } from './await-commit.ts';
import { NodeClient } from './node-client.ts';
import { waitUntilReady } from './readiness.ts';

const NO_WAIT = { startMs: 0, syncingMs: 0, wait: false };

/** A client of the real HTTP API, whose consensus responds as given. */
async function nodeWith(context: TestContext, state: (well: { sync: object }) => object): Promise<NodeClient> {
  const peers = healthyPeers();
  const original = peers.consensus.state;
  peers.consensus.state = async (body) => state((await original(body)) as { sync: object });
  const node = await startNode(peers);
  const client = new NodeClient(node.url);
  context.after(async () => {
    client.close();
    await node.behaviour.stop();
  });
  return client;
}

/** A client of a server that gives scripted responses: an error if it has a `code`, a dropped connection if undefined. */
async function scripted(context: TestContext, respond: (path: string) => object | undefined): Promise<NodeClient> {
  const server = createServer((request, response) => {
    const body = respond(request.url!.split('?')[0]!);
    if (body === undefined) request.socket.destroy();
    else response.writeHead('code' in body ? 404 : 200).end(JSON.stringify(body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const client = new NodeClient(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  context.after(() => {
    client.close();
    server.close();
  });
  return client;
}

test('a node that is syncing is refused, with advice', async (context) => {
  const client = await nodeWith(context, (well) => ({
    ...well,
    syncing: true,
    sync: { ...well.sync, state: 'sync_mode', target: 340n },
  }));
  await assert.rejects(waitUntilReady(client, NO_WAIT), {
    code: 'NODE_SYNCING',
    message: /of 340\. .*--node <url>, or repeat it with --wait/,
  });
});

test('a node whose consensus does not respond is not taken to be in sync', async (context) => {
  const client = await nodeWith(context, () => {
    throw new CodedError('ACTOR_RESTARTED', 'restarted');
  });
  assert.match(await client.get('/v1/health'), /"syncing":true/);
  await assert.rejects(waitUntilReady(client, NO_WAIT), {
    code: 'NODE_SYNCING',
    message: /not ready .*consensus: ACTOR_RESTARTED/,
  });
});

test('a node is waited for until it is ready, also across a restart of its API', async (context) => {
  const behind = { ready: false, syncing: false, reasons: ['consensus: DEADLINE_EXCEEDED'], height: 0 };
  const responses = [behind, undefined, { ...behind, ready: true }];
  const client = await scripted(context, () => responses.shift());
  await waitUntilReady(client, { startMs: 0, syncingMs: 60_000, wait: true });
  assert.equal(responses.length, 0);
});

test('a node that does not respond is given time to start', async () => {
  const nobody = new NodeClient('http://127.0.0.1:1');
  const begun = performance.now();
  for (const startMs of [0, 600]) {
    await assert.rejects(waitUntilReady(nobody, { ...NO_WAIT, startMs }), { code: 'NODE_UNREACHABLE' });
  }
  assert.ok(performance.now() - begun >= 600);
  nobody.close();
});

test('a missing transaction is reported as expired only by a node that has all its blocks', async (context) => {
  const block = { height: 1, block_hash: '', state_hash: '', timestamp_ms: 0, hashes: [] };
  for (const [height, blocks, code, message] of [
    [100, [block], 'TX_EXPIRED', /expired at height 100 .* safe to send again/],
    [100, [], 'TX_NOT_COMMITTED', /unknown: .* does not have block 1/],
    [99, [block], 'TX_NOT_COMMITTED', /unknown: .* no new block .* valid up to height 100/],
  ] as const) {
    const responses: Record<string, object> = {
      '/v1/query/height': { height },
      '/v1/query/tx': { code: 'TX_NOT_FOUND', message: '' },
      '/v1/query/tx_hashes': blocks,
    };
    const client = await scripted(context, (path) => responses[path]);
    await assert.rejects(awaitCommit(client, { hash: 'ab', firstHeight: 1, lastHeight: 100 }, 100), { code, message });
  }
});
