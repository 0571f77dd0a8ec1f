import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type TestDatabases, testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import {
  address,
  decide,
  startActor,
  type TestActor,
  testGenesis,
  VALIDATOR,
} from '#actors/pocket/persistence/testing/harness.ts';
import {
  ATOM,
  ATOM_PATH,
  commitmentKey,
  HOLDER,
  IBC_HISTORY,
  OSMO,
  OSMO_PATH,
  RECEIPT_KEY,
  verifyIbcProof,
} from '#actors/pocket/persistence/testing/ibc-history.ts';
import { getIbcSummary, listRateLimits } from '#api/routes/ibc.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { checkpointOf, checkpointSet, encodeCheckpointSet, encodeSignedHeader } from '#chain/ibc/checkpoint.ts';
import { parseStateProof } from '#chain/proofs/parse-state-proof.ts';
import { type Proven, trustGenesis, verifyStateProof } from '#chain/proofs/state-proof.ts';
import { stateProofJsonSchema } from '#chain/proofs/state-proof-schema.ts';
import { CodedError } from '#runtime/errors.ts';
import type { RpcConfig } from './config.ts';
import { type Answer, healthyPeers, nodesOfEachTest, refused, type TestNode } from './testing/node.ts';

/** Blocks of the chain; the state of the last three can be proven. */
const HEIGHT = 7n;
const KEPT = 3;

const genesis = testGenesis({ accounts: 20 });
const trust = trustGenesis(parseGenesis(genesis));
const someone = toHex(address(1));
const startTestNode = nodesOfEachTest();
let databases: TestDatabases;
let persistence: TestActor;

before(async () => {
  databases = await testDatabases();
  persistence = await startActor(databases.url, { genesis, proofHeights: KEPT });
  for (let height = 1n; height <= HEIGHT; height++) {
    const accounts = [{ address: address(1), amount: 10n ** 25n + height }];
    await decide(persistence, { accounts, ...IBC_HISTORY[Number(height) - 1] });
  }
});
after(async () => {
  await persistence.stop();
  await databases.stop();
});

/** The HTTP API in front of a real persistence. */
function start(prove = persistence.ask.prove, config: Partial<RpcConfig> = {}): Promise<TestNode> {
  const peers = healthyPeers();
  peers.persistence = { ...persistence.packed, prove } as typeof peers.persistence;
  return startTestNode(peers, config, databases.url);
}

function verified({ status, text }: Answer): Proven {
  assert.equal(status, 200, text);
  const json: unknown = JSON.parse(text);
  stateProofJsonSchema.parse(json);
  return verifyStateProof(parseStateProof(json), trust);
}

test('an account balance is proven at every retained height, by default the latest', async () => {
  const node = await start();
  for (const height of [undefined, 5, 6, 7]) {
    const answer = await node.post('/v1/proof/account', { address: someone.toUpperCase(), height });
    const { value, header } = verified(answer);
    const at = BigInt(height ?? HEIGHT);
    assert.equal(header.header.height, at);
    assert.deepEqual(value, { tree: 'account', account: { address: address(1), amount: 10n ** 25n + at } });
    assert.deepEqual(answer.body.decoded, { address: someone, amount: String(10n ** 25n + at) });
    assert.equal(answer.body.network_id, 'test');
  }
  const latest = await node.post('/v1/proof/account', { address: someone });
  assert.equal(latest.body.height, Number(HEIGHT));
});

