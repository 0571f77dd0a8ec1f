import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '#test/support/command.ts';
import { hex, word } from '../testing/forking-chain.ts';
import { ThreeNodes } from '../testing/three-nodes.ts';
import { callOf, post } from '../testing/three-servicers.ts';

let three: ThreeNodes;
before(async () => {
  three = await ThreeNodes.start();
});
beforeEach(() => three.reset());
after(() => three.world.stop());

const refuse = (code: number, message: string) => ({ error: { code, message } });

describe('heights', () => {
  test('a backend that serves only traces needs no head', async () => {
    for (const [i, node] of three.nodes.entries()) {
      node.intercept = ({ method }) =>
        (method === 'debug_traceCall') === (i === 0) ? undefined : refuse(-32_601, 'method not found');
    }
    const { call } = await three.gateway({ preferred_servicers: three.addresses.slice(0, 1) });
    assert.ok((await call('eth_blockNumber')).json.result);
    for (const block of ['latest', '0x5']) {
      assert.equal((await call('debug_traceCall', {}, block)).json.result, 'debug_traceCall');
    }
  });

  test('a call for a new block finds the backend that has it, and the height never falls', async () => {
    const { call } = await three.gateway();
    const { chain } = three;
    let seen = 0;
    for (let round = 0; round < 6; round++) {
      chain.mine();
      three.follow([0, 1, 2].map((i) => (i === round % 3 ? 0 : 1)));
      const { header, logs } = chain.blocks().at(-1)!;
      const reads = [
        async () =>
          assert.equal((await call('eth_getBlockByNumber', header.number, false)).json.result?.hash, header.hash),
        async () => assert.equal((await call('eth_getBalance', '0x0', header.number)).json.result, header.hash),
        async () =>
          assert.deepEqual(
            (await call('eth_getLogs', { fromBlock: header.number, toBlock: header.number })).json.result,
            logs,
          ),
      ];
      await reads[round % reads.length]!();
      for (let i = 0; i < 3; i++) {
        const height = Number((await call('eth_blockNumber')).json.result);
        assert.ok(height >= seen);
        seen = height;
      }
    }
    assert.equal((await call('eth_getBlockByNumber', hex(chain.height + 1), false)).json.result, null);
  });

  test('a call at latest waits for a probe only if the head is older than head_refresh_ms', async () => {
    const isProbed = async (head_refresh_ms: number): Promise<boolean> => {
      const { call } = await three.gateway({ head_refresh_ms });
      await call('eth_blockNumber');
      await sleep(150);
      const methods: string[] = [];
      for (const node of three.nodes) node.intercept = ({ method }) => void methods.push(method);
      assert.equal((await call('eth_getBalance', '0x0', 'latest')).status, 200);
      return methods[0] === 'eth_blockNumber';
    };
    // On a busy machine, a probe of the first call can arrive late, and change either outcome.
    await until('a call without a probe', async () => !(await isProbed(10_000)));
    await until('a call after a probe', () => isProbed(100));
  });

  test('the receipt of a log that a client has seen is found', async () => {
    const { call } = await three.gateway({ preferred_servicers: three.addresses });
    const { chain, nodes } = three;
    await call('eth_blockNumber');
    do chain.mine();
    while (chain.logs(chain.height).length === 0);
    three.follow([1, 1, 0]);
    for (const node of nodes.slice(0, 2))
      node.intercept = ({ method }) => (method === 'eth_getLogs' ? refuse(-32_601, 'not found') : undefined);
    const [{ blockHash }] = (await call('eth_getLogs', {})).json.result;
    assert.equal((await call('eth_getTransactionReceipt', blockHash)).json.result?.blockHash, blockHash);
  });

  test('logs of an announced block are refused while only backends without it can be reached', async () => {
    const { call } = await three.gateway({ preferred_servicers: three.addresses });
    three.chain.mine();
    three.follow([0, 1, 1]);
    const { result: head } = (await call('eth_blockNumber')).json;
    three.nodes[0]!.isDown = true;
    const { status, json } = await call('eth_getLogs', { fromBlock: head, toBlock: head });
    assert.deepEqual([status >= 502, json.result], [true, undefined]);
  });

  test('a block that a backend finds by its hash does not raise the height', async () => {
    const { call } = await three.gateway();
    const result = { number: hex(three.chain.height + 2), hash: word(2 ** 40) };
    for (const node of three.nodes)
      node.intercept = ({ method }) => (method === 'eth_getBlockByHash' ? { result } : undefined);
    assert.deepEqual((await call('eth_getBlockByHash', result.hash, false)).json.result, result);
    assert.equal((await call('eth_blockNumber')).json.result, hex(three.chain.height));
  });

  test("one servicer's false height never reaches a client", async () => {
    const { call, servicers } = await three.gateway({ preferred_servicers: three.addresses });
    three.nodes[0]!.intercept = ({ method }) => (method === 'eth_blockNumber' ? { result: '0xffffff' } : undefined);
    for (let i = 0; i < 4; i++) assert.equal((await call('eth_blockNumber')).json.result, hex(three.chain.height));
    assert.equal((await servicers())[0]!.state, 'ahead');
  });

  test('a servicer that claims a few blocks that it does not have is set aside', async () => {
    const { call, servicers } = await three.gateway({ sync_check: true, check_interval_ms: 100 });
    const result = hex(three.chain.height + 2);
    three.nodes[0]!.intercept = ({ method }) => (method === 'eth_blockNumber' ? { result } : undefined);
    await until('the audit', async () => (await call('eth_gasPrice')) && (await servicers())[0]!.state === 'ahead');
  });

  test('backends of another chain get nothing but the check, even as a majority', async () => {
    const { call, servicers } = await three.gateway({ chain_id: 1, preferred_servicers: three.addresses });
    const others = three.nodes.slice(0, 2);
    for (const node of others) node.chainId = 5;
    for (let i = 0; i < 4; i++) assert.equal((await call('eth_gasPrice')).json.result, 'eth_gasPrice');
    assert.deepEqual(
      new Set(others.flatMap(({ calls }) => calls.map(({ method }) => method))),
      new Set(['eth_chainId']),
    );
    assert.deepEqual(
      (await servicers()).map(({ state }) => state),
      ['wrong_chain', 'wrong_chain', 'healthy'],
    );
  });
});

