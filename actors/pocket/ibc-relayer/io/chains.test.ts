import assert from 'node:assert/strict';
import { chmodSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { create, toBinary } from '@bufbuild/protobuf';
import { QueryAccountInfoResponse } from 'cosmjs-types/cosmos/auth/v1beta1/query';
import { QueryBalanceResponse } from 'cosmjs-types/cosmos/bank/v1beta1/query';
import { SimulateRequest, SimulateResponse } from 'cosmjs-types/cosmos/tx/v1beta1/service';
import { Tx } from 'cosmjs-types/cosmos/tx/v1beta1/tx';
import { QueryConsensusStatesResponseSchema } from '#chain/gen/cosmos/sdk_pb.ts';
import { MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { listenHttp } from '#runtime/io/http/listen.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { checkFunds } from '../check/finding.ts';
import { type CosmosChainConfig, ibcRelayerConfigSchema } from '../config.ts';
import { countFitting, mayBeTooLarge } from '../core/transactions.ts';
import { LightClient } from '../light-client.ts';
import { COMET_RESULTS } from '../testing/comet-results.ts';
import { CosmosChain } from './cosmos-chain.ts';
import { PotorooChain } from './potoroo-chain.ts';

interface Call {
  readonly method: keyof typeof COMET_RESULTS | 'broadcast_tx_sync';
  readonly params: Record<string, string>;
}
type Handler = (call: Call, response: ServerResponse) => unknown;
type Admit = (transaction: Tx) => object | number;

const KEY = async (): Promise<Uint8Array> => new Uint8Array(32).fill(7);
const COMMITMENT = 'commitments/ports/transfer/channels/channel-0/sequences/1';
const UPDATE = [create(MsgUpdateClientSchema, { clientId: '07-tendermint-0' })];

async function serve(context: TestContext, handle: Handler): Promise<string> {
  const server = createServer(async (request, response) => {
    await handle((await json(request).catch(() => ({}))) as Call, response);
  });
  context.after(() => server.close().closeAllConnections());
  return listenHttp(server, { host: '127.0.0.1', port: 0, section: '', address_file: '' });
}

async function cosmosAt(context: TestContext, handle: Handler, settings = {}): Promise<CosmosChain> {
  const url = await serve(context, handle);
  const hub = { type: 'cosmos', url, key_file: 'key', gas_price: '0.1uatom', ...settings };
  const config = ibcRelayerConfigSchema.parse({ chains: { hub } }).chains.hub as CosmosChainConfig;
  const chain = new CosmosChain('hub', config, KEY);
  context.after(() => chain.close());
  return chain;
}

/** Answers with the result or HTTP status that `results` returns, or else as the recorded node did. */
const answering =
  (results: (call: Call) => unknown): Handler =>
  (call, response) => {
    const result = results(call) ?? COMET_RESULTS[call.method as 'status'];
    return typeof result === 'number' ? response.writeHead(result).end() : response.end(JSON.stringify({ result }));
  };

const cosmosAnswering = (context: TestContext, results: (call: Call) => unknown, settings = {}) =>
  cosmosAt(context, answering(results), settings);

test('a broken response is a coded error, and the next request works', async (context) => {
  const faults: [string, Handler][] = [
    ['IBC_ENDPOINT_INVALID', (_, response) => response.writeHead(502).end('<html>Bad Gateway</html>')],
    ['IBC_ENDPOINT_INVALID', (_, response) => response.end('null')],
    ['IBC_ENDPOINT_INVALID', answering(() => ({ signed_header: { header: [] } }))],
    [
      'IBC_ENDPOINT_ERROR',
      (_, response) => response.end(JSON.stringify({ error: { message: '\x1b[2J\n'.repeat(999) } })),
    ],
    ['HTTP_BROKEN', (_, response) => response.write('{"result":', () => response.destroy())],
    ['HTTP_TOO_LARGE', (_, response) => response.end(Buffer.alloc(17 * 2 ** 20))],
  ];
  const check = async ([code, fault]: (typeof faults)[number]): Promise<void> => {
    let handle = fault;
    const chain = await cosmosAt(context, (call, response) => handle(call, response));
    await assert.rejects(chain.latestHeader(), { code, message: /^\P{Cc}{1,600}$/u });
    handle = answering(() => undefined);
    assert.equal((await chain.head()).chainId, 'peer-1');
  };
  await Promise.all(faults.map(check));
});

test("no read is older than an earlier read, or than the relayer's own transaction", async (context) => {
  const heights = [19, 20, 30, 28, 29, 30];
  const chain = await cosmosAnswering(context, ({ method }) => {
    if (method !== 'abci_query') return undefined;
    const height = String(heights.shift());
    return { response: { code: 0, height, value: btoa(height) } };
  });
  // The recorded transaction is in block 20.
  await chain.createdBy('0');
  const read = async (): Promise<string> => new TextDecoder().decode((await chain.read('key'))!);
  assert.deepEqual([await read(), await read(), await read()], ['20', '30', '30']);
});

test('a node that lacks a new channel is asked again', async (context) => {
  const responses = [
    { code: 22, height: '0', log: 'channel not found' },
    { code: 0, height: '9', value: '' },
  ];
  const chain = await cosmosAnswering(context, ({ method }) =>
    method === 'abci_query' ? { response: responses.shift() } : undefined,
  );
  assert.deepEqual((await chain.commitments('channel-0', null, 1)).items, []);
});

test('a login and headers go only to their own URL, and no error shows them', async (context) => {
  const directory = temporaryDirectory();
  const [login_file, headers_file] = [join(directory, 'login'), join(directory, 'headers')];
  writeFileSync(login_file, 'me:s3cret:ü\r\n', { mode: 0o600 });
  writeFileSync(headers_file, '\ufeff# The provider\r\nX-Project:  s3cret/key \r\n', { mode: 0o600 });
  const received: unknown[] = [];
  const quote: Handler = (_, response) => {
    const { authorization, 'x-project': project } = response.req.headers;
    received.push([authorization, project]);
    response.writeHead(401).end(JSON.stringify({ error: { message: `${authorization} s3cret:ü ${project}` } }));
  };
  const fallback_urls = [await serve(context, quote), { url: await serve(context, quote), headers_file }];
  const chain = await cosmosAt(context, quote, { login_file, headers_file, fallback_urls });
  await assert.rejects(chain.head(), { message: /^status failed: \W+ Check the login_file/ });
  const basic = `Basic ${Buffer.from('me:s3cret:ü').toString('base64')}`;
  assert.deepEqual(received, [
    [basic, 's3cret/key'],
    [undefined, undefined],
    [undefined, 's3cret/key'],
  ]);

  const message = /^(?!.*s3cret)/;
  for (const text of [
    '',
    's3cret',
    'A: s3cret\na: b',
    'Content-Length: s3cret',
    'A: s3cret\rB: c',
    'Authorization: s3cret',
  ]) {
    writeFileSync(headers_file, text, { mode: 0o600 });
    await assert.rejects(cosmosAt(context, quote, { login_file, headers_file }), { code: 'CONFIG_INVALID', message });
  }
  await assert.rejects(cosmosAt(context, quote, { login_file: 'me:s3cret' }), { code: 'CONFIG_UNREADABLE', message });
  chmodSync(login_file, 0o644);
  await assert.rejects(cosmosAt(context, quote, { login_file }), { code: 'KEY_FILE_PERMISSIONS', message });
});

test('closing a chain ends a request that gets no response', async (context) => {
  const chain: CosmosChain = await cosmosAt(context, () => chain.close());
  await assert.rejects(chain.head(), { code: 'HTTP_BROKEN' });
});

test('an endless list of validators is cut off', async (context) => {
  const endless = { ...(COMET_RESULTS.validators as object), total: '1000000' };
  const chain = await cosmosAnswering(context, () => endless);
  await assert.rejects(chain.validators(5n), { code: 'IBC_ENDPOINT_INVALID' });
});

test('the states that a recovered client keeps of the old chain are not taken for those of the new one', async (context) => {
  const consensusStates = [1n, 2n].map((revisionNumber) => ({
    height: { revisionNumber, revisionHeight: 9n - revisionNumber },
  }));
  const schema = QueryConsensusStatesResponseSchema;
  const value = Buffer.from(toBinary(schema, create(schema, { consensusStates }))).toString('base64');
  const chain = await cosmosAnswering(context, () => ({ response: { code: 0, value, height: '1' } }));
  const { items } = await chain.consensusStates('07-tendermint-0', 2n, null, 10);
  assert.deepEqual(
    items.map(({ height }) => height),
    [7n],
  );
});

test('a real proof is accepted, but not for another key or value', async (context) => {
  const { response } = COMET_RESULTS.abci_query as { response: object };
  let lie = {};
  const chain = await cosmosAnswering(context, ({ method }) =>
    method === 'abci_query' ? { response: { ...response, ...lie } } : undefined,
  );
  const client = new LightClient(chain, chain, '07-tendermint-0');
  assert.equal((await client.prove([COMMITMENT])).values[0]!.value!.length, 32);
  await assert.rejects(client.prove([`${COMMITMENT}0`]), { code: 'IBC_PROOF_INVALID' });
  for (lie of [{ value: 'AQ==' }, { value: null }, { proofOps: null }]) {
    await assert.rejects(client.prove([COMMITMENT]), { code: 'IBC_PROOF_INVALID' });
  }
});

/** A node whose mempool has two transactions of the account, and the transactions that it was sent. */
async function busyNode(
  context: TestContext,
  gasUsed: bigint,
  admission: object | Admit,
  { settings = {}, answer = (_: Call): unknown => undefined } = {},
) {
  const sent: Tx[] = [];
  const value = (bytes: Uint8Array) => ({ response: { code: 0, value: Buffer.from(bytes).toString('base64') } });
  const results = ({ method, params }: Call): unknown => {
    if (method === 'broadcast_tx_sync') {
      sent.push(Tx.decode(Buffer.from(params.tx!, 'base64')));
      return typeof admission === 'function' ? admission(sent.at(-1)!) : admission;
    }
    if (method !== 'abci_query') return answer({ method, params });
    if (params.path!.endsWith('AccountInfo')) {
      const info = QueryAccountInfoResponse.fromPartial({ info: { accountNumber: 1n, sequence: 3n } });
      return value(QueryAccountInfoResponse.encode(info).finish());
    }
    const { txBytes } = SimulateRequest.decode(Buffer.from(params.data!, 'hex'));
    const { sequence } = Tx.decode(txBytes).authInfo!.signerInfos[0]!;
    if (sequence !== 5n)
      return { response: { code: 6, log: `account sequence mismatch, expected 5, got ${sequence}` } };
    return value(SimulateResponse.encode(SimulateResponse.fromPartial({ gasInfo: { gasUsed } })).finish());
  };
  return { sent, chain: await cosmosAnswering(context, results, settings) };
}

test('a transaction takes the sequence that the node expects, and pays for the simulated gas', async (context) => {
  const { chain, sent } = await busyNode(context, 100_000n, { code: 0 });
  await chain.submit(UPDATE);
  const paid = sent.map(({ authInfo }) => [
    authInfo!.signerInfos[0]!.sequence,
    authInfo!.fee!.gasLimit,
    authInfo!.fee!.amount,
  ]);
  assert.deepEqual(paid, [[5n, 150_000n, [{ denom: 'uatom', amount: '15000' }]]]);
});

test('gas_multiplier sets the gas limit of a transaction, and max_tx_bytes how many messages it has', async (context) => {
  const settings = { gas_multiplier: 2, max_tx_bytes: 20_000 };
  const { chain, sent } = await busyNode(context, 100_000n, { code: 0 }, { settings });
  const messages = Array(20).fill(create(MsgUpdateClientSchema, { clientId: 'x'.repeat(2_000) }));
  await chain.submit(messages.slice(0, countFitting(messages, chain.limits)));
  assert.equal(sent[0]!.authInfo!.fee!.gasLimit, 200_000n);
  const { length } = Tx.encode(sent[0]!).finish();
  assert.ok(length > 10_000 && length <= 20_000, `${length} bytes`);
});

test('an account with less than min_balance gets a warning', async (context) => {
  const bytes = QueryBalanceResponse.encode({ balance: { denom: 'uatom', amount: '5000000' } }).finish();
  const response = { code: 0, height: '1', value: Buffer.from(bytes).toString('base64') };
  const results = ({ method }: Call): unknown => (method === 'abci_query' ? { response } : undefined);
  const check = async (min_balance: number | string) =>
    checkFunds(await (await cosmosAnswering(context, results, { min_balance })).funds(), 'link')[0];
  assert.deepEqual([await check(5_000_000), await check('5000001')], ['ok', 'warning']);
});

test('a transaction whose response was lost is not signed again, although the index does not show it yet', async (context) => {
  const mismatch = (expected: number) => ({ code: 32, log: `account sequence mismatch, expected ${expected}, got 5` });
  const admissions = [mismatch(4), 502, mismatch(6)];
  const misses = [{ txs: [] }];
  const answer = ({ method }: Call): unknown => (method === 'tx_search' ? misses.shift() : undefined);
  const { chain, sent } = await busyNode(context, 1n, () => admissions.shift() ?? { code: 0 }, { answer });
  await chain.submit(UPDATE);
  assert.deepEqual(sent, Array(3).fill(sent[0]));
});

test('a node cannot make the relayer pay for more than max_gas, or retry for ever', async (context) => {
  const greedy = await busyNode(context, 2n ** 63n, { code: 0 });
  await assert.rejects(greedy.chain.submit(UPDATE), { code: 'IBC_TX_FAILED', message: /max_gas/ });
  assert.deepEqual(greedy.sent, []);
  const fickle = await busyNode(context, 1n, { code: 32, log: 'account sequence mismatch, expected 5, got 5' });
  await assert.rejects(fickle.chain.submit(UPDATE), { code: 'IBC_TX_REJECTED' });
});

test('packets that another relayer delivered first are no failure, but a low fee is', async (context) => {
  await (await busyNode(context, 1n, { code: 22, codespace: 'channel' })).chain.submit(UPDATE);
  const { chain } = await busyNode(context, 1n, { code: 13, codespace: 'sdk', log: 'insufficient fee' });
  await assert.rejects(chain.submit(UPDATE), { code: 'IBC_TX_REJECTED', message: /insufficient fee/ });
});

test("the gas price follows the node's minimum up to max_gas_price", async (context) => {
  const admit: Admit = ({ authInfo }) =>
    Number(authInfo!.fee!.amount[0]!.amount) >= 30_000
      ? { code: 0 }
      : { code: 13, log: 'insufficient fees; required: 30000uatom' };
  const { chain, sent } = await busyNode(context, 100_000n, admit, { settings: { max_gas_price: '0.3uatom' } });
  for (const _ of [1, 2]) await chain.submit(UPDATE);
  assert.deepEqual(
    sent.map(({ authInfo }) => authInfo!.fee!.amount[0]!.amount),
    ['15000', '33000', '33000'],
  );
  const thrifty = await busyNode(context, 100_000n, admit, { settings: { max_gas_price: '0.19uatom' } });
  await assert.rejects(thrifty.chain.submit(UPDATE), { code: 'IBC_TX_REJECTED', message: /Raise max_gas_price/ });
});

test('a refusal for gas or size, by the node or by a proxy, asks for a smaller transaction', async (context) => {
  const { chain } = await busyNode(context, 1n, { code: 41, log: 'tx gas limit 9 exceeds block max gas 5' });
  await assert.rejects(chain.submit(UPDATE), mayBeTooLarge);
  const proxied = await busyNode(context, 1n, () => 413);
  await assert.rejects(proxied.chain.submit(UPDATE), mayBeTooLarge);
});

test('a transaction that leaves the mempool holds up no other, and is given up after its timeout height', async (context) => {
  let height = 100;
  let lost: string | undefined;
  const answer = ({ method, params }: Call): unknown => {
    if (method === 'tx_search') lost ??= params.query;
    if (method === 'tx_search' && params.query === lost) return { txs: [] };
    if (method !== 'status') return undefined;
    const status = COMET_RESULTS.status as { sync_info: object };
    return { ...status, sync_info: { ...status.sync_info, latest_block_height: String(height) } };
  };
  const { chain, sent } = await busyNode(context, 1n, { code: 0 }, { answer });
  const first = chain.submit(UPDATE);
  await chain.submit([create(MsgUpdateClientSchema, { clientId: '07-tendermint-1' })]);
  height = Number(sent[0]!.body!.timeoutHeight) + 2;
  await assert.rejects(first, { code: 'IBC_TX_UNCONFIRMED' });
});

test('status 429 from either kind of node pauses its requests', async (context) => {
  const refuse: Handler = (_, response) => response.writeHead(429, { 'retry-after': '600' }).end('Too Many Requests');
  const potoroo = new PotorooChain('pocket', await serve(context, refuse), KEY);
  context.after(() => potoroo.close());
  for (const chain of [potoroo, await cosmosAt(context, refuse)]) {
    await assert.rejects(chain.latestHeader(), { code: 'IBC_ENDPOINT_LIMITED', message: /another (600|5\d\d) s/ });
  }
});

test('the proofs that were fetched before a failure are kept', async (context) => {
  const refused = Buffer.from('refused').toString('hex');
  const chain = await cosmosAnswering(context, ({ params }) =>
    params.data === refused ? { response: { code: 6 } } : undefined,
  );
  const client = new LightClient(chain, chain, '07-tendermint-0');
  assert.equal((await client.prove([...Array(5).fill(COMMITMENT), 'refused', COMMITMENT])).values.length, 5);
  await assert.rejects(client.prove(['refused', COMMITMENT]), { code: 'IBC_ENDPOINT_ERROR' });
});

test('a Potoroo node cannot lead the relayer in circles, or pass off other bytes as a header', async (context) => {
  const entries = [{ key: 'x', value: Buffer.from('07-tendermint-1').toString('hex'), height: 1 }];
  const body = JSON.stringify({ height: 1, entries, next_cursor: 'x', signed_header: 'ff' });
  const chain = new PotorooChain('pocket', await serve(context, (_, response) => response.end(body)), KEY);
  context.after(() => chain.close());
  await assert.rejects(chain.clientInUse('07-tendermint-0'), { code: 'IBC_ENDPOINT_INVALID' });
  await assert.rejects(chain.received('channel-0', [1n, 2n]), { code: 'IBC_ENDPOINT_INVALID' });
  await assert.rejects(chain.latestHeader(), { code: 'NODE_ANSWER' });
});
