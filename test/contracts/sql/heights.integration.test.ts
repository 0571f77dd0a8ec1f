import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { createReaderSchema } from '#actors/pocket/persistence/io/reader/reader-schema.ts';
import { withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { ALL_ROUTES } from '#actors/pocket/rpc/testing/check-response.ts';
import { startLedgerApi } from '#actors/pocket/rpc/testing/ledger-api.ts';
import { healthyPeers, startNode, type TestNode } from '#actors/pocket/rpc/testing/node.ts';
import { NETWORK } from '#actors/pocket/utility/testing/fixtures.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { QueryClient } from '#sdk/client/queries/query-client.ts';
import { collect } from '#sdk/client/testing/collect.ts';
import { Client, messages } from '#sdk/client.ts';
import { pruneAll } from '#test/support/real-ledger.ts';
import { ALICE, GENESIS, STEADY, transactionsAt } from './holder-chain.ts';

/** Every route, client method and SQL function is asked about a pruned, an old, the zero and a future height. */
const [PRUNED, OLD, LATEST, FUTURE] = [2, 12, 24, 1_000];

/** A value for each name of a field or parameter. */
const ARGUMENTS: Readonly<Record<string, readonly unknown[]>> = {
  address: [STEADY.hex],
  actor_type: ['validator'],
  id: [1, '0001'],
  chain: ['0001'],
  service: ['0001'],
  param_name: ['message_send_fee'],
  session_height: [1],
  keys: [['00']],
  addresses: [[ALICE.hex, STEADY.hex]],
};

const api = await startLedgerApi(GENESIS);
const client = new Client(api.node.url, { retries: 0 });
const sql = connect(api.databaseUrl);
let archive: TestNode;

/** Resolves to the answer, or to the code of an error. */
type Question = (height: number) => Promise<unknown>;
const questions = new Map<string, Question>();
const orCode = (answer: PromiseLike<unknown>) => answer.then(undefined, ({ code }) => code);

for (const { path, method, request } of ALL_ROUTES.values()) {
  const shape: Record<string, { safeParse(value: unknown): { success: boolean } }> = Object(request).shape ?? {};
  const field = ['height', 'session_height'].find((name) => name in shape);
  if (method !== 'POST' || field === undefined) continue;
  const pick = (name: string) =>
    [undefined, ...(ARGUMENTS[name] ?? [STEADY.hex])].find((value) => shape[name]!.safeParse(value).success);
  const body = Object.fromEntries(
    Object.keys(shape).map((name) => [name, name === 'validator' ? STEADY.hex : pick(name)]),
  );
  questions.set(path, async (height) => {
    const response = await api.node.post(path, { ...body, [field]: height });
    return response.status === 200 ? response.body : response.body.code;
  });
}

const METHODS = {
  ...{ block: [], blockTransactions: [], supply: [], governance: [], epoch: [], services: [], groups: [], claims: [] },
  ...{ balance: [ALICE.hex], tokenBalances: [ALICE.hex], balanceChanges: [], delegations: [], referenda: [] },
  ...{ actor: ['validator', STEADY.hex], actors: ['validator'], referendum: [1], session: [ALICE.hex, '0001'] },
  ...{ group: [ALICE.hex], proposal: [ALICE.hex, 1], proposals: [ALICE.hex], params: [] },
  balancesOf: [[ALICE.hex, STEADY.hex]],
};
const SEND = messages.send({ from: ALICE.hex, to: STEADY.hex, amount: 1n });
const WITHOUT_HEIGHT = {
  ...{ transaction: ['00'.repeat(32)], history: [ALICE.hex], balanceHistory: [ALICE.hex], subscribe: [] },
  ...{ fee: [SEND], dryRun: [SEND], prepare: [SEND] },
};
const NOT_OF_THE_CHAIN = ['constructor', 'health', 'retention', 'addressPrefix', 'notation', 'resolveAddress'];

function callMethod(name: string, args: unknown[], height?: number): PromiseLike<unknown> {
  const result = Object(client)[name](...args, { height, ...(name === 'delegations' && { validator: STEADY.hex }) });
  return orCode(Symbol.asyncIterator in result ? collect(result) : result);
}
for (const [name, args] of Object.entries(METHODS))
  questions.set(`client.${name}`, async (height) => callMethod(name, args, height));

async function addFunctions(): Promise<void> {
  await withDatabase(api.databaseUrl, 'potoroo', (one) =>
    one.longTransaction((tx) => createReaderSchema(tx, 'potoroo')),
  );
  const functions = await sql`select proname as name, pg_get_function_identity_arguments(oid) as list
    from pg_proc where pronamespace = 'potoroo_reader'::regnamespace`;
  for (const { name, list } of functions) {
    const args = (list as string).split(', ').map((parameter) => {
      if (/^(at|up_to|wanted|\w*height) bigint/.test(parameter)) return 'HEIGHT';
      return parameter.endsWith(' text') ? `'${parameter === 'kind text' ? 'validator' : STEADY.hex}'` : "'1'";
    });
    if (!args.includes('HEIGHT')) continue;
    const query = (height: number) =>
      `select t::text from ${name}(${args.join().replace('HEIGHT', String(height))}) t order by 1`;
    questions.set(`sql.${name}`, async (height) => orCode(sql.unsafe(query(height)).then((rows) => [...rows])));
  }
}

/** @param names selects the questions */
async function askAll(height: number, names = /./): Promise<Record<string, unknown>> {
  const answers: Record<string, unknown> = {};
  for (const [name, ask] of questions) if (names.test(name)) answers[name] = await ask(height);
  return answers;
}

async function assertRefused(height: number, codes: RegExp, names?: RegExp): Promise<void> {
  const others = Object.entries(await askAll(height, names)).filter(([, answer]) => !codes.test(String(answer)));
  assert.deepEqual(others, []);
}

let whenOldWasLatest: Record<string, unknown>;
let atGenesis: Record<string, unknown>;
before(async () => {
  await addFunctions();
  atGenesis = await askAll(0, /^sql/);
  const follower = await api.startLedger('archive');
  for (let height = 1; height <= LATEST; height++) {
    await follower.follow(await api.ledger.advance(transactionsAt(height)));
    if (height === OLD) whenOldWasLatest = await askAll(OLD);
  }
  archive = await startNode(healthyPeers(), {}, { url: api.databaseUrlOf('archive'), schema: 'archive' }, '', NETWORK);
});
after(async () => {
  await Promise.all([archive.behaviour.stop(), sql.end()]);
  await api.stop();
});

test('the table has every query of the client', () => {
  const listed = [...Object.keys({ ...METHODS, ...WITHOUT_HEIGHT }), ...NOT_OF_THE_CHAIN];
  assert.deepEqual(
    Object.getOwnPropertyNames(QueryClient.prototype).filter((name) => !listed.includes(name)),
    [],
  );
});

test('an old height gets the answer that it got as the latest', async () => {
  assert.deepEqual(await askAll(OLD), whenOldWasLatest);
});

test('height 0 is refused by the API and the client, and is genesis in SQL', async () => {
  await assertRefused(0, /INVALID_REQUEST|ARGUMENT_INVALID/, /^(?!sql)/);
  assert.deepEqual(await askAll(0, /^sql/), atGenesis);
  const proven = [ALICE.hex, { kind: 'block', hash: new Uint8Array(32) }];
  const verified = { verifiedBalance: proven, verifiedDelegations: proven, verifiedReferendum: [1, proven[1]] };
  for (const [name, args] of Object.entries({ ...WITHOUT_HEIGHT, ...verified }))
    assert.match(String(await callMethod(name, args, 0)), /ARGUMENT_INVALID/, name);
  await assert.rejects(collect(client.balanceChanges({ address: ALICE.hex, toHeight: 0 })), {
    code: 'ARGUMENT_INVALID',
  });
});

test('a query of the state without a height reads the latest block', async () => {
  const { balanceChanges: _, ...ofState } = METHODS;
  for (const [name, args] of Object.entries(ofState))
    assert.deepEqual(await callMethod(name, args), await callMethod(name, args, LATEST), name);
});

test('a future height is refused', () =>
  assertRefused(FUTURE, /^(BLOCK_NOT_FOUND|CHECKPOINT_NOT_FOUND|PT404|SESSION_UNKNOWN)$/));

test('a height or filter that would be ignored is refused', async () => {
  for (const { path, method, request } of ALL_ROUTES.values()) {
    const url = `${path}?height=${OLD}`;
    const responses = method === 'GET' ? [await api.node.get(url)] : [await api.node.post(url, {})];
    if (method === 'POST' && !('height' in (Object(request).shape ?? {})))
      responses.push(await api.node.post(path, { height: OLD }));
    for (const { status } of responses) assert.equal(status, 400, path);
  }
  assert.match((await api.node.post(`/v1/query/groups?member=${ALICE.hex}`, {})).body.message, /JSON body/);
  assert.equal((await api.node.post('/v1/query/groups?key=of-a-proxy', {})).status, 200);
  assert.equal((await api.node.get('/v1/subscribe?events=transaction&type=MsgSend')).status, 400);
  await assert.rejects(client.subscribe({ events: ['transaction'], type: 'MessageSent' }).next(), /type/);
  for (const [name, args] of Object.entries(WITHOUT_HEIGHT))
    assert.equal(await callMethod(name, args, OLD), 'ARGUMENT_INVALID', name);
});

test('a pruned height is refused, unless another URL of the client has it', async () => {
  const [history, balances] = [
    await collect(client.history(ALICE.hex)),
    await collect(client.balanceHistory(ALICE.hex)),
  ];
  const first = history.at(-1)!;
  await api.restart(0n, async () =>
    assert.ok((await pruneAll(api.databaseUrl, 'potoroo', GENESIS)) > first.height + 2n),
  );
  // An open session is part of the latest state, even if its first blocks are pruned.
  await assertRefused(
    PRUNED,
    /^(HEIGHT_PRUNED|CHECKPOINT_NOT_FOUND|PROOF_PRUNED|PT410)$/,
    /^(?!client.session|.v1.client.get_)/,
  );
  await assert.rejects(collect(client.history(ALICE.hex)), { code: 'HEIGHT_PRUNED' });
  assert.equal(await client.transaction(first.hash), null);
  assert.deepEqual(await collect(client.history('ab'.repeat(20), { after: `${LATEST}-0` })), []);

  const dead = `http://127.0.0.1:${await refusingPort()}`;
  const both = new Client([api.node.url, dead, archive.url]);
  assert.deepEqual(await collect(both.history(ALICE.hex)), history);
  assert.deepEqual(await collect(both.balanceHistory(ALICE.hex)), balances);
  assert.deepEqual(await both.transaction(first.hash), first);
  assert.equal(await both.transaction('00'.repeat(32)), null);

  const lagging = new Client([archive.url, api.node.url]);
  await lagging.height();
  await api.ledger.advance();
  assert.equal((await lagging.block({ height: LATEST + 1 })).height, BigInt(LATEST + 1));
});
