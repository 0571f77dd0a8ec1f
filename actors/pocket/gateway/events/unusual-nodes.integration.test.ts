import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, afterEach, before, type TestContext, test } from 'node:test';
import { until } from '#test/support/command.ts';
import type { ChainNode } from '../testing/chain-node.ts';
import { hex, type TestBlock } from '../testing/forking-chain.ts';
import type { TestCall } from '../testing/log-chain.ts';
import { type ServiceClient, subscribe, ThreeNodes } from '../testing/three-nodes.ts';
import { callOf, post } from '../testing/three-servicers.ts';

const NULL_ROUND = { error: { code: 12, message: 'requested epoch was a null round' } };
const NO_METHOD = { error: { code: -32_601, message: 'method not found' } };
const ETHCLIENT_FILTER = { address: null, topics: null, fromBlock: '0x0', toBlock: 'latest' };

let three: ThreeNodes;
before(async () => {
  three = await ThreeNodes.start();
});
afterEach(() => {
  for (const node of three.nodes) node.dropSockets();
  three.reset();
});
after(() => three.world.stop());

function setAll(traits: Partial<ChainNode>): void {
  for (const node of three.nodes) Object.assign(node, traits);
}

const findActive = (): ChainNode => three.nodes.find(({ subscriptions }) => subscriptions.size > 0)!;
const isSkipped = (height: unknown): boolean => three.chain.blocks()[Number(height)]?.isSkipped === true;
const asksSkippedBlock = ({ method, params }: TestCall) => method === 'eth_getBlockByNumber' && isSkipped(params![0]);
const byText = (events: readonly unknown[]): string[] => events.map((one) => JSON.stringify(one)).sort();

/** Empty for other calls than `eth_getLogs`. */
function endsOf({ method, params }: TestCall): number[] {
  if (method !== 'eth_getLogs') return [];
  const { fromBlock, toBlock } = params![0] as Record<string, string>;
  return [Number(fromBlock), Number(toBlock)];
}

function answerNullIfEmpty(call: TestCall): { result: null } | undefined {
  const [first, last] = endsOf(call);
  return first! >= 0 && three.chain.logs(first!, last).length === 0 ? { result: null } : undefined;
}

/** Returns a function that asserts that filters and subscriptions get exactly the changes since its last call. */
async function watch(t: TestContext, { url, call }: ServiceClient): Promise<() => Promise<void>> {
  const [heads, logs] = [await subscribe(t, url, 'newHeads', false), await subscribe(t, url, 'logs', ETHCLIENT_FILTER)];
  const filters = [await call('eth_newBlockFilter'), await call('eth_newFilter', {})];
  const poll = async (index: number, count: number): Promise<unknown[]> => {
    const events: unknown[] = [];
    await until('the changes', async () => {
      const { json } = await call('eth_getFilterChanges', filters[index]!.json.result);
      assert.equal(json.error, undefined);
      return events.push(...json.result) >= count;
    });
    return events;
  };
  const subtract = (a: readonly TestBlock[], b: readonly TestBlock[]) =>
    a.filter((one, i) => one !== b[i] && !one.isSkipped);
  let known = three.chain.blocks();
  return async () => {
    const [replaced, added] = [subtract(known, three.chain.blocks()), subtract(three.chain.blocks(), known)];
    const removed = replaced.flatMap(({ logs }) => logs).map((log) => ({ ...log, removed: true }));
    const changes = [...removed, ...added.flatMap(({ logs }) => logs)];
    known = three.chain.blocks();
    assert.deepEqual(
      await poll(0, added.length),
      added.map(({ header }) => header.hash),
    );
    assert.deepEqual(byText(await poll(1, changes.length)), byText(changes));
    await until('the events', () => heads.texts.length >= added.length && logs.texts.length >= changes.length);
    assert.deepEqual(
      heads.events(),
      added.map(({ header }) => header),
    );
    assert.deepEqual(byText(logs.events()), byText(changes));
    heads.texts.length = logs.texts.length = 0;
  };
}

