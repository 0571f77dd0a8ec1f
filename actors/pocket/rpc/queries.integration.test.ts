import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { after, before, test } from 'node:test';
import type postgres from 'postgres';
import { Registry } from 'prom-client';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { migrateSchema, ROW_VERSION } from '#actors/pocket/persistence/testing/earlier-rows.ts';
import { connect, silent } from '#actors/pocket/persistence/testing/harness.ts';
import { getHolding } from '#api/routes/holders/explorer.ts';
import { listTokenBalances } from '#api/routes/ibc.ts';
import { type CommittedTx, listAccountTxs } from '#api/routes/transactions/transactions.ts';
import { blockHash, bodyRoot, encodeHeader, type Header } from '#chain/blocks/block.ts';
import { encodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { replayKey, signTransaction } from '#chain/transactions/transaction.ts';
import { runCommand } from '#cli/testing/in-process.ts';
import { systemClock } from '#runtime/clock.ts';
import { type EmbeddedDatabase, startEmbedded } from '#runtime/io/postgres/embedded/embedded.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo } from '#test/support/command.ts';
import type { RpcConfig } from './config.ts';
import { Database } from './io/database.ts';
import { rpcMetrics } from './metrics.ts';
import { assertCursorsWork } from './testing/cursors.ts';
import { HEALTH, healthyPeers, nodesOfEachTest, refused, type TestNode } from './testing/node.ts';

const SEED = new Uint8Array(32).fill(7);
const ALICE = fromHex('da034209758b78eaea06dd99c07909ab54c99b45');
const BOB = fromHex('bb034209758b78eaea06dd99c07909ab54c99b45');
/** Beyond what a double holds exactly. */
const RICH = 90_071_992_547_409_931_234n;
const BLOCKS = 5;
const TXS = 7;

const home = temporaryDirectory();
let server: EmbeddedDatabase;
let writer: postgres.Sql;
const hashes: string[][] = [];
const startTestNode = nodesOfEachTest();

before(async () => {
  chmodSync(home, 0o755);
  server = await startEmbedded({ home, log: silent });
  writer = connect(server.url);
  await migrateSchema(server.url, 'potoroo', ROW_VERSION);
  await fill();
  await migrateSchema(server.url, 'potoroo');
});
after(async () => {
  await writer.end();
  await server.stop();
});

function start(config: Partial<RpcConfig> = {}, database = server.url): Promise<TestNode> {
  return startTestNode(healthyPeers(), config, database);
}

/** Genesis and five blocks of seven transactions, as the rows of an earlier release. */
async function fill(): Promise<void> {
  const none = new Uint8Array();
  let parentHash = new Uint8Array(32);
  for (let height = 0; height <= BLOCKS; height++) {
    const transactions = height === 0 ? [] : Array.from({ length: TXS }, (_, index) => transfer(height, index));
    hashes.push(transactions.map((one) => toHex(one.hash)));
    const header: Header = {
      height: BigInt(height),
      networkId: 'testnet',
      stateHash: new Uint8Array(32).fill(height + 1),
      prevStateHash: new Uint8Array(32).fill(height),
      proposerAddress: ALICE,
      quorumCertificate: height < 2 ? none : certificate(height - 1, parentHash, height === 3 ? [ALICE, BOB] : [ALICE]),
      timestamp_ms: 1_700_000_000_000n + BigInt(height) * 500n,
      stateTreeHashes: [{ name: 'account', root: new Uint8Array(32).fill(9) }],
      // Alice validates heights 1 and 2, Bob from height 2 on.
      valSetHash: new Uint8Array(32).fill(Math.min(height, 3)),
      nextValSetHash: new Uint8Array(32).fill(3),
      version: 1,
      parentHash,
      bodyRoot: bodyRoot(transactions.map((one) => one.bytes)),
    };
    const hash = blockHash(header);
    const qc = height === 0 ? null : certificate(height, hash);
    await writer`insert into block (height, hash, header, state_hash, parent_hash, proposer, timestamp_ms,
      commit_qc, transactions, size_bytes) values (${height}, ${hash}, ${encodeHeader(header)}, ${header.stateHash},
      ${parentHash}, ${ALICE}, ${String(header.timestamp_ms)}, ${qc}, ${transactions.length}, 1000)`;
    for (const [index, one] of transactions.entries()) {
      await writer`insert into tx (height, index, hash, replay_key, valid_until_height, code, error, signer,
        recipient, message_type, bytes) values (${height}, ${index}, ${one.hash}, ${one.replayKey}, 100,
        ${index === 3 ? 41 : 0}, ${index === 3 ? 'insufficient amount' : ''}, ${ALICE}, ${BOB},
        'utility.MessageSend', ${one.bytes})`;
    }
    parentHash = new Uint8Array(hash);
  }
  await writer`insert into account (address, height, amount) values (${ALICE}, 0, ${String(RICH)}), (${ALICE}, 3, 5), (${BOB}, 2, 70)`;
  const pool = (name: string) => Buffer.concat([Buffer.from(name), Buffer.alloc(20 - name.length)]);
  await writer`insert into pool (address, height, amount) values (${pool('DAO')}, 0, 10), (${pool('DAO')}, 4, 30), (${pool('FeeCollector')}, 0, 0)`;
  for (const [height, staked, paused, removed] of [
    [0, 50, -1, false],
    [2, 60, 2, false],
    [4, 0, 2, true],
  ] as const) {
    await writer`insert into actor (actor_type, address, height, public_key, chains, service_url, staked_amount,
      paused_height, unstaking_height, output_address, missed_blocks, punished_height, removed) values (4, ${ALICE},
      ${height}, ${new Uint8Array(32).fill(8)}, '{}', 'a:1', ${staked}, ${paused}, -1, ${BOB}, 1, 0, ${removed})`;
  }
  await writer`insert into actor (actor_type, address, height, public_key, chains, service_url, staked_amount,
    paused_height, unstaking_height, output_address) values (4, ${BOB}, 1, ${new Uint8Array(32).fill(9)}, '{}', 'b:1',
    ${String(RICH)}, -1, -1, ${BOB}), (2, ${BOB}, 1, ${new Uint8Array(32).fill(9)}, '{"0001"}', 'b:1', 5, -1, -1, ${BOB})`;
  await writer`insert into param (name, height, value) values ('message_send_fee', 0, '10000'), ('message_send_fee', 3, '20000')`;
}

function transfer(height: number, index: number) {
  const unsigned = {
    message: { type: 'utility.MessageSend' as const, from: ALICE, to: BOB, amount: RICH + BigInt(index) },
    nonce: `${height}-${index}`,
    networkId: 'testnet',
    validUntilHeight: 100n,
  };
  return { ...signTransaction(unsigned, SEED), replayKey: replayKey(unsigned) };
}

function certificate(height: number, hash: Uint8Array, signers = [ALICE]): Uint8Array {
  const signatures = signers.map((address) => ({ address, signature: new Uint8Array(64).fill(1) }));
  return encodeQc({ height: BigInt(height), round: 2, step: STEP_COMMIT, blockHash: hash, signatures });
}

test('a block shows header, certificates and transactions, by default of the latest', async () => {
  const node = await start();
  const { status, body } = await node.post('/v1/query/block', { height: 2 });
  assert.equal(status, 200);
  const header = body.block.block_header;
  assert.equal(header.height, 2);
  assert.equal(header.state_hash, '03'.repeat(32));
  assert.equal(header.timestamp, '2023-11-14T22:13:21.000Z');
  assert.deepEqual(header.state_tree_hashes, { account: '09'.repeat(32) });
  assert.equal(header.quorum_cert.height, 1);
  assert.equal(header.quorum_cert.step, 'HOTSTUFF_STEP_COMMIT');
  assert.equal(header.quorum_cert.block, header.parent_hash);
  assert.equal(body.commit_cert.height, 2);
  assert.equal(body.commit_cert.block, header.block_hash);
  assert.deepEqual(body.commit_cert.threshold_sig.signatures, [{ signature: '01'.repeat(64), address: toHex(ALICE) }]);
  assert.equal(body.block.transactions.length, TXS);
  const latest = await node.post('/v1/query/block', {});
  assert.equal(latest.body.block.block_header.height, BLOCKS);
  assert.deepEqual((await node.get('/v1/query/height')).body, { height: BLOCKS });
});

test('a missing resource returns 404 with a code, at any height', async () => {
  const node = await start();
  for (const height of [BLOCKS + 1, Number.MAX_SAFE_INTEGER]) {
    for (const route of ['block', 'block_txs', 'supply']) {
      refused(await node.post(`/v1/query/${route}`, { height }), 404, 'BLOCK_NOT_FOUND');
    }
    refused(await node.post('/v1/query/balance', { height, address: toHex(ALICE) }), 404, 'BLOCK_NOT_FOUND');
  }
  refused(await node.post('/v1/query/tx', { hash: '00'.repeat(32) }), 404, 'TX_NOT_FOUND');
});

test('a node started from a snapshot answers for earlier heights as a pruned node does', async () => {
  // What restoring a snapshot of height 3 leaves: the header of that block, and nothing from before.
  await writer`insert into beginning (height, voters) values (3, ${Buffer.of(1)})`;
  await writer`update block set transactions = null, size_bytes = null where height = 3`;
  try {
    const node = await start();
    const outcomeOf = async (route: string, height?: number) => {
      const key = route === 'balance' ? { address: toHex(ALICE) } : {};
      const { status, body } = await node.post(`/v1/query/${route}`, { height, ...key });
      return status === 200 ? 200 : `${status} ${body.code} ${/from height (\d+) on/.exec(body.message)?.[1]}`;
    };
    for (const height of [1, 2]) assert.equal(await outcomeOf('balance', height), '410 HEIGHT_PRUNED 3');
    for (const height of [undefined, 3, 4]) assert.equal(await outcomeOf('balance', height), 200);
    for (const route of ['block', 'block_txs']) {
      assert.equal(await outcomeOf(route, 1), '410 HEIGHT_PRUNED 4');
      assert.equal(await outcomeOf(route, 3), '410 HEIGHT_PRUNED 4');
      assert.equal(await outcomeOf(route, 4), 200);
    }
    for (const path of ['query/tx_hashes?from=3&to=5', 'subscribe?events=block&from=3']) {
      assert.equal((await node.get(`/v1/${path}`)).body.code, 'HEIGHT_PRUNED', path);
    }
    const { latest, ...retention } = (await node.get('/v1/query/retention')).body;
    assert.deepEqual(retention, { pruned: true, from_snapshot: true, state_from: 3, blocks_from: 4 });
    for (const [route, body] of Object.entries({ blocks: {}, account_txs: { address: toHex(ALICE) } })) {
      assert.equal((await node.query(route, { ...body, per_page: 1 })).pruned_below, 4, route);
    }
    assert.match((await node.query('tx', { hash: '00'.repeat(32) })).message, /from height 4 on/);
    const history = ['query', 'txs', '7a'.repeat(20), '--node', node.url, '--all'];
    assert.match((await potoroo(...history)).stderr, /^error HEIGHT_PRUNED: .*below height 4/m);
    assert.equal((await potoroo(...history, '--allow-pruned')).code, 0);
  } finally {
    await writer`delete from beginning`;
    await writer`update block set transactions = ${TXS}, size_bytes = 1000 where height = 3`;
  }
});

test('the transactions of a block are paginated in either order', async () => {
  const node = await start();
  const page = (part: object) => node.post('/v1/query/block_txs', { height: 4, ...part });
  const all = await page({});
  assert.deepEqual([all.body.total_txs, all.body.page, all.body.total_pages], [TXS, 1, 1]);
  const found = (answer: { body: { transactions: { tx: { hash: string } }[] } }) =>
    answer.body.transactions.map((one) => one.tx.hash);
  assert.deepEqual(found(all), [...hashes[4]!].reverse());
  const second = await page({ page: 2, per_page: 3, sort: 'asc' });
  assert.deepEqual(found(second), hashes[4]!.slice(3, 6));
  assert.equal(second.body.total_pages, 3);
  assert.deepEqual(found(await page({ page: 3, per_page: 3, sort: 'asc' })), hashes[4]!.slice(6));
  refused(await page({ page: 4, per_page: 3 }), 404, 'PAGE_NOT_FOUND');
  refused(await page({ page: Number.MAX_SAFE_INTEGER, per_page: 1000 }), 404, 'PAGE_NOT_FOUND');
});

test('blocks are paginated, each with the validators that decided it', async () => {
  const node = await start();
  const page = (part: object) => node.query('blocks', part);
  const all = await page({});
  const heights = ({ blocks }: { blocks: { height: number }[] }) => blocks.map(({ height }) => height);
  assert.deepEqual([heights(all), all.total_blocks, all.total_pages], [[5, 4, 3, 2, 1, 0], BLOCKS + 1, 1]);
  const { hash, ...line } = all.blocks[1];
  const expected = { height: 4, timestamp_ms: 1_700_000_002_000, proposer: toHex(ALICE), transactions: TXS };
  assert.deepEqual(line, { ...expected, size_bytes: 1000, round: 2, signers: [toHex(ALICE)], missed: [toHex(BOB)] });
  assert.deepEqual(heights(await page({ per_page: 4, page: 2 })), [1, 0]);
  assert.deepEqual(heights(await page({ per_page: 4, page: 2, sort: 'asc' })), [4, 5]);
  assert.equal((await page({ per_page: 4, page: 3 })).code, 'PAGE_NOT_FOUND');
  assert.equal((await page({ per_page: 101 })).code, 'INVALID_REQUEST');

  const found = await node.post('/v1/query/block', { hash: `0x${hash.toUpperCase()}` });
  assert.equal(found.body.block.block_header.height, 4);
  const genesis = await node.post('/v1/query/block', { hash: all.blocks[5].hash });
  assert.equal(genesis.body.block.block_header.height, 0, 'which height 0 does not mean');
  refused(await node.post('/v1/query/block', { hash: '00'.repeat(32) }), 404, 'BLOCK_NOT_FOUND');
});

test('the signers of a block come from the next header, and only members of its validator set can miss it', async () => {
  const node = await start();
  const [alice, bob] = [toHex(ALICE), toHex(BOB)];
  const expected = [
    [[], []],
    [[alice], []],
    [[alice, bob].sort(), []],
    [[alice], [bob]],
    [[alice], [bob]],
    [[alice], null],
  ];
  for (const [height, line] of expected.entries()) {
    // One block per page: the next header is never on the same page.
    const body = await node.query('blocks', { per_page: 1, page: height + 1, sort: 'asc' });
    assert.deepEqual([body.blocks[0].signers.sort(), body.blocks[0].missed], line, `height ${height}`);
  }
});

test('account history lists transactions and balances, newest first', async () => {
  const node = await start();
  const latest = hashes.flat().reverse();
  const found = ({ txs }: { txs: { tx: { hash: string } }[] }) => txs.map(({ tx }) => tx.hash);
  // All of them go from Alice to Bob.
  for (const who of [{ address: toHex(ALICE) }, { address: toHex(BOB).toUpperCase() }, null]) {
    const route = who === null ? 'txs' : 'account_txs';
    const body = await node.query(route, { ...who, page: 2, per_page: 10 });
    assert.deepEqual([found(body), body.total_txs, body.total_pages], [latest.slice(10, 20), BLOCKS * TXS, 4]);
    const fees = new Set(body.txs.map(({ height, tx }: CommittedTx) => `${height},${tx.txMsg.fee.amount}`));
    assert.deepEqual([...fees], ['4,20000', '3,10000'], 'the change in block 3 applies from block 4');
  }
  const nobody = await node.post('/v1/query/account_txs', { address: '00'.repeat(20) });
  assert.deepEqual(nobody.body, { txs: [], total_txs: 0, page: 1, total_pages: 1 });

  const body = await node.query('balances', { address: toHex(ALICE) });
  const balances = [
    { height: 3, amount: '5' },
    { height: 0, amount: String(RICH) },
  ];
  assert.deepEqual(body, { balances, total_balances: 2, page: 1, total_pages: 1 });
  const second = await node.post('/v1/query/balances', { address: toHex(ALICE), page: 2, per_page: 1 });
  assert.deepEqual(second.body.balances, balances.slice(1));
});

test('cursors walk the whole history of an account, across and within blocks', async () => {
  const node = await start();
  const address = toHex(ALICE);
  const walk = async (route: string, per_page: number) => {
    const pages = [await node.query(route, { address, per_page })];
    for (let cursor = pages[0].next_cursor; cursor !== undefined; cursor = pages.at(-1).next_cursor) {
      pages.push(await node.query(route, { address, per_page, cursor }));
    }
    return pages;
  };
  for (const perPage of [3, TXS, BLOCKS * TXS]) {
    const pages = (await walk('account_txs', perPage)).map((page) => listAccountTxs.response.parse(page));
    assert.deepEqual(
      pages.flatMap(({ txs }) => txs.map(({ tx }) => tx.hash)),
      hashes.flat().reverse(),
    );
    assert.equal(pages.length, Math.ceil((BLOCKS * TXS) / perPage), 'there is no empty last page');
  }
  assert.deepEqual(
    (await walk('balances', 1)).map(({ balances }) => balances),
    [[{ height: 3, amount: '5' }], [{ height: 0, amount: String(RICH) }]],
  );
  for (const wrong of [{ cursor: '' }, { cursor: '1-1 or true' }, { cursor: 7 }, { cursor: '3-0', page: 2 }]) {
    const { status, body } = await node.post('/v1/query/account_txs', { address, ...wrong });
    assert.deepEqual([status, body.code], [400, 'INVALID_REQUEST']);
    assert.match(body.message, /cursor/);
  }

  const first = await potoroo('query', 'txs', address, '--node', node.url, '--limit', '4');
  const cursor = /--cursor (\S+),/.exec(first.stderr)![1]!;
  const rest = await potoroo('query', 'txs', address, '--node', node.url, '--limit', '9', '--cursor', cursor, '--all');
  assert.deepEqual((first.stdout + rest.stdout).match(/\b[0-9a-f]{64}\b/g), hashes.flat().reverse());
  assert.match(rest.stdout, /^4 .*\n +2023-11-14T22:13:22Z /m);
  const wide = await potoroo('query', 'txs', address, '--node', node.url, '--all', '--wide');
  assert.match(wide.stdout, /^4 .* 2023-11-14T22:13:22\.000Z$/m);
});

test('a cursor leads forwards and backwards through blocks, transactions and actors', async () => {
  const node = await start();
  for (const sort of ['asc', 'desc']) {
    await assertCursorsWork(node, 'blocks', 'blocks', { sort });
    await assertCursorsWork(node, 'block_txs', 'transactions', { sort, height: 2 });
    await assertCursorsWork(node, 'validators', 'validators', { sort, height: 2 });
  }
  await assertCursorsWork(node, 'txs', 'txs');
  await assertCursorsWork(node, 'account_txs', 'txs', { address: toHex(ALICE) });
  for (const [name, field] of [
    ['blocks', 'blocks'],
    ['block_txs', 'transactions'],
  ] as const) {
    assert.deepEqual((await node.query(name, { cursor: '999999999999999', sort: 'asc' }))[field], []);
    assert.deepEqual((await node.query(name, { cursor: '999999999999999', reverse: true }))[field], []);
    refused(await node.post(`/v1/query/${name}`, { cursor: 'x' }), 400, 'INVALID_REQUEST');
  }
  refused(await node.post('/v1/query/balances', { address: toHex(ALICE), reverse: true }), 400, 'INVALID_REQUEST');
});

test('a command refuses height 0, which the node would take for the latest', async () => {
  const { url } = await start();
  const address = toHex(ALICE);
  for (const command of [
    'block 0',
    `balance ${address} --height 0`,
    `balances ${address} --height 0`,
    'balance-changes --height 0',
    'balance-changes --to-height 0',
  ]) {
    const { stderr } = await runCommand('query', ...command.split(' '), '--node', url);
    assert.match(stderr, /^error USAGE: .*whole number from 1/, command);
  }
});

test('validators are listed as of a given height, with pagination', async () => {
  const node = await start();
  const at = (height?: number, rest = {}) => node.query('validators', { height, ...rest });
  const early = await at(2, { sort: 'asc' });
  const shown = ({ validators }: { validators: { address: string; staked_amount: string; paused_height: number }[] }) =>
    validators.map((one) => [one.address, one.staked_amount, one.paused_height]);
  assert.deepEqual(shown(early), [
    [toHex(BOB), String(RICH), -1],
    [toHex(ALICE), '60', 2],
  ]);
  assert.deepEqual([early.total_validators, early.page, early.total_pages], [2, 1, 1]);
  const second = await at(2, { per_page: 1, page: 2 });
  assert.deepEqual([shown(second), second.total_pages], [[[toHex(BOB), String(RICH), -1]], 2], 'descending by default');
  assert.deepEqual(shown(await at()), [[toHex(BOB), String(RICH), -1]], 'a validator that has unstaked is not listed');

  const one = await node.post('/v1/query/validator', { address: toHex(ALICE).toUpperCase(), height: 3 });
  assert.deepEqual(one.body, {
    address: toHex(ALICE),
    actor_type: 'validator',
    public_key: '08'.repeat(32),
    chains: [],
    service_url: 'a:1',
    staked_amount: '60',
    paused_height: 2,
    unstaking_height: -1,
    output_addr: toHex(BOB),
    missed_blocks: 1,
    punished_height: 0,
    total_stake: '60',
    voting_power: '0',
    delegated_tokens: '0',
    delegated_shares: '0',
    delegators: 0,
  });
  refused(await node.post('/v1/query/validator', { address: toHex(ALICE) }), 404, 'ACTOR_NOT_FOUND');
});

test('a transaction is found by its case-insensitive hash, with its result and fee', async () => {
  const node = await start();
  const body = await node.query('tx', { hash: `0X${hashes[4]![3]!.toUpperCase()}` });
  assert.deepEqual([body.height, body.index, body.result_code, body.error], [4, 3, 41, 'insufficient amount']);
  assert.equal(body.timestamp_ms, 1_700_000_002_000);
  assert.deepEqual(body.tx.txMsg.fee, { amount: '20000', denom: 'upokt' });
  assert.equal(body.tx.txMsg.message.amount, String(RICH + 3n));
  assert.equal(body.tx.txMsg.message.to_addr, toHex(BOB));
  assert.equal(body.tx.txMsg.nonce, '4-3');
  const early = await node.post('/v1/query/tx', { hash: hashes[2]![0]! });
  assert.equal(early.body.tx.txMsg.fee.amount, '10000');
});

test('balances are exact strings, at any height', async () => {
  const node = await start();
  const balance = (address: Uint8Array, height?: number) =>
    node.post('/v1/query/balance', { address: toHex(address), height });
  assert.equal((await balance(ALICE, 2)).text, `{"balance":"${RICH}"}`);
  assert.deepEqual((await balance(ALICE, 3)).body, { balance: '5' });
  assert.deepEqual((await balance(ALICE)).body, { balance: '5' });
  assert.deepEqual((await balance(BOB, 1)).body, { balance: '0' });
  const account = await node.post('/v1/query/account', { address: `0x${toHex(ALICE).toUpperCase()}`, height: 1 });
  assert.deepEqual(account.body, { address: toHex(ALICE), coins: [{ amount: String(RICH), denom: 'upokt' }] });
});

test('a request that could mean two blocks is refused', async () => {
  const node = await start();
  for (const route of ['balance', 'account', 'balance_changes'])
    refused(await node.post(`/v1/query/${route}`, { address: toHex(ALICE), height: 0 }), 400, 'INVALID_REQUEST');
  const hash = (await node.query('block', { height: 1 })).block.block_header.block_hash;
  refused(await node.post('/v1/query/block', { height: 2, hash }), 400, 'INVALID_REQUEST');
});

test("a pool's balance is its own in every route, and what a pool lacks is refused", async () => {
  const node = await start();
  const address = toHex(POOL_DAO);
  for (const [height, amount] of [
    [3, '10'],
    [undefined, '30'],
  ] as const) {
    const at = { address, height };
    const amounts = [
      (await node.query('balance', at)).balance,
      (await node.query('account', at)).coins[0].amount,
      (await node.query('account_balances', { addresses: [toHex(BOB), address], height })).balances[1].amount,
      (await node.post(listTokenBalances.path, at)).body.balances[0].amount,
      (await node.post(getHolding.path, at)).body.balance,
    ];
    assert.deepEqual(amounts, Array(5).fill(amount));
  }
  assert.equal(
    (await runCommand('query', 'balance', address, '--node', node.url, '--json')).stdout,
    '{"balance":"30"}\n',
  );
  for (const route of ['query/balances', 'query/balance_changes', 'proof/account'])
    refused(await node.post(`/v1/${route}`, { address }), 400, 'INVALID_REQUEST');
});

test('supply and parameters', async () => {
  const node = await start();
  const { pools, total, accounts } = await node.query('supply');
  const amounts = pools.map(({ name, amount }: { name: string; amount: string }) => `${name} ${amount}`);
  assert.deepEqual([amounts, total.amount, accounts.amount], [['DAO 30', 'FeeCollector 0'], '30', '75']);
  for (const [name, text] of Object.entries({ total: '0.000105', circulating: '0.000075' })) {
    const plain = await node.get(`/v1/query/${name}_supply`);
    assert.deepEqual([plain.text, plain.headers.get('content-type')], [text, 'text/plain; charset=utf-8']);
  }
  const early = await node.query('supply', { height: 1 });
  assert.deepEqual([early.total.amount, early.accounts.amount], ['10', String(RICH)]);
  const params = await node.get('/v1/query/all_chain_params');
  assert.deepEqual(params.body, [{ parameter_name: 'message_send_fee', parameter_value: '20000' }]);
});

test('hashes of a range of heights, for load drivers', async () => {
  const node = await start();
  const { body } = await node.get('/v1/query/tx_hashes?from=0&to=100');
  assert.deepEqual(
    body.map((one: { height: number; hashes: string[] }) => [one.height, one.hashes]),
    hashes.map((list, height) => [height, list]),
  );
  assert.equal(body[2].timestamp_ms, 1_700_000_001_000);
  assert.deepEqual((await node.get('/v1/query/tx_hashes?from=50&to=60')).body, []);
});

test('mempool transactions are decoded and paginated', async () => {
  const peers = healthyPeers();
  const one = transfer(9, 1);
  peers.utility.pending = async () => ({ transactions: [{ hash: toHex(one.hash), bytes: one.bytes }], total: 41 });
  const node = await startTestNode(peers, {}, server.url);
  const body = await node.query('unconfirmed_txs', { page: 2, per_page: 40 });
  assert.deepEqual([body.total_txs, body.page, body.total_pages], [41, 2, 2]);
  assert.equal(body.transactions[0].hash, toHex(one.hash));
  assert.equal(body.transactions[0].txMsg.fee.amount, '20000');
});

test('health is ready while all actors respond and the node is not syncing', async () => {
  const { status, body } = await (await start()).get('/v1/health/ready');
  const tip = { height: BLOCKS, block_time: '2023-11-14T22:13:22.500Z' };
  assert.deepEqual([status, body], [200, { ...HEALTH, ...tip, ready: true, degraded: false, reasons: [] }]);
});

test('a node without telemetry is degraded, but still serves requests', async () => {
  const peers = healthyPeers();
  const resting = { name: 'telemetry', phase: 'resting', reason: 'PORT_BUSY', restarts: 10 };
  peers.main.status = async () => ({ actors: [resting] });
  const node = await startTestNode(peers, {}, server.url);
  const { status, body } = await node.get('/v1/health/ready');
  const expected = [200, true, true, ['telemetry: RESTING PORT_BUSY']];
  assert.deepEqual([status, body.ready, body.degraded, body.reasons], expected);
});

test('session defaults of the database role do not affect responses', async () => {
  const answersOf = async () => {
    const node = await start();
    const routes = ['block', 'supply', 'block_txs'].map((route) => node.post(`/v1/query/${route}`, { height: 3 }));
    return (await Promise.all(routes)).map(({ status, body }) => [status, body]);
  };
  const usual = await answersOf();
  const defaults = { bytea_output: 'escape', timezone: 'Asia/Tokyo', search_path: 'nowhere', lock_timeout: '1ms' };
  for (const [name, value] of Object.entries(defaults)) {
    await writer.unsafe(`alter role current_user set ${name} = '${value}'`);
  }
  try {
    assert.deepEqual(await answersOf(), usual);
  } finally {
    await writer`alter role current_user reset all`;
  }
});

test('the connection pool is read-only', async () => {
  const database = new Database({
    url: server.url,
    schema: 'potoroo',
    connections: 1,
    statementTimeoutMs: 1_000,
    maxQueries: 1,
    clock: systemClock,
    metrics: rpcMetrics(new Registry()),
  });
  await assert.rejects(
    database.query('write', (sql) => sql`delete from block`),
    /read-only transaction/,
  );
  await database.stop();
});

test('no query runs while a new node has stored no state', async () => {
  const tip = new SharedTip();
  const limits = { connections: 1, statementTimeoutMs: 1_000, maxQueries: 1 };
  const metrics = rpcMetrics(new Registry());
  const database = new Database({ url: server.url, schema: 'potoroo', tip, ...limits, clock: systemClock, metrics });
  for (const method of ['query', 'queryTip', 'queryHealth'] as const) {
    const read = () => database[method]('one', (sql) => sql`select 1`);
    tip.setPending(true);
    await assert.rejects(read(), { code: 'CHAIN_MISSING' });
    tip.setPending(false);
    assert.equal((await read()).length, 1);
  }
  await database.stop();
});

test('a slow query is cancelled, and the next one is served', async () => {
  const node = await start({ statement_timeout_ms: 1_000, database_connections: 1 });
  await node.get('/v1/query/height');
  await writer`begin`;
  await writer`lock table block in access exclusive mode`;
  const slow = await node.get('/v1/query/height');
  refused(slow, 504, 'QUERY_TIMEOUT');
  assert.equal(slow.headers.get('retry-after'), '1');
  await writer`rollback`;
  assert.equal((await node.get('/v1/query/height')).status, 200);
});

test('a slow route that occupies every connection leaves the node ready', async () => {
  const node = await start({ statement_timeout_ms: 60_000, database_connections: 1 });
  await writer`begin`;
  await writer`lock table pool in access exclusive mode`;
  const slow = node.post('/v1/query/supply', { height: 3 });
  while ((await writer`select from pg_locks where not granted`).length === 0);
  const { body } = await node.get('/v1/health');
  await writer`rollback`;
  assert.deepEqual([body.ready, body.reasons, (await slow).status], [true, [], 200]);
});

test('a flood of one slow route leaves room for the others', async () => {
  const node = await start({ statement_timeout_ms: 60_000, max_concurrent_queries: 8 });
  await writer`begin`;
  await writer`lock table index_page in access exclusive mode`;
  const slow = Array.from({ length: 9 }, () => node.post('/v1/query/tx', { hash: 'e'.repeat(64) }));
  const first = await Promise.race(slow);
  const other = await node.get('/v1/query/retention');
  await writer`rollback`;
  const statuses = (await Promise.all(slow)).map(({ status }) => status);
  assert.deepEqual(
    [first.body.code, other.status, statuses.sort()],
    ['RPC_BUSY', 200, [...Array(7).fill(404), 503, 503]],
  );
});

test('queries beyond the limit are refused, not queued', async () => {
  const node = await start({ max_concurrent_queries: 3 });
  await writer`begin`;
  await writer`lock table block in access exclusive mode`;
  const waiting = [1, 2, 3].map(() => node.get('/v1/query/height'));
  while ((await writer`select from pg_locks where not granted`).length < waiting.length);
  refused(await node.get('/v1/query/height'), 503, 'RPC_BUSY');
  await writer`rollback`;
  for (const answer of await Promise.all(waiting)) assert.equal(answer.status, 200);
});

test('a database that accepts connections but never responds times out', async () => {
  const sockets = new Set<Socket>();
  const mute = createServer((socket) => sockets.add(socket.on('error', () => {})));
  const port = await listenOnFreePort(mute);
  const node = await start({ statement_timeout_ms: 100 }, `postgresql://a@127.0.0.1:${port}/b`);
  refused(await node.get('/v1/query/height'), 503, 'DATABASE_UNAVAILABLE');
  // A probe is answered before a query of the longest allowed time would be.
  const probed = await start({ statement_timeout_ms: 60_000 }, `postgresql://a@127.0.0.1:${port}/b`);
  const { body } = await probed.get('/v1/health');
  assert.deepEqual([body.ready, body.reasons], [false, ['database: DATABASE_UNAVAILABLE']]);
  for (const socket of sockets) socket.destroy();
  await new Promise((resolve) => mute.close(resolve));
});

test('the API recovers automatically when the database returns', async () => {
  const node = await start();
  assert.equal((await node.get('/v1/query/height')).status, 200);
  await writer.end();
  await server.stop();
  refused(await node.get('/v1/query/height'), 503, 'DATABASE_UNAVAILABLE');
  server = await startEmbedded({ home, log: silent });
  writer = connect(server.url);
  assert.equal((await node.get('/v1/query/height')).status, 200);
});