test('actors, parameters and absent keys are proven', async () => {
  const node = await start();
  const validator = toHex(address(VALIDATOR));
  const staked = await node.post('/v1/proof/actor', { actor_type: 'validator', address: validator });
  assert.equal(verified(staked).value?.tree, 'val');
  assert.equal(staked.body.decoded.staked_amount, '1000000000000');
  const app = await node.post('/v1/proof/actor', { actor_type: 'application', address: validator });
  assert.equal(verified(app).value?.tree, 'app');
  assert.equal(app.body.decoded.actor_type, 'application');
  const absent = await node.post('/v1/proof/actor', { actor_type: 'fisherman', address: validator });
  assert.equal(verified(absent).value, null);
  assert.deepEqual([absent.body.value, absent.body.decoded], [null, null]);
  const fee = await node.post('/v1/proof/param', { param_name: 'message_send_fee' });
  verified(fee);
  assert.deepEqual(fee.body.decoded, { parameter_name: 'message_send_fee', parameter_value: '10000', height: 0 });
  assert.equal(verified(await node.post('/v1/proof/param', { param_name: 'no_such_fee' })).value, null);
  assert.equal(verified(await node.post('/v1/proof/account', { address: 'ab'.repeat(20) })).value, null);
});

test('a pruned height returns 410 with the oldest retained height; a future height returns 404', async () => {
  const node = await start();
  const ask = (height: number) => node.post('/v1/proof/account', { address: someone, height });
  const gone = await ask(4);
  refused(gone, 410, 'PROOF_PRUNED');
  assert.match(gone.body.message, /oldest height that this node can prove is 5/);
  refused(await ask(8), 404, 'BLOCK_NOT_FOUND');
});

test('invalid requests return 400', async () => {
  const node = await start();
  for (const [route, body, code] of [
    ['account', {}, 'INVALID_REQUEST'],
    ['account', { address: 'xyz' }, 'HEX_INVALID'],
    ['account', { address: someone, height: -1 }, 'INVALID_REQUEST'],
    ['account', { address: someone, tree: 'pool' }, 'INVALID_REQUEST'],
    ['actor', { address: someone }, 'INVALID_REQUEST'],
    ['actor', { address: someone, actor_type: 'val' }, 'INVALID_REQUEST'],
    ['param', { param_name: 'Fee; drop' }, 'INVALID_REQUEST'],
    ['param', { param_name: 'a'.repeat(129) }, 'INVALID_REQUEST'],
  ] as const) {
    refused(await node.post(`/v1/proof/${route}`, body), 400, code);
  }
});

test('proof requests return 503 over the limit or while an actor restarts', async () => {
  let release = (): void => undefined;
  const held = new Promise<void>((resolve) => (release = resolve));
  const slow: typeof persistence.ask.prove = async (body) => {
    await held;
    return persistence.ask.prove(body);
  };
  const node = await start(slow, { max_concurrent_proofs: 2 });
  const pending = Array.from({ length: 5 }, () => node.post('/v1/proof/account', { address: someone }));
  // The admitted requests are held until the others are refused, so that a late one finds no free slot.
  let refusals = 0;
  for (const answer of pending) {
    void answer.then(({ body }) => {
      if (body.code === 'RPC_BUSY' && ++refusals === 3) release();
    });
  }
  const statuses = (await Promise.all(pending)).map(({ status }) => status);
  assert.deepEqual(statuses.sort(), [200, 200, 503, 503, 503]);
  const dying = await start(() => Promise.reject(new CodedError('ACTOR_RESTARTED', 'it is restarting')));
  refused(await dying.post('/v1/proof/param', { param_name: 'acl_owner' }), 503, 'ACTOR_RESTARTED');
});

