import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hex } from '../oracle/block-tree.ts';
import { API_KEYS } from '../world/gateway.ts';
import { BACKENDS, ScriptedWorld } from './scripted-world.ts';

const { run } = ScriptedWorld;
const CLIENTS = Array.from({ length: 3 * BACKENDS }, (_, i) => `client ${i}`);
const DOWN = { failure: { reason: 'RELAY_BACKEND_DOWN', mayBeDone: false } };

const askAll = (net: ScriptedWorld, method?: string) => Promise.all(CLIENTS.map((client) => net.ask(client, method)));
const countEach = (backends: number[]) =>
  Array.from({ length: BACKENDS }, (_, i) => backends.filter((one) => one === i).length);

test(
  'clients spread evenly, share relays only at their own servicers, and stay across sessions',
  run({ cache: true, cache_tip_ms: 5_000 }, async (net) => {
    const own = await askAll(net);
    assert.deepEqual(countEach(own), Array(BACKENDS).fill(3));
    net.arrivals = [];
    assert.deepEqual([await askAll(net), net.arrivals.length], [own, BACKENDS]);
    for (const method of ['sendTransaction', '/status']) assert.deepEqual(await askAll(net, method), own);
    net.world.sessions.rotate(net.world.random('session'));
    const seated = net.world.sessions.cached().servicers.map(({ address }) => address[0]);
    const later = await askAll(net, '/status');
    for (const [i, backend] of own.entries()) assert.equal(later[i] === backend, seated.includes(backend));
  }),
);

test(
  "a WebSocket's calls reach the servicer of the client's HTTP requests",
  run({}, async (net) => {
    for (const client of CLIENTS) {
      const text = await new Promise<string>((resolve) => {
        net.gateway.connect(API_KEYS[0], client, { onMessage: resolve, onClose: resolve })(
          '{"id":1,"method":"txpool_status"}',
        );
      });
      assert.equal(await net.ask(client, 'eth_sendRawTransaction'), JSON.parse(text).result);
    }
  }),
);

test(
  'a servicer recovers without a trial that clients see, and gets clients when they pause',
  run({}, async (net) => {
    await askAll(net);
    net.script = ({ backend }) => backend === 0 && DOWN;
    const moved = await askAll(net, '/status');
    net.script = () => false;
    for (let i = 0; i < 10; i++, await net.sleep(1_000)) assert.deepEqual(await askAll(net), moved);
    await net.sleep(10_000);
    assert.deepEqual([countEach(moved)[0], countEach(await askAll(net, '/status'))[0]], [0, 2]);
  }),
);

test(
  'a hedge waits until the servicer has stalled, and the client then moves to one that is not behind',
  run({ hedge: true, sync_check: true, height_method: 'getSlot' }, async (net) => {
    const own = await net.ask('a');
    const peer = (own + 1) % BACKENDS;
    let delayMs = 10;
    net.script = ({ backend, method }) => {
      if (method === 'getSlot') return { result: backend === own || backend === peer ? 7 : 5 };
      return backend === own && { delayMs };
    };
    await net.sleep(6_000);
    const seen: number[] = [];
    for (delayMs of [10, 800, 10, 5_000, 10]) seen.push(await net.ask('a'));
    assert.deepEqual(seen, [own, own, own, peer, peer]);
  }),
);

test(
  'a heavy client spills over when its servicer is full or spent, and the others stay',
  run({}, async (net) => {
    const own = await askAll(net);
    const full = await net.ask('heavy');
    net.script = ({ backend, params }) =>
      backend === full && params.length > 0 && { failure: { reason: 'RELAY_BUSY', mayBeDone: false } };
    const next = await net.ask('heavy', 'sendTransaction', [1]);
    assert.deepEqual([next === full, await askAll(net), await net.ask('heavy')], [false, own, next]);
    const used: number[] = [];
    net.script = ({ backend }) =>
      used.includes(backend) && { failure: { reason: 'RELAY_ALLOWANCE_SPENT', mayBeDone: false } };
    while (used.length < BACKENDS) used.push(await net.ask('heavy', 'sendTransaction'));
    assert.deepEqual(countEach(used), Array(BACKENDS).fill(1));
  }),
);

