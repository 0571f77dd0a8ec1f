import assert from 'node:assert/strict';
import { test } from 'node:test';
import { atHeight, scriptedTransport } from '#api/client/testing/scripted-transport.ts';
import * as sdk from '../../client.ts';
import { healthJson, signer as key, REVIEW_JSON } from '../testing/scripted-node.ts';

const { addressToBech32: bech32, Client, messages } = sdk;
const [FUNDED, NEW, VALIDATOR] = ['f1', 'e2', 'd3'].map((byte) => byte.repeat(20)) as [string, string, string];
const ETHEREUM = '0x71C7656EC7ab88b098defB751B7401B5f6d8976F';
const [BALANCE, FEE] = [1_000n, 10n];

const ACTOR = { actor_type: 'validator', public_key: '', chains: [], service_url: '', staked_amount: '1' };
const HEIGHTS = { paused_height: -1, unstaking_height: -1, missed_blocks: 0, punished_height: 0 };
const validator = { ...ACTOR, ...HEIGHTS, address: VALIDATOR, output_addr: FUNDED };
const POSITION = { validator_status: 'active', shares: '1', value: '1', withdrawable: '0', entries: [], votes: [] };

/** A client of a chain with one validator, on which every address that begins like FUNDED has a balance. */
function setUp({ isDelegator = false } = {}) {
  const requests: string[] = [];
  const delegations = isDelegator ? [{ ...POSITION, delegator: key.address, validator: VALIDATOR }] : [];
  const routes: Record<string, (body: { address: string; addresses: string[] }) => object> = {
    health: () => healthJson({ state_size: { bytes: 1, max_bytes: 9, byte_price: '0' } }),
    height: () => ({ height: 7 }),
    all_chain_params: () =>
      ['send', 'stake_delegation'].map((kind) => ({
        parameter_name: `message_${kind}_fee`,
        parameter_value: `${FEE}`,
      })),
    validators: () => ({ ...REVIEW_JSON.validators, validators: [validator] }),
    validator: ({ address }) => (address === VALIDATOR ? validator : { code: 'ACTOR_NOT_FOUND', message: '' }),
    group: () => ({ code: 'GROUP_UNKNOWN', message: '' }),
    delegations: () => ({ height: 7, delegations }),
    account: ({ address }) => ({ address, coins: [{ amount: `${BALANCE}`, denom: 'upokt' }] }),
    account_balances: ({ addresses }) => ({
      height: 7,
      balances: addresses.map((address) => ({ address, amount: address.startsWith('f1f1') ? '1' : '0' })),
    }),
    account_txs: () => ({ txs: [], total_txs: 0, page: 1, total_pages: 0 }),
  };
  const transport = scriptedTransport(({ url, body }) => {
    const route = url.pathname.split('/').at(-1)!;
    requests.push(route);
    const json = routes[route]?.(body as never) ?? { code: 'ROUTE_NOT_FOUND', message: '' };
    return { ...atHeight(7), json, status: 'code' in json ? 404 : 200 };
  });
  return { client: new Client('http://127.0.0.1', { transport }), requests };
}

const SIGNED = new Error('signed');
const spy: sdk.Signer = { publicKey: key.publicKey, sign: () => Promise.reject(SIGNED) };
const pay = (to: sdk.Hex, amount = 1n) => messages.send({ from: key.address, to, amount });
const unsigned = (message: sdk.Message) => ({ message, nonce: 'n', networkId: 'test', validUntilHeight: 9n });

type Way = (client: sdk.Client, to: sdk.Hex, options: sdk.HazardOptions) => Promise<unknown>;

const ONLINE: Record<string, Way> = {
  send: (client, to, options) => client.send(spy, pay(to), options),
  sign: (client, to, options) => client.sign(spy, pay(to), options),
  prepare: async (client, to, options) => sdk.signTransaction(await client.prepare(pay(to), options), spy),
};
const WAYS: Record<string, Way> = {
  ...ONLINE,
  signTransaction: (_, to, options) => sdk.signTransaction(unsigned(pay(to)), spy, undefined, options),
  proveKey: (_, output, options) => sdk.proveKey(spy, { networkId: 'test', output, height: 9n }, options),
};

/** `signed`, or the error. */
const outcomeOf = (signing: Promise<unknown>) =>
  signing.then(
    () => assert.fail('the signer was not asked'),
    (error) => (error === SIGNED ? 'signed' : error),
  );

test('every function that takes a signer is tried here', () => {
  const methods = Object.values(Object.getOwnPropertyDescriptors(Client.prototype)).map(({ value }) => value);
  const names = [...Object.values(sdk), ...methods]
    .filter((one) => typeof one === 'function' && /^[^)]*[(,]\s*(?:signer|validator|key)\b/.test(String(one)))
    .map(({ name }) => name);
  // A relay pays no address, and `maxComputeUnits` limits its price. `prepare` takes no signer, but signing follows it.
  assert.deepEqual([...names, 'prepare'].sort(), [...Object.keys(WAYS), 'relay'].sort());
});