describe('answers without data', () => {
  test('a zero costs one call at a backend that refuses the blocks that it lacks', async () => {
    const { call } = await three.gateway({ preferred_servicers: three.addresses });
    for (const node of three.nodes)
      node.intercept = ({ method, params }) =>
        method === 'eth_getBalance' && Number(params?.[1]) <= three.chain.height ? { result: '0x0' } : undefined;
    for (let i = 0; i < 8; i++) assert.equal((await call('eth_getBalance', '0x0', 'latest')).json.result, '0x0');
    assert.equal(
      three.calls('eth_getBalance').filter(({ params }) => params?.[1] === hex(three.chain.height)).length,
      8,
    );
  });

  test('a zero for pruned state or for an unknown hash is neither delivered nor cached', async () => {
    const { call } = await three.gateway({ cache: true, preferred_servicers: three.addresses });
    for (const node of three.nodes.slice(0, 2))
      node.intercept = ({ method }) => (method === 'eth_getBalance' ? { result: '0x0' } : undefined);
    // True zeros use up the searches.
    three.nodes[2]!.intercept = ({ params }) => (params?.[0] === '0x1' ? { result: '0x0' } : undefined);
    for (let i = 0; i < 5; i++) assert.equal((await call('eth_getBalance', '0x1', hex(i))).json.result, '0x0');
    for (const { header } of [50, 50, 10, 60].map((number) => three.chain.blocks()[number]!)) {
      assert.equal((await call('eth_getBalance', '0x0', header.number)).json.result, header.hash);
      assert.equal((await call('eth_getBalance', '0x0', header.hash)).json.result, header.hash);
    }
    assert.equal((await call('eth_getBalance', '0x0', word(2 ** 40))).json.result, undefined);
  });

  test('a range that begins in pruned blocks comes from the archive, or is an error', async () => {
    const { call } = await three.gateway({ preferred_servicers: three.addresses });
    for (const node of three.nodes.slice(0, 2)) {
      node.intercept = ({ method, params }) => {
        if (method !== 'eth_getLogs') return undefined;
        const { fromBlock, toBlock } = params![0] as Record<string, string>;
        return { result: three.chain.logs(Math.max(60, Number(fromBlock)), Number(toBlock)) };
      };
    }
    const range = { fromBlock: hex(40), toBlock: hex(90) };
    assert.deepEqual((await call('eth_getLogs', range)).json.result, three.chain.logs(40, 90));
    assert.deepEqual((await call('eth_getLogs', { ...range, toBlock: 'pending' })).json.result, three.chain.logs(40));
    three.nodes[2]!.isDown = true;
    assert.equal((await call('eth_getLogs', range)).json.code, 'GATEWAY_BLOCK_UNAVAILABLE');
  });

  test('the empty encoding for an unknown block is delivered, but not cached', async () => {
    const { call } = await three.gateway({ cache: true });
    const method = 'eth_getRawTransactionByBlockHashAndIndex';
    for (const node of three.nodes) node.intercept = (one) => (one.method === method ? { result: '0x' } : undefined);
    for (let i = 0; i < 4; i++) {
      const { json, headers } = await call(method, word(2 ** 40), '0x0');
      assert.deepEqual([json.result, headers.get('relay-cache')], ['0x', 'miss']);
    }
  });
});

