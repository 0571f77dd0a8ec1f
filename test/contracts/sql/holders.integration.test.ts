import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type postgres from 'postgres';
import { createBackup } from '#actors/pocket/persistence/io/backup/create-backup.ts';
import { directorySource, directoryTarget } from '#actors/pocket/persistence/io/backup/directory.ts';
import { restoreBackup } from '#actors/pocket/persistence/io/backup/restore-backup.ts';
import { exportChain } from '#actors/pocket/persistence/io/genesis/export-chain.ts';
import { createReaderSchema, grantTables } from '#actors/pocket/persistence/io/reader/reader-schema.ts';
import { silent } from '#actors/pocket/persistence/testing/harness.ts';
import { suiteDatabases } from '#actors/pocket/persistence/testing/suite.ts';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { locateRecord } from '#chain/state/records.ts';
import { referendumKey } from '#chain/state/referenda/referendum.ts';
import { pinGenesis } from '#config/genesis-file.ts';
import { genesisStatePath } from '#config/home-layout.ts';
import { keptText } from '#runtime/io/files/testing/kept-text.ts';
import { checkAndRollBack, pruneAll, RealLedger } from '#test/support/real-ledger.ts';
import { documentedQueries } from '#test/support/sql-page.ts';
import {
  ALICE,
  BOB,
  CAROL,
  GENESIS,
  LAST_HEIGHT,
  LEAVER,
  NAME,
  OFFENDER,
  PAYEES,
  POKT,
  STEADY,
  transactionsAt,
  UNNAMED,
} from './holder-chain.ts';
import { assertHistoriesAddUp, readViews, untilRowsFilled } from './views.ts';

const SNAPSHOT = 30;
const STATE_VIEWS = ['v_validators', 'v_delegations', 'v_unbondings', 'v_referenda'];
const ALL_VIEWS = [
  ...STATE_VIEWS,
  'v_bonds',
  'v_referendum_votes',
  'v_batch_messages',
  'v_account_transactions',
  'v_balance_changes',
];
const POSITIONS = 'select delegator, validator, shares, value from v_delegations order by 1, 2';
const SUPPLY = (height: number): string =>
  `select (select sum(amount) from accounts_at(${height})) + (select sum(amount) from pools_at(${height}))`;

let ledger: RealLedger;
// Before the hook of the databases, so that the ledger stops first.
after(() => ledger.stop());
const databases = await suiteDatabases();
const [sql, database] = [databases.connect(), databases.open()];
const blocks: Uint8Array[] = [];
let beforeLastBlock: unknown;

const start = async (sqlRows: boolean, schema = 'potoroo'): Promise<RealLedger> =>
  RealLedger.start(await databases.clone(schema), {
    genesis: GENESIS,
    schema,
    sqlRows,
    interval: SNAPSHOT,
    retention: 1_000,
  });
const rowsOf = async (query: string, on = sql): Promise<string[]> =>
  (await on.unsafe(query).values()).map((row) => row.join(' ').trim());

async function assertPoolIsExplained(on: postgres.Sql): Promise<void> {
  const rest = `select amount - (select sum(staked_amount) from v_validators)
    - (select sum(tokens) from (select distinct on (validator) tokens from v_bonds order by validator, height desc) b)
    - (select coalesce(sum(amount), 0) from v_unbondings) - (select coalesce(sum(deposit), 0) from v_referenda where status = 'voting')
    from v_pools where name = 'ValidatorStakePool'`;
  assert.deepEqual(await rowsOf(rest, on), ['0']);
}

before(async () => {
  ledger = await start(false);
  for (let height = 1; height <= LAST_HEIGHT; height++) {
    if (height === LAST_HEIGHT) beforeLastBlock = await readViews(sql, ALL_VIEWS);
    blocks.push(await ledger.advance(transactionsAt(height)));
    await assertPoolIsExplained(sql);
  }
  assert.deepEqual(await rowsOf(`select height, split_part(error, ':', 1) from v_transactions where code <> 0`), [
    '2 DELEGATION_CLOSED',
  ]);
});