test(
  'a client follows a newer block to another servicer, but not an older one',
  run({}, async (net) => {
    const own = await net.ask('a');
    const log = 'failed to load state at height 5';
    net.script = ({ backend, method }) =>
      backend === own && method.includes('abci_query') && { result: { response: { code: 18, log } } };
    for (const method of ['abci_query', '/abci_query?height=5']) {
      net.arrivals = [];
      for (let i = 0; i < 3; i++) assert.equal(typeof (await net.ask('a', method, { height: '5' })), 'number');
      assert.equal(net.arrivals.length, 4, 'the pruned backend is asked once');
    }
    net.script = ({ backend }) => backend !== own && { error: 'cannot query with height in the future' };
    assert.equal(await net.ask('a', '/abci_query?height=8'), own, 'it still gets the blocks that the others lack');
    net.script = ({ backend, method }) =>
      backend === own && method === 'getBlock' && { error: 'Block not available for slot 9' };
    assert.equal(await net.ask('a', 'abci_query', { height: '0' }), own);
    assert.equal(await net.ask('a', 'getBlock', [9]), await net.ask('a'));
  }),
);

test(
  "a service's session stays with its backend, whatever happens to its client",
  run({}, async (net) => {
    net.script = () => ({ headers: [{ name: 'mcp-session-id', value: 'one' }] });
    const own = await net.ask('a', 'initialize');
    net.script = ({ backend }) => backend === own && DOWN;
    assert.notEqual(await net.ask('a'), own);
    net.script = () => false;
    for (const client of ['a', 'b'])
      assert.equal(await net.ask(client, 'tools/call', [], { 'mcp-session-id': 'one' }), own);
  }),
);

test(
  'after a write, the pool is read at the backend that has it, even if that gets a block late',
  run({}, async (net) => {
    const own = await net.ask('a', 'eth_sendRawTransaction');
    let importMs = net.nowMs + 700;
    let head = 100;
    net.script = ({ backend, method }) =>
      method === 'eth_blockNumber' && { result: hex(backend === own && net.nowMs < importMs ? head - 1 : head) };
    const showHead = async (): Promise<void> => {
      while (Number(await net.ask('b', 'eth_blockNumber')) < head);
    };
    await showHead();
    assert.equal(await net.ask('a', 'eth_getTransactionCount', ['0x1', 'pending']), own);
    for (const method of ['eth_fillTransaction', 'eth_estimateGas', 'eth_getTransactionByHash'])
      assert.equal(await net.ask('a', method, [{}]), own, method);
    const [, mine] = await Promise.all(
      ['b', 'a'].map((client) => net.send(client, 'eth_getTransactionByHash', ['0x1'])),
    );
    assert.deepEqual([mine.result, mine.header('relay-cache')], [own, undefined]);
    [head, importMs] = [head + 1, Number.POSITIVE_INFINITY];
    await showHead();
    const next = await net.ask('a', 'eth_getTransactionCount', ['0x1', 'pending']);
    assert.deepEqual([next === own, await net.ask('a', 'eth_sendRawTransaction')], [false, next], 'it is stuck');
  }),
);

test(
  'a client stays during a long request and on a slow route, but leaves a backend that hangs',
  run({}, async (net) => {
    net.script = ({ method }) => method !== '/status' && { delayMs: 6_000 };
    const own = await net.ask('a', '/status');
    const broadcast = net.ask('a', 'broadcast_tx_commit');
    await net.sleep(3_000);
    assert.deepEqual([await net.ask('a', '/status'), await broadcast], [own, own]);
    for (let i = 0; i < 4; i++) assert.equal(await net.ask('a', `/tx_search?page=${i}`), own);
    net.script = ({ backend }) => backend === own && { delayMs: 10_000 };
    for (let i = 0; i < 3; i++, await net.sleep(500)) void net.ask('a', '/status');
    assert.notEqual(await net.ask('a', '/status'), own);
  }),
);

test(
  'a missing method moves a client only if another backend has run its write',
  run({}, async (net) => {
    const own = await net.ask('a');
    net.script = ({ backend, method }) => {
      if (backend === own && method === 'getSupply')
        return { failure: { reason: 'RELAY_REQUEST_FORBIDDEN', mayBeDone: false } };
      return (
        (method === 'starknet_unheardOf' || (backend === own && method === 'sendBundle')) && {
          error: { code: -32_601 },
        }
      );
    };
    for (const method of ['getSupply', 'starknet_unheardOf', 'starknet_unheardOf', 'sendBundle']) {
      await net.ask('a', method);
      assert.equal(await net.ask('a'), own, method);
    }
    assert.equal(await net.ask('a', 'sendBundle'), await net.ask('a'));
  }),
);