test('IBC keys are proven present or absent at every retained height, as ICS-23 verifies it', async () => {
  const node = await start();
  const keys = [RECEIPT_KEY, ...Array.from({ length: 63 }, (_, sequence) => commitmentKey(BigInt(sequence)))];
  for (const [height, open] of [
    [5, [3n]],
    [7, [3n, 10n]],
  ] as const) {
    const { state_hash } = (await node.query('block', { height })).block.block_header;
    const { body } = await node.post('/v1/ibc/proofs', { keys, height });
    const proofs: { key: string; value: string | null; proof: string }[] = body.proofs;
    for (const { key, value, proof } of proofs) {
      verifyIbcProof(fromHex(state_hash), key, {
        value: value === null ? null : fromHex(value),
        proof: fromHex(proof),
      });
    }
    assert.deepEqual([body.height, proofs.map(({ key }) => key)], [height, keys]);
    assert.deepEqual(
      proofs.flatMap(({ key, value }) => (value === null ? [] : key)),
      [RECEIPT_KEY, ...open.map(commitmentKey)],
    );
  }
  for (const [body, code] of [
    [{ keys, height: 4 }, 'PROOF_PRUNED'],
    [{ keys, height: 8 }, 'BLOCK_NOT_FOUND'],
    [{ keys: [...keys, 'one/more'] }, 'INVALID_REQUEST'],
    [{ keys: [] }, 'INVALID_REQUEST'],
    [{ keys: ['a\0'] }, 'INVALID_REQUEST'],
  ] as const) {
    assert.equal((await node.post('/v1/ibc/proofs', body)).body.code, code);
  }
});

test('the IBC state is listed by prefix or by keys, page by page', async () => {
  const node = await start();
  const list = async (request: object): Promise<string[][]> => {
    const { entries, next_cursor, height } = (await node.post('/v1/ibc/state', request)).body;
    assert.equal(height, Number(HEIGHT));
    const page = entries.map(({ key }: { key: string }) => key);
    return next_cursor === undefined ? [page] : [page, ...(await list({ ...request, cursor: next_cursor }))];
  };
  assert.deepEqual(await list({ prefix: 'commitments/', limit: 1 }), [[commitmentKey(10n)], [commitmentKey(3n)]]);
  assert.deepEqual(await list({ tree: 'token', prefix: 'packet/' }), [['packet/channel-0/10', 'packet/channel-0/3']]);
  assert.deepEqual(await list({ keys: [RECEIPT_KEY, commitmentKey(1n), RECEIPT_KEY] }), [[RECEIPT_KEY]]);
  assert.deepEqual(await list({ prefix: "%'" }), [[]]);
  assert.deepEqual((await list({ limit: 4 })).flat(), (await list({}))[0]);
  const { body } = await node.post('/v1/ibc/state', { prefix: 'receipts/' });
  assert.deepEqual(body.entries, [{ key: RECEIPT_KEY, value: '01', height: 3 }]);
});

test('token balances list uPOKT and the vouchers that an account held at a height', async () => {
  const node = await start();
  const ask = (request: object) => node.query('token_balances', { address: HOLDER, ...request });
  const upokt = { denom: 'upokt', path: 'upokt', amount: '1000000' };
  const atom = { denom: ATOM, path: ATOM_PATH, amount: String(2n ** 127n) };
  const [first, second] = [atom, { denom: OSMO, path: OSMO_PATH, amount: '8' }].sort((a, b) =>
    a.denom < b.denom ? -1 : 1,
  );
  assert.deepEqual(await ask({}), { height: 7, balances: [upokt, atom] });
  assert.deepEqual(await ask({ height: 2 }), { height: 2, balances: [upokt] });
  assert.deepEqual(await ask({ height: 3, limit: 1 }), {
    height: 3,
    balances: [upokt, first],
    next_cursor: first!.denom,
  });
  assert.deepEqual(await ask({ height: 3, limit: 1, cursor: first!.denom }), { height: 3, balances: [second] });
});

