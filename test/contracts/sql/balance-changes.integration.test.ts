import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { parse } from 'csv-parse/sync';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { startLedgerApi } from '#actors/pocket/rpc/testing/ledger-api.ts';
import { healthyPeers, refused, startNode, type TestNode } from '#actors/pocket/rpc/testing/node.ts';
import {
  genesisText,
  NETWORK,
  SHORT_SESSIONS,
  stakedEntry,
  type TestKey,
  testKey,
  testKeys,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { policyOf, propose, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { STAKE } from '#actors/pocket/utility/testing/service-network.ts';
import { readEventStream } from '#api/client/event-stream.ts';
import type { BalanceEntry } from '#api/routes/holders/balance-changes.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_APP } from '#chain/state/actor.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { Message, MessageSend } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { collect } from '#sdk/client/testing/collect.ts';
import { type ChainEvent, Client, type SubscribeOptions } from '#sdk/client.ts';
import { potoroo } from '#test/support/command.ts';
import { assertApiEqualsView, readChanges } from './change-pages.ts';

const PATH = '/v1/query/balance_changes';
const [VALIDATOR, ALICE, SHOP, OPERATOR, OTHER_OPERATOR] = testKeys(1, 2, 3, 4, 5);
const GROUP = new TestGroup(ALICE, policyOf([ALICE], 1));
const MEMO = '=1+1,"x"';
/** Of the last two blocks that have transactions. Its length takes two bytes. */
const LONG_MEMO = `${MEMO}${'ü'.repeat(70)}`;
const [SNAPSHOT, LAST] = [6, 9];
/** More than one page of a checkpoint holds. */
const IDLE = Array.from({ length: 100 }, (_, n): [TestKey, bigint] => [testKey(100 + n), 1n]);
const GENESIS = genesisText([VALIDATOR], [[ALICE, 10n ** 12n], ...IDLE], {
  protocol_version: 5,
  groups: [GROUP.entry],
  pools: [{ address: toHex(POOL_DAO), amount: '1000' }],
  applications: [
    { ...stakedEntry(OPERATOR, STAKE), output: GROUP.hex },
    { ...stakedEntry(OTHER_OPERATOR, STAKE), output: ALICE.hex },
  ],
  params: { ...SHORT_SESSIONS, acl_owner: GROUP.hex },
});

const pay = (amount: bigint, to = SHOP.address): MessageSend => ({
  type: 'utility.MessageSend',
  from: ALICE.address,
  to,
  amount,
});
const raise = (address: Uint8Array, signer: Uint8Array): Message => ({
  type: 'utility.MessageEditStake',
  actorType: ACTOR_APP,
  address,
  signer,
  amount: STAKE + 8n,
  chains: ['0001'],
  serviceUrl: '',
});
const BLOCKS: Readonly<Record<number, Message[]>> = {
  1: [pay(100n), pay(1_000n, GROUP.address), pay(1n, ALICE.address)],
  2: [{ type: 'utility.MessageBatch', signer: ALICE.address, messages: [pay(5n), pay(5n)] }],
  3: [propose(ALICE, GROUP.send(SHOP.address, 30n))],
  4: [
    propose(ALICE, {
      type: 'utility.MessageDaoTreasury',
      action: 'send',
      to: SHOP.address,
      amount: 7n,
      signer: GROUP.address,
    }),
  ],
  5: [propose(ALICE, raise(OPERATOR.address, GROUP.address)), raise(OTHER_OPERATOR.address, ALICE.address)],
  7: [pay(2n), pay(3n)],
  [LAST]: [pay(4n)],
};

const api = await startLedgerApi(GENESIS);
const { url } = api.node;
const client = new Client(url);
/** It started from a snapshot, and lacks the last block. */
let partial: TestNode;
before(async () => {
  const joined = await api.startLedger('joined');
  for (let height = 1; height <= LAST; height++) {
    const terms = { networkId: NETWORK, validUntilHeight: BigInt(height), memo: height > SNAPSHOT ? LONG_MEMO : MEMO };
    const sign = (message: Message, n: number) =>
      signTransaction({ message, nonce: String(n), ...terms }, ALICE.seed).bytes;
    const block = await api.ledger.advance(BLOCKS[height]?.map(sign));
    if (height === SNAPSHOT + 1) await joined.restoreFrom(api.ledger, BigInt(SNAPSHOT));
    if (height > SNAPSHOT && height < LAST) await joined.follow(block);
  }
  partial = await startNode(healthyPeers(), {}, { url: api.databaseUrlOf('joined'), schema: 'joined' }, '', NETWORK);
});
after(async () => {
  await partial?.behaviour.stop();
  await api.stop();
});

/** The events before the last block's own. */
async function eventsOf<Name extends ChainEvent['event']>(options: SubscribeOptions<Name>, source = client) {
  const found: ChainEvent[] = [];
  for await (const event of source.subscribe<ChainEvent['event']>({
    ...options,
    events: [...options.events, 'block'],
  })) {
    if (event.event !== 'block') found.push(event);
    else if (event.height === BigInt(LAST)) break;
  }
  return found;
}

test('the route lists the rows of the SQL view, with memos, also after a snapshot', async () => {
  for (const [node, schema] of [
    [api.node, 'potoroo'],
    [partial, 'joined'],
  ] as const) {
    const sql = connect(api.databaseUrlOf(schema), schema);
    await assertApiEqualsView(node.url, sql, [ALICE.hex, SHOP.hex, GROUP.hex, VALIDATOR.hex]).finally(() => sql.end());
  }
  const deposits = await collect(client.balanceChanges({ address: SHOP.hex, toHeight: 4 }));
  assert.deepEqual(
    deposits.map(({ amount, counterparty, memo }) => [amount, counterparty, memo]),
    [
      [100n, ALICE.hex],
      [5n, ALICE.hex],
      [5n, ALICE.hex],
      [30n, GROUP.hex],
      [7n, ''],
    ].map((row) => [...row, MEMO]),
  );
  // Users store cursors, so they are the same in every release.
  assert.deepEqual(
    (await readChanges(url, { height: 2 })).map(({ cursor }) => cursor),
    ['2-0-3', '2-0-4', '2-0-5', '2-0-6', '2-0-7', '2-9999998-8'],
  );
});

test('every filter selects exactly its rows', async () => {
  for (const address of [undefined, ALICE.hex]) {
    const all = await readChanges(url, { address });
    const timeOf = (at: number): number => all.find(({ height }) => height === at)!.timestamp_ms;
    const filters: [object, (change: BalanceEntry) => boolean][] = [
      [{ height: LAST }, ({ height }) => height === LAST],
      [{ from_height: 2, to_height: 3 }, ({ height }) => height === 2 || height === 3],
      [{ from_time_ms: timeOf(2), to_time_ms: timeOf(4) }, ({ height }) => height === 2 || height === 3],
      [{ reason: 'stake' }, ({ reason }) => reason === 'stake'],
      [{ type: 'MessageSend' }, ({ message_type }) => message_type === 'utility.MessageSend'],
      [{ direction: 'in' }, ({ amount }) => BigInt(amount) > 0n],
      [{ reason: 'transfer', direction: 'out' }, ({ reason, amount }) => reason === 'transfer' && BigInt(amount) < 0n],
      [{ counterparty: SHOP.hex }, ({ counterparty }) => counterparty === SHOP.hex],
      [{ counterparty: GROUP.hex, reason: 'transfer' }, ({ counterparty }) => counterparty === GROUP.hex],
      [{ memo: MEMO }, ({ memo }) => memo === MEMO],
      [
        { memo: LONG_MEMO, counterparty: SHOP.hex },
        ({ memo, counterparty }) => memo === LONG_MEMO && counterparty === SHOP.hex,
      ],
    ];
    for (const memo of ['=1+1', '%', "'\u0000"]) assert.deepEqual(await readChanges(url, { address, memo }), []);
    for (const [filter, matches] of filters) {
      assert.ok(all.some(matches), JSON.stringify(filter));
      assert.deepEqual(await readChanges(url, { address, ...filter, per_page: 2 }), all.filter(matches));
    }
  }
  for (const bad of [
    { reason: 'gift' },
    { type: 'MsgSend' },
    { cursor: '1-2' },
    { height: 1, to_height: 2 },
    { from_height: 3, to_height: 2 },
  ])
    refused(await api.node.post(PATH, bad), 400, 'INVALID_REQUEST');
});

test("one request finds an account's next transfer behind any number of rewards", async (t) => {
  const sql = connect(api.databaseUrlOf('potoroo'), 'potoroo');
  t.after(() => sql`delete from balance_change where ordinal > 999`.finally(() => sql.end()));
  await sql`
    insert into balance_change (height, timestamp_ms, index, ordinal, address, reason, amount, counterparty, detail, burned)
    select 5, 0, -1, 999 + n, ${SHOP.hex}, 'block_reward', 1, '', '', 0 from generate_series(1, 5000) n`;
  for (const [range, amount] of [
    [{ sort: 'desc', to_height: 6 }, '30'],
    [{ sort: 'asc', from_height: 4 }, '2'],
  ] as const) {
    const { changes } = await api.node.query('balance_changes', { address: SHOP.hex, reason: 'transfer', ...range });
    assert.equal(changes[0]?.amount, amount);
  }
});

test('the opening balances of all accounts are paged, also on a pruned node', async () => {
  for (const node of [url, partial.url]) {
    const request = { with_opening_balances: true, allow_pruned: true, reason: 'opening_balance' };
    const all = await readChanges(node, request);
    assert.ok(all.length > IDLE.length);
    assert.deepEqual(await readChanges(node, { ...request, per_page: 9 }), all);
    assert.deepEqual(await readChanges(node, { ...request, per_page: 9, sort: 'desc' }), all.toReversed());
  }
  const within = { with_opening_balances: true, allow_pruned: true, cursor: `${SNAPSHOT}-9999998-3` };
  for (const sort of ['asc', 'desc']) refused(await partial.post(PATH, { ...within, sort }), 410, 'HEIGHT_PRUNED');
});

test('a node refuses the blocks that it lacks, and another node continues its cursor', async () => {
  const address = SHOP.hex;
  const newest = await partial.query('balance_changes', { address });
  assert.deepEqual([newest.changes.length, newest.pruned_below], [2, SNAPSHOT + 1]);
  for (const pruned of [
    { sort: 'asc' },
    { cursor: newest.next_cursor },
    { height: SNAPSHOT, allow_pruned: true },
    { sort: 'asc', cursor: '3-0-0', allow_pruned: true },
    { sort: 'asc', from_time_ms: 1 },
  ])
    refused(await partial.post(PATH, { address, ...pruned }), 410, 'HEIGHT_PRUNED');
  const time = newest.changes[0].timestamp_ms + 10 ** 9;
  for (const future of [
    { height: LAST },
    { from_height: LAST },
    { to_height: LAST },
    { cursor: `${LAST}-0-0` },
    { from_time_ms: time },
    { to_time_ms: time },
  ])
    refused(await partial.post(PATH, { address, ...future }), 404, 'BLOCK_NOT_FOUND');

  const polled = await partial.query('balance_changes', { address, sort: 'asc', from_height: SNAPSHOT + 1 });
  const idle = await partial.query('balance_changes', { address, sort: 'asc', cursor: polled.resume_cursor });
  assert.deepEqual(idle, { ...polled, changes: [] });
  assert.deepEqual(
    await readChanges(url, { address, cursor: idle.resume_cursor }),
    await readChanges(url, { address, height: LAST }),
  );

  for (const options of [{ sort: 'desc', toHeight: LAST - 1 }, { allowPruned: true }, { height: LAST }] as const) {
    const read = (source: Client) => collect(source.balanceChanges({ address, ...options }));
    assert.deepEqual(await read(new Client([partial.url, url])), await read(client));
  }
  await assert.rejects(collect(new Client(partial.url).balanceChanges({ address, sort: 'desc' })), {
    code: 'HEIGHT_PRUNED',
  });
});

test('subscriptions deliver the same rows from any cursor, also on one connection and past a pruned node', async () => {
  const events = ['balance_change'] as const;
  const all = (await collect(client.balanceChanges())).map((change) => ({ event: 'balance_change', ...change }));
  const ofShop = all.filter(({ address }) => address === SHOP.hex);
  const strangers = Array.from({ length: 70 }, (_, n) => String(n).padStart(40, '0'));
  const results = await Promise.all([
    eventsOf({ events: [], from: 0 }),
    eventsOf({ events, from: 1 }, new Client([partial.url, url])),
    eventsOf({ events, from: 1, address: [...strangers, SHOP.hex] }),
    ...ofShop.map(({ cursor }) => eventsOf({ events, address: SHOP.hex, cursor })),
  ]);
  assert.deepEqual(results, [[], all, ofShop, ...ofShop.map((_, n) => ofShop.slice(n + 1))]);

  const [, first, second] = await readChanges(url, { address: SHOP.hex });
  const query = `events=balance_change&address=${SHOP.hex}&cursor=${first!.cursor}`;
  for await (const { data } of readEventStream(client, query, { silenceMs: 10_000 })) {
    if (data === undefined) continue;
    assert.deepEqual(data, { event: 'balance_change', ...second });
    break;
  }
  for (const bad of ['cursor=1-0-0', 'events=balance_change&from=0', `events=balance_change&recipient=${SHOP.hex}`])
    refused(await api.node.get(`/v1/subscribe?${bad}`), 400, 'INVALID_REQUEST');
});

test("a group's payments match the filters of payer and payee, and its stake is listed as an account's is", async () => {
  const heightsOf = async (filter: object) =>
    (await eventsOf({ events: ['transaction'], from: 3, ...filter })).map(({ height }) => Number(height));
  assert.deepEqual(await heightsOf({ sender: GROUP.hex }), [3]);
  assert.deepEqual(await heightsOf({ recipient: SHOP.hex }), [3, 4, 7, 7, LAST]);
  for (const [payer, operator] of [
    [GROUP, OPERATOR],
    [ALICE, OTHER_OPERATOR],
  ] as const) {
    const [stake] = await readChanges(url, { address: payer.hex, reason: 'stake' });
    assert.deepEqual([stake!.amount, stake!.counterparty], ['-8', operator.hex]);
    assert.deepEqual(await collect(client.history(operator.hex)), []);
  }
});

test('the command prints a CSV that adds up to the balance, says where it stops, and fails on a pruned node', async () => {
  const run = (node: string, ...flags: string[]) =>
    potoroo('query', 'balance-changes', ALICE.hex, '--node', node, ...flags);
  const csv = (await run(url, '--csv')).stdout;
  assert.equal((await run(url, '--excel')).stdout, `\ufeff${csv}`);
  const rows = parse<{ amount: string; memo: string; cursor: string }>(csv, {
    columns: true,
  });
  assert.equal(
    rows.reduce((sum, { amount }) => sum + BigInt(amount), 0n),
    await client.balance(ALICE.hex),
  );
  assert.equal(rows[1]!.memo, `'${MEMO}`);
  const { stdout, stderr } = await run(url, '--wide', '--limit', '1', '--from-time', '1970-01-01');
  assert.match(stdout, new RegExp(`^time .*\\n.* -4 +transfer +${SHOP.hex} .*\\n$`));
  assert.ok(stderr.includes(`--cursor ${rows.at(-1)!.cursor},`), stderr);
  const pruned = await run(partial.url, '--csv');
  assert.deepEqual([pruned.code, pruned.stdout], [1, '']);
  assert.equal((await run(url, '--to-time', '2026-02-30')).code, 2);
});

test('the CSV of all accounts has their opening balances on request, and then adds up to all balances', async () => {
  const readRows = async (node: string, ...flags: string[]) => {
    const { stdout } = await potoroo('query', 'balance-changes', '--node', node, '--csv', ...flags);
    return parse<{ amount: string; reason: string }>(stdout, { columns: true });
  };
  const all = await readRows(url, '--with-opening-balances');
  assert.deepEqual(
    await readRows(url),
    all.filter(({ reason }) => reason !== 'opening_balance'),
  );
  for (const [node, rows] of [
    [api.node, all],
    [partial, await readRows(partial.url, '--with-opening-balances', '--allow-pruned')],
  ] as const) {
    const { accounts } = await node.query('supply', {});
    assert.equal(String(rows.reduce((sum, { amount }) => sum + BigInt(amount), 0n)), accounts.amount);
  }
});