test('each way refuses an address whose text shows a hazard, without a request, until it is allowed', async () => {
  const pool = Buffer.from('DAO').toString('hex').padEnd(40, '0');
  const published = bech32('db5783e932e6e610053b96488707701820bcaca5');
  for (const [name, way] of Object.entries(WAYS)) {
    for (const to of [ETHEREUM, ETHEREUM.slice(2), `0x${NEW}`, '0'.repeat(40), new Uint8Array(20), pool, published]) {
      const { client, requests } = setUp();
      const { code, data } = await outcomeOf(way(client, to, {}));
      assert.deepEqual([code, data.hash, requests], ['ADDRESS_UNSPENDABLE', undefined, []], `${name} ${to}`);
      assert.equal(await outcomeOf(way(client, to, { allow: data.allow })), 'signed', `${name} ${to}`);
      const other = await outcomeOf(way(client, 'f'.repeat(40), { allow: data.allow }));
      assert.equal(other.code, 'ADDRESS_UNSPENDABLE', `${name} ${to}`);
    }
  }
});

test('each way with a node refuses what the chain shows', async () => {
  const group = Buffer.from('Group:').toString('hex').padEnd(40, '1');
  for (const [name, way] of Object.entries(ONLINE)) {
    for (const [to, hazard] of [
      [NEW, 'ADDRESS_UNKNOWN'],
      [bech32(VALIDATOR), 'ADDRESS_OF_VALIDATOR'],
      [bech32(group), 'ADDRESS_UNSPENDABLE'],
    ] as const) {
      const { client } = setUp();
      assert.equal((await outcomeOf(way(client, to, {}))).code, hazard, name);
      assert.equal(await outcomeOf(way(client, to, { allow: [hazard] })), 'signed', name);
    }
    assert.equal(await outcomeOf(way(setUp().client, FUNDED, {})), 'signed', name);
  }
});

test('hex that the library has derived from a key or a checksum is no hazard', async () => {
  const { client } = setUp();
  for (const to of [
    sdk.signerFromKey('31'.repeat(32)).address,
    sdk.addressOfKey('32'.repeat(32)),
    await client.resolveAddress(bech32('c4'.repeat(20))),
    sdk.fromHex(NEW),
  ]) {
    for (const [name, way] of Object.entries(WAYS)) assert.equal(await outcomeOf(way(client, to, {})), 'signed', name);
  }
  assert.equal((await outcomeOf(client.sign(spy, pay(await client.resolveAddress(ETHEREUM))))).code, 'ADDRESS_UNKNOWN');
});

test('the form of an address is reviewed wherever a builder takes it', async () => {
  const signer = key.address;
  const batch = messages.batch({ signer, messages: [pay(FUNDED), pay(ETHEREUM)] });
  for (const message of [
    batch,
    {
      type: 'utility.MessageBatch',
      signer: sdk.fromHex(signer),
      messages: [pay(FUNDED), pay(ETHEREUM)],
    } as sdk.Message,
    messages.daoSend({ signer, to: ETHEREUM, amount: 1n }),
    messages.changeParameter({ signer, name: 'message_send_fee_owner', value: ETHEREUM.slice(2).toLowerCase() }),
    messages.ibcTransfer({ from: signer, channel: 'channel-0', receiver: ETHEREUM, amount: 1n }),
    messages.revenueShare({ signer, shares: [{ address: ETHEREUM, basisPoints: 1 }] }),
    messages.createGroup({ signer, members: [ETHEREUM], threshold: 1, delayBlocks: 0n }),
  ])
    assert.match((await outcomeOf(sdk.signTransaction(unsigned(message), spy))).code, /^ADDRESS_UN/, message.type);
});

test("another spelling of an address does not hide Ethereum's", async () => {
  const message = messages.batch({ signer: key.address, messages: [pay(`0x${FUNDED}`), pay(FUNDED)] });
  assert.equal((await outcomeOf(setUp().client.sign(spy, message))).code, 'ADDRESS_UNSPENDABLE');
});

test('a burst of payments shares its reads, and looks up each hex address once', async ({ mock }) => {
  mock.method(performance, 'now', () => 0);
  const { client, requests } = setUp();
  const recipients = Array.from({ length: 200 }, (_, at) => FUNDED.slice(0, -3) + (100 + at));
  const burst = () => Promise.all(recipients.map((to) => outcomeOf(client.sign(spy, pay(to)))));
  assert.deepEqual(new Set(await burst()), new Set(['signed']));
  // The first payment is looked up at once, and all others together.
  const lookups = ['account_balances', 'account_balances'];
  assert.deepEqual(requests.splice(0), ['health', 'all_chain_params', 'validators', 'delegations', ...lookups]);
  await burst();
  assert.deepEqual(requests, []);
});

test("a delegator's payments need a dry run only when they may take its last fees", async ({ mock }) => {
  mock.method(performance, 'now', () => 0);
  const { client, requests } = setUp({ isDelegator: true });
  const isTried = async (amount: bigint): Promise<boolean> => {
    await outcomeOf(client.sign(spy, pay(bech32(NEW), amount)));
    return requests.splice(0).includes('dry_run');
  };
  assert.deepEqual([await isTried(450n), await isTried(450n), await isTried(50n)], [false, false, true]);
});

test('an allowance is a list of texts', async () => {
  for (const allow of ['ADDRESS_UNSPENDABLE', true, [1]] as never[])
    await assert.rejects(setUp().client.sign(key, pay(ETHEREUM), { allow }), { code: 'ARGUMENT_INVALID' });
});
