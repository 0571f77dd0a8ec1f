import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { healthyPeers, startNode } from '#actors/pocket/rpc/testing/node.ts';
import { CodedError } from '#runtime/errors.ts';
import { Client } from '../client.ts';
import {
  healthJson,
  message,
  notFoundJson,
  payingNode,
  type ScriptedJson,
  scriptedNode,
  signer,
  signUntil,
  transactionJson,
} from '../testing/scripted-node.ts';

const NO_WAIT = { syncingMs: 0, retries: 0 };
const NOT_FOUND = notFoundJson(1, 7);

/** A client of the real HTTP API, whose consensus responds as given. */
async function nodeWith(context: TestContext, state: (healthy: { sync: object }) => object): Promise<Client> {
  const peers = healthyPeers();
  const original = peers.consensus.state;
  peers.consensus.state = async (body) => state((await original(body)) as { sync: object });
  const node = await startNode(peers);
  context.after(() => node.behaviour.stop());
  return new Client(node.url);
}

/** A ready node at height 7 that gives these responses to submissions, and records what it is sent. */
function acceptingNode(submissions: ScriptedJson[], transaction: ScriptedJson, sent: unknown[] = []): Client {
  return payingNode((path, body) => {
    if (path === '/v1/health') return healthJson();
    if (path === '/v1/query/height') return { height: 7 };
    if (path === '/v1/query/tx') return transaction;
    sent.push(body.raw_hex_bytes);
    const result = submissions.shift();
    return result && { hash: '', ...result };
  });
}

test('a node that is syncing is refused, with its progress', async (context) => {
  const client = await nodeWith(context, (healthy) => ({
    ...healthy,
    syncing: true,
    sync: { ...healthy.sync, state: 'sync_mode', target: 340n },
  }));
  await assert.rejects(client.waitUntilReady(NO_WAIT), { code: 'NODE_SYNCING', message: /of 340\. .*another node/ });
  assert.equal((await fetch(`${client.url}/v1/version`)).headers.get('potoroo-syncing'), 'true');
});

test('a node whose consensus does not respond is not taken to be in sync', async (context) => {
  const client = await nodeWith(context, () => {
    throw new CodedError('ACTOR_RESTARTED', 'restarted');
  });
  assert.match(await client.get('/v1/health'), /"syncing":true/);
  await assert.rejects(client.waitUntilReady(NO_WAIT), {
    code: 'NODE_SYNCING',
    message: /not ready .*consensus: ACTOR_RESTARTED/,
  });
});

test('a node is waited for until it is ready, also across a restart of its API', async () => {
  const behind = healthJson({ ready: false, reasons: ['consensus: DEADLINE_EXCEEDED'] });
  const responses = [behind, behind, behind, behind, undefined, undefined, healthJson()];
  await scriptedNode(() => responses.shift()).waitUntilReady({ syncingMs: 60_000, followsSync: true });
  assert.equal(responses.length, 0);
});

test('a node that does not respond is given time to start', async () => {
  const nobody = scriptedNode(() => undefined);
  const begun = performance.now();
  for (const startMs of [0, 600])
    await assert.rejects(nobody.waitUntilReady({ startMs }), { code: 'NODE_UNREACHABLE' });
  assert.ok(performance.now() - begun >= 600);
});

test('a busy node is sent the same bytes again', async () => {
  const sent: unknown[] = [];
  const busy = { code: 'RPC_BUSY', message: '', status: 503 };
  const client = acceptingNode([busy, { code: 35, message: '' }], transactionJson(8), sent);
  const { height, fee, message: fields } = await client.send(signer, message, { networkId: 'test' });
  assert.deepEqual([height, fee, fields], [8n, 10_000n, { toAddr: 'cd', amount: 2n ** 100n }]);
  assert.deepEqual(sent, [sent[0], sent[0]]);
});

test('every failure after signing names the transaction', async () => {
  const accepted = { code: 0, message: '' };
  const controller = new AbortController();
  const aborting = { publicKey: signer.publicKey, sign: () => new Uint8Array(64).fill(Number(controller.abort())) };
  for (const [client, key, code, signal] of [
    [acceptingNode([{ code: 41, message: 'no funds' }], NOT_FOUND), signer, 'TX_REFUSED', undefined],
    [acceptingNode([accepted], transactionJson(8, 41)), signer, 'TX_REFUSED', undefined],
    [acceptingNode([], NOT_FOUND), signer, 'NODE_UNREACHABLE', undefined],
    [acceptingNode([accepted], NOT_FOUND), aborting, 'ABORTED', controller.signal],
  ] as const) {
    const error = await client.send(key, message, { networkId: 'test', signal }).catch((thrown) => thrown);
    assert.deepEqual([error.code, error.data.hash.length, error.data.lastHeight], [code, 64, 107n]);
  }
});

test('an expired transaction is called safe to repeat only if it cannot have been sent before', async () => {
  const expired = { code: 202, message: 'Expired.' };
  const signed = await signUntil(3n);
  const fresh = acceptingNode([expired], NOT_FOUND).send(signer, message, { networkId: 'test' });
  await assert.rejects(fresh, { message: /safe to send again/ });
  await assert.rejects(acceptingNode([expired], NOT_FOUND).broadcast(signed), { message: 'code 202, Expired.' });
  assert.equal((await acceptingNode([expired], transactionJson(2)).broadcast(signed)).hash, signed.hash);
  await assert.rejects(acceptingNode([expired], notFoundJson(2, 7)).broadcast(signed), { code: 'TX_NOT_COMMITTED' });
});

test('a rejection does not settle the outcome of an attempt whose response was lost', async () => {
  const responses = [
    { code: 'DEADLINE_EXCEEDED', message: '', status: 504 },
    { code: 212, message: 'MEMPOOL_FULL' },
  ];
  await assert.rejects(acceptingNode(responses, NOT_FOUND).send(signer, message, { networkId: 'test' }), {
    code: 'TX_NOT_COMMITTED',
    message: /MEMPOOL_FULL/,
  });
});

test('a transaction that the node has under another signature is not reported as expired', async () => {
  const signed = await signUntil(7n);
  const duplicate = { code: 35, message: '', hash: 'ef' };
  const client = acceptingNode([duplicate, { code: 95, message: '' }], NOT_FOUND);
  assert.equal((await client.broadcast(signed)).hash, 'ef');
  await assert.rejects(client.waitForCommit(await client.broadcast(signed)), { code: 'TX_NOT_COMMITTED' });
});
