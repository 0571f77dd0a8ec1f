import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { HttpClient } from '#runtime/io/http/client.ts';
import { NO_VALKEY, ValkeyServer } from '#runtime/io/valkey/testing/server.ts';
import { until } from '#test/support/command.ts';
import { hex } from '../testing/forking-chain.ts';
import { ThreeNodes } from '../testing/three-nodes.ts';
import { callOf, post, type RpcReply } from '../testing/three-servicers.ts';
import { MemoryCache } from './core/memory-cache.ts';

let three: ThreeNodes;
before(async () => {
  three = await ThreeNodes.start();
});
beforeEach(() => three.reset());
after(() => three.world.stop());

const statusOf = ({ headers }: RpcReply): string | null => headers.get('relay-cache');
const hashAt = (number: number): string => three.chain.blocks()[number]!.header.hash;
const balanceAt = (number: number, id: unknown = 7) => callOf('eth_getBalance', ['0x0', hex(number)], id);

test('of 2,000 calls drawn from 20 final reads, at most 40 are relayed', async (t) => {
  const { origin, pathname: path } = new URL((await three.gateway({ cache: true })).url);
  const client = new HttpClient(origin, { connections: 8, maxBytes: 1_000 });
  t.after(() => client.close());
  let sent = 0;
  const ask = async (): Promise<void> => {
    while (sent < 2_000) {
      const [id, number] = [sent++, Math.floor(20 * three.random.fraction())];
      const body = Buffer.from(JSON.stringify(balanceAt(number, id)));
      const reply = await client.call({ method: 'POST', path, headers: [], body, timeoutMs: 60_000 });
      assert.deepEqual(JSON.parse(Buffer.from(reply.body).toString()), { jsonrpc: '2.0', id, result: hashAt(number) });
    }
  };
  await Promise.all(Array.from({ length: 8 }, ask));
  t.diagnostic(`${three.calls().length} calls were relayed`);
  assert.ok(three.calls().length <= 40);
});

test('equal reads in flight share one relay, and are answered even if the first client leaves', async () => {
  const { url } = await three.gateway();
  let release = (): void => undefined;
  const released = new Promise<undefined>((resolve) => {
    release = () => resolve(undefined);
  });
  for (const node of three.nodes) node.intercept = ({ method }) => (method === 'eth_gasPrice' ? released : undefined);
  const leave = new AbortController();
  const first = post(url, callOf('eth_gasPrice'), { signal: leave.signal });
  await until('the first relay', () => three.calls().length === 1);
  const others = Promise.all(['a', 2, 3].map((id) => post(url, callOf('eth_gasPrice', [], id))));
  // This call is behind the others, and takes the long way.
  await post(url, callOf('eth_chainId'));
  leave.abort();
  await assert.rejects(first);
  await until('the second relay', () => three.calls('eth_gasPrice').length === 2);
  release();
  assert.deepEqual(
    (await others).map(({ json }) => [json.id, json.result]),
    ['a', 2, 3].map((id) => [id, 'eth_gasPrice']),
  );
  assert.deepEqual(
    [three.calls('eth_gasPrice').length, (await others).map(statusOf).filter(Boolean)],
    [2, ['coalesced', 'coalesced']],
  );
});

test('errors, null, writes, pending state, the tip and a chosen servicer are never served from the cache', async () => {
  const { url } = await three.gateway({ cache: true });
  for (const node of three.nodes)
    node.intercept = ({ method }) => (method === 'eth_call' ? { error: { code: 3, message: 'reverted' } } : undefined);
  const uncached = [
    callOf('eth_call', [{}, '0x1']),
    callOf('eth_getBlockByHash', [`0x${'f'.repeat(64)}`, false]),
    callOf('eth_sendRawTransaction', ['0x1']),
    callOf('eth_getBalance', ['0x0', 'pending']),
    callOf('eth_getBalance', ['0x0', 'latest']),
    balanceAt(three.chain.height - 1),
  ];
  for (const call of [...uncached, ...uncached])
    assert.match(statusOf(await post(url, call))!, /miss|bypass/, call.method);
  const send = async (headers = {}) => statusOf(await post(url, balanceAt(1), { headers }));
  assert.deepEqual([await send(), await send()], ['miss', 'hit']);
  assert.equal(await send({ 'relay-servicer': three.addresses[0] }), 'bypass');
  assert.equal(await send({ 'cache-control': 'no-cache' }), 'bypass');
  assert.equal(await send({ 'x-cosmos-block-height': '5' }), 'miss');
  const batch = await post(url, [balanceAt(2, 'a'), balanceAt(1, 'b')]);
  assert.deepEqual(
    [statusOf(batch), batch.json.map(({ result }: { result: string }) => result)],
    ['partial', [2, 1].map(hashAt)],
  );
});

