import assert from 'node:assert/strict';
import { test } from 'node:test';
import { API_KEYS } from '../world/gateway.ts';
import { BACKENDS, ScriptedWorld } from './scripted-world.ts';

const { run } = ScriptedWorld;
const QUOTA = { error: { code: -32_005, message: 'daily request limit exceeded' } };

test(
  'a refused transaction is offered to another backend, and no other write is',
  run({ allowed_methods: ['*', '/*', 'eth_sendTransaction'] }, async (net) => {
    const send = async (method: string, ...steps: object[]) => {
      net.arrivals = [];
      net.script = () => steps.shift() ?? false;
      return [(await net.send('a', method)).error?.message, net.arrivals.length];
    };
    assert.deepEqual(await send('eth_sendRawTransaction', QUOTA, { error: 'no', status: 429 }), [undefined, 3]);
    assert.deepEqual(await send('/broadcast_tx_sync?tx=0x1', QUOTA), [undefined, 2]);
    assert.deepEqual(await send('sendTransaction', QUOTA, QUOTA, QUOTA), [QUOTA.error.message, 3]);
    assert.deepEqual(await send('eth_sendTransaction', QUOTA), [QUOTA.error.message, 1]);
    assert.deepEqual(await send('eth_sendRawTransaction', { error: { message: 'nonce too low' } }), [
      'nonce too low',
      1,
    ]);
    const [lost] = await send('eth_sendRawTransaction', QUOTA, {
      failure: { reason: 'HTTP_TIMEOUT', mayBeDone: true },
    });
    assert.match(lost, /may have been executed/);
  }),
);

test(
  'a client that makes backends return 429 or 503 moves only itself',
  run({}, async (net) => {
    const own = await net.ask('other');
    for (const status of [429, 503]) {
      net.script = ({ method }) => method !== 'getBalance' && { status, error: 'busy' };
      net.arrivals = [];
      for (let i = 0; i < 2 * BACKENDS; i++) {
        assert.equal((await net.send('greedy', `/generate${status}?words=${i}`)).status, status);
        assert.equal(await net.ask('other'), own);
      }
      assert.equal(new Set(net.arrivals.map(({ backend }) => backend)).size, BACKENDS);
    }
  }),
);

test(
  'the gateway learns which backends lack a GET route',
  run({}, async (net) => {
    const refusal = (data: string) => ({ status: 500, error: { code: -32_603, message: 'Internal error', data } });
    net.script = ({ backend, method }) => {
      if (backend < 4) return refusal('transaction indexing is disabled');
      return method.endsWith('=none') && refusal('tx (AB) not found');
    };
    for (let i = 0; i < 30; i++) assert.ok((await net.ask(`client ${i}`, `/tx?hash=${i}`)) >= 4);
    assert.equal(net.arrivals.length, 34);
    assert.equal((await net.send('a', '/tx?hash=none')).error.data, 'tx (AB) not found');
  }),
);

test(
  'skipped slots cost the backends with history nothing, so gaps stop confirming each other after one correction',
  run({}, async (net) => {
    net.script = ({ backend, params: [slot] }) => {
      if (backend < 3)
        return { error: { code: -32_007, message: 'Slot 5 was skipped, or missing due to ledger jump' } };
      return (
        Number(slot) % 2 === 1 && {
          error: { code: -32_009, message: 'Slot 5 was skipped, or missing in long-term storage' },
        }
      );
    };
    let isCorrected = false;
    for (let slot = 0; slot < 120; slot++) {
      net.arrivals = [];
      const isFound = (await net.ask(`client ${slot % 7}`, 'getBlock', [slot])) !== undefined;
      if (isCorrected) assert.equal(isFound, slot % 2 === 0, `slot ${slot}`);
      isCorrected ||= isFound && net.arrivals.length > 1;
    }
    assert.ok(isCorrected);
  }),
);

test(
  'a trace in which the tracer has given up is not cached',
  run({ cache: true }, async (net) => {
    const entries = [{ error: 'execution timeout' }, { error: 'no tracer' }, { result: { error: 'out of gas' } }];
    net.script = ({ method }) => ({
      result: method === 'eth_blockNumber' ? '0x100' : [entries.shift(), { result: {} }],
    });
    for (const status of ['miss', 'miss', 'miss', 'hit'])
      assert.equal((await net.send('a', 'debug_traceBlockByNumber', ['0x5'])).header('relay-cache'), status);
  }),
);

test(
  'a header that pages can read marks the answers that are not checked',
  run({}, async (net) => {
    net.script = () => ({ result: '0x100' });
    const read = async (method: string, ...params: unknown[]) =>
      (await net.send('a', method, params)).header('relay-guarantees');
    for (const method of ['eth_callMany', 'eth_gasPrice', 'starknet_unheardOf', 'getSlot', '/status'])
      assert.equal(await read(method), 'none');
    for (const tag of ['latest', 'pending']) assert.equal(await read('eth_getStorageValues', {}, tag), undefined);
    const batch = JSON.stringify(['eth_chainId', 'txpool_status'].map((method, id) => ({ id, method })));
    const { headers } = (await net.gateway.request(API_KEYS[0], '', batch))!;
    assert.match(headers.join(), /relay-guarantees,partial.*access-control-expose-headers,\*/);
  }),
);

test(
  "an old Solana transaction is found although the client's backend has no history",
  run({}, async (net) => {
    const own = await net.ask('a');
    net.script = ({ backend, params: [id] }) =>
      (id === 'none' || (id === 'old' && backend === own)) && { result: null };
    assert.equal(typeof (await net.ask('a', 'getTransaction', ['old'])), 'number');
    assert.deepEqual([await net.ask('a', 'getTransaction', ['none']), await net.ask('a')], [null, own]);
  }),
);

test(
  'a read is repeated elsewhere if the write in its batch gets no answer',
  run({}, async (net) => {
    net.script = ({ method }) => (method === 'sendTransaction' ? { delayMs: 60_000 } : { result: 'read' });
    const batch = ['getBalance', 'sendTransaction'].map((method, id) => ({ id, method, params: [] }));
    const { body } = (await net.gateway.request(API_KEYS[0], '', JSON.stringify(batch), 'a', {}))!;
    const [read, write] = JSON.parse(Buffer.from(body).toString());
    assert.equal(read?.result, 'read');
    assert.match(write.error.message, /may have been executed/);
  }),
);
