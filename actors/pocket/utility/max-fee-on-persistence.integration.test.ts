import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { until } from '#test/support/command.ts';
import { documentedQueries } from '#test/support/sql-page.ts';
import { testDatabase } from './testing/database.ts';
import { changeOf, genesisText, send, signMessage, testKey } from './testing/fixtures.ts';

const FEE = 10_000n;
const [VALIDATOR, OWNER, ALICE, EXCHANGE] = [testKey(1), testKey(2), testKey(3), testKey(4)];
const GENESIS = genesisText(
  [VALIDATOR],
  [
    [OWNER, 10n ** 9n],
    [ALICE, 2n ** 100n],
  ],
  { protocol_version: 4, params: { acl_owner: OWNER.hex } },
);

const database = await testDatabase();
const start = (schema: string) => database.startLedger(schema, GENESIS);

test('a transaction above its maximum fee is refused, and leaves the mempool when a fee or the price of growth rises', async () => {
  const [proposer, follower] = [await start('proposer'), await start('follower')];
  const codesOf = async (...all: Uint8Array[]) => (await follower.trySubmit(...all)).map(({ code }) => code);
  const govern = async (message: Message, pending: number): Promise<void> => {
    await proposer.trySubmit(signMessage(message, OWNER));
    assert.equal((await proposer.decide(follower)).length, 1);
    await until('the drop', async () => (await follower.pending()) === pending);
  };
  const toOwner = send(ALICE, OWNER.address, 1n, 'a', { maxFee: FEE });
  // Their amounts keep the second of each pair off the fast path.
  const toNew = [1n, 10n ** 16n].map((amount) => send(ALICE, EXCHANGE.address, amount, 'b', { maxFee: FEE + 5n }));
  const unlimited = [1n, 10n ** 16n].map((amount) => send(ALICE, EXCHANGE.address, amount, 'c', { memo: 'x' }));
  const low = send(ALICE, OWNER.address, 1n, 'd', { maxFee: FEE - 1n });
  assert.deepEqual(await codesOf(toOwner, ...toNew, ...unlimited, low), [0, 0, 0, 0, 0, 331]);

  const { stateBytes } = await proposer.peer.ask('params', { at: null });
  await govern(changeOf('max_state_bytes', 2 * stateBytes, OWNER), 3);
  assert.deepEqual(await codesOf(toOwner, ...toNew), [35, 331, 331]);
  assert.match((await follower.trySubmit(toNew[0]!))[0]!.message, /including \d+ for the growth .* max_fee is 10005/);

  await govern(changeOf('message_send_fee', FEE + 1n, OWNER), 2);
  assert.deepEqual(await codesOf(toOwner, ...unlimited), [331, 35, 35]);
  assert.deepEqual((await follower.delivery()).dropped, [['max_fee', 3]]);
});

test("SQL has memos, maximum fees and amounts, and the manual's query finds the deposits of a block", async () => {
  const node = await start('deposits');
  const longest = `'${'é'.repeat(127)}\\`;
  const transactions = [
    send(ALICE, EXCHANGE.address, 700n, '1', { memo: 'user 17', maxFee: 2n ** 64n - 1n }),
    send(ALICE, EXCHANGE.address, 2n ** 99n, '2', { memo: longest }),
    send(ALICE, EXCHANGE.address, 5n, '3', { maxFee: FEE }),
    send(ALICE, OWNER.address, 9n, '4', { memo: 'user 17' }),
    signMessage(changeOf('message_send_fee', 1n, OWNER), OWNER, { memo: 'cheaper' }),
  ];
  await node.trySubmit(...transactions);
  await node.decide();
  const sql = connect(database.urlOf('deposits'), 'deposits');
  const rowsOf = async (query: string) => [...(await sql.unsafe(query).values())];
  try {
    const hashes = transactions.map((bytes) => toHex(transactionHash(bytes)));
    const variables = { address: EXCHANGE.hex, height: 1, hash: '', servicer: '', time: '' };
    assert.deepEqual(await rowsOf(documentedQueries(variables).get('Which deposits does a block contain?')!), [
      [hashes[0], 'user 17', '700'],
      [hashes[1], longest, String(2n ** 99n)],
      [hashes[2], '', '5'],
    ]);
    assert.deepEqual(await rowsOf(`select max_fee from transactions_of('${EXCHANGE.hex}') order by index`), [
      [String(2n ** 64n - 1n)],
      [null],
      [String(FEE)],
    ]);
    assert.deepEqual(await rowsOf(`select memo, amount from transaction_by_hash('${hashes[4]}')`), [['cheaper', null]]);
  } finally {
    await sql.end();
  }
});
