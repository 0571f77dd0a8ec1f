import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, beforeEach, test } from 'node:test';
import { createBackup } from '#actors/pocket/persistence/io/backup/create-backup.ts';
import { directorySource, directoryTarget } from '#actors/pocket/persistence/io/backup/directory.ts';
import { restoreBackup } from '#actors/pocket/persistence/io/backup/restore-backup.ts';
import { withDatabase } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { silent } from '#actors/pocket/persistence/testing/harness.ts';
import { suiteDatabases } from '#actors/pocket/persistence/testing/suite.ts';
import { healthyPeers, nodesOfEachTest } from '#actors/pocket/rpc/testing/node.ts';
import { SHORT_SESSIONS, stakedEntry, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { policyOf, propose, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { withChannel, withClients, withConnection } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import {
  ALICE,
  BOB,
  FUNDS,
  IbcChain,
  ibcGenesis,
  ibcOf,
  OWNER,
  RELAYER,
} from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { claimOf, serve } from '#actors/pocket/utility/testing/relays.ts';
import { STAKE, serviceOf } from '#actors/pocket/utility/testing/service-network.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { encodeAck, pathPrefix, voucherDenom } from '#chain/ibc/packet.ts';
import { ACTOR_APP, ACTOR_SERVICER } from '#chain/state/actor.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { keptText } from '#runtime/io/files/testing/kept-text.ts';
import { until } from '#test/support/command.ts';
import { checkAndRollBack, pruneAll, RealLedger } from '#test/support/real-ledger.ts';
import { assertApiEqualsView, readChanges } from './change-pages.ts';
import { assertHistoriesAddUp, readViews, untilRowsFilled } from './views.ts';

const [APP, SERVICER] = [ALICE, BOB];
const [PAYEE, GROUP_PAYEE, HOLDER] = [20, 21, 22].map(testKey) as [TestKey, TestKey, TestKey];
const GROUP = new TestGroup(ALICE, policyOf([ALICE], 1));
/** A claim of this many units needs no proof, and one of ten times as many does. */
const UNITS = 1_000n;
const PACKET_MEMO = 'customer\0'.repeat(100);
const SNAPSHOT = 70n;
const GENESIS = ibcGenesis('a-1', {
  protocol_version: 4,
  pools: [{ address: toHex(POOL_DAO), amount: '1000000' }],
  applications: [stakedEntry(APP, 10n * STAKE)],
  servicers: [stakedEntry(SERVICER, 2n * STAKE)],
  params: {
    ...SHORT_SESSIONS,
    acl_owner: OWNER.hex,
    app_unstaking_blocks: '30',
    proof_request_probability_ppm: '1000',
    proof_requirement_threshold: String(5n * UNITS * 42n),
  },
});

let ledger: RealLedger;
// Before the hook of the databases, so that the ledger stops first.
after(() => ledger.stop());
const databases = await suiteDatabases();
const sql = databases.connect();
const startNode = nodesOfEachTest();
const start = async (sqlRows: boolean, schema = 'potoroo') =>
  RealLedger.start(await databases.clone(schema), {
    genesis: GENESIS,
    schema,
    sqlRows,
    interval: Number(SNAPSHOT),
    retention: 1_000,
  });
const rowsOf = async (query: string): Promise<string[]> =>
  (await sql.unsafe(query).values()).map((row) => row.join(' '));

/** Commits a block with a transaction for each message. */
async function commit(...messages: [TestKey, Message, fields?: object][]): Promise<void> {
  const { height } = await ledger.persistence.ask.tip({});
  const terms = { nonce: String(height), networkId: 'a-1', validUntilHeight: height + 1n };
  await ledger.advance(
    messages.map(([{ seed }, message, fields]) => signTransaction({ message, ...terms, ...fields }, seed).bytes),
  );
}

async function restart(sqlRows: boolean): Promise<void> {
  await ledger.stop();
  ledger = await start(sqlRows);
  if (sqlRows) await untilRowsFilled(sql);
  else await until('no rows', async () => (await rowsOf('select state from v_sql_rows'))[0] === 'off');
}

async function faultsOf(schema: string): Promise<string[]> {
  return (await databases.check(schema)).faults.map((fault) => Object.values(fault).join(' '));
}

async function advanceTo(height: bigint): Promise<void> {
  while ((await ledger.persistence.ask.tip({})).height < height) await ledger.advance();
}

/** Opens a channel, and sends, receives and refunds uPOKT and a voucher. */
async function useIbc(): Promise<void> {
  const chain = new IbcChain(GENESIS);
  const [a, b] = withChannel(withConnection(withClients(chain)));
  const [sent, refused, incoming] = [a.send(), a.send({ receiver: 'nobody' }), b.send()];
  b.must(b.update(), b.receive(sent), b.receive(refused));
  const returning = b.send({
    from: BOB.address,
    denom: voucherDenom(`${pathPrefix(b)}upokt`),
    amount: 30n,
    memo: PACKET_MEMO,
  });
  chain.do(
    ibcOf([a.update(), a.receive(incoming), a.receive(returning)]),
    ibcOf([a.acknowledge(refused, encodeAck('IBC_RECEIVER_INVALID'))]),
  );
  const denom = voucherDenom(`${pathPrefix(a)}upokt`);
  chain.do({ type: 'utility.MessageVoucherSend', from: BOB.address, to: HOLDER.address, amount: 5n, denom });
  for (const { transactions, timestamp_ms } of chain.blocks) await ledger.advance(transactions, [], timestamp_ms);
}

async function transferAndStake(): Promise<void> {
  const send = (to: Uint8Array, amount: bigint): Message => ({
    type: 'utility.MessageSend',
    from: OWNER.address,
    to,
    amount,
  });
  const actor = { actorType: ACTOR_APP, signer: RELAYER.address };
  const stake = {
    publicKey: RELAYER.publicKey,
    chains: ['0001'],
    amount: STAKE,
    serviceUrl: '',
    output: RELAYER.address,
  };
  await commit(
    [OWNER, send(PAYEE.address, 700n), { memo: 'customer 💰', maxFee: 10n ** 9n }],
    [OWNER, send(OWNER.address, 5n)],
    [OWNER, send(GROUP.address, 900n)],
    [
      OWNER,
      { type: 'utility.MessageDaoTreasury', action: 'send', to: PAYEE.address, amount: 7n, signer: OWNER.address },
    ],
    [OWNER, serviceOf('0001', OWNER)],
    [ALICE, GROUP.creation],
    [RELAYER, { type: 'utility.MessageStake', ...actor, ...stake }],
  );
  await commit(
    [ALICE, propose(ALICE, GROUP.send(GROUP_PAYEE.address, 400n))],
    [RELAYER, { type: 'utility.MessageUnstake', ...actor, address: RELAYER.address }],
    [BOB, { type: 'utility.MessageUnpause', actorType: ACTOR_SERVICER, address: BOB.address, signer: BOB.address }],
    [
      OWNER,
      { type: 'utility.MessageChangeParameter', name: 'message_send_fee', value: '20000', signer: OWNER.address },
    ],
    [OWNER, send(PAYEE.address, 1n)],
  );
  await commit([OWNER, send(PAYEE.address, 2n)]);
}

/** Claims the relays of a session, and never proves them. */
async function claim(sessionHeight: bigint, units: bigint): Promise<void> {
  await advanceTo(sessionHeight + 10n);
  const session = { application: APP.address, service: '0001' };
  const { id, settings } = await ledger.persistence.ask.session({ ...session, height: sessionHeight + 1n });
  const served = serve(
    { ...session, sessionHeight, sessionId: id, target: settings.target },
    { servicer: SERVICER, gateway: APP },
    [units],
  );
  await commit([SERVICER, claimOf(served, SERVICER)]);
}

/** A test that changes the chain clears this flag, so that the next test gets a new chain. */
let isFresh = false;
beforeEach(async () => {
  if (isFresh) return;
  isFresh = true;
  if (ledger !== undefined) {
    await ledger.stop();
    await sql`drop schema potoroo cascade`;
  }
  ledger = await start(false);
  await useIbc();
  await transferAndStake();
  await claim(40n, UNITS);
  await claim(50n, 10n * UNITS);
  await advanceTo(72n);
  await commit([OWNER, { type: 'utility.MessageSend', from: OWNER.address, to: PAYEE.address, amount: 3n }]);
});

test('the history of every account adds up to its balance, with relays, staking and IBC', async () => {
  await assertHistoriesAddUp(sql);
  const changes = (filter: string) =>
    rowsOf(
      `select reason, amount + burned, detail from v_balance_changes where ${filter} order by height, index, reason`,
    );
  assert.deepEqual(await changes(`address = '${SERVICER.hex}' and reason <> 'fee'`), [
    `opening_balance ${FUNDS} `,
    'ibc_receive 30 channel-0',
    'relay_pay 33180 0001',
    'slash 320000000 missing_proof',
  ]);
  assert.deepEqual(await changes(`address = '${RELAYER.hex}' and reason like 'stake%'`), [
    `stake -${STAKE} application`,
    `stake_payout ${STAKE} application`,
  ]);
  assert.deepEqual(await changes(`address = '${GROUP_PAYEE.hex}'`), ['transfer 400 ']);
  const reasons = 'block_reward dao_payment fee ibc_receive ibc_refund ibc_send opening_balance owner_pay relay_pay';
  assert.deepEqual(
    await rowsOf('select distinct reason from v_balance_changes order by 1'),
    `${reasons} relay_reward service_fee slash stake stake_payout transfer`.split(' '),
  );
});

test('transactions have their amount, fee, memo, time and decoded message, and are found by each party', async () => {
  assert.deepEqual(
    await rowsOf(`
      select t.amount, t.fee, t.memo, t.max_fee, t.time = b.time from v_account_transactions t join v_blocks b using (height)
      where address = '${PAYEE.hex}' and message_type = 'utility.MessageSend' order by height`),
    ['700 10000 customer 💰 1000000000 true', '1 10000   true', '2 20000   true', '3 20000   true'],
  );
  const typesOf = ({ hex }: TestKey) =>
    rowsOf(`select message_type from v_account_transactions where address = '${hex}'`);
  assert.deepEqual(await typesOf(HOLDER), ['utility.MessageVoucherSend']);
  assert.deepEqual(await typesOf(GROUP_PAYEE), ['utility.MessageGroupPropose']);
  const [proposal] = await sql`select message from v_messages where message_type = 'utility.MessageGroupPropose'`;
  assert.deepEqual(proposal!.message, {
    signer: ALICE.hex,
    message: {
      type: 'utility.MessageSend',
      value: { from_address: GROUP.hex, to_address: GROUP_PAYEE.hex, amount: '400' },
    },
  });
  const received = `select m->'value'->'packet'->>'sequence' from v_messages, jsonb_array_elements(message->'messages') m
    where m->>'type' = '/ibc.core.channel.v1.MsgRecvPacket'`;
  assert.deepEqual(await rowsOf(received), ['1', '2']);
});

test('blocks of an earlier release have the same fees, and their other changes are listed without a reason', async () => {
  // Groups, and the fee for the size of an IBC packet, came with protocol version 4.
  const fees = `select hash, fee from v_transactions where message_type !~ 'Group|Transfer' order by 1`;
  const recorded = await rowsOf(fees);
  await sql.unsafe('begin; delete from balance_change where height < 50; update reason_start set first_height = 50');
  try {
    assert.deepEqual(await rowsOf(fees), recorded);
    await assertHistoriesAddUp(sql);
    assert.deepEqual(
      await rowsOf(`select reason, amount from v_balance_changes where address = '${GROUP_PAYEE.hex}'`),
      ['unrecorded 400'],
    );
  } finally {
    await sql`rollback`;
  }
});

test('the API lists the same changes, with the memos of packets, also for blocks of an earlier release', async (t) => {
  await sql.unsafe('create temp table changes as table balance_change; create temp table start as table reason_start');
  t.after(() =>
    sql.unsafe(`delete from balance_change; insert into balance_change table changes;
      delete from reason_start; insert into reason_start table start`),
  );
  const { url } = await startNode(healthyPeers(), {}, databases.url);
  const addresses = [OWNER.hex, SERVICER.hex, GROUP_PAYEE.hex];
  await assertApiEqualsView(url, sql, addresses);
  const first = async (reason: string) => (await readChanges(url, { reason }))[0]!;
  assert.equal((await first('ibc_receive')).memo, PACKET_MEMO.slice(0, 512));
  assert.equal((await first('ibc_refund')).foreign_address, 'nobody');
  await sql`update balance_change set packet = null`;
  assert.equal((await first('ibc_receive')).memo, null);
  await sql.unsafe('delete from balance_change where height < 50; update reason_start set first_height = 50');
  await assertApiEqualsView(url, sql, addresses);
});

test('database.sql_rows gives the same answers through a backup, a snapshot, a rollback and pruning, and is checked', async (t) => {
  isFresh = false;
  const pages = await readViews(sql);
  await restart(true);
  assert.deepEqual(await readViews(sql), pages);

  const directory = join(databases.home, 'backup');
  const onBytes = () => undefined;
  await withDatabase(databases.url, 'potoroo', async (database) =>
    createBackup(database, await directoryTarget(directory), { networkId: 'a-1', onBytes }),
  );
  await databases.createEmpty('restored');
  const backup = { source: directorySource(directory), genesis: keptText(GENESIS), log: silent, onBytes };
  await withDatabase(databases.urlOf('restored'), 'restored', (database) =>
    restoreBackup(database, { ...backup, schema: 'restored', hasDurableStorage: true }),
  );
  const [restored, joined] = [databases.connect('restored'), databases.connect('joined')];
  const others = [await start(true, 'restored'), await start(true, 'joined')] as const;
  t.after(() => Promise.all(others.map((one) => one.stop())));
  await until('views on rows', async () => {
    const [row] = await restored`select pg_get_viewdef('v_transactions') as definition`;
    return row!.definition.includes('transaction_rows');
  });
  assert.deepEqual(await readViews(restored), pages);

  await others[1].restoreFrom(ledger, SNAPSHOT);
  const { blocks } = await ledger.persistence.ask.blocks({ from: SNAPSHOT + 1n, count: 64, maxBytes: 1_000_000 });
  for (const { block } of blocks) await others[1].follow(block);
  await untilRowsFilled(joined);
  await assertHistoriesAddUp(joined);
  assert.deepEqual([...(await joined`select amount from v_transactions`.values())], [['3']]);
  assert.deepEqual(await faultsOf('joined'), []);

  await ledger.stop();
  await checkAndRollBack(databases.url, 'potoroo', GENESIS, 5n);
  await assertHistoriesAddUp(sql);
  assert.deepEqual(await rowsOf(`select from v_balance_changes where reason = 'slash'`), []);
  assert.ok((await pruneAll(databases.url, 'potoroo', GENESIS)) > 1n);
  ledger = await start(true);
  await advanceTo(SNAPSHOT + 4n);
  await untilRowsFilled(sql);
  await assertHistoriesAddUp(sql);
  assert.deepEqual(await faultsOf('potoroo'), []);

  // db check finds a row that differs from the pages.
  await commit([OWNER, { type: 'utility.MessageSend', from: OWNER.address, to: PAYEE.address, amount: 4n }]);
  await untilRowsFilled(sql);
  for (const table of ['tx_row', 'account_row']) {
    await sql`update ${sql(table)} set amount = amount + 1`;
    assert.match((await faultsOf('potoroo')).join(), /SQL rows do not match/, table);
    await sql`update ${sql(table)} set amount = amount - 1`;
  }

  const rows = await readViews(sql);
  await restart(false);
  assert.deepEqual(await readViews(sql), rows);
  assert.deepEqual(await rowsOf('select count(*) from tx_row'), ['0']);
});
