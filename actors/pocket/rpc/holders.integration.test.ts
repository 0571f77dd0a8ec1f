import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { WebSocket } from 'ws';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { doubleSign } from '#actors/pocket/utility/testing/chain.ts';
import { NETWORK } from '#actors/pocket/utility/testing/fixtures.ts';
import { A, ALICE, B, BOB, holderGenesis, OWNER, POKT } from '#actors/pocket/utility/testing/holders.ts';
import { fetchTransport } from '#api/client/transport.ts';
import { knownMessage } from '#api/routes/transactions/messages.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import { collect } from '#sdk/client/testing/collect.ts';
import { addressToBech32, Client, fromHex, type Message, messages, type Trust, toHex } from '#sdk/client.ts';
import { until } from '#test/support/command.ts';
import { pruneAll } from '#test/support/real-ledger.ts';
import { assertCursorsWork } from './testing/cursors.ts';
import { signedBy, startLedgerApi } from './testing/ledger-api.ts';
import { healthyPeers, refused, startNode } from './testing/node.ts';

const { REFERENDUM_ADDRESS } = messages;
const STAKE = 15_000n * POKT;
const NAME = `<b>"O'Brien"</b> \\ é`;
const [SHOP, STRANGER] = ['5e'.repeat(20), '77'.repeat(20)];
const GENESIS = holderGenesis({ acl_owner: REFERENDUM_ADDRESS, validator_max_evidence_age_in_blocks: '4' });
const GRANT = messages.daoSend({ signer: REFERENDUM_ADDRESS, to: SHOP, amount: 9n });

const api = await startLedgerApi(GENESIS);
const { node, post } = api;
const client = new Client(node.url);
after(api.stop);

let tip = 0;
/** Commits one block. Each message must have a form that OpenAPI lists. */
async function commit(...all: Message[]) {
  tip++;
  const keyOf = (message: Message) => [A, B, ALICE, BOB, OWNER].find(({ hex }) => hex === toHex(signerOf(message)!))!;
  await api.ledger.advance(all.map((message, nonce) => signedBy(keyOf(message), message, tip, String(nonce))));
  for (const { tx } of (await post('query/block_txs', {})).transactions) knownMessage.parse(tx.txMsg.message);
  return client.blockTransactions();
}

async function succeed(...all: Message[]) {
  const committed = await commit(...all);
  assert.equal(committed.map(({ error }) => error).join(''), '');
  return committed;
}

async function advanceTo(height: number): Promise<void> {
  for (; tip < height; tip++) await api.ledger.advance();
}

/** A new API for a chain, as the node of this validator key. */
function startOwnNode(address: string, schema = 'potoroo') {
  const peers = healthyPeers();
  peers.p2p.peers = async () => ({ self: { address }, peers: [], otherNetworks: [] });
  return startNode(peers, {}, { url: api.databaseUrlOf(schema), schema }, '', NETWORK);
}

/** The metrics of delegation and referenda that are not 0. */
async function gaugesOf(address: string): Promise<string[]> {
  const own = await startOwnNode(address);
  const scrape = async () =>
    (await own.metrics.metrics()).match(/(?<=^potoroo_)(referendum|validator_deleg)\S+ [^0].*/gm) ?? [];
  // A scrape does not wait long for the first connection.
  await until('the first values', async () => (await scrape()).length > 0);
  return scrape().finally(() => own.behaviour.stop());
}

function assertHas<T extends object>(actual: T | null | undefined, fields: Partial<T>): void {
  assert.deepEqual(actual, { ...actual, ...fields });
}

const delegationsOf = (options: Parameters<Client['delegations']>[0]) => collect(client.delegations(options));
const trustAt = async (): Promise<Trust> => ({
  kind: 'block',
  hash: fromHex((await client.block()).blockHash),
});

