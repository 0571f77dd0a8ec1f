import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '#test/support/command.ts';
import { hex, word } from './testing/forking-chain.ts';
import { subscribe, ThreeNodes } from './testing/three-nodes.ts';
import { callOf } from './testing/three-servicers.ts';

const UNTRACKED = { track_chain: false };
const CALLS = [
  callOf('eth_chainId', []),
  callOf('eth_blockNumber', []),
  callOf('eth_getBalance', ['0x1', 'latest']),
  callOf('eth_getBalance', ['0x1', hex(100)]),
  callOf('eth_getBlockByNumber', ['finalized', false]),
  callOf('eth_getTransactionReceipt', [word(100)]),
  callOf('eth_getLogs', [{ fromBlock: hex(90) }]),
  callOf('eth_newBlockFilter', []),
  callOf('eth_getFilterChanges', ['0x1']),
].map((call, id) => ({ ...call, id }));

const send = (url: string, json: object) => fetch(url, { method: 'POST', body: JSON.stringify(json) });

for (const sync_check of [false, true]) {
  test(`without tracking, answers follow reverts and restarts at once (sync_check: ${sync_check})`, async (t) => {
    const three = await ThreeNodes.start(t);
    const { url } = await three.gateway({ ...UNTRACKED, sync_check, check_interval_ms: 100 });
    for (let step = 0; step < 12; step++) {
      if (step % 4 === 3) {
        for (const node of three.nodes) node.isDown = true;
        assert.equal((await send(url, CALLS[1]!)).status, 502);
        for (const node of three.nodes) Object.assign(node, { isDown: false, chainId: step, maxLogRange: 20 });
      }
      three.follow(Array(3).fill(Math.floor(190 * three.random.fraction())));
      for (const request of [...CALLS, CALLS]) {
        const [relayed, direct] = [await send(url, request), await send(three.nodes[0]!.url, request)];
        assert.equal(await relayed.text(), await direct.text());
        assert.equal(relayed.headers.get('relay-guarantees'), 'none');
      }
    }
    const written = new Set(CALLS.map((call) => JSON.stringify(call)));
    if (!sync_check) assert.deepEqual(new Set(three.calls().map((call) => JSON.stringify(call))), written);
  });
}

test('cache works without a change to track_chain', async (t) => {
  const three = await ThreeNodes.start(t, { count: 1 });
  const { call } = await three.gateway({ ...UNTRACKED, cache: true });
  for (let i = 0; i < 3; i++) assert.ok((await call('eth_getBalance', '0x1', hex(100))).json.result);
  assert.equal(three.calls('eth_getBalance').length, 1);
});

test('without tracking, equal reads do not share a relay', async (t) => {
  const three = await ThreeNodes.start(t, { count: 1 });
  const { call } = await three.gateway(UNTRACKED);
  three.nodes[0]!.intercept = () => until('both reads', () => three.calls().length === 2).then(() => undefined);
  await Promise.all([call('eth_blockNumber'), call('eth_blockNumber')]);
  assert.equal(three.calls().length, 2);
});

test("without tracking, a subscription has the node's events, also those that repeat after a revert", async (t) => {
  const three = await ThreeNodes.start(t, { count: 1 });
  const { url } = await three.gateway(UNTRACKED);
  for (const params of [['newHeads'], ['logs', {}]]) {
    const [relayed, direct] = [await subscribe(t, url, ...params), await subscribe(t, three.nodes[0]!.url, ...params)];
    for (const lag of [3, 0, 100, 98, 0]) three.follow([lag]);
    three.nodes[0]!.emit(String(params[0]), '"last"');
    await until('the last event', () => [relayed, direct].every(({ events }) => events().includes('last')));
    assert.deepEqual(relayed.events(), direct.events());
  }
  assert.deepEqual(three.calls(), []);
});
