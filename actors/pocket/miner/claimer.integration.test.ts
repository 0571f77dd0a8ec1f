import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Registry } from 'prom-client';
import type { SessionRequest } from '#actors/pocket/persistence/protocol.ts';
import { silent, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import type { Earning } from '#actors/pocket/relay/earnings/earnings.ts';
import { healthyPeers, startNode } from '#actors/pocket/rpc/testing/node.ts';
import {
  genesisText,
  SHORT_SESSIONS,
  stakedEntry,
  type TestKey,
  testKey,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { submitReply, submitted } from '#actors/pocket/utility/testing/submit.ts';
import type { CallOptions } from '#api/client/connection.ts';
import type { ResponseSchema } from '#api/routes/route.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { RealLedger } from '#test/support/real-ledger.ts';
import { LaggingBalancer } from '#test/support/relays/lagging-balancer.ts';
import { recordsOf } from '#test/support/relays/relay-records.ts';
import { Claimer } from './claimer.ts';
import { ChainApi } from './io/chain-api.ts';
import { minerMetrics } from './metrics.ts';
import { RelayLogStore } from './relay-log-store.ts';

const BALANCE = 1_000_000n;
const [validator, app, staked, understaked] = [1, 2, 3, 4].map(testKey) as [TestKey, TestKey, TestKey, TestKey];
const servicers = [staked, understaked];
/** A claim is worth 252 uPOKT and capped at 200, its fine is 200,000,000, and one in a million needs a proof. */
const GENESIS = genesisText(
  [validator],
  servicers.map((key): [TestKey, bigint] => [key, BALANCE]),
  {
    relays_from_height: 0,
    applications: [stakedEntry(app, 1_600n)],
    servicers: [stakedEntry(staked, 200_000_000n), stakedEntry(understaked, 199_999_999n)],
    params: {
      ...SHORT_SESSIONS,
      message_claim_fee: '0',
      app_minimum_stake: '1',
      proof_request_probability_ppm: '1',
      proof_requirement_threshold: '1000',
      proof_missing_penalty: '1000000000',
    },
  },
);

/** Counts the requests for claims. */
class CountingApi extends NodeApi {
  claimRequests = 0;

  override requestJson<T>(path: string, body: unknown, schema: ResponseSchema<T>, options?: CallOptions): Promise<T> {
    if (path === '/v1/query/claims') this.claimRequests++;
    return super.requestJson(path, body, schema, options);
  }
}

async function startChain(t: TestContext) {
  const server = await testServer();
  const ledger = await RealLedger.start(server.url, { schema: 'potoroo', genesis: GENESIS });
  const peers = healthyPeers();
  peers.utility.submit = async (body) => submitReply(await ledger.trySubmit(...submitted(body)));
  Object.assign(peers.persistence, {
    session: (request: SessionRequest) => ledger.peer.ask('session', request),
  });
  const node = await startNode(peers, {}, server.url, '', parseGenesis(GENESIS).networkId);
  t.after(async () => {
    await node.behaviour.stop();
    await ledger.stop();
    await server.stop();
  });
  return { server, ledger, node };
}

test('the earnings agree with what the chain paid, also if a node is behind, and all keys share one request', async (t) => {
  const [{ server, ledger, node }, lagging] = await Promise.all([startChain(t), startChain(t)]);
  const balancer = await LaggingBalancer.start(node.url, lagging.node.url);
  t.after(() => balancer.stop());
  const { params } = parseGenesis(GENESIS);
  const { id } = await ledger.peer.ask('session', { application: app.address, service: '0001', height: 0n });
  const startMiner = async (name: string, sessionId = id, url = node.url) => {
    const api = new CountingApi({ url, address_file: '' });
    t.after(() => api.close());
    const logs = await RelayLogStore.open(join(server.home, name), []);
    const served = { application: app.address, service: '0001', sessionHeight: 0n, units: 6n };
    for (const { address } of servicers)
      logs.append({ ...served, servicer: address, records: recordsOf(3, 1, sessionId) });
    const settled = new Map<string, Earning>();
    const claimer = new Claimer({
      api: new ChainApi(api),
      logs,
      metrics: minerMetrics(new Registry()),
      log: silent,
      belowFee: true,
      keys: new Map(servicers.map(({ hex, seed }) => [hex, seed])),
      isServing: async () => false,
      settled: async (earning) => void settled.set(earning.servicer, earning),
    });
    return { api, settled, follow: (height: bigint) => claimer.follow({ height, params }) };
  };
  // Both have the same logs, so they sign the same transactions. The second is down until everything is settled.
  const [current, away] = [await startMiner('current'), await startMiner('away')];
  const foreign = await startMiner('foreign', new Uint8Array(32));
  const [balanced, balancedAway, withHeaders] = [
    await startMiner('balanced', id, balancer.url),
    await startMiner('balanced-away', id, balancer.url),
    await startMiner('with-headers', id, balancer.url),
  ];
  const sessionLog = { servicer: staked.address, application: app.address, service: '0001', sessionHeight: 0n };
  assert.equal(await new ChainApi(current.api).cap(sessionLog), 200n);
  for (let height = 1n; height <= 22n; height++) {
    await ledger.decide();
    if (height <= 10n) await lagging.ledger.decide();
    await balanced.follow(height);
    await foreign.follow(height);
    await current.follow(height);
  }
  await away.follow(22n);
  balancer.hasSyncedNode = false;
  await assert.rejects(balancedAway.follow(22n), { code: 'NODE_BEHIND' });
  assert.equal(balancedAway.settled.size, 0, 'a node that is behind settles nothing');
  balancer.hasSyncedNode = true;
  await balancedAway.follow(22n);
  balancer.dropsHeaders = false;
  await withHeaders.follow(22n);
  assert.equal(current.api.claimRequests, 12, 'one for each of the heights 11 to 22');

  assert.match(foreign.settled.get(staked.hex)!.reason, /served on another network/);

  const balances = await Promise.all(servicers.map(({ hex }) => node.post('/v1/query/balance', { address: hex })));
  assert.deepEqual(
    balances.map(({ body }) => BigInt(body.balance) - BALANCE),
    [158n, 0n],
  );
  for (const { settled } of [current, away, balanced, balancedAway, withHeaders]) {
    const [paid, returned] = servicers.map(({ hex }) => settled.get(hex));
    assert.deepEqual([paid?.state, paid?.upokt, returned?.state], ['paid', '158', 'lost']);
    assert.match(returned!.reason, /returned the amount to the application/);
    assert.ok(Date.parse(paid!.time!) > 0);
  }
});