describe('rewriting', () => {
  test('a backend that takes only tags gets them, and that is remembered', async () => {
    for (const message of [
      'Invalid params',
      'QUANTITY not supported, just support TAG as latest',
      'method eth_call is not supported for old blocks',
    ]) {
      const { call } = await three.gateway({ allowed_servicers: three.addresses.slice(0, 1) });
      three.nodes[0]!.intercept = ({ method, params }) =>
        method === 'eth_call' && params?.[1] !== 'latest' ? refuse(-32_602, message) : undefined;
      assert.equal((await call('eth_call', {}, 'latest')).json.result, 'eth_call', message);
      three.reset();
      await call('eth_call', {}, 'latest');
      assert.deepEqual(
        three.calls('eth_call').map(({ params }) => params),
        [[{}, 'latest']],
        message,
      );
    }
  });

  test('an unknown error with a request id is delivered after two calls', async () => {
    const { call } = await three.gateway();
    for (const node of three.nodes)
      node.intercept = ({ method }) =>
        method === 'eth_call' ? refuse(-32_000, `no luck (request f${three.calls().length})`) : undefined;
    assert.match((await call('eth_call', {}, 'latest')).json.error.message, /no luck/);
    assert.equal(three.calls('eth_call').length, 2);
  });

  test('an estimate without a block, and a malformed block, are sent as written', async () => {
    const { call } = await three.gateway();
    for (const [method, ...params] of [
      ['eth_estimateGas', {}],
      ['eth_getBlockReceipts', null],
      ['eth_getCode', '0x0', null],
    ] as const) {
      await call(method, ...params);
      assert.deepEqual(
        three.calls(method).map((one) => one.params),
        [params],
      );
    }
  });
});

describe('batches', () => {
  test("a batch of one call keeps the backend's form after a second opinion", async () => {
    const { url } = await three.gateway();
    for (const node of three.nodes) {
      node.unwrapsBatches = true;
      node.intercept = () => refuse(-32_603, 'Internal error');
    }
    const { json } = await post(url, [callOf('block', [], 7)]);
    assert.deepEqual([json.id, three.calls('block').length], [7, 2]);
  });

  test('a write keeps its result if a read beside it finds no backend with its block', async () => {
    const { url, call } = await three.gateway({ preferred_servicers: three.addresses });
    three.chain.mine();
    three.follow([0, 1, 1]);
    await call('eth_blockNumber');
    three.follow([1, 1, 1]);
    const { status, json } = await post(url, [
      callOf('eth_sendRawTransaction', ['0x1'], 1),
      callOf('eth_getBlockByNumber', ['latest', false], 2),
    ]);
    assert.deepEqual(
      [status, json[0].result, json[1].code, three.calls('eth_sendRawTransaction').length],
      [200, 'eth_sendRawTransaction', 'GATEWAY_BLOCK_UNAVAILABLE', 1],
    );
  });

  test('calls with repeated or unusual ids are verified, and keep their ids', async () => {
    const { url } = await three.gateway({ preferred_servicers: three.addresses });
    three.follow([3, 0, 0]);
    const ids = [1, 1, null, 1.5, 2_147_483_647];
    const first = three.chain.height - 9;
    const { json } = await post(
      url,
      ids.map((id, i) => callOf('eth_getLogs', [{ fromBlock: hex(first + i) }], id)),
    );
    assert.deepEqual(
      json,
      ids.map((id, i) => ({ jsonrpc: '2.0', id, result: three.chain.logs(first + i) })),
    );
  });
});