test('the IBC summary shows the status of clients, and follows a channel to the substitute of its client', async () => {
  const node = await start();
  const summary = getIbcSummary.response.parse((await node.post('/v1/ibc/summary', {})).body);
  assert.deepEqual(
    summary.clients.map((one) => [one.client_id, one.chain_id, one.status, one.substitute, one.expires_at_ms - 1.8e12]),
    [
      ['07-tendermint-0', 'hub-4', 'replaced', '07-tendermint-1', 0],
      ['07-tendermint-1', 'hub-4', 'active', null, 99_000],
      ['07-tendermint-2', "it's\ufffd\\", 'expired', null, 0],
      ['07-tendermint-10', 'hub-4', 'frozen', null, 99_000],
    ],
  );
  const { connections, channels, packets, escrows, denoms, truncated } = summary;
  assert.deepEqual(
    [connections, channels, packets, escrows].map((list) => list.map((one) => Object.values(one).join(' '))),
    [
      ['connection-0 07-tendermint-0 OPEN c n'],
      ['channel-0 OPEN connection-0 07-tendermint-1 hub-4 p channel-7 2'],
      [
        `channel-0 3 ${HOLDER} cosmos1x ${OSMO} ${OSMO_PATH} 8 ${2n ** 64n - 1n} 4`,
        `channel-0 10 ${HOLDER} cosmos1x upokt upokt 1 ${2n ** 64n - 1n} 7`,
      ],
      ['channel-0 upokt upokt 6'],
    ],
  );
  assert.deepEqual(
    denoms.find(({ denom }) => denom === OSMO),
    { denom: OSMO, path: OSMO_PATH, supply: '8' },
  );
  const cut = (await node.post('/v1/ibc/summary', { limit: 3 })).body;
  assert.deepEqual([truncated, cut.truncated, cut.clients.length], [false, true, 3]);
});

test('rate limits are listed by channel and token, without the flow that has left the window', async () => {
  const node = await start();
  const post = (request: object) => node.post('/v1/ibc/rate_limits', request);
  const ask = async (request: object) => listRateLimits.response.parse((await post(request)).body);
  const pathsOf = async (request: object) => (await ask(request)).rate_limits.map(({ path }) => path);
  const token = { channel_id: 'channel-1', denom: ATOM };
  assert.deepEqual((await post(token)).body.rate_limits, [
    {
      ...token,
      path: ATOM_PATH,
      window_ms: 60_000,
      pending: '1',
      inflow: { max: '10', used: '3', available: '7', releases: [{ time_ms: 1.8e12 + 60_000, amount: '3' }] },
      outflow: { max: null, used: '1', available: null, releases: [] },
    },
  ]);
  assert.deepEqual(await pathsOf({}), [ATOM_PATH, 'upokt', null]);
  assert.deepEqual(await pathsOf({ channel_id: 'channel-1' }), [ATOM_PATH, 'upokt']);
  assert.deepEqual(await pathsOf({ channel_id: 'channel-2' }), []);
  assert.deepEqual(await pathsOf({ cursor: (await ask({ limit: 2 })).next_cursor }), [null]);
  for (const request of [{ denom: '%' }, { channel_id: 'a/b' }, { cursor: '\0' }, { limit: 0 }])
    assert.equal((await post(request)).status, 400);
});

test('without a height, IBC keys are proven at the newest checkpoint, which comes with them', async () => {
  const node = await start();
  const ask = async () => (await node.post('/v1/ibc/proofs', { keys: [commitmentKey(10n)] })).body;
  const set = checkpointSet(genesisValidators(parseGenesis(genesis)));
  const complete = async (from: bigint) => {
    const [stored] = (await persistence.ask.headers({ from, count: 1 })).headers;
    const signedHeader = encodeSignedHeader(checkpointOf(decodeHeader(stored!.header), set, set), new Map());
    await persistence.ask.saveCheckpoint({ signedHeader, sets: [encodeCheckpointSet(set)] });
  };
  assert.equal((await ask()).code, 'CHECKPOINT_NOT_FOUND');
  await complete(2n);
  assert.match((await ask()).message, /at height 2, is older than the states/);
  await complete(6n);
  const { height, checkpoint, proofs } = await ask();
  assert.deepEqual([height, checkpoint.height, proofs[0].value], [6, 6, null]);
  verifyIbcProof(fromHex(checkpoint.app_hash), commitmentKey(10n), { value: null, proof: fromHex(proofs[0].proof) });
});
