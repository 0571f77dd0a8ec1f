import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { genesisText, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { claimOf, serve } from '#actors/pocket/utility/testing/relays.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { parseStateProof } from '#chain/proofs/parse-state-proof.ts';
import { assertCursorsWork } from './testing/cursors.ts';
import { signedBy, startLedgerApi } from './testing/ledger-api.ts';
import { refused } from './testing/node.ts';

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
    blocks_per_session: '4',
    servicers_per_session: '1',
    session_grace: '0',
    claim_window_open_offset: '0',
    claim_window_close_offset: '2',
  },
});

const api = await startLedgerApi(GENESIS);
const { node, ledger } = api;
after(() => api.stop());

test('sessions, claims and actors can be queried, the first two with proofs', async () => {
  const ask = (chain: string, sessionHeight?: number) =>
    node.post('/v1/client/get_session', { app_address: app.hex, chain, session_height: sessionHeight });
  const first = (await ask('0001')).body;
  assert.deepEqual([first.session_height, first.session_number, first.servicers.length], [0, 0, 1]);
  assert.deepEqual(first.application.gateways, []);
  for (const [chain, height, code] of [
    ['0002', undefined, 'SESSION_APPLICATION_UNKNOWN'],
    ['0001', 9, 'SESSION_UNKNOWN'],
  ] as const) {
    refused(await ask(chain, height), 404, code);
  }
  assert.equal((await ask('ethereum')).status, 400);

  const assigned = [servicer, other].find(({ hex }) => hex === first.servicers[0].address)!;
  const id = { application: app.address, service: '0001', sessionHeight: 0n, sessionId: fromHex(first.session_id) };
  const claim = claimOf(serve(id, { servicer: assigned, gateway: app }, [7n]), assigned);
  while ((await ledger.persistence.ask.tip({})).height < 3n) await ledger.advance();
  const pay = { type: 'utility.MessageSend', from: servicer.address, to: other.address, amount: STAKE / 2n } as const;
  await ledger.advance([signedBy(servicer, pay, 9)]);
  await ledger.advance([signedBy(assigned, claim, 5)]);

  const claims = await node.query('claims', { servicer: assigned.hex });
  assert.deepEqual([claims.total_claims, claims.claims[0].amount, claims.claims[0].proved], [1, String(7 * 42), false]);
  await assertCursorsWork(node, 'claims', 'claims');
  assert.equal((await node.query('claims', { application: servicer.hex })).total_claims, 0);
  assert.deepEqual(await node.query('supported_chains'), { supported_chains: ['0001'] });
  const param = await node.query('param', { param_name: 'blocks_per_session' });
  assert.deepEqual(param, { parameter_name: 'blocks_per_session', parameter_value: '4', height: 0 });
  assert.equal((await node.query('param', { param_name: 'no_such' })).code, 'PARAM_NOT_FOUND');
  const apps = await node.query('apps');
  assert.deepEqual([apps.total_apps, apps.apps[0].staked_amount], [1, String(STAKE - 7n * 42n)]);

  const claimId = { servicer: assigned.hex, application: app.hex, service: '0001', session_height: 0 };
  const proof = await node.post('/v1/proof/claim', claimId);
  assert.equal(proof.status, 200, proof.text);
  assert.equal(proof.body.decoded.amount, String(7 * 42));
  const session = await node.post('/v1/proof/session', { session_height: 4 });
  assert.equal(session.body.decoded.session_number, 1);
  const absent = await node.post('/v1/proof/session', { session_height: 400 });
  assert.equal(absent.body.value, null);
  for (const { body } of [proof, session, absent]) parseStateProof(body);
});