test('validators have profiles, and delegations are filtered and paged at any height', async () => {
  const profile = { signer: A.hex, name: NAME, website: 'https://a.example', commission: 500 };
  await succeed(
    messages.validatorProfile(profile),
    messages.validatorProfile({ signer: B.hex, name: '', commission: 0 }),
  );
  await succeed(
    messages.validatorProfile({ ...profile, commission: 600 }),
    messages.delegateStake({ signer: ALICE.hex, validator: A.hex, amount: 3_000n * POKT }),
    messages.delegateStake({ signer: BOB.hex, validator: A.hex, amount: 1_000n * POKT }),
  );
  await succeed(
    messages.redelegateStake({ signer: ALICE.hex, validator: A.hex, destination: B.hex, amount: 1_000n * POKT }),
  );
  assertHas(await client.actor('validator', A.hex), {
    ...{ name: NAME, website: profile.website, commission: 500, pendingCommission: 600, pendingCommissionHeight: 7n },
    ...{ stakedAmount: STAKE, totalStake: STAKE, delegatedTokens: 3_000n * POKT, delegators: 2 },
  });
  assert.deepEqual(await delegationsOf({ delegator: ALICE.hex, validator: A.hex }), [
    {
      delegator: ALICE.hex,
      validator: A.hex,
      validatorName: NAME,
      validatorStatus: 'active',
      shares: 2_000n * POKT * 10n ** 9n,
      value: 2_000n * POKT,
      withdrawable: 0n,
      entries: [{ amount: 50n * POKT, atRisk: 50n * POKT, releaseHeight: 13n, slashed: false }],
      votes: [],
    },
  ]);
  for (const none of [
    { delegator: BOB.hex, validator: B.hex },
    { validator: B.hex, height: 2 },
    { delegator: ALICE.hex, height: 1 },
    { validator: STRANGER },
  ])
    assert.deepEqual(await delegationsOf(none), []);
  for (const filter of [{ validator: addressToBech32(A.hex, 'test') }, { delegator: ALICE.hex }]) {
    const { delegations } = await post('query/delegations', filter);
    const first = await post('query/delegations', { ...filter, per_page: 1 });
    const second = await post('query/delegations', { ...filter, per_page: 1, cursor: first.next_cursor });
    assert.deepEqual([first.delegations, second], [[delegations[0]], { height: 3, delegations: [delegations[1]] }]);
  }
  for (const bad of [{}, { validator: A.hex, cursor: '1-0' }, { validator: A.hex, page: 2 }])
    refused(await node.post('/v1/query/delegations', bad), 400, 'INVALID_REQUEST');
  assert.equal((await post('proof/profile', { address: A.hex })).decoded.name, NAME);
  const stake = String(2n * STAKE + 3_950n * POKT);
  assert.deepEqual((await node.get('/v1/query/validator_stake')).body, { height: 3, total: stake, active: stake });

  // A search ends before, at or after an open position that follows many closed ones.
  const sql = connect(api.databaseUrl);
  const open = await delegationsOf({ validator: A.hex });
  for (const [closed, found] of [
    [1_029, 2],
    [1_030, 1],
    [1_031, 0],
    [2_500, 0],
  ] as const) {
    await sql`insert into position_key select 0, ${A.hex}, lpad(n::text, 40, '0') from generate_series(1, ${closed}::int) n`;
    const first = await post('query/delegations', { validator: A.hex });
    const rest = await post('query/delegations', { validator: A.hex, cursor: first.next_cursor, per_page: 1_000 });
    assert.deepEqual([first.delegations.length, rest.delegations.length], [found, 2 - found]);
    assert.deepEqual(await delegationsOf({ validator: A.hex }), open);
    await sql`delete from position_key where height = 0`;
  }
  await sql.end();
});