test('the views predict each withdrawal, and the balance changes explain every uPOKT', async () => {
  const bob = (height: number) =>
    rowsOf(
      `select value, unbonding, withdrawable, retired from delegations_of('${BOB.hex}', ${height}) where validator = '${OFFENDER.hex}'`,
    );
  assert.deepEqual((await Promise.all([3, 16, 17, 18].map(bob))).flat(), [
    '400000000 410000000 0 false',
    '380000000 380000000 0 false',
    '380000000 380000000 380000000 false',
    '380000000 0 0 false',
  ]);
  assert.deepEqual(await rowsOf(`select withdrawable, retired from delegations_of('${CAROL.hex}', 17)`), [
    '6666666 true',
  ]);
  assert.deepEqual(
    await rowsOf(
      `select address, reason, amount, burned from v_balance_changes where reason ~ 'delegation' order by height, index, reason`,
    ),
    [
      `${OFFENDER.hex} delegation_slash 0 20000000`,
      `${BOB.hex} delegation_slash 0 30000000`,
      `${BOB.hex} undelegation 380000000 0`,
      `${CAROL.hex} undelegation 6666666 0`,
      `${CAROL.hex} delegation -1000000 0`,
    ],
  );
  await assertHistoriesAddUp(sql);
});

test("a validator's delegators are paged as they were at a height", async () => {
  const page = (validator: string, height: number, last = '') =>
    rowsOf(`select delegator from delegations_to('${validator}', ${height}, '${last}') limit 2`);
  const all = [ALICE.hex, BOB.hex, CAROL.hex].sort();
  assert.deepEqual(
    [await page(STEADY.hex, LAST_HEIGHT), await page(STEADY.hex, LAST_HEIGHT, all[1])],
    [all.slice(0, 2), all.slice(2)],
  );
  assert.deepEqual([await page(STEADY.hex, 2), await page(LEAVER.hex, 18)], [[ALICE.hex], [ALICE.hex]]);
});

test('a validator has the commission of the next block, and the power of its genesis delegations', async () => {
  const fields = (address: string, height: number) =>
    rowsOf(
      `select voting_power, delegators, name, commission, pending_commission, pending_commission_height from validators_at(${height}) where address = '${address}'`,
    );
  assert.deepEqual(await fields(STEADY.hex, 0), [`110000000000 1 ${NAME} 1000`]);
  assert.match((await fields(STEADY.hex, 20))[0]!, / 1000 1100 22$/);
  assert.match((await fields(STEADY.hex, 21))[0]!, /💰 1100$/);
  assert.deepEqual(await fields(UNNAMED.hex, 21), ['20000000000 0']);
});

test("every referendum keeps its result, and the running tally equals the ledger's", async () => {
  const results = (source: string) => rowsOf(`select id, status, is_open, closed_height from ${source} order by id`);
  const closed = ['3 no_quorum false 21', '4 rejected false 21', '5 passed false 21'];
  assert.deepEqual(await results('referenda_at(21)'), ['1 passed true', '2 passed true', ...closed]);
  assert.deepEqual(await results('v_referenda'), [
    '1 executed false 22',
    '2 expired false 41',
    ...closed,
    '6 voting true',
  ]);
  const tallies = (height: number) =>
    rowsOf(`select yes, no, abstain, total from referenda_at(${height}) where id < 6 order by id`);
  assert.deepEqual(await tallies(20), await tallies(LAST_HEIGHT));
  assert.deepEqual(await rowsOf(`select title, messages->1->'value'->>'amount' from v_referenda where id = 1`), [
    `${NAME} 7`,
  ]);
  assert.deepEqual(
    await rowsOf('select height, option, is_latest, validator from v_referendum_votes where id = 1 order by 1, 2'),
    [`5 no false ${STEADY.hex}`, `5 yes true ${STEADY.hex}`, '6 no false', '7 abstain true'],
  );
});

