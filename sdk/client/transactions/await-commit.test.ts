import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  healthJson,
  message,
  notFoundJson,
  payingNode,
  scriptedNode,
  signer,
  signUntil,
  transactionJson,
} from '../testing/scripted-node.ts';

const PENDING = { hash: 'ab', firstHeight: 10n, lastHeight: 300n };
/** One poll. */
const BRIEFLY = { stallMs: 1 };

describe('a missing transaction', { concurrency: true }, () => {
  it('has expired only if one response covers all its heights', async () => {
    for (const [from, to, code, text] of [
      [10, 300, 'TX_EXPIRED', /expired at height 300 .* safe to send again/],
      [11, 300, 'TX_NOT_COMMITTED', /unknown: .* does not have block 10/],
      [1, 299, 'TX_NOT_COMMITTED', /unknown: .* no new block .* valid up to height 300/],
    ] as const) {
      const client = scriptedNode((path) => (path === '/v1/query/tx' ? notFoundJson(from, to) : { height: 999 }));
      await assert.rejects(client.waitForCommit(PENDING, BRIEFLY), { code, message: text });
    }
  });

  it('is found behind a balancer whose other nodes lag or prune', async () => {
    const responses = [notFoundJson(1, 5), notFoundJson(200, 400), transactionJson(20)];
    assert.equal((await scriptedNode(() => responses.shift()).waitForCommit(PENDING)).height, 20n);
  });

  it('has not expired because a node of another network lacks it', async () => {
    const client = scriptedNode(() => ({ ...notFoundJson(1, 999), tip: 999 }));
    await assert.rejects(client.waitForCommit({ ...PENDING, networkId: 'main' }), { code: 'NODE_WRONG_NETWORK' });
  });

  it('has not expired if the node does not say what it searched', async () => {
    const client = scriptedNode((path) =>
      path === '/v1/query/tx' ? { code: 'TX_NOT_FOUND', message: '' } : healthJson(),
    );
    await assert.rejects(client.waitForCommit(PENDING, BRIEFLY), { code: 'TX_NOT_COMMITTED' });
  });

  it('has not expired if a lagging node accepted it again, and a pruned node lacks its block', async () => {
    const signed = await signUntil(100n);
    const client = scriptedNode((path) => {
      if (path === '/v1/query/height') return { height: 90 };
      return path === '/v1/query/tx' ? notFoundJson(50, 200) : { code: 0, hash: '', message: '', tip: 20 };
    });
    await assert.rejects(client.waitForCommit(await client.broadcast(signed)), { code: 'TX_NOT_COMMITTED' });
  });

  it('is awaited by its hash alone, and then never reported as expired', async () => {
    const responses = [notFoundJson(1, 5), transactionJson(6)];
    const client = scriptedNode(() => responses.shift() ?? notFoundJson(1, 9_999));
    assert.equal((await client.waitForCommit('AB')).height, 6n);
    await assert.rejects(client.waitForCommit('ab', BRIEFLY), { code: 'TX_NOT_COMMITTED' });
  });
});

it('a node that is too old to report a time or payments gives an error, not a transfer that paid nobody', async () => {
  for (const field of ['timestamp_ms', 'payments']) {
    const client = scriptedNode(() => ({ ...transactionJson(6), [field]: undefined }));
    await assert.rejects(client.transaction('ab'.repeat(32)), { code: 'NODE_ANSWER', message: /1\.0\.0 or later/ });
  }
});

it('a stored transaction is submitted until it expires, whatever a node refuses', async () => {
  const sent: unknown[] = [];
  const heights = [7, 12, 20];
  const client = payingNode((path, body) => {
    if (path === '/v1/health') return healthJson();
    if (path === '/v1/query/height') return { height: 7 };
    if (path === '/v1/query/tx') return notFoundJson(8, heights.shift()!);
    sent.push(body.raw_hex_bytes);
    return { code: 212, hash: '', message: 'MEMPOOL_FULL' };
  });
  const stored = JSON.parse(
    JSON.stringify(await client.sign(signer, message, { networkId: 'test', validForBlocks: 13 })),
  );
  assert.deepEqual(sent, []);
  await assert.rejects(client.submit(stored), { code: 'TX_EXPIRED', message: /MEMPOOL_FULL/ });
  assert.deepEqual(sent, [stored.bytes, stored.bytes]);
  for (const damaged of [undefined, { ...stored, hash: 'ab' }, { ...stored, firstHeight: undefined }])
    await assert.rejects(client.submit(damaged), { code: 'ARGUMENT_INVALID' });
});

it('a transaction has not expired if a node had it with another signature', async () => {
  const signed = await signUntil(20n);
  const withTwin = (heights: number[]) =>
    scriptedNode((path) =>
      path === '/v1/query/tx' ? notFoundJson(1, heights.shift()!) : { code: 35, hash: 'ef', message: '' },
    );
  const unknown = { code: 'TX_NOT_COMMITTED', message: /another signature/ };
  const stored = { hash: signed.hash, bytes: Buffer.from(signed.bytes).toString('hex'), firstHeight: 8 };
  await assert.rejects(withTwin([7, 20]).submit(stored), unknown);
  const client = withTwin([20]);
  await assert.rejects(client.waitForCommit(await client.broadcast(signed)), unknown);
});