const NODES: Record<string, Partial<ChainNode>> = {
  'refuse a height without a block, also as the end of a range': {
    maxLogRange: 8,
    intercept: (call) => (asksSkippedBlock(call) || endsOf(call).some(isSkipped) ? NULL_ROUND : undefined),
  },
  'return null for such a height, and send headers without a hash': {
    intercept: (call) => (asksSkippedBlock(call) ? { result: null } : undefined),
    editEvent: (json) => json.replace(/"hash":"\w+",/, ''),
  },
  'return null for a range without logs': { intercept: answerNullIfEmpty },
  'return the previous block for such a height, and have other hashes in events': {
    editEvent: (json) => json.replace(/"(hash|blockHash)":"0x00/, '"$1":"0xee'),
  },
};

for (const [name, traits] of Object.entries(NODES)) {
  test(`events and split ranges are complete if nodes ${name}`, async (t) => {
    const { chain, nodes } = three;
    const first = chain.height;
    // A history begins two or eight heights below the head.
    chain.mineShape(0, 'bb--bbbb--b');
    // These nodes forget replaced blocks, so they could not show later that a first block had no logs.
    while (chain.logs(chain.height).length === 0) chain.mineShape(1, 'b');
    three.follow();
    setAll(traits);
    const gateway = await three.gateway();
    const expectChanges = await watch(t, gateway);
    const steps: [replaced: number, shape: string, moves?: boolean][] = [
      [3, 'b-bb'],
      [0, 'b'],
      [0, '-b'],
      [2, 'b-b'],
      [0, '-b--bb', true],
      [4, 'b---b', true],
      [0, `${'-'.repeat(33)}bb`, true],
      [0, 'b'],
    ];
    for (const [replaced, shape, moves] of steps) {
      if (moves) for (const node of nodes) node.dropSockets();
      chain.mineShape(replaced, shape);
      three.follow();
      await expectChanges();
    }
    // The whole range, which ends at a height without a block, is refused for its length.
    const isWhole = (call: TestCall): boolean => endsOf(call).join() === [first, first + 10].join();
    setAll({ maxLogRange: 3, intercept: (call) => (isWhole(call) ? undefined : traits.intercept?.(call)) });
    const { json } = await gateway.call('eth_getLogs', { fromBlock: hex(first), toBlock: hex(first + 10) });
    assert.deepEqual(json.result, chain.logs(first, first + 10));
  });
}

test('a filter follows logs that give their block another hash', async () => {
  const { chain } = three;
  const logsOf = (first: number, last?: number) =>
    chain.logs(first, last).map((log) => ({ ...log, blockHash: log.blockHash.replace('0x00', '0xee') }));
  setAll({
    intercept: (call) => {
      const [first, last] = endsOf(call);
      // Only the head is asked for by its hash.
      return first === undefined ? undefined : { result: logsOf(first || chain.height, last || chain.height) };
    },
  });
  const { call } = await three.gateway();
  const { result: id } = (await call('eth_newFilter', {})).json;
  const first = chain.height + 1;
  while (chain.logs(first).length === 0) chain.mine();
  three.follow();
  for (const logs of [logsOf(first), []]) assert.deepEqual((await call('eth_getFilterChanges', id)).json.result, logs);
});

test('the final parts of a range up to the head come from whichever backend has them', async () => {
  const { call } = await three.gateway();
  for (const [i, node] of three.nodes.entries()) {
    node.maxLogRange = 20;
    node.intercept = (one) => {
      const [first, last] = endsOf(one);
      const isPruned = last! - first! < 20 && first! <= 30 * i && last! >= 30 * i;
      return isPruned ? { error: { code: 4_444, message: 'pruned history unavailable' } } : undefined;
    };
  }
  assert.deepEqual((await call('eth_getLogs', { fromBlock: '0x0' })).json.result, three.chain.logs(0));
});

test("a client's mistake in a range is not split", async () => {
  const { call } = await three.gateway();
  for (const message of ['exceed max addresses or topics per search position', 'E1042']) {
    three.reset();
    setAll({
      intercept: ({ method }) => (method === 'eth_getLogs' ? { error: { code: -32_000, message } } : undefined),
    });
    assert.equal((await call('eth_getLogs', { fromBlock: '0x1', toBlock: '0x36' })).json.error.message, message);
    assert.ok(three.calls('eth_getLogs').length <= 2, message);
  }
});

test('a block with 22 MB of logs passes the default limits', async () => {
  const result = Array.from({ length: 56 }, () => ({ blockNumber: '0x2', data: `0x${'00'.repeat(200_000)}` }));
  setAll({ intercept: ({ method }) => (method === 'eth_getLogs' ? { result } : undefined) });
  const { json } = await (await three.gateway()).call('eth_getLogs', { fromBlock: '0x0', toBlock: '0x36' });
  assert.deepEqual([json.error, json.result?.length], [undefined, result.length]);
});

test('with unknown parameters, or without blocks and logs to fetch, events pass unchanged until the socket breaks', async (t) => {
  const { url } = await three.gateway();
  const event = { ...three.chain.blocks()[5]!.header, ...three.chain.logs(0)[0] };
  const cases: [unserved: string, kind: string, ...unknown[]][] = [
    ['', 'newHeads', { includeTransactions: true }],
    ['', 'logs', { confirmations: 100 }],
    ['eth_getLogs', 'logs', {}],
    ['eth_getBlockByNumber', 'newHeads'],
  ];
  for (const [unserved, kind, ...options] of cases) {
    setAll({ intercept: ({ method }) => (method === unserved ? NO_METHOD : undefined) });
    const { events, socket } = await subscribe(t, url, kind, ...options);
    findActive().emit(kind, JSON.stringify(event));
    assert.deepEqual(await until('the event', () => events()[0]), event);
    findActive().dropSockets();
    assert.match(String((await once(socket, 'close'))[1]), /GATEWAY_EVENTS_LOST/);
  }
});

test('each client gets the logs that a node replays from the first block of its subscription', async (t) => {
  const { url } = await three.gateway();
  const clients = await Promise.all([1, 2].map(() => subscribe(t, url, 'logs', { fromBlock: hex(100) })));
  assert.equal(three.nodes.flatMap(({ subscriptions }) => [...subscriptions]).length, 2);
  const logs = three.chain.logs(100);
  for (const node of three.nodes) for (const log of logs) node.emit('logs', JSON.stringify(log));
  await until('the logs', () => clients.every(({ texts }) => texts.length >= logs.length));
  for (const { events } of clients) assert.deepEqual(events(), logs);
});

test('a filter that the gateway does not understand lives on one backend', async () => {
  const { call } = await three.gateway();
  const calls: [string, ...unknown[]][] = [['eth_newFilter', { confirmations: 3 }], ['eth_newFinalizedHeaderFilter']];
  for (const [method, ...params] of calls) {
    three.reset();
    await call('eth_getFilterChanges', (await call(method, ...params)).json.result);
    const [received] = three.nodes
      .map((node) => node.calls.filter((one) => /Filter/.test(one.method)))
      .filter((all) => all.length > 0);
    // The node returns a method's name as its result.
    assert.deepEqual(
      received!.map((one) => one.params),
      [params, [method]],
    );
  }
});

test('a null in place of no logs reaches the client, and counts as an empty part of a range', async () => {
  const { chain } = three;
  const { call } = await three.gateway();
  setAll({ maxLogRange: 1, intercept: answerNullIfEmpty });
  for (const from of [10, 170]) {
    const empty = chain.blocks().findIndex(({ logs }, i) => i >= from && logs.length === 0);
    const fetch = async (last: number) =>
      (await call('eth_getLogs', { fromBlock: hex(empty), toBlock: hex(last) })).json;
    assert.equal((await fetch(empty)).result, null);
    assert.deepEqual((await fetch(empty + 9)).result, chain.logs(empty, empty + 9));
  }
});

test('an unknown error that is about one backend, or about the length of the range, does not reach the client', async () => {
  const error = { code: -32_000, message: 'E1042' };
  for (const [nodes, maxLength] of [
    [three.nodes.slice(0, 1), 0],
    [three.nodes, 8],
  ] as const) {
    const { call } = await three.gateway({ preferred_servicers: three.addresses.slice(0, 1) });
    for (const node of nodes)
      node.intercept = (one) => (endsOf(one)[1]! - endsOf(one)[0]! >= maxLength ? { error } : undefined);
    const { json } = await call('eth_getLogs', { fromBlock: hex(170), toBlock: hex(190) });
    assert.deepEqual(json.result, three.chain.logs(170, 190));
  }
});

test('a filter outlives its first block, which the nodes forget, if its bloom shows that it had no logs', async () => {
  const { chain } = three;
  do chain.mine();
  while (chain.logs(chain.height).length > 0);
  const first = chain.height;
  Object.assign(chain.blocks()[first]!.header, { logsBloom: `0x${'00'.repeat(256)}` });
  three.follow();
  const { call } = await three.gateway();
  const { result: id } = (await call('eth_newFilter', {})).json;
  chain.mine(1);
  three.follow();
  assert.deepEqual((await call('eth_getFilterChanges', id)).json.result, chain.logs(first));
});

test('with five servicers that have a low size limit', async (t) => {
  const five = await ThreeNodes.start(t, { count: 5, limits: { max_answer_bytes: 4_096 } });

  await t.test('a kind of subscription is found at the only backend that has it', async (t) => {
    const { url } = await five.gateway({ preferred_servicers: five.addresses.slice(1) });
    for (const node of five.nodes.slice(1)) node.subscribeError = NO_METHOD.error;
    await subscribe(t, url, 'otherHeads');
    assert.equal(five.nodes[0]!.subscriptions.size, 1);
  });

  await t.test(
    'a batch of reads is split, up to the limit of the gateway, and a batch with a write is not',
    async () => {
      const reads = [1_500, 1_501, 1_502, 5_000, 1_503].map((size, id) => callOf('web3_sha3', [size], id));
      for (const node of five.nodes)
        node.intercept = ({ method, params }) =>
          method === 'web3_sha3' ? { result: 'x'.repeat(Number(params![0])) } : undefined;
      const send = async ({ url }: ServiceClient, calls: readonly TestCall[]) =>
        (await post(url, calls)).json.map((one: { result?: string; code?: string }) => one.result?.length ?? one.code);
      const [gateway, tooLarge] = [await five.gateway({ cache: true }), 'GATEWAY_ANSWER_TOO_LARGE'];
      assert.deepEqual(await send(gateway, reads), [1_500, 1_501, 1_502, tooLarge, 1_503]);
      const range = callOf('eth_getLogs', [{ fromBlock: hex(140), toBlock: hex(190) }]);
      assert.deepEqual(await send(gateway, [range]), [five.chain.logs(140, 190).length]);
      await send(gateway, [...reads, callOf('eth_sendRawTransaction', ['0x01'])]);
      assert.equal(five.calls('eth_sendRawTransaction').length, 1);
      const small = await five.gateway({}, { max_answer_bytes: 4_096 });
      assert.deepEqual(await send(small, reads), [1_500, 1_501, tooLarge, tooLarge, tooLarge]);
    },
  );
});