test('a referendum has a running tally, and a metric until the validator has voted', async () => {
  const terms = { signer: OWNER.hex, title: NAME, maxDeposit: 2n * POKT };
  const [submitted] = await succeed(
    messages.submitReferendum({ ...terms, messages: [GRANT] }),
    messages.submitReferendum(terms),
  );
  assert.deepEqual([submitted!.created, submitted!.payments], [['referendum-1'], []]);
  await succeed(
    messages.voteOnReferendum({ signer: A.hex, validator: A.hex, id: 1n, option: 'yes' }),
    messages.batch({
      signer: BOB.hex,
      messages: (['yes', 'no'] as const).map((option) =>
        messages.voteOnReferendum({ signer: BOB.hex, id: 1n, option }),
      ),
    }),
    messages.voteOnReferendum({ signer: BOB.hex, id: 2n, option: 'abstain' }),
  );
  const { tally, validatorVotes, ...referendum } = (await client.referendum(1))!;
  assert.deepEqual(tally, {
    yes: 17_000n * POKT,
    no: 1_000n * POKT,
    abstain: 0n,
    total: 33_950n * POKT,
    hasQuorum: true,
    passes: true,
  });
  assert.deepEqual(validatorVotes, [{ validator: A.hex, name: NAME, option: 'yes' }]);
  assertHas(referendum, { title: NAME, messages: [GRANT], endHeight: 24n, lastHeight: 46n });
  assert.deepEqual((await client.verifiedReferendum(1, await trustAt())).referendum, referendum);
  assertHas((await client.referendum(1, { height: 4 }))!.tally, { yes: 0n, hasQuorum: false });
  assert.equal(await client.referendum(1, { height: 3 }), null);
  assert.equal((await post('proof/referendum', {})).decoded.last_id, 2);
  assert.deepEqual((await delegationsOf({ delegator: BOB.hex }))[0]!.votes[0], { id: 1n, option: 'no' });

  assert.deepEqual(await gaugesOf(A.hex), [
    'validator_delegated_upokt 3000000000',
    'validator_delegators 2',
    'referendum_open 2',
    'referendum_vote_blocks_left{referendum="2"} 14',
  ]);
  assert.deepEqual(await gaugesOf(STRANGER), ['referendum_open 2']);
});

test("the event of an epoch's end names the validators whose delegations changed", async () => {
  const events = client.subscribe({ events: ['validators'], from: 5 });
  const { value } = await events.next().finally(() => events.return());
  assert.deepEqual(value!.changed[0], { address: A.hex, stakedAmount: STAKE, totalStake: 18_000n * POKT });
});

test('verified delegations show a slash, which a node cannot hide with other valid proofs', async () => {
  await succeed(messages.undelegateStake({ signer: ALICE.hex, validator: B.hex, amount: 100n * POKT }));
  await api.ledger.advance([doubleSign(B, BigInt(tip++), 4n)]);
  const trust = await trustAt();
  const { delegations } = await client.verifiedDelegations(ALICE.hex, trust);
  assert.deepEqual([delegations[1]!.value, delegations[1]!.entries[0]!.slashed], [807_500_000n, true]);
  const queried = await delegationsOf({ delegator: ALICE.hex });
  for (const [index, proven] of delegations.entries()) assertHas(queried[index], proven);
  assert.deepEqual((await client.verifiedDelegations(STRANGER, trust)).delegations, []);

  for (const [tree, change, code] of [
    ['bond', { height: 6 }, 'LIGHT_HASH_FOREIGN'],
    ['bond', { address: A.hex }, 'PROOF_WRONG'],
    ['delegator', { address: STRANGER }, 'PROOF_WRONG'],
  ] as const) {
    const misled = new Client(node.url, {
      transport: (request) =>
        fetchTransport(
          request.url.endsWith(tree)
            ? { ...request, body: JSON.stringify({ ...JSON.parse(String(request.body)), ...change }) }
            : request,
        ),
    });
    await assert.rejects(misled.verifiedDelegations(ALICE.hex, trust), { code });
  }
});

