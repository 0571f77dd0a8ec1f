import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, mock, test } from 'node:test';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { NETWORK, type TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  A,
  ALICE,
  BOB,
  batchMessageOf,
  delegateOf,
  holderGenesis,
  OWNER,
  POKT,
  profileOf,
  submitOf,
  undelegateOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { serviceOf } from '#actors/pocket/utility/testing/service-network.ts';
import { submitReply, submitted } from '#actors/pocket/utility/testing/submit.ts';
import { broadcastTxCommit } from '#api/routes/transactions/broadcast.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { addressToBech32, Client, messages } from '#sdk/client.ts';
import { until } from '#test/support/command.ts';
import { checkAndRollBack, pruneAll, RealLedger } from '#test/support/real-ledger.ts';
import { BUSY } from '../../core/tip/balance-copy.ts';
import { signedBy } from '../../testing/ledger-api.ts';
import { healthyPeers, startNode } from '../../testing/node.ts';

/** Two APIs read one chain. One has the fast path and memory, and the other only Fastify and SQL. They must not differ. */

/** So many accounts fill half of the state, where growth has a price. */
const RECIPIENTS = Array.from({ length: 400 }, (_, n) => (n + 1).toString(16).padStart(40, '7'));
const GENESIS = holderGenesis({ max_state_bytes: '180000', state_byte_price: '1' });
const FEE = 'message_send_fee';
const MEMOS = [undefined, 'order 7', '"naïve" 🦘'];
const SNAPSHOT_BLOCKS = 56;

const newcomers: string[] = [];
const send = ({ hex: from }: TestKey, to: string, amount = 5n) => messages.send({ from, to, amount });
const ACTIONS: ((n: number) => [TestKey, Message])[] = [
  (n) => [ALICE, send(ALICE, BOB.hex, BigInt(n))],
  (n) => [BOB, send(BOB, newcomers[newcomers.push(n.toString(16).padStart(40, 'e')) - 1]!)],
  () => [ALICE, batchMessageOf(ALICE, [send(ALICE, BOB.hex), send(ALICE, OWNER.hex)])],
  () => [BOB, delegateOf(BOB, A, 10n * POKT)],
  () => [BOB, undelegateOf(BOB, A)],
  () => [ALICE, withdrawOf(BOB, A, ALICE)],
  () => [ALICE, submitOf(ALICE)],
  (n) => [BOB, serviceOf(`s${100 + (n % 5)}`, BOB)],
  (salt) => [BOB, messages.createGroup({ signer: BOB.hex, members: [BOB.hex], threshold: 1, delayBlocks: 0n, salt })],
  () => [OWNER, messages.daoSend({ signer: OWNER.hex, to: BOB.hex, amount: 3n })],
  (n) => [OWNER, messages.changeParameter({ signer: OWNER.hex, name: FEE, value: String(100 + n) })],
];

const databases = await testDatabases();
const sharedTip = SharedTip.createMemory();
const peers = { ...healthyPeers(), sharedTip };
for (const name of ['balances', 'balancePage', 'results'] as const) {
  Object.assign(peers.persistence, { [name]: (body: never) => ledger.persistence.ask[name](body) });
}
const fromWallets = new Set<string>();
let hasWallets = false;
peers.utility.submit = async (body) => {
  const all = submitted(body);
  const results = await ledger.trySubmit(...all);
  for (const bytes of all) fromWallets.add(toHex(bytes));
  return submitReply(results);
};
const CONFIG = { submit_interval_ms: 0, max_commit_wait_ms: 300_000, idle_timeout_ms: 600_000 };
const startApi = (own = healthyPeers()) => startNode(own, CONFIG, databases.url, '', NETWORK);
const oracle = await startApi();
let node = await startApi(peers);
let losesEvents = false;
let ledger = await startLedger();
let nonce = 0;
const hashes: string[] = [];
const blocks: Uint8Array[] = [];

// One comparison reads enough to make the API copy the balances. The copy stays, however slow the machine is.
const usualBusy = { ...BUSY };
Object.assign(BUSY, { reads: 8, periodMs: Number.POSITIVE_INFINITY });

after(async () => {
  Object.assign(BUSY, usualBusy);
  await Promise.all([node.behaviour.stop(), oracle.behaviour.stop(), ledger.stop()]);
  await databases.stop();
});

function startLedger(): Promise<RealLedger> {
  const onCommitted = (event: object) => {
    const on = node.behaviour.on as unknown as { persistence: { committed(body: object): void } };
    if (!losesEvents) on.persistence.committed(event);
  };
  return RealLedger.start(databases.url, {
    genesis: GENESIS,
    sharedTip,
    onCommitted,
    proofHeights: 17,
    retention: 1_000,
  });
}

async function restart(meanwhile?: () => Promise<unknown>): Promise<void> {
  await ledger.stop();
  await meanwhile?.();
  ledger = await startLedger();
  await node.behaviour.rebound?.('persistence');
}

/** Commits those of the messages that the mempool accepts. For some, a wallet waits, and must be told what SQL says. */
async function commit(signed: [TestKey, Message][], on = ledger): Promise<void> {
  const all = signed.map(([key, message]) =>
    signedBy(key, message, blocks.length + 1, String(++nonce), MEMOS[nonce % 3]),
  );
  const results = await on.trySubmit(...all);
  const accepted = all.filter((_, index) => results[index]!.code === 0);
  hashes.push(...accepted.map((bytes) => toHex(transactionHash(bytes))));
  const awaited = hasWallets && on === ledger && !losesEvents ? accepted : [];
  const waits = awaited.map((bytes) => node.post(broadcastTxCommit.path, { raw_hex_bytes: toHex(bytes) }));
  await until('the wallets', () => awaited.every((bytes) => fromWallets.has(toHex(bytes))));
  blocks.push(await on.advance());
  for (const [at, wait] of waits.entries()) {
    const expected = await oracle.post('/v1/query/tx?general', { hash: toHex(transactionHash(awaited[at]!)) });
    // A block leaves out a transaction that an earlier one has made invalid.
    if (expected.status !== 200) continue;
    assert.equal((await wait).text.split(',"committed":')[1], `${expected.text}}`);
  }
}

const act = (actions = ACTIONS) => actions.map((action) => action(++nonce));

/** Compares the answers about the tip, its neighbours and these transactions, and returns their text. */
async function compare(transactions = hashes.slice(-ACTIONS.length)): Promise<string> {
  const tip = blocks.length;
  const requests: [string, object][] = [
    ...[undefined, tip - 1, tip, tip + 1].flatMap((height): [string, object][] => [
      ['balance', { address: BOB.hex, height }],
      ['param', { param_name: FEE, height }],
    ]),
    ['account', { address: ALICE.hex }],
    ...['test', 'other'].map((prefix): [string, object] => ['account', { address: addressToBech32(BOB.hex, prefix) }]),
    ['balance', { address: 'ab'.repeat(20) }],
    [
      'account_balances',
      { addresses: [A.hex, OWNER.hex, addressToBech32(BOB.hex, 'test'), A.hex, ...newcomers.slice(-5)] },
    ],
    ['supply', {}],
    ['governance', {}],
    ...transactions.map((hash): [string, object] => ['tx', { hash }]),
  ];
  const texts = await Promise.all(
    requests.map(async ([route, body]) => {
      const path = `/v1/query/${route}`;
      const [actual, expected] = await Promise.all([node.post(path, body), oracle.post(`${path}?general`, body)]);
      // The first request fetches what lets the second be answered at once.
      assert.equal((await node.post(path, body)).text, actual.text);
      assert.equal(actual.text, expected.text, `${route} ${JSON.stringify(body)} at height ${tip}`);
      assert.ok(actual.status < 500 && !/INVALID_REQUEST|ROUTE_NOT_FOUND/.test(actual.text), actual.text);
      return actual.text;
    }),
  );
  return texts.join();
}

/** Fails if the common reads of a new block reach the database, or if a balance needs persistence. */
async function assertFromMemory(): Promise<void> {
  const countQueries = async () =>
    (await node.metrics.metrics()).match(/^\w+_count{query="(balance|supply|tx|fees|params)".*/gm);
  await commit(act(ACTIONS.slice(0, 1)));
  await commit(act(ACTIONS.slice(0, 1)));
  await compare();
  const before = await countQueries();
  assert.ok(before);
  await commit(act(ACTIONS.slice(0, 1)));
  assert.equal((await node.query('tx', { hash: hashes.at(-1) })).height, blocks.length);
  const asked = mock.method(ledger.persistence.ask, 'balances').mock;
  assert.ok((await node.query('balance', { address: BOB.hex })).balance > 0);
  asked.restore();
  assert.equal(asked.callCount(), 0);
  assert.ok((await node.query('supply')).accounts);
  assert.ok((await node.query('param', { param_name: FEE })).parameter_value);
  assert.deepEqual(await countQueries(), before);
}

test('memory has the charges, errors and created IDs of every kind of transaction', async () => {
  await commit([[A, profileOf(A)], ...RECIPIENTS.map((to): [TestKey, Message] => [ALICE, send(ALICE, to)])]);
  // If that block was slow, the proposer would leave transactions out of the next one.
  await restart();
  hasWallets = true;
  await commit(act());
  const text = await compare();
  for (const part of [/"state_growth":[^,]*"[1-9]/, /"service_fee":[^,]*"[1-9]/, /"created":/, /"result_code":[1-9]/]) {
    assert.match(text, part);
  }
  await assertFromMemory();
});

test('random blocks give equal answers across lost events, restarts and a rollback', async () => {
  const incidents = [
    async () => {
      losesEvents = true;
      await commit(act(ACTIONS.slice(-1)));
      losesEvents = false;
    },
    () => restart(),
    async () => {
      await node.behaviour.stop();
      node = await startApi(peers);
    },
    async () => {
      await commit(act());
      await compare();
      await restart(() => checkAndRollBack(databases.url, 'potoroo', GENESIS, 2n));
      blocks.splice(-2);
    },
  ];
  const draws = await fc.sample(fc.shuffledSubarray(ACTIONS), { numRuns: 8 });
  for (const incident of incidents) {
    await incident();
    await compare();
    for (const actions of draws.splice(0, 2)) {
      await commit(act(actions));
      await compare();
    }
    await assertFromMemory();
  }
});

test('the client reads any number of balances at one height', async (context) => {
  await commit(act(ACTIONS.slice(0, 1)));
  const client = new Client(node.url);
  const addresses = [
    addressToBech32(BOB.hex, 'test'),
    ...Array(1_000).fill('ab'.repeat(20)),
    `0x${BOB.hex.toUpperCase()}`,
  ];
  const balance = await client.balance(BOB.hex);
  const call = client.call.bind(client);
  context.mock.method(client, 'call', (...args: Parameters<typeof call>) =>
    call(...args).finally(() => commit(act(ACTIONS.slice(0, 1)))),
  );
  const found = await client.balancesOf(addresses.toReversed());
  assert.deepEqual(found, [found[0], ...Array(1_000).fill(0n), found[0]]);
  assert.ok(found[0]! >= balance);
  assert.deepEqual(await client.balancesOf([]), []);
  for (const bad of [[], addresses, [7], 'a'])
    assert.equal((await node.post('/v1/query/account_balances', { addresses: bad })).status, 400);
});

test('a wallet needs no block from persistence, and one that fails to come is requested again', async (context) => {
  const { mock } = context.mock.method(ledger.persistence.ask, 'results');
  await commit(act(ACTIONS.slice(0, 1)));
  assert.equal(mock.callCount(), 0);
  mock.mockImplementationOnce(() => Promise.reject(new Error('too late')));
  for (const requests of [1, 2, 2]) {
    assert.deepEqual(
      await node.query('tx', { hash: hashes.at(-1) }),
      await oracle.query('tx', { hash: hashes.at(-1) }),
    );
    assert.equal(mock.callCount(), requests);
  }
});

test('a read during a commit shows the block only once it is durable', async () => {
  const read = async (one = node) => (await one.query('balance', { address: BOB.hex })).balance;
  const before = await read();
  const sql = connect(databases.url);
  const pending = await sql.begin(async (locking) => {
    await locking`lock table block in share mode`;
    const committed = commit([[ALICE, send(ALICE, BOB.hex, 7n)]]);
    await until('the commit', () => new SharedTip(sharedTip).height === null);
    const balance = ledger.persistence.ask.balances({ accounts: BOB.address });
    assert.equal((await node.query('tx', { hash: hashes.at(-1) })).code, 'TX_NOT_FOUND');
    assert.equal(await Promise.race([balance, read(oracle)]), before);
    return { committed, balance };
  });
  assert.deepEqual((await pending.balance).tip?.amounts, [BigInt(before) + 7n]);
  await Promise.all([pending.committed, sql.end()]);
});

test('memory keeps no transaction that pruning has deleted', async () => {
  await commit(act(ACTIONS.slice(0, 1)));
  await compare();
  for (let count = 0; count < 16; count++) await commit([]);
  await pruneAll(databases.url, 'potoroo', GENESIS);
  assert.match(await compare(hashes.slice(-1)), /TX_NOT_FOUND/);
});

test('answers are equal after a snapshot has replaced the chain', async (context) => {
  await commit(act());
  await compare();
  const options = {
    schema: 'source',
    genesis: GENESIS,
    snapshots: join(databases.home, 'source'),
    interval: SNAPSHOT_BLOCKS,
  };
  const source = await RealLedger.start(await databases.clone('source'), options);
  context.after(() => source.stop());
  for (const block of blocks) await source.follow(block);
  await commit([], source);
  await commit(act(ACTIONS.slice(-2)), source);
  while (blocks.length < SNAPSHOT_BLOCKS) await commit([], source);
  // A snapshot is made when its height has a child.
  await source.advance();
  await ledger.restoreFrom(source, BigInt(SNAPSHOT_BLOCKS));
  assert.doesNotMatch(await compare(), /"result_code"/);
  await assertFromMemory();
});
