import assert from 'node:assert/strict';
import { getEventListeners, once } from 'node:events';
import { createServer } from 'node:http';
import { describe, it } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { atHeight, scriptedTransport } from '#api/client/testing/scripted-transport.ts';
import { MsgRecoverClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { packIbcMessage } from '#chain/ibc/messages.ts';
import { signBatch } from '#chain/relays/batch-signature.ts';
import * as relay from '#chain/relays/relay.ts';
import { encodeMetas } from '#chain/relays/relay-leaves.ts';
import { signKeyProof } from '#chain/transactions/key-proof.ts';
import * as chain from '#chain/transactions/transaction.ts';
import { closeHttp, listenHttp } from '#runtime/io/http/listen.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import * as sdk from '../client.ts';
import { collect } from './testing/collect.ts';
import { scriptedNode, transactionJson } from './testing/scripted-node.ts';

const { Client, messages, toHex } = sdk;
const seed = new Uint8Array(32).fill(1);
const key = sdk.signerFromKey(seed);
const signer = key.address;
const other = `0x${'AB'.repeat(20)}`;
const VOUCHER = `ibc/${'A1'.repeat(32)}`;

const PAGE = { page: 1, total_pages: 1, total_txs: 3 };

const unsigned = (message: sdk.Message) => ({ message, nonce: 'n', networkId: 'test', validUntilHeight: 9n });

it('lists the payment of a transfer, unless it has failed', async () => {
  const paymentsWith = async (code: number) =>
    (await scriptedNode(() => transactionJson(3, code)).transaction('ef'))!.payments;
  assert.deepEqual(await paymentsWith(0), [{ from: 'ab', to: 'cd', amount: 2n ** 100n, denom: 'upokt' }]);
  assert.deepEqual(await paymentsWith(7), []);
});

it('reads every page of delegations at the height of the first', async () => {
  const fields = {
    validator: 'cd',
    validator_status: 'active',
    shares: '1',
    withdrawable: '0',
    entries: [],
    votes: [],
  };
  const client = scriptedNode((_, { cursor, height }) => ({
    height: 7,
    delegations: [{ ...fields, delegator: cursor ?? '', value: String(height ?? 0) }],
    ...(cursor === undefined && { next_cursor: 'next' }),
  }));
  const found = await collect(client.delegations({ validator: other }));
  assert.deepEqual(
    found.map(({ delegator, value }) => `${delegator}@${value}`),
    ['@0', 'next@7'],
  );
  await assert.rejects(client.delegations({}).next(), { code: 'ARGUMENT_INVALID' });
});

it('refuses height 0 once it is not the latest, where a node would answer for another block', async () => {
  const nodeAt = (tip: number) =>
    scriptedNode((path) =>
      path === '/v1/query/account'
        ? { tip, address: 'ab', coins: [{ amount: '5', denom: 'upokt' }] }
        : path === '/v1/query/height'
          ? { tip, height: tip }
          : { tip, code: 'ACTOR_NOT_FOUND', message: '' },
    );
  assert.equal(await nodeAt(0).balance(other, { height: 0n }), 5n);
  assert.equal(await nodeAt(3).balance(other), 5n);
  assert.equal(await nodeAt(3).balance(other, { height: 1n }), 5n);
  const queries: ((client: sdk.Client, options: { height: bigint | number }) => Promise<unknown>)[] = [
    (client, at) => client.balance(other, at),
    (client, at) => client.balancesOf([other], at),
    (client, at) => collect(client.tokenBalances(other, at)),
    (client, at) => client.actor('validator', other, at),
    (client, at) => client.actors('validator', at),
    (client, at) => collect(client.delegations({ delegator: other, ...at })),
    (client, at) => collect(client.balanceChanges(at)),
    (client, { height }) => collect(client.balanceChanges({ toHeight: height })),
    (client, at) => client.session(other, '0001', at),
    (client, at) => client.referendum(1, at),
    (client, at) => client.group(other, at),
    (client, at) => client.proposal(other, 1, at),
    (client, at) => client.proposals(other, at),
    (client, at) => client.verifiedBalance(other, { kind: 'block' } as sdk.Trust, at),
  ];
  for (const name of ['block', 'blockTransactions', 'supply', 'params', 'governance', 'epoch'] as const)
    queries.push((client, at) => client[name](at));
  for (const name of ['referenda', 'services', 'groups', 'claims'] as const)
    queries.push((client, at) => client[name](at));
  for (const query of queries) {
    for (const height of [0, 0n])
      await assert.rejects(
        query(nodeAt(3), { height }),
        { code: 'ARGUMENT_INVALID', message: /1 or more/ },
        `${query}`,
      );
  }
});

it('signs nothing while its URLs serve two networks, unless it is told which one to use', async () => {
  const clientOf = (second: string, networkId?: string) => {
    const transport = scriptedTransport(({ url }) => atHeight(7, url.port === '1' ? 'test' : second));
    return new Client(['http://127.0.0.1:1', 'http://127.0.0.1:2'], { transport, networkId });
  };
  const message = messages.send({ from: signer, to: signer, amount: 1n });
  const client = clientOf('main');
  for (const call of [
    client.send(key, message),
    client.sign(key, message),
    client.prepare(message),
    client.networkId(),
  ].map((one) => one.catch((error) => error)))
    assert.match((await call).message, /two networks, test and main/);
  assert.equal(await client.height(), 7n);
  assert.equal(await clientOf('main', 'main').networkId(), 'main');
  assert.equal(await clientOf('test').networkId(), 'test');
});

describe('messages', () => {
  const actor = { signer, actorType: 'servicer' } as const;
  const stake = { ...actor, amount: 5n, chains: ['0001'], serviceUrl: 'https://a.example:443' };
  const session = { signer, servicer: other, application: other, service: '0001', sessionHeight: 10n };
  const report = { ...session, fisherman: signer };
  const root = '03'.repeat(32);
  const measured = { samples: 2, answered: 2, correct: 1, latencyP50Ms: 1, latencyP90Ms: 2, root };
  const ids = { subjectClientId: '07-tendermint-0', substituteClientId: '07-tendermint-1' };
  const policy = { members: [other, signer], threshold: 2, delayBlocks: 5n };
  const group = messages.groupAddress({ signer, ...policy });
  const proposal = { id: 1n, message: messages.updateGroup({ group, ...policy }) };
  const position = { signer, validator: other };
  const referendum = { id: 1n, messages: [messages.daoBurn({ signer: messages.REFERENDUM_ADDRESS, amount: 1n })] };
  const built: Record<
    Exclude<keyof typeof messages, 'groupAddress' | 'updateGroup' | 'REFERENDUM_ADDRESS'>,
    () => sdk.Message
  > = {
    send: () => messages.send({ from: signer, to: other, amount: 2n ** 100n, denom: VOUCHER.toLowerCase() }),
    ibcTransfer: () => messages.ibcTransfer({ from: signer, channel: 'channel-0', receiver: 'cosmos1x', amount: 1n }),
    ibc: () => messages.ibc({ signer, messages: [packIbcMessage(create(MsgRecoverClientSchema, ids))] }),
    stake: () => messages.stake({ ...stake, publicKey: key.publicKey, geoZone: 'eu' }),
    editStake: () => messages.editStake(stake),
    unstake: () => messages.unstake(actor),
    pause: () => messages.pause({ ...actor, address: other }),
    unpause: () => messages.unpause(actor),
    delegate: () => messages.delegate({ signer, gateway: other }),
    undelegate: () => messages.undelegate({ signer, gateway: other }),
    service: () =>
      messages.service({ signer, id: 'abcd', name: 'A', computeUnits: 2n, methods: [{ name: 'm', units: 3n }] }),
    revenueShare: () => messages.revenueShare({ signer, shares: [{ address: other, basisPoints: 25 }] }),
    claim: () => messages.claim({ ...session, root: '04'.repeat(48) }),
    proof: () =>
      messages.proof({ ...session, record: '05', path: { sideNodes: [root], bitMask: '00', numSideNodes: 1 } }),
    report: () => messages.report({ ...report, ...measured }),
    reportProof: () => messages.reportProof({ ...report, record: '05', path: [root] }),
    changeParameter: () => messages.changeParameter({ signer, name: 'message_send_fee', value: '1' }),
    setOwners: () => messages.setOwners({ signer, owner: group }),
    upgrade: () => messages.upgrade({ signer, version: 3, height: 100n }),
    feature: () => messages.feature({ signer, name: 'ibc', enabled: true, height: 100n }),
    daoSend: () => messages.daoSend({ signer, to: other, amount: 1n }),
    daoBurn: () => messages.daoBurn({ signer, amount: 1n }),
    setRateLimit: () => messages.setRateLimit({ signer, channel: 'channel-0', maxInflow: 0n, windowMs: 60_000 }),
    removeRateLimit: () => messages.removeRateLimit({ signer, channel: 'channel-0', denom: VOUCHER }),
    createGroup: () => messages.createGroup({ signer, ...policy, salt: 7 }),
    propose: () =>
      messages.propose({ signer, message: messages.stake({ ...stake, signer: group, publicKey: key.publicKey }) }),
    approve: () => messages.approve({ signer, proposal }),
    revoke: () => messages.revoke({ signer, proposal }),
    execute: () => messages.execute({ signer, proposal }),
    validatorProfile: () => messages.validatorProfile({ signer, name: 'é', commission: 500 }),
    delegateStake: () => messages.delegateStake({ ...position, amount: 5n }),
    undelegateStake: () => messages.undelegateStake({ ...position, amount: 'all' }),
    redelegateStake: () => messages.redelegateStake({ ...position, amount: 5n, destination: signer }),
    withdrawStake: () => messages.withdrawStake(position),
    submitReferendum: () => messages.submitReferendum({ signer, title: 'Burn', ...referendum, maxDeposit: 1n }),
    voteOnReferendum: () => messages.voteOnReferendum({ signer, id: 1n, option: 'abstain' }),
    executeReferendum: () => messages.executeReferendum({ signer, referendum }),
    batch: () => messages.batch({ signer, messages: [built.stake(), built.undelegateStake()] }),
  };

  it('of every type pass through transaction files, and get the signature that OpenSSL makes', async () => {
    const copy = (transaction: sdk.UnsignedTransaction) =>
      sdk.parseTransactionFile(JSON.parse(JSON.stringify(sdk.toTransactionFile(transaction))));
    for (const [name, build] of Object.entries(built)) {
      const transaction = unsigned(build());
      const allow = sdk.findHazards([transaction.message]).map(sdk.allowanceFor);
      const signed = copy(await sdk.signTransaction(copy(transaction), key, undefined, { allow }));
      assert.ok(sdk.isSigned(signed));
      assert.equal(toHex(signed.bytes), toHex(chain.signTransaction(transaction, seed).bytes), name);
    }
  });

  it('carry the key proof that OpenSSL makes', async () => {
    const terms = { networkId: 'test', output: signer, height: 9n };
    const keyProof = await sdk.proveKey(key, terms);
    const message = messages.stake({ ...stake, actorType: 'validator', publicKey: key.publicKey, keyProof });
    const { signature } = signKeyProof(seed, { ...terms, output: sdk.fromHex(signer) });
    assert.deepEqual(sdk.toTransactionFile(unsigned(message)).message.key_proof, {
      signature: toHex(signature),
      height: '9',
    });
    for (const bad of [{ height: 0n }, { height: 9 as never }, { networkId: '' }]) {
      await assert.rejects(sdk.proveKey(key, { ...terms, ...bad }), { code: 'ARGUMENT_INVALID' });
    }
  });

  it('are shown with every field', () => {
    assert.deepEqual(sdk.toTransactionFile(unsigned(built.send())).message, {
      type: 'utility.MessageVoucherSend',
      from: signer,
      to: 'ab'.repeat(20),
      amount: String(2n ** 100n),
      denom: VOUCHER,
    });
    assert.deepEqual(sdk.toTransactionFile(unsigned(built.stake())).message, {
      type: 'utility.MessageStake',
      actor_type: 'servicer',
      public_key: toHex(key.publicKey),
      chains: ['0001'],
      amount: '5',
      service_url: stake.serviceUrl,
      geo_zone: 'eu',
      output: signer,
      signer,
    });
  });

  it('with a bad field are rejected with a code', async () => {
    const send = (fields: object) => () => messages.send({ from: signer, to: other, amount: 1n, ...fields });
    assert.throws(send({ amount: 1 }), { code: 'ARGUMENT_INVALID', message: /amount must be a bigint/ });
    assert.throws(send({ amount: 0n }), { code: 'TX_AMOUNT_INVALID' });
    assert.throws(send({ to: undefined }), { code: 'ADDRESS_INVALID' });
    assert.throws(send({ denom: 'atom' }), { code: 'TX_IBC_INVALID' });
    assert.throws(() => messages.pause({ signer, actorType: 'app' as never }), { message: /actorType must be one of/ });
    await assert.rejects(sdk.signTransaction(unsigned(send({ from: other })()), key), { code: 'TX_WRONG_KEY' });
    for (const build of [
      () => messages.undelegateStake(position as never),
      () => messages.validatorProfile({ signer, commission: 0 } as never),
      () => messages.executeReferendum({ signer, referendum: null as never }),
      () => messages.batch({ signer, messages: [null, null] as never }),
    ])
      assert.throws(build, { code: 'ARGUMENT_INVALID' });
    assert.throws(() => messages.batch({ signer, messages: [built.stake(), built.batch()] }), {
      code: 'TX_BATCH_INVALID',
    });
    const secret = '07'.repeat(64);
    assert.throws(
      () => sdk.signerFromKey(secret),
      (error) => !JSON.stringify([error, `${error}`]).includes('0707'),
    );
  });

  it('cannot be disguised by editing their file', async () => {
    const transaction = unsigned(built.send());
    const file = sdk.toTransactionFile(transaction);
    const signed = sdk.toTransactionFile(
      await sdk.signTransaction(transaction, key, undefined, { allow: ['ADDRESS_UNSPENDABLE'] }),
    );
    for (const edited of [
      { ...file, message: { ...file.message, amount: '1' } },
      { ...file, message: { ...file.message, memo: 'refund' } },
      { ...file, fee: '0' },
      { ...file, network_id: 'other' },
      { ...file, bytes: sdk.toTransactionFile(unsigned(built.daoBurn())).bytes },
      { ...file, bytes: signed.bytes },
      { ...file, bytes: `${file.bytes}7801` },
      { ...signed, bytes: file.bytes },
      null,
    ]) {
      assert.throws(() => sdk.parseTransactionFile(edited), { code: 'TX_FILE_INVALID' });
    }
  });
});

describe('requests', () => {
  it('end with a code after a timeout, an abort, a redirect or too large a response', async (t) => {
    const server = createServer((request, response) => {
      if (request.url === '/login') response.end(request.headers.authorization);
      else if (request.url === '/moved') response.writeHead(302, { location: '/login' }).end();
      else response.write(request.url === '/large' ? 'x'.repeat(1_001) : '[');
    });
    const url = await listenHttp(server, { host: '127.0.0.1', port: 0, section: '', address_file: '' });
    t.after(() => closeHttp(server));
    const client = new Client(url.replace('//', '//me:s%40cret@'), { maxBytes: 1_000, timeoutMs: 60_000 });
    const controller = new AbortController();
    const { signal } = controller;
    assert.equal(await client.get('/login', { signal }), `Basic ${btoa('me:s@cret')}`);
    assert.equal(getEventListeners(signal, 'abort').length, 0);
    assert.doesNotMatch(client.url, /cret/);
    await assert.rejects(client.get('/moved'), { code: 'NODE_ANSWER' });
    await assert.rejects(client.get('/large'), { code: 'NODE_ANSWER' });
    void once(server, 'request').then(() => controller.abort());
    await assert.rejects(client.height({ signal }), { code: 'ABORTED' });
    await assert.rejects(client.height({ timeoutMs: 50 }), { code: 'NODE_TIMEOUT' });
    await assert.rejects(client.block({ height: -1 }), { code: 'ARGUMENT_INVALID' });
    assert.throws(() => new Client('localhost:50832'), { code: 'ARGUMENT_INVALID' });
  });

  it('follow the cursor of a history, and never end it early without an error', async () => {
    const history = (pages: Record<string, object>, options = {}) =>
      collect(scriptedNode((_, { cursor = '' }) => pages[String(cursor)]).history(other, options));
    const first = { ...PAGE, txs: [transactionJson(9)], next_cursor: 'a' };
    const last = { ...PAGE, txs: [transactionJson(5)] };
    const heights = (await history({ '': first, a: last })).map(({ height }) => height);
    assert.deepEqual(heights, [9n, 5n]);
    const pruned = { '': first, a: { ...last, pruned_below: 4 } };
    await assert.rejects(history(pruned), { code: 'HEIGHT_PRUNED' });
    assert.equal((await history(pruned, { allowPruned: true })).length, 2);
    await assert.rejects(history({ '': first, a: first }), { message: /same page/ });
    await assert.rejects(history({ '': { txs: [{}] } }), { code: 'NODE_ANSWER' });
    const large = scriptedNode((_, { per_page }) =>
      Number(per_page) > 30 ? { code: 'PAGE_TOO_LARGE', message: '' } : last,
    );
    assert.equal((await collect(large.history(other))).length, 1);
  });

  it('continue a history from a stored cursor, in either direction', async () => {
    const client = scriptedNode((_, { cursor = '99-0' }) => {
      const heights = [9, 7, 5].filter((height) => height < Number.parseInt(String(cursor), 10));
      return { ...PAGE, txs: heights.map((height) => transactionJson(height)) };
    });
    const cursor = sdk.historyCursor((await collect(client.history(other)))[1]!);
    const heights = async (options: sdk.HistoryOptions) =>
      (await collect(client.history(other, options))).map(({ height }) => height);
    assert.deepEqual([await heights({ before: cursor }), await heights({ after: cursor })], [[5n], [9n]]);
    await assert.rejects(heights({ after: 'x' }), { code: 'ARGUMENT_INVALID' });
  });
});

describe('a relay', () => {
  const servicerSeed = new Uint8Array(32).fill(2);
  const { address, publicKey } = sdk.signerFromKey(servicerSeed);
  const sessionAt = (serviceUrl: string) =>
    ({
      sessionId: '09'.repeat(32),
      sessionHeight: 10n,
      service: { computeUnits: 1n, methods: [] },
      application: { address: signer },
      servicers: [{ address, publicKey: toHex(publicKey), serviceUrl }],
    }) as unknown as sdk.Session;
  const responseOf = (text: string) => relay.encodeHttpResponse({ status: 200, headers: [], body: Buffer.from(text) });

  /** Sends a relay to a fake servicer that signs the response "true" with this code but returns `sent`. */
  function relayTo(serviceUrl: string, sent: string, code = 0): Promise<sdk.RelayResponse> {
    const session = sessionAt(serviceUrl);
    const transport: sdk.Transport = async ({ body }) => {
      const [meta] = encodeMetas(relay.decodeRelayBatch(body as Uint8Array), sdk.fromHex(session.sessionId));
      const result = { requestHash: sha256(meta!), code, payloadHash: sha256(responseOf('true')) };
      const { signature } = signBatch('response', servicerSeed, [relay.encodeRelayResult(result)]);
      const answers = [{ index: 0, code, payload: responseOf(sent) }];
      return { status: 200, body: [relay.encodeRelayAnswers({ id: 1n, signature, answers, error: '' })] };
    };
    return new Client('https://rpc.example.org').relay(key, { service: '0001' }, { session, transport });
  }

  it('returns only what its servicer has signed and served', async () => {
    const url = 'https://servicer.example.org:443';
    assert.equal((await relayTo(url, 'true')).text(), 'true');
    await assert.rejects(relayTo(url, 'false'), { code: 'RELAY_REFUSED', message: /RELAY_ANSWER_INVALID/ });
    await assert.rejects(relayTo(url, 'true', relay.ANSWER.BUSY), { message: /RELAY_BUSY/ });
  });

  it('is not signed at a price above the limit', async () => {
    const session = {
      ...sessionAt('https://servicer.example.org:443'),
      service: { computeUnits: 10_001n, methods: [] },
    };
    const wallet = { publicKey: key.publicKey, sign: () => assert.fail('signed') };
    await assert.rejects(scriptedNode(() => undefined).relay(wallet, { service: '0001' }, { session }), {
      code: 'RELAY_PRICE_TOO_HIGH',
    });
  });

  it('is not sent to a private address on a public network', async () => {
    for (const url of ['127.0.0.1:8900', '0x7f.1:8900', 'http://localhost:8900', 'http://[::1]:8900']) {
      await assert.rejects(relayTo(url, 'true'), { message: /HTTP_ADDRESS_BLOCKED/ }, url);
    }
  });
});