test('a withdrawal pays what the query has announced, also from a retired validator', async () => {
  await succeed(
    messages.unstake({ signer: B.hex, actorType: 'validator' }),
    messages.undelegateStake({ signer: BOB.hex, validator: A.hex, amount: 'all' }),
  );
  await advanceTo(20);
  const [first, second] = await delegationsOf({ delegator: ALICE.hex });
  assert.deepEqual(
    [first!.withdrawable, second!.withdrawable, second!.validatorStatus],
    [50n * POKT, 902_500_000n, 'retired'],
  );
  const before = await client.balance(ALICE.hex);
  await succeed(messages.withdrawStake({ signer: OWNER.hex, delegator: ALICE.hex, validator: B.hex }));
  assert.equal((await client.balance(ALICE.hex)) - before, second!.withdrawable);
});

test('referenda keep their results, and are filtered by their status at a height', async () => {
  await advanceTo(26);
  assert.deepEqual(await gaugesOf(''), ['referendum_open 1', 'referendum_execution_blocks_left{referendum="1"} 20']);
  await succeed(messages.executeReferendum({ signer: BOB.hex, referendum: (await client.referendum(1))! }));
  const listed = async (options: Parameters<Client['referenda']>[0]) =>
    (await client.referenda(options)).map(({ id, status }) => `${id} ${status}`).join();
  assert.equal(await listed({}), '2 no_quorum,1 executed');
  assert.equal(await listed({ status: 'executed' }), '1 executed');
  assert.equal(await listed({ status: 'open', height: 24 }), '1 passed');
  assert.equal(await listed({ status: 'voting', height: 23 }), '2 voting,1 voting');
  assertHas(await post('query/referenda', { page: 2, per_page: 1 }), {
    referenda: [await post('query/referendum', { id: 1 })],
    total_pages: 2,
  });
  await assertCursorsWork(node, 'referenda', 'referenda');
  refused(await node.post('/v1/query/referenda', { status: 'all' }), 400, 'INVALID_REQUEST');
  assert.equal((await client.verifiedReferendum(1, await trustAt())).referendum, null);
  assert.deepEqual((await delegationsOf({ delegator: BOB.hex }))[0]!.votes, []);
});

test('an ended referendum keeps its votes, and names the block that closed it', async () => {
  const { votes, ...rest } = await post('query/referendum_votes', { id: 1 });
  assert.deepEqual(rest, {});
  assert.deepEqual(votes, [
    { height: 5, index: 2, voter: BOB.hex, validator: '', option: 'no', replaced: false },
    { height: 5, index: 1, voter: BOB.hex, validator: '', option: 'yes', replaced: true },
    { height: 5, index: 0, voter: A.hex, validator: A.hex, option: 'yes', replaced: false },
  ]);
  const first = await post('query/referendum_votes', { id: 1, per_page: 1 });
  const second = await post('query/referendum_votes', { id: 1, per_page: 2, cursor: first.next_cursor });
  assert.deepEqual([first.votes, second], [votes.slice(0, 1), { votes: votes.slice(1) }]);
  refused(await node.post('/v1/query/referendum_votes', { id: 1, cursor: '5' }), 400, 'INVALID_REQUEST');
  refused(await node.post('/v1/query/referendum_votes', { id: 3 }), 404, 'REFERENDUM_UNKNOWN');
  assertHas(await post('query/referendum', { id: 1 }), { closed_height: 27 });
  assertHas(await post('query/referendum', { id: 2 }), { closed_height: 24 });
});