test('a batch or a referendum is once in the history of each payee, unless it failed', async () => {
  const history = (address: string) => rowsOf(`select height from transactions_of('${address}')`);
  assert.deepEqual([await history(PAYEES[1]!.hex), await history(PAYEES[61]!.hex)], [['2', '22', '54'], ['2']]);
  assert.deepEqual(
    await rowsOf(
      `select count(*) from v_account_transactions where height = 2 and signer = '${ALICE.hex}' and code = 0`,
    ),
    ['63'],
  );
  assert.deepEqual(
    await rowsOf(
      `select message_index, code = 0 from v_batch_messages where message->>'to_address' = '${PAYEES[61]!.hex}' order by 1`,
    ),
    ['0 false', '62 true', '63 true'],
  );
});

test('the reader can use the views, and the queries of the manual', async () => {
  await database.longTransaction(async (tx) => {
    await createReaderSchema(tx, 'potoroo');
    await tx().unsafe('create role analyst; grant usage on schema potoroo_reader to analyst');
    await grantTables(tx, 'potoroo');
  });
  const reader = databases.connect();
  await reader`set search_path = potoroo_reader`;
  await reader`set role analyst`;
  assert.deepEqual(await readViews(reader, ALL_VIEWS), await readViews(sql, ALL_VIEWS));
  const answer = (question: string, address: string, height = 0) =>
    rowsOf(documentedQueries({ address, height, servicer: '', hash: '', time: '' }).get(question)!, reader);
  const payments = await answer('Which deposits does a block contain?', PAYEES[61]!.hex, 2);
  assert.match(payments.join(), /^(\w{64}) +5,\1 +5$/);
  assert.equal(
    (await answer('What has an account delegated, and what can it withdraw?', ALICE.hex))[1],
    `${LEAVER.hex} 3333334 0 3333334`,
  );
  assert.deepEqual(await answer("How much has a validator's share gained since a height?", OFFENDER.hex), ['-5.0000']);
  assert.equal((await answer('How did the latest referenda go?', ''))[3], `3 ${NAME} no_quorum 0.0 0.0`);
});

test('the new tries have proofs', async () => {
  for (const [tree, key] of [
    ['profile', STEADY.address],
    ['delegator', BOB.address],
    ['referendum', referendumKey(6n)],
  ] as const) {
    const { value } = await ledger.persistence.ask.prove({ height: 0n, tree, key });
    assert.deepEqual([...locateRecord(tree, value!).key], [...key]);
  }
  assert.equal(
    (await ledger.persistence.ask.prove({ height: 0n, tree: 'referendum', key: referendumKey(1n) })).value,
    null,
  );
});

test('an export keeps the shares, pays what is unbonding or has no validator, and returns the deposits', async () => {
  for (const [schema, height, isSplit] of [
    ['unstaking', 8, false],
    ['retired', 16, true],
  ] as const) {
    const file = join(databases.home, `${schema}.json`);
    const options = { networkId: 'next-2', height: BigInt(height), statePath: genesisStatePath(file), isSplit };
    const exported = await database.longTransaction((tx) => exportChain(tx, parseGenesis(GENESIS), options));
    assert.match(
      exported.dropped.join('\n'),
      /referenda.*\(5\).*rises.*\(1\).*paid out at once \(3\).*burned \(1\): 30000000 of/s,
    );
    const genesis = genesisJson(exported.genesis);
    writeFileSync(file, genesis);
    await (
      await RealLedger.start(await databases.clone(schema), { schema, genesis, genesisSource: pinGenesis(file).source })
    ).stop();
    const next = databases.connect(schema);
    await assertPoolIsExplained(next);
    assert.deepEqual(await rowsOf(SUPPLY(0), next), [String(exported.supply)]);
    assert.deepEqual(await rowsOf(SUPPLY(height)), [String(exported.supply + 30n * POKT)]);
    const kept = `unnest(array['${STEADY.hex}', '${OFFENDER.hex}']) v, delegations_to(v, ${height})`;
    assert.deepEqual(await rowsOf(POSITIONS, next), await rowsOf(POSITIONS.replace('v_delegations', kept)));
    for (const [{ hex }, gain] of [
      [BOB, 380],
      [CAROL, 31_006.66],
    ] as const) {
      const [then] = await rowsOf(`select amount from account_at('${hex}', ${height})`);
      assert.deepEqual(
        (await rowsOf(`select trunc((amount - ${then}) / 1e6, 2) from account_at('${hex}', 0)`, next)).map(Number),
        [gain],
      );
    }
    assert.deepEqual((await databases.check(schema)).faults, []);
  }
});

