import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep } from '#runtime/clock.ts';
import { gatewayEndpoint } from '../direct/endpoint.ts';
import { callOf } from '../direct/user.ts';
import { hex } from '../oracle/block-tree.ts';
import { scenarioOf } from '../scenario.ts';
import { World } from '../world/world.ts';
import { BACKENDS, ScriptedWorld } from './scripted-world.ts';

const HEAD = 10_000;
const CALLS = 800;

for (const pauseMs of [0, 2, 50]) {
  test(`calls for state, ${pauseMs} ms apart, are spread although one backend reports each fast block first`, async () => {
    const world = new World(scenarioOf(3, { profile: 'steady', blockMs: 250, software: ['erigon'] }));
    const endpoint = gatewayEndpoint(world, 'bot');
    const { clock, oracle } = world;
    endpoint.open(JSON.stringify({ id: 1, ...callOf('eth_subscribe', 'newHeads') }), () => undefined);
    void sleep(clock, 5_000).then(async () => {
      oracle.startBill();
      for (let i = 0; i < CALLS; i++) {
        void endpoint.call(callOf('eth_getBalance', `0x${String(i).padStart(40, '0')}`, 'latest'));
        await sleep(clock, pauseMs);
      }
    });
    await world.runUntil(() => oracle.counts.answers + oracle.counts.errors === CALLS);
    // Spreading the calls may cost a probe for each block, beside the usual two a second.
    oracle.checkCost('calls', CALLS, 1.15, (CALLS * pauseMs) / world.scenario.blockMs);
    oracle.checkLoad();
    assert.deepEqual([world.violations, oracle.counts.errors], [[], 0]);
  });
}

test(
  'a preferred servicer gets the calls for state although others report each block first',
  ScriptedWorld.run({ preferred_servicers: ['03'.repeat(20)] }, async (net) => {
    net.script = ({ method }) => method === 'eth_blockNumber' && { result: hex(HEAD + Math.floor(net.nowMs / 1_000)) };
    for (let i = 0; i < 20; i++) {
      assert.equal(await net.ask('wallet', 'eth_getBalance', ['0xaa', 'latest']), 3);
      await net.sleep(400);
    }
  }),
);

test(
  'a null for an index that the latest block lacks takes two tries',
  ScriptedWorld.run({}, async (net) => {
    net.script = ({ method }) => ({ result: method === 'eth_blockNumber' ? hex(HEAD) : null });
    await net.ask('explorer', 'eth_blockNumber');
    net.arrivals = [];
    assert.equal(await net.ask('explorer', 'eth_getTransactionByBlockNumberAndIndex', ['latest', '0x9']), null);
    assert.deepEqual(
      net.arrivals.map(({ method, params }) => params[0] ?? method),
      [hex(HEAD), 'eth_blockNumber', 'latest'],
    );
  }),
);

test(
  'with an archival_depth of 64, the only backend that keeps more state than Nethermind is found',
  ScriptedWorld.run({ archival_depth: 64 }, async (net) => {
    net.script = ({ backend, method }) => {
      if (method === 'eth_blockNumber') return { result: hex(HEAD) };
      return backend < BACKENDS - 1 && { error: { code: -32_002, message: 'No state available for block 9900' } };
    };
    for (let i = 0; i < 10; i++)
      assert.equal(await net.ask('wallet', 'eth_getBalance', ['0xaa', hex(HEAD - 100)]), BACKENDS - 1);
  }),
);

/** Shows the gateway the chain's head, and waits until every report has expired. */
async function learnHead(net: ScriptedWorld): Promise<void> {
  net.script = () => ({ result: hex(HEAD) });
  await net.ask('wallet', 'eth_blockNumber');
  await net.sleep(61_000);
}

const readState = (net: ScriptedWorld) => net.send('wallet', 'eth_getBalance', ['0xaa', hex(HEAD - 10)]);

for (const [name, step] of Object.entries({
  'are down': { failure: { reason: 'RELAY_BACKEND_DOWN', mayBeDone: false } },
  'limit the rate': { status: 429, error: { code: -32_005, message: 'rate limit exceeded' } },
  'have spent their quota': { error: { code: -32_005, message: 'daily request limit exceeded' } },
})) {
  test(
    `if all backends ${name}, state fails like a call that needs no probe`,
    ScriptedWorld.run({}, async (net) => {
      await learnHead(net);
      net.script = () => step;
      const [state, other] = [await readState(net), await net.send('wallet', 'eth_gasPrice')];
      assert.deepEqual([state.status, state.error], [other.status, other.error]);
    }),
  );
}

test(
  'backends that exceed the usual timeout of a probe still serve state',
  ScriptedWorld.run({}, async (net) => {
    await learnHead(net);
    net.script = ({ method }) => ({ result: method === 'eth_blockNumber' ? hex(HEAD) : '0x7', delayMs: 5_000 });
    assert.equal((await readState(net)).result, '0x7');
  }),
);

test(
  'backends that refuse eth_blockNumber still serve state',
  ScriptedWorld.run({}, async (net) => {
    await learnHead(net);
    net.script = ({ method }) => {
      if (method === 'eth_blockNumber') return { error: { code: -32_601, message: 'method not allowed' } };
      const head = { number: hex(HEAD), hash: `0x${'1'.repeat(64)}`, parentHash: `0x${'2'.repeat(64)}` };
      return { result: method === 'eth_getBalance' ? '0x7' : head };
    };
    assert.equal((await readState(net)).result, '0x7');
  }),
);