test("a payee's subscription and history have the same payments, of referenda, batches and groups", async () => {
  const policy = { signer: ALICE.hex, members: [ALICE.hex, BOB.hex], threshold: 2, delayBlocks: 0n };
  const group = messages.groupAddress(policy);
  const pay = (from: string, to: string, amount: bigint) => messages.send({ from, to, amount });
  const batchOf = (signer: string, ...all: Message[]) => messages.batch({ signer, messages: all });
  await succeed(messages.createGroup(policy));
  await succeed(batchOf(ALICE.hex, pay(ALICE.hex, group, 100n), pay(ALICE.hex, SHOP, 1n), pay(ALICE.hex, SHOP, 2n)));
  const [failed] = await commit(
    batchOf(ALICE.hex, pay(ALICE.hex, SHOP, 8n), messages.pause({ signer: ALICE.hex, actorType: 'validator' })),
  );
  assert.deepEqual([failed!.resultCode > 0, failed!.payments, failed!.payees], [true, [], []]);
  for (const [index, message] of [
    pay(group, SHOP, 3n),
    batchOf(group, pay(group, STRANGER, 7n), pay(group, SHOP, 4n)),
  ].entries()) {
    const [proposed] = await succeed(messages.propose({ signer: ALICE.hex, message }));
    assert.deepEqual(proposed!.payments, []);
    await succeed(messages.approve({ signer: BOB.hex, proposal: { id: BigInt(index + 1), message } }));
  }
  await succeed(pay(BOB.hex, SHOP, 5n));

  const history = (await collect(client.history(SHOP))).reverse();
  const received = history.flatMap(({ payments }) => payments).filter(({ to }) => to === SHOP);
  assert.deepEqual(
    received.map(({ from, amount }) => `${from} ${amount}`),
    [`${toHex(POOL_DAO)} 9`, `${ALICE.hex} 1`, `${ALICE.hex} 2`, `${group} 3`, `${group} 4`, `${BOB.hex} 5`],
  );
  assert.equal(await client.balance(SHOP), 24n);
  for (const filter of [`recipient=${SHOP}`, `address=${SHOP},${STRANGER}`]) {
    const socket = new WebSocket(`${node.url.replace('http', 'ws')}/v1/subscribe?from=27&${filter}`);
    const hashes: string[] = [];
    socket.onmessage = ({ data }) => hashes.push(JSON.parse(String(data)).hash);
    await until('the last transfer', () => hashes.includes(history.at(-1)!.hash)).finally(() => socket.close());
    assert.deepEqual(
      hashes,
      history.map(({ hash }) => hash),
    );
  }
  for await (const { payments, payees } of client.subscribe({ events: ['transaction'], recipient: SHOP, from: 27 })) {
    const expected = history.shift()!;
    assert.deepEqual([payments, payees], [expected.payments, expected.payees]);
    if (history.length === 0) break;
  }
});

test('no route answers for a height or a referendum that the node lacks', async (t) => {
  await advanceTo(37);
  await (await api.startLedger('joined')).restoreFrom(api.ledger, 36n);
  const joined = await startOwnNode('', 'joined');
  t.after(() => joined.behaviour.stop());
  refused(await joined.post('/v1/query/referendum', { id: 2 }), 410, 'HEIGHT_PRUNED');
  refused(await joined.post('/v1/query/referendum', { id: 3 }), 404, 'REFERENDUM_UNKNOWN');
  await assert.rejects(new Client(joined.url).referenda(), { code: 'HEIGHT_PRUNED' });
  for (const options of [{ allowPruned: true }, { status: 'open' }] as const)
    assert.deepEqual(await new Client(joined.url).referenda(options), []);
  assert.deepEqual(
    await joined.query('delegations', { validator: A.hex }),
    await post('query/delegations', { validator: A.hex, height: 36 }),
  );

  const requests = Object.entries({
    'query/delegations': { validator: A.hex },
    'query/referendum': { id: 1 },
    'query/referenda': {},
    'proof/profile': { address: A.hex },
    'proof/delegator': { address: ALICE.hex },
    'proof/referendum': { id: 1 },
  });
  const latest = () => Promise.all(requests.map(([path, body]) => post(path, body)));
  const before = await latest();
  await api.restart(0n, async () => assert.ok((await pruneAll(api.databaseUrl, 'potoroo', GENESIS)) > 5n));
  assert.deepEqual(await latest(), before);
  assert.ok((await post('query/referendum_votes', { id: 1 })).pruned_below > 5);
  for (const [path, body] of requests) {
    refused(await node.post(`/v1/${path}`, { ...body, height: tip + 1 }), 404, 'BLOCK_NOT_FOUND');
    refused(
      await node.post(`/v1/${path}`, { ...body, height: 5 }),
      410,
      path.startsWith('proof') ? 'PROOF_PRUNED' : 'HEIGHT_PRUNED',
    );
  }
});