test('a node that starts from a snapshot has all delegations and the open referenda', async (t) => {
  const [node, joined] = [await start(true, 'joined'), databases.connect('joined')];
  t.after(() => node.stop());
  for (const block of blocks.slice(0, 22)) await node.follow(block);
  await node.restoreFrom(ledger, BigInt(SNAPSHOT));
  assert.deepEqual(await rowsOf('select id, status, is_open from v_referenda', joined), ['2 passed true']);
  for (const block of blocks.slice(SNAPSHOT)) await node.follow(block);
  for (const query of [POSITIONS, 'select r::text from v_referenda r where id in (2, 6) order by id']) {
    assert.deepEqual(await rowsOf(query, joined), await rowsOf(query));
  }
  assert.deepEqual((await databases.check('joined')).faults, []);
});

test('blocks that were staged on each other and survived a restart give the same rows', async (t) => {
  let node = await start(false, 'staged');
  t.after(() => node.stop());
  for (const block of blocks.slice(0, -1)) await node.execute(block);
  await node.stop();
  node = await start(false, 'staged');
  await node.follow(blocks.at(-1)!);
  assert.deepEqual(await readViews(databases.connect('staged'), ALL_VIEWS), await readViews(sql, ALL_VIEWS));
});

test('the answers stay through database.sql_rows, a backup, a rollback and pruning, and db check finds missing rows', async () => {
  const pages = await readViews(sql, ALL_VIEWS);
  await ledger.stop();
  ledger = await start(true);
  await untilRowsFilled(sql);
  await ledger.stop();
  assert.deepEqual(await readViews(sql, ALL_VIEWS), pages);
  await sql.unsafe('begin; delete from tx_row; delete from payee_row; update sql_rows set transactions_height = 0');
  assert.deepEqual(await readViews(sql, ALL_VIEWS).finally(() => sql`rollback`), pages, 'while the rows lag');

  const [directory, onBytes] = [join(databases.home, 'backup'), () => undefined];
  await createBackup(database, await directoryTarget(directory), {
    networkId: parseGenesis(GENESIS).networkId,
    onBytes,
  });
  await databases.createEmpty('restored');
  const backup = { source: directorySource(directory), genesis: keptText(GENESIS), log: silent, onBytes };
  await restoreBackup(databases.open('restored'), { ...backup, schema: 'restored', hasDurableStorage: true });
  assert.deepEqual((await databases.check('restored')).faults, []);
  await (await start(true, 'restored')).stop();
  assert.deepEqual(await readViews(databases.connect('restored'), ALL_VIEWS), pages);
  for (const [table, fault] of [
    ['payee_row', /SQL rows/],
    ['position_key', /a delegation/],
    ['referendum_result', /a referendum/],
  ] as const) {
    await databases.connect('restored').unsafe(`delete from ${table}`);
    assert.match((await databases.check('restored')).faults.map(({ message }) => message).join(), fault);
  }

  await checkAndRollBack(databases.url, 'potoroo', GENESIS, 1n);
  assert.deepEqual(await readViews(sql, ALL_VIEWS), beforeLastBlock);
  const state = await readViews(sql, STATE_VIEWS);
  assert.ok((await pruneAll(databases.url, 'potoroo', GENESIS)) > 36n);
  assert.deepEqual(await readViews(sql, STATE_VIEWS), state);
  assert.deepEqual(await rowsOf('select id, option, hash from v_referendum_votes'), ['6 yes']);
  assert.deepEqual(await rowsOf('select count(*) from position_key'), ['4']);
  await assert.rejects(rowsOf(`select from delegations_to('${STEADY.hex}', 3)`), /HEIGHT_PRUNED/);
  assert.deepEqual((await databases.check()).faults, []);
  ledger = await start(true);
});