test('an answer near the tip lasts until the next head', async () => {
  const { call } = await three.gateway({ cache: true, cache_tip_ms: 60_000 });
  await call('eth_blockNumber');
  const ask = () => call('eth_getBalance', '0x0', 'latest');
  assert.deepEqual([statusOf(await ask()), statusOf(await ask())], ['miss', 'hit']);
  three.chain.mine();
  three.follow();
  await call('eth_blockNumber');
  assert.equal((await ask()).json.result, hashAt(three.chain.height));
});

test('a final answer expires after cache_ttl_ms, whether one owner has given it or two', async () => {
  const readThrice = async (cache_ttl_ms: number) => {
    const { url } = await three.gateway({ cache: true, cache_ttl_ms });
    const read = async () => statusOf(await post(url, balanceAt(1)));
    return [await read(), await sleep(110).then(read), await sleep(110).then(read)];
  };
  assert.deepEqual(await readThrice(100), ['miss', 'miss', 'miss']);
  assert.deepEqual(await readThrice(60_000), ['miss', 'hit', 'hit']);
});

test('an answer that does not fit into cache_bytes is relayed again', async () => {
  const { url } = await three.gateway({ cache: true }, { cache_bytes: 65_536 });
  const result = hex(0).padEnd(70_000, '0');
  for (const node of three.nodes) node.intercept = ({ params }) => (params?.[1] === hex(2) ? { result } : undefined);
  const read = async (number: number) => statusOf(await post(url, balanceAt(number)));
  assert.deepEqual([await read(1), await read(2), await read(1), await read(2)], ['miss', 'miss', 'hit', 'miss']);
});

test("one owner's wrong answer is served 150 times, and then replaced by that of two others", async () => {
  const { url } = await three.gateway({ cache: true, preferred_servicers: three.addresses });
  three.nodes[0]!.intercept = () => ({ result: 'wrong' });
  const read = (id: number) => callOf('eth_getBalance', ['0x0', hashAt(5)], id);
  assert.equal((await post(url, read(0))).json.result, 'wrong');
  const batch = Array.from({ length: 150 }, (_, id) => read(id));
  assert.equal(statusOf(await post(url, batch)), 'hit');
  for (const status of ['miss', 'miss', 'hit']) {
    const reply = await post(url, read(0));
    assert.deepEqual([statusOf(reply), reply.json.result], [status, hashAt(5)]);
  }
});

test('gateways share answers on Valkey, and work without it', { skip: NO_VALKEY }, async (t) => {
  const valkey = await ValkeyServer.start();
  t.after(() => valkey.stop());
  const start = () => three.gateway({ cache: true }, { cache_valkey_url: valkey.url });
  const [first, second] = [await start(), await start()];
  let number = 0;
  await until('a shared answer', async () => {
    await post(first.url, callOf('eth_getBlockByHash', [hashAt(++number), false]));
    const reply = await post(second.url, callOf('eth_getBlockByHash', [hashAt(number), false]));
    return statusOf(reply) === 'hit' && reply.json.result.hash === hashAt(number);
  });
  await valkey.kill();
  assert.equal((await post(second.url, balanceAt(3))).json.result, hashAt(3));
});

test('the memory cache drops the least recently used answers', () => {
  const cache = new MemoryCache();
  const entry = {
    result: 'x'.repeat(1_000),
    servicer: '',
    height: 0n,
    owner: '',
    isConfirmed: true,
    untilMs: 0,
    hitsLeft: 1,
  };
  for (let i = 0; i < 100; i++) {
    cache.set(String(i), entry, 20_000);
    assert.ok(cache.get('0') !== undefined && cache.bytes <= 20_000);
  }
  cache.set('large', { ...entry, result: 'x'.repeat(10_000) }, 20_000);
  assert.deepEqual([cache.get('1'), cache.get('large')], [undefined, undefined]);
});
