import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { RealLedger } from '../../../test/support/real-ledger.ts';
import { fromHex, toHex } from '../chain/encoding/hex.ts';
import { parseStateProof } from '../chain/state/proofs/parse-state-proof.ts';
import { signTransaction } from '../chain/transactions/transaction.ts';
import { type TestServer, testServer } from '../persistence/testing/harness.ts';
import { genesisText, NETWORK, type TestKey, testKey } from '../utility/testing/fixtures.ts';
import { claimOf, serve } from '../utility/testing/relays.ts';
import { healthyPeers, startNode, type TestNode } from './testing/node.ts';

const STAKE = 15_000_000_000n;
const [validator, app, servicer, other] = [1, 2, 3, 4].map(testKey) as [TestKey, TestKey, TestKey, TestKey];
const staked = ({ hex, publicKey }: TestKey) => {
  return { address: hex, public_key: toHex(publicKey), chains: ['0001'], staked_amount: String(STAKE), output: hex };
};
const GENESIS = genesisText([validator], [[servicer, STAKE]], {
  relays_from_height: 0,
  tx_window_blocks: 50,
  applications: [staked(app)],
  servicers: [servicer, other].map((key) => ({ ...staked(key), service_url: 'localhost:1' })),
  params: {
    ...{ blocks_per_session: '4', servicers_per_session: '1', session_grace: '0' },
    ...{ claim_window_open_offset: '0', claim_window_close_offset: '2' },
  },
});

let server: TestServer;
let ledger: RealLedger;
let node: TestNode;
before(async () => {
  server = await testServer();
  ledger = await RealLedger.start(server.url, { schema: 'potoroo', genesis: GENESIS });
  const { session, prove } = ledger.persistence.ask;
  const asked = { ...healthyPeers().persistence, session, prove } as unknown as ReturnType<
    typeof healthyPeers
  >['persistence'];
  node = await startNode({ ...healthyPeers(), persistence: asked }, {}, server.url);
});
after(async () => {
  await node.behaviour.stop();
  await ledger.stop();
  await server.stop();
});

test('sessions, claims and actors can be queried, the first two with proofs', async () => {
  const ask = (chain: string, sessionHeight?: number) =>
    node.post('/v1/client/get_session', { app_address: app.hex, chain, session_height: sessionHeight });
  const first = (await ask('0001')).body;
  assert.deepEqual([first.session_height, first.session_number, first.servicers.length], [0, 0, 1]);
  assert.deepEqual(first.application.gateways, []);
  for (const [chain, height, code] of [
    ['0002', 0, 'SESSION_APPLICATION_UNKNOWN'],
    ['0001', 9, 'SESSION_UNKNOWN'],
  ] as const) {
    const { status, body } = await ask(chain, height);
    assert.deepEqual([status, body.code], [404, code]);
  }
  assert.equal((await ask('ethereum')).status, 400);

  const seated = [servicer, other].find(({ hex }) => hex === first.servicers[0].address)!;
  const id = { application: app.address, service: '0001', sessionHeight: 0n, sessionId: fromHex(first.session_id) };
  const claim = claimOf(serve(id, { servicer: seated, gateway: app }, [7n]), seated);
  while ((await ledger.persistence.ask.tip({})).height < 3n) await ledger.advance();
  const unsigned = { message: claim, nonce: 'claim', networkId: NETWORK, validUntilHeight: 5n };
  const pay = {
    message: { type: 'utility.MessageSend' as const, from: servicer.address, to: other.address, amount: STAKE / 2n },
  };
  await ledger.advance([
    signTransaction({ ...pay, nonce: 'pay', networkId: NETWORK, validUntilHeight: 9n }, servicer.seed).bytes,
  ]);
  await ledger.advance([signTransaction(unsigned, seated.seed).bytes]);

  const claims = (await node.post('/v1/query/claims', { servicer: seated.hex })).body;
  assert.deepEqual([claims.total_claims, claims.claims[0].amount, claims.claims[0].proved], [1, String(7 * 42), false]);
  assert.equal((await node.post('/v1/query/claims', { application: servicer.hex })).body.total_claims, 0);
  assert.deepEqual((await node.post('/v1/query/supported_chains', {})).body, { supported_chains: ['0001'] });
  const param = (await node.post('/v1/query/param', { param_name: 'blocks_per_session' })).body;
  assert.deepEqual(param, { parameter_name: 'blocks_per_session', parameter_value: '4', height: 0 });
  assert.equal((await node.post('/v1/query/param', { param_name: 'no_such' })).body.code, 'PARAM_NOT_FOUND');
  const apps = (await node.post('/v1/query/apps', {})).body;
  assert.deepEqual([apps.total_apps, apps.apps[0].staked_amount], [1, String(STAKE - 7n * 42n)]);

  const asked = { servicer: seated.hex, application: app.hex, service: '0001', session_height: 0 };
  const proof = await node.post('/v1/proof/claim', asked);
  assert.equal(proof.status, 200, proof.text);
  assert.equal(proof.body.decoded.amount, String(7 * 42));
  const session = await node.post('/v1/proof/session', { session_height: 4 });
  assert.equal(session.body.decoded.session_number, 1);
  const absent = await node.post('/v1/proof/session', { session_height: 400 });
  assert.equal(absent.body.value, null);
  for (const { body } of [proof, session, absent]) parseStateProof(body);
});
