import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { indexEntry } from '#actors/pocket/persistence/core/index-entry.ts';
import { type TestDatabases, testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import {
  address,
  connect,
  draft,
  qcOf,
  seedOf,
  startActor,
  type TestActor,
  testGenesis,
} from '#actors/pocket/persistence/testing/harness.ts';
import { bodyRoot, decodeBlock, decodeHeader, encodeHeader } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { MAX_IBC_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { MsgUpdateClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { healthyPeers, nodesOfEachTest, refused } from './testing/node.ts';

const genesis = testGenesis({ accounts: 20 });
const startTestNode = nodesOfEachTest();
let databases: TestDatabases;
let persistence: TestActor;

beforeEach(async () => {
  databases = await testDatabases();
  persistence = await startActor(databases.url, { genesis });
});
afterEach(async () => {
  await persistence.stop();
  await databases.stop();
});

const start = () => startTestNode(healthyPeers(), {}, databases.url);

/** A MessageIbc transaction of an exact size. */
function paddedTransaction(size: number): Uint8Array {
  const build = (padding: number) => {
    const clientMessage = { typeUrl: '/padding', value: new Uint8Array(padding).fill(size % 251) };
    const messages = [create(MsgUpdateClientSchema, { clientId: '07-tendermint-0', clientMessage })];
    const message = { type: 'utility.MessageIbc' as const, messages, signer: address(1) };
    return signTransaction({ message, nonce: 'n', networkId: 'test', validUntilHeight: 2n }, seedOf(1)).bytes;
  };
  return build(size - (build(20_000).length - 20_000));
}

/** Stages a block of these transactions and one transfer. */
async function stageWith(large: Uint8Array[], outcomes: object[] = []) {
  const tip = await persistence.ask.tip({});
  const block = draft(tip, { payments: [{ to: address(2), balance: tip.height, validUntil: tip.height + 2n }] });
  const transactions = [...large, ...block.transactions];
  const { blockHash } = await persistence.ask.stage({
    ...block,
    header: encodeHeader({ ...decodeHeader(block.header), bodyRoot: bodyRoot(transactions) }),
    transactions,
    receipts: [
      ...large.map((bytes, index) => ({ ...indexEntry(bytes), code: 0, error: '', ...outcomes[index] })),
      ...block.receipts,
    ],
  });
  return { blockHash, transactions };
}

test('transactions of up to 262,144 bytes survive a restart while staged, and are read back by peers, SQL and the API', async () => {
  const sizes = [32_766, MAX_IBC_TRANSACTION_BYTES, 32_767, 65_536];
  const large = sizes.map(paddedTransaction);
  const outcomes = [{ error: '07-tendermint-0 connection-0' }, { code: 261, error: 'no client' }];
  const { blockHash, transactions } = await stageWith(large, outcomes);
  await persistence.stop();
  persistence = await startActor(databases.url, { genesis });
  await persistence.ask.commit({ blockHash, commitQc: qcOf(blockHash, 1n) });

  const served = decodeBlock((await persistence.ask.block({ blockHash })).block!).transactions;
  const sql = connect(databases.url);
  const rows = await sql`select bytes, error from v_transactions where height = 1 order by index`.finally(() =>
    sql.end(),
  );
  for (const found of [served, rows.map(({ bytes }) => bytes)]) {
    assert.deepEqual(
      found.map(({ length }) => length),
      [...sizes, transactions.at(-1)!.length],
    );
    assert.equal(toHex(bodyRoot(found)), toHex(bodyRoot(transactions)));
  }
  assert.deepEqual(
    rows.map(({ error }) => error),
    ['', 'no client', '', '', ''],
  );
  const node = await start();
  const { txs } = await node.query('txs', { per_page: 5 });
  assert.deepEqual(txs.map(({ created }: { created?: string[] }) => created).reverse(), [
    ['07-tendermint-0', 'connection-0'],
    ...Array(4).fill(undefined),
  ]);
  const body = await node.query('tx', { hash: toHex(indexEntry(large[1]!).hash) });
  assert.deepEqual([body.index, body.result_code, body.signer_addr], [1, 261, toHex(address(1))]);
  assert.ok(toHex(large[1]!).includes(body.tx.txMsg.message.messages[0].value));
});

test('a page with more than 8 MB of IBC transactions is refused, and one of the default size never is', async () => {
  const large = Array.from({ length: 31 }, (_, index) => paddedTransaction(MAX_IBC_TRANSACTION_BYTES - index - 1));
  const { blockHash } = await stageWith(large);
  await persistence.ask.commit({ blockHash, commitQc: qcOf(blockHash, 1n) });
  const node = await start();
  refused(await node.post('/v1/query/txs', { per_page: 1_000 }), 400, 'PAGE_TOO_LARGE');
  // The item after this page is the first one beyond the limit.
  assert.equal((await node.query('txs', { per_page: 31 })).txs.length, 31);
  assert.equal((await node.query('txs', { per_page: 32 })).code, 'PAGE_TOO_LARGE');
});