describe('errors', () => {
  test("a revert is an answer, and a write is not repeated after a backend's error", async () => {
    const { call, servicers } = await three.gateway();
    for (const node of three.nodes) node.intercept = () => refuse(3, 'execution reverted: quota');
    for (let i = 0; i < 10; i++) assert.equal((await call('eth_call', {})).json.error.code, 3);
    assert.deepEqual(
      (await servicers()).map(({ score }) => score),
      [100, 100, 100],
    );
    for (const node of three.nodes) node.intercept = () => refuse(-32_005, 'rate limit');
    assert.equal((await call('eth_sendBundle', {})).json.error.code, -32_005);
    assert.deepEqual([three.calls('eth_call').length, three.calls('eth_sendBundle').length], [10, 1]);
  });

  test('a backend that lacks a method loses only that method, also within a batch', async () => {
    const { url, call, servicers } = await three.gateway({ preferred_servicers: three.addresses });
    three.nodes[0]!.intercept = ({ method }) => (method === 'trace_block' ? refuse(-32_601, 'not found') : undefined);
    const { json } = await post(url, [callOf('eth_gasPrice', [], 1), callOf('trace_block', ['0xc0'], 2)]);
    assert.deepEqual(
      json.map(({ result }: { result: string }) => result),
      ['eth_gasPrice', 'trace_block'],
    );
    await call('eth_gasPrice');
    assert.deepEqual(
      three.nodes[1]!.calls.map(({ method }) => method).filter((method) => method !== 'eth_blockNumber'),
      ['trace_block'],
    );
    const { state, method_scores } = (await servicers())[0]!;
    assert.deepEqual([state, method_scores], ['healthy', { trace_block: 75 }]);
  });

  test('a backend that has only errors of an unknown kind is corrected and loses points', async () => {
    const { call, servicers } = await three.gateway({ preferred_servicers: three.addresses });
    three.nodes[0]!.intercept = () => refuse(-32_000, 'something is wrong');
    const failed: boolean[] = [];
    for (let i = 0; i < 8; i++) failed.push('error' in (await call('eth_gasPrice')).json);
    assert.deepEqual(failed, Array(8).fill(false));
    assert.ok((await servicers())[0]!.method_scores.eth_gasPrice! < 100);
  });

  test("one client's slow calls leave the servicers usable", async () => {
    const { call, servicers } = await three.gateway({ try_timeout_ms: 100 });
    for (const node of three.nodes) node.intercept = () => new Promise(() => undefined);
    assert.equal((await call('debug_traceBlock', '0x1')).status, 502);
    assert.deepEqual(
      (await servicers()).map(({ score }) => score),
      [100, 100, 100],
    );
  });
});

describe('log ranges', () => {
  test('a range past the head is an error unless the service opts out, and a placeholder means latest', async () => {
    const { height } = three.chain;
    const [strict, lenient] = [await three.gateway(), await three.gateway({ partial_ranges: true })];
    const past = (blocks: number) => ({ fromBlock: hex(height - 9), toBlock: hex(height + blocks) });
    assert.equal((await strict.call('eth_getLogs', past(1))).json.code, 'GATEWAY_BLOCK_UNAVAILABLE');
    assert.equal((await strict.call('eth_getLogs', past(100_000))).json.code, 'GATEWAY_BLOCK_UNAVAILABLE');
    assert.deepEqual((await strict.call('eth_getLogs', past(2 ** 31))).json.result, three.chain.logs(height - 9));
    assert.deepEqual((await lenient.call('eth_getLogs', past(1))).json.result, three.chain.logs(height - 9));
  });

  test("a split from earliest begins at the backend's lowest block, and is not cached", async () => {
    const { call } = await three.gateway({ cache: true, cache_tip_ms: 60_000 });
    const result = three.chain.blocks()[50]!.header;
    for (const node of three.nodes) {
      node.intercept = ({ params }) =>
        params?.[0] === 'earliest'
          ? { result }
          : JSON.stringify(params).includes('earliest')
            ? refuse(-32_005, 'range')
            : undefined;
    }
    for (let i = 0; i < 2; i++) {
      const { json, headers } = await call('eth_getLogs', { fromBlock: 'earliest', toBlock: hex(80) });
      assert.deepEqual([json.result, headers.get('relay-cache')], [three.chain.logs(50, 80), 'miss']);
    }
  });

  test('a refused range is fetched in parts, alone and in a batch', async () => {
    const { url, call } = await three.gateway();
    for (const node of three.nodes) node.maxLogRange = 20;
    assert.deepEqual((await call('eth_getLogs', { fromBlock: '0x64' })).json.result, three.chain.logs(100));
    const { json } = await post(url, [
      callOf('eth_getLogs', [{ fromBlock: '0x0', toBlock: '0x20' }], 'a'),
      callOf('eth_chainId'),
    ]);
    assert.deepEqual([json[0].id, json[0].result, json[1].result], ['a', three.chain.logs(0, 32), '0x1']);
  });

  test("a range that needs too many calls gets the backend's refusal, at a small cost", async () => {
    const { call } = await three.gateway();
    for (const node of three.nodes) node.maxLogRange = 1;
    assert.match((await call('eth_getLogs', { fromBlock: '0x0', toBlock: '0xc0' })).json.error.message, /too wide/);
    assert.ok(three.calls().length < 15);
  });
});
